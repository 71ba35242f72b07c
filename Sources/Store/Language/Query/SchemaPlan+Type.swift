// CREATE, ALTER and DROP TYPE.

import Access
import CQL
import Data
import Sessions

extension SchemaPlan {
  static func change(_ statement: TypeStatement, _ context: Context) throws(QueryFailure) -> SchemaChange? {
    let keyspace = try keyspace(of: statement.name, statement.change.permission.rawValue, context)
    let name = statement.name.name
    let scope = context.types(of: keyspace)
    func change(_ action: SchemaChange.Action) -> SchemaChange {
      SchemaChange(keyspace: keyspace, table: name, isConditional: statement.isConditional, action)
    }
    switch statement.change {
    case .create(let given):
      return try complete(change(.createType([])), context.cluster) { (change) throws(QueryFailure) in
        try check(name, of: given)
        change.action = .createType(try given.map { (given) throws(QueryFailure) in try field(given, scope) })
      }
    case .add(let given, let ifNotExists):
      guard context.cluster.schema.keyspaces[keyspace]?.types[name] != nil else {
        return change(.renameFields([], ifExists: false))
      }
      return change(.addField(try field(given, scope), ifNotExists: ifNotExists))
    case .rename(let renames, let ifExists):
      for rename in renames { try check(rename.to) }
      try checkViews(of: context.cluster.schema.keyspaces[keyspace], filterBy: name)
      return change(.renameFields(renames.map { TableAlteration.Rename(from: $0.from, to: $0.to) }, ifExists: ifExists))
    case .alterField: throw .invalid("Altering field types is no longer supported")
    case .drop: return change(.dropType)
    }
  }

  /// A view keeps its WHERE clause as text, with the fields' names.
  private static func checkViews(of keyspace: Keyspace?, filterBy type: String) throws(QueryFailure) {
    func uses(_ other: CQLType) -> Bool {
      other.userType?.name == type || other.unfrozen.innerTypes.contains(where: uses)
    }
    for table in keyspace?.tables.values.sorted(by: { $0.name < $1.name }) ?? [] {
      for view in table.attachments.views {
        let filtered = view.restrictions.filter { $0.text != View.Restriction.notNull }
        guard filtered.contains(where: { table.column(named: $0.column).map { uses($0.type) } ?? false }) else {
          continue
        }
        throw .invalid(
          "Cannot rename a field of \(type) while materialized view \(view.name) filters by it: drop the view first")
      }
    }
  }

  private static func check(_ name: String, of fields: [TypeStatement.Field]) throws(QueryFailure) {
    try check(name)
    guard fields.count <= UserType.maxFields else {
      throw .invalid("A type can have at most \(UserType.maxFields) fields")
    }
    var names: Set<String> = []
    for field in fields where !names.insert(field.name).inserted {
      throw .invalid("Duplicate field name '\(field.name)' in type '\(name)'")
    }
  }

  /// Every column of the type repeats its names.
  private static func check(_ name: String) throws(QueryFailure) {
    guard (1...maxTableNameLength).contains(name.utf8.count) else {
      throw .invalid("The name of a type or a field must have 1 to \(maxTableNameLength) bytes")
    }
  }

  private static func field(_ field: TypeStatement.Field, _ scope: TypeScope) throws(QueryFailure) -> UserType.Field {
    try check(field.name)
    let type = try type(field.type, in: scope)
    if type == .counter { throw .invalid("A user type cannot contain counters") }
    if case .user = type { throw .invalid("A user type cannot contain non-frozen UDTs") }
    return UserType.Field(name: field.name, type: type)
  }
}
