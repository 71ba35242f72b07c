// What a client is told of a schema change: the event, or why it was not made, in Cassandra's words.

import Base
import Data
import Metadata

extension SchemaChangeEvent {
  /// Nil for TRUNCATE, which leaves the schema as clients see it.
  public init?(_ change: SchemaChange) {
    func event(_ kind: Change, _ target: Target, _ name: String = change.table) -> SchemaChangeEvent {
      SchemaChangeEvent(change: kind, target: target, keyspace: change.keyspace, name: name)
    }
    switch change.action {
    case .createKeyspace: self = event(.created, .keyspace)
    case .alterKeyspace: self = event(.updated, .keyspace)
    case .dropKeyspace: self = event(.dropped, .keyspace)
    case .createTable: self = event(.created, .table)
    case .alterTable, .createIndex, .dropIndex: self = event(.updated, .table)
    case .dropTable: self = event(.dropped, .table)
    case .createType: self = event(.created, .type)
    case .addField, .renameFields: self = event(.updated, .type)
    case .dropType: self = event(.dropped, .type)
    case .createView(let view): self = event(.created, .table, view.name)
    case .alterView(let name, _): self = event(.updated, .table, name)
    case .dropView(let name): self = event(.dropped, .table, name)
    case .truncateTable, .hosts, .takeOver, .role, .serviceLevel, .raiseLevel, .renameTable: return nil
    }
  }
}

extension SchemaOutcome {
  /// Why a change was not made, as clients are told; nil where nothing failed.
  public func refusal(of change: SchemaChange) -> String? { QueryFailure(self, of: change)?.message }
}

extension QueryFailure {
  /// Nil where nothing failed.
  public init?(_ outcome: SchemaOutcome, of change: SchemaChange) {
    switch outcome {
    case .changed, .unchanged: return nil
    case .conflict(let conflict): self.init(conflict, of: change)
    case .noLeader: self = .request(.unavailable(.quorum, required: 1, alive: 0))
    case .undecided: self = .server("the outcome of the change is unknown: it may still be applied")
    case .overloaded(let waiting): self = .request(.overloaded("\(waiting) schema changes are waiting"))
    case .failed(let why): self = .server(why)
    }
  }

  public init(_ conflict: SchemaConflict, of change: SchemaChange) {
    let column = conflict.column
    let table = "\(change.keyspace).\(change.table)"
    switch conflict.reason {
    case .invalid: self = .invalid(conflict.other)
    case .keyspaceExists, .tableExists:
      self = .alreadyExists(keyspace: change.keyspace, table: SchemaChangeEvent(change)?.name ?? change.table)
    case .keyspaceMissing: self = .invalid("Keyspace '\(change.keyspace)' doesn't exist")
    case .noReplicas: self = .configuration("Configuration for at least one datacenter must be present")
    case .tableMissing where change.action == .truncateTable:
      self = .invalid("table \(change.table) does not exist")
    case .tableMissing: self = .invalid("Table '\(table)' doesn't exist")
    case .tableIDExists: self = .configuration("Table with id \(change.newTableID) already exists")
    case .tooManyTables: self = .invalid("A cluster can have at most \(SchemaChange.maxTables) tables")
    case .columnExists: self = .invalid("Column with name '\(column)' already exists")
    case .columnMissing: self = .invalid("Column \(column) was not found in table '\(table)'")
    case .tooManyColumns:
      self = .invalid(
        "A table can have at most \(SchemaChange.maxColumns) columns, and \(UInt16.max) over its lifetime")
    case .columnIsKey: self = .invalid("Cannot drop PRIMARY KEY column \(column)")
    case .columnIsNotKey: self = .invalid("Cannot rename non PRIMARY KEY column \(column)")
    case .newNameExists:
      self = .invalid(
        "Cannot rename column \(column) to \(conflict.other) in table '\(table)'; another column with that name"
          + " already exists")
    case .droppedOfOtherType:
      self = .readding(column, "of type \(change.added(column)?.type.schemaText ?? "")", "type \(conflict.other)")
    case .droppedOfOtherKind:
      let kinds = change.added(column)?.kind == .static ? ("STATIC", "REGULAR") : ("REGULAR", "STATIC")
      self = .readding(column, "of kind \(kinds.0)", "kind \(kinds.1)")
    case .droppedCounter: self = .invalid("Cannot re-add previously dropped counter column \(column)")
    case .staticWithoutClustering: self = .staticWithoutClustering
    case .countersMixed:
      let kinds = change.added(column)?.type == .counter ? ("counter", "non counter") : ("non counter", "counter")
      self = .configuration("\(table): Cannot have a \(kinds.0) column (\"\(column)\") in a \(kinds.1) table")
    case .timeToLiveOfCounters: self = .timeToLiveOfCounters
    case .membersMove: self = .invalid("A topology or replication change is in progress: wait until it finishes")
    case .memberMissing: self = .invalid("There is no such node in the cluster")
    case .memberGone: self = .invalid("The node has left the cluster: empty its data directory to join as a new node")
    case .memberLives: self = .invalid("The node is up: use marquee decommission, which streams its data away first")
    case .addressTaken:
      self = .invalid(
        "This address belongs to host \(conflict.other), which is down: start it with its own data directory, or"
          + " replace it with this node (marquee serve --replace NODE)")
    case .memberAway:
      self = .invalid(
        "Host \(conflict.other) is down and its data is needed for this change: start, remove or replace it"
          + " (marquee removenode, or serve --replace NODE)")
    case .tooFewHosts:
      self = .invalid(
        "Keyspace '\(conflict.other)' would have fewer replicas than its replication factor: add a node first, or lower"
          + " the factor")
    case .roleExists: self = .invalid("\(column) already exists")
    case .roleMissing: self = .invalid(change.namesRoles ? "Role \(column) doesn't exist" : "\(column) doesn't exist")
    case .roleIsMember: self = .invalid("\(column) is a member of \(conflict.other)")
    case .roleIsNoMember: self = .invalid("\(column) is not a member of \(conflict.other)")
    case .tooManyRoles: self = .invalid("The maximum number of roles has been reached: drop a role first")
    case .lastEpoch: self = .server("the schema cannot be changed: it has reached its maximum epoch")
    }
  }

  private static func readding(_ column: String, _ new: String, _ old: String) -> QueryFailure {
    .invalid("Cannot re-add previously dropped column '\(column)' \(new), incompatible with previous \(old)")
  }

  // What a table's definition is refused for as well.
  public static let staticWithoutClustering = QueryFailure.invalid(
    "Static columns are only useful (and thus allowed) if the table has at least one clustering column")
  public static let countersMixed = QueryFailure.invalid("Cannot mix counter and non counter columns in the same table")
  public static let timeToLiveOfCounters = QueryFailure.invalid(
    "Cannot set default_time_to_live on a table with counters")
}

extension SchemaChange {
  /// Cassandra says "Role x" in some statements and "x" in others.
  fileprivate var namesRoles: Bool {
    switch action {
    case .role(.alter), .role(.grant), .role(.revoke): true
    default: false
    }
  }

  /// As text; empty where no table is made.
  fileprivate var newTableID: String {
    if case .createTable(let id, _, _) = action { "\(id)" } else { "" }
  }

  fileprivate func added(_ name: String) -> Column? {
    guard case .alterTable(.addColumns(let columns, _)) = action else { return nil }
    return columns.first { $0.name == name }
  }
}
