// Applies CREATE, ALTER and DROP TYPE. The messages are Cassandra's.

import Base

extension Schema {
  func editOfType(_ change: SchemaChange) throws(SchemaConflict) -> Edit? {
    let name = change.table
    let fullName = "\(Identifier.text(change.keyspace)).\(Identifier.text(name))"
    if case .createType(let fields) = change.action {
      guard let owner = keyspaces[change.keyspace] else { throw SchemaConflict(.keyspaceMissing) }
      guard owner.types[name] == nil else {
        return try change.settled(.invalid("A user type with name '\(name)' already exists"))
      }
      return try owner.setting(UserType(keyspace: owner.name, name: name, fields: try fields.map(owner.resolved)))
    }
    guard let owner = keyspaces[change.keyspace], var type = owner.types[name] else {
      let shown = change.action == .dropType ? "'\(change.keyspace).\(name)'" : fullName
      return try change.settled(.invalid("Type \(shown) doesn't exist"))
    }
    switch change.action {
    case .addField(let field, let ifNotExists):
      guard type.position(of: field.name) == nil else {
        if ifNotExists { return nil }
        throw .invalid(
          "Cannot add field \(field.name) to type \(fullName): a field with name \(field.name) already exists")
      }
      let field = try owner.resolved(field)
      try owner.checkAddition(of: field, to: type, fullName)
      type.fields.append(field)
    case .renameFields(let renames, let ifExists):
      let old = type
      for rename in renames {
        guard let position = old.position(of: rename.from) else {
          if ifExists { continue }
          throw .invalid("Unknown field \(rename.from) in user type \(fullName)")
        }
        type.fields[position].name = rename.to
      }
      var names: Set<String> = []
      for field in type.fields where !names.insert(field.name).inserted {
        throw .invalid("Duplicate field name \(field.name) in type \(fullName)")
      }
    default: return Edit(keyspace: try owner.dropping(typeNamed: name))
    }
    return type == owner.types[name] ? nil : try owner.setting(type)
  }
}

extension Keyspace {
  /// Every mention of a type holds its whole definition, so a few statements could otherwise make a huge schema.
  private static let maxTypeDepth = 32
  private static let maxPartsOfType = 4_096
  private static let maxPartsOfAllTypes = 262_144

  /// With today's definitions: the types may have changed since the statement was read.
  private func resolved(_ type: CQLType) throws(SchemaConflict) -> CQLType {
    guard case .user(let given) = type else { return try type.mappingInnerTypes(resolved) }
    guard let current = types[given.name] else { throw .invalid("Unknown type \(name).\(given.name)") }
    guard CQLType.user(current).takesValues(of: type) else {
      throw .invalid("Type \(name).\(given.name) exists with other fields. Drop it, or use another keyspace")
    }
    return .user(current)
  }

  fileprivate func resolved(_ field: UserType.Field) throws(SchemaConflict) -> UserType.Field {
    UserType.Field(name: field.name, type: try resolved(field.type))
  }

  func resolved(_ columns: [Column]) throws(SchemaConflict) -> [Column] {
    var columns = columns
    for index in columns.indices { columns[index].type = try resolved(columns[index].type) }
    return columns
  }

  func checkTypeSizes(adding added: [CQLType]) throws(SchemaConflict) {
    guard added.contains(where: \.mentionsUserType) else { return }
    let all = added + types.values.map(CQLType.user) + tables.values.flatMap(\.columns).map(\.type)
    let sizes = all.filter(\.mentionsUserType).map(\.size)
    guard sizes.allSatisfy({ $0.depth <= Self.maxTypeDepth }) else {
      throw .invalid("User-defined types can be nested at most \(Self.maxTypeDepth) levels deep")
    }
    guard sizes.allSatisfy({ $0.parts <= Self.maxPartsOfType }) else {
      throw .invalid("A type can have at most \(Self.maxPartsOfType) fields, including those of nested types")
    }
    guard sizes.reduce(0, { $0 + $1.parts }) <= Self.maxPartsOfAllTypes else {
      throw .invalid(
        "The types and columns of a keyspace can have at most \(Self.maxPartsOfAllTypes) fields in all: use another"
          + " keyspace")
    }
  }

  /// Adds a type, or replaces it wherever it is mentioned.
  fileprivate func setting(_ type: UserType) throws(SchemaConflict) -> Schema.Edit {
    var types = types.mapValues { CQLType.user($0).replacing(type).userType ?? $0 }
    types[type.name] = type
    let users = tables(mentioning: type.name, in: \.columns)
    let replacements = users.map { table in
      var columns = table.columns
      for index in columns.indices { columns[index].type = columns[index].type.replacing(type) }
      return table.changed(columns: columns)
    }
    let keyspace = changed(tables: tables.merging(replacements.map { ($0.name, $0) }) { $1 }, types: types)
    try keyspace.checkTypeSizes(adding: [.user(type)])
    return Schema.Edit(keyspace: keyspace, removed: users, added: replacements)
  }

  /// By name.
  private func tables(mentioning type: String, in columns: (Table) -> [Column]) -> [Table] {
    tables.values.filter { columns($0).contains { $0.type.mentions(typeNamed: type) } }.sorted { $0.name < $1.name }
  }

  fileprivate func checkAddition(
    of field: UserType.Field, to type: UserType, _ fullName: String
  ) throws(SchemaConflict) {
    let refusal = "Cannot add new field \(field.name) of type \(field.type) to user type \(fullName) as"
    if field.type.mentions(typeNamed: type.name) { throw .invalid("\(refusal) it would create a circular reference") }
    guard type.fields.count < UserType.maxFields else {
      throw .invalid("\(refusal) a type can have at most \(UserType.maxFields) fields")
    }
    func check(_ columns: (Table) -> [Column], _ place: String) throws(SchemaConflict) {
      let names = tables(mentioning: type.name, in: columns).map { "\(name).\($0.name)" }.joined(separator: ", ")
      guard !names.isEmpty else { return }
      throw .invalid("\(refusal) the type is being used in \(place) by the following tables: \(names)")
    }
    // The same value would get other bytes, and so another token.
    try check({ $0.partitionKey + $0.views.flatMap(\.partitionKey) }, "partition key")
    guard field.type.mentionsDuration else { return }
    try check({ $0.clustering + $0.views.flatMap(\.clustering) }, "a clustering key, which cannot hold a duration,")
  }

  fileprivate func dropping(typeNamed type: String) throws(SchemaConflict) -> Keyspace {
    var types = types
    types[type] = nil
    let refusal = "Cannot drop user type '\(name).\(type)' as it is still used by"
    let others = types.values.filter { CQLType.user($0).mentions(typeNamed: type) }.map(\.name).sorted()
    guard others.isEmpty else { throw .invalid("\(refusal) user types \(others.joined(separator: ", "))") }
    let users = tables(mentioning: type, in: \.columns).map(\.name)
    guard users.isEmpty else { throw .invalid("\(refusal) tables \(users.joined(separator: ", "))") }
    return changed(types: types)
  }
}
