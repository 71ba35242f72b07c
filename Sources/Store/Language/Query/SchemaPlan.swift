// Statements that change the schema, turned into the values that do it (`SchemaChange`). Whatever depends on the schema
// is checked where the change is applied, since it may have moved by then; the rest is checked here. The checks and
// their words are those of Cassandra's cql3/statements/schema/*.java.

import Base
import CQL
import Data
import Sessions

enum SchemaPlan {
  /// What a plan needs to know besides the statement.
  struct Context {
    /// What unqualified names are looked up in.
    var keyspace: String?
    /// As this node has it.
    var cluster: ClusterMetadata
    /// The id of a table that is made.
    var newTableID: UUID
    /// Later than every write of this node before: until when a dropped column's values are gone.
    var nowMicroseconds: Int64
    /// Where the cluster's members are, for NetworkTopologyStrategy.
    var datacenters: Set<String>
    /// Whether erasing an account must remove the table's data from disk at once.
    var isPersonal: (Table) -> Bool

    var source: AllKeyspaces { AllKeyspaces(schema: cluster.schema) }

    func types(of keyspace: String) -> TypeScope { TypeScope(keyspace: keyspace, types: source.types(of: keyspace)) }
  }

  /// The change that a statement asks for; nil where a fault in it does not matter, since there is nothing to do.
  static func change(_ statement: Statement, _ context: Context) throws(QueryFailure) -> SchemaChange? {
    switch statement {
    case .createKeyspace(let statement): return try create(statement, context)
    case .alterKeyspace(let statement): return try alter(statement, context)
    case .dropKeyspace(let statement): return try drop(statement)
    case .createTable(let statement): return try create(statement, context)
    case .alterTable(let statement): return try alter(statement, context)
    case .dropTable(let statement): return try drop(statement, context)
    case .type(let statement): return try change(statement, context)
    case .createIndex(let statement): return try create(statement, context)
    case .dropIndex(let name, let ifExists): return try drop(index: name, ifExists: ifExists, context)
    case .createView(let statement): return try create(statement, context)
    case .alterView(let name, let ifExists, let properties):
      return try change(view: name, ifExists: ifExists, to: properties, context)
    case .dropView(let name, let ifExists): return try change(view: name, ifExists: ifExists, to: nil, context)
    case .dropRoutine(let statement): return try drop(statement, context)
    default: throw .invalid("The statement does not change the schema")
    }
  }

  private static func drop(_ statement: DropRoutineStatement, _ context: Context) throws(QueryFailure) -> SchemaChange?
  {
    guard let keyspace = statement.name.keyspace ?? context.keyspace else { throw .noKeyspace }
    if SystemSchema.names.contains(keyspace) { throw .invalid("System keyspace '\(keyspace)' is not user-modifiable") }
    guard !statement.ifExists else { return nil }
    let arguments = statement.argumentTypes.map { "(\($0.map(\.description).joined(separator: ", ")))" } ?? ""
    let name = "\(keyspace).\(statement.name.name)\(arguments)"
    switch statement.kind {
    case .function: throw .invalid("Function '\(name)' doesn't exist")
    case .aggregate: throw .invalid("Aggregate '\(name)' doesn't exist")
    case .trigger(let trigger): throw .invalid("Trigger '\(trigger)' on '\(name)' doesn't exist")
    }
  }

  /// Reads the rest of a statement into its change. Cassandra looks at what exists first: a fault in the rest is told
  /// only where this node's schema takes what was read before the fault.
  static func complete(
    _ beginning: SchemaChange, _ cluster: ClusterMetadata, _ read: (inout SchemaChange) throws(QueryFailure) -> Void
  ) throws(QueryFailure) -> SchemaChange? {
    var change = beginning
    let fault: QueryFailure
    do throws(QueryFailure) {
      try read(&change)
      return change
    } catch { fault = error }
    do throws(SchemaConflict) {
      if try cluster.applying(change) === cluster { return nil }
    } catch { throw QueryFailure(error, of: change) }
    throw fault
  }

  static func parsed(_ text: String) throws(QueryFailure) -> ParsedStatement {
    do throws(CQLFailure) { return try CQLParser.parse(text) } catch { throw QueryFailure(error) }
  }

  static func type(_ name: TypeName, in scope: TypeScope) throws(QueryFailure) -> CQLType {
    do throws(CQLFailure) { return try scope.type(name) } catch { throw QueryFailure(error) }
  }

  // MARK: - Names

  static let maxKeyspaceNameLength = 48
  /// A file's name without the id that Cassandra puts behind it.
  static let maxTableNameLength = 222

  static func isValidName(_ name: String) -> Bool {
    !name.isEmpty
      && name.utf8.allSatisfy {
        (UInt8(ascii: "a")...UInt8(ascii: "z")).contains($0 | 0x20)
          || (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0)
          || $0 == UInt8(ascii: "_")
      }
  }

  /// - Parameter action: what is to be done, as Cassandra names the permission; altering the keyspace itself is allowed
  ///   of traces.
  static func checkModifiable(_ keyspace: String, _ action: String? = nil) throws(QueryFailure) {
    if keyspace == Schema.traces.name, let action { throw .unauthorized("Cannot \(action)") }
    if SystemSchema.virtualNames.contains(keyspace) {
      throw .invalid("Virtual keyspace '\(keyspace)' is not user-modifiable")
    }
    if SystemSchema.names.contains(keyspace) {
      throw .unauthorized("\(keyspace) keyspace is not user-modifiable.")
    }
  }

  /// - Parameter action: `CREATE`, `ALTER` or `DROP`.
  static func keyspace(
    of name: QualifiedName, _ action: String, _ context: Context
  ) throws(QueryFailure) -> String {
    guard let keyspace = name.keyspace ?? context.keyspace else { throw .noKeyspace }
    let resource = action == "CREATE" ? "all tables in \(keyspace)" : "table \(keyspace).\(name.name)"
    try checkModifiable(keyspace, "\(action) <\(resource)>")
    return keyspace
  }
}

extension QueryFailure {
  init(_ failure: CQLFailure) {
    switch failure.kind {
    case .syntax: self = .syntax(failure.message)
    case .unauthorized: self = .unauthorized(failure.message)
    case .invalid: self = .invalid(failure.message)
    case .configuration: self = .configuration(failure.message)
    case .function: self = .functionFailure(failure.message)
    }
  }

  static var noKeyspace: QueryFailure {
    .invalid("No keyspace has been specified. USE a keyspace, or explicitly specify keyspace.tablename")
  }
}
