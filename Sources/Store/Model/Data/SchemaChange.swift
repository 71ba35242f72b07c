// One change of the schema as a value: all that it needs is inside (ids, definitions, the secret), so that every node
// that applies the same changes in the same order has the same schema, and none of them reads CQL. What depends on the
// schema of the moment is said as a difference: two nodes that each add a column both get theirs.

import Base

public struct SchemaChange: Equatable, Sendable {
  public enum Action: Equatable, Sendable {
    case createKeyspace(Replication, durableWrites: Bool)
    /// Nil leaves it as it is.
    case alterKeyspace(ReplicationChange, durableWrites: Bool?)
    case dropKeyspace
    /// The columns' ids count from 0.
    case createTable(id: UUID, columns: [Column], options: TableOptions)
    case alterTable(TableAlteration)
    case dropTable
    case truncateTable
    /// No keyspace is named.
    case hosts(HostsChange)
    /// A newer schema, encoded, that nodes have though the log has lost it.
    case takeOver([UInt8])
    /// No keyspace is named.
    case role(RoleChange)
    /// No keyspace is named.
    case serviceLevel(ServiceLevelChange)
    /// No keyspace is named. It is ordered only when every member supports the level.
    case raiseLevel(FeatureLevel)
    /// Keeps the table's id and rows. It applies only to the table with this id, so repeating it is harmless.
    case renameTable(id: UUID, to: String)
    /// In these four, `table` names the type.
    case createType([UserType.Field])
    case addField(UserType.Field, ifNotExists: Bool)
    case renameFields([TableAlteration.Rename], ifExists: Bool)
    case dropType
    /// In these, `table` names the table that has the index or the view.
    case createIndex(Index)
    case dropIndex(String)
    case createView(View)
    case alterView(String, TableOptionsChange)
    case dropView(String)
  }

  /// `renameTable` removes this from the names of the table's views, so that all appear at once.
  public static func hiddenViewPrefix(of table: String) -> String { "\(table)__" }

  public static let maxTables = 10_000
  public static let maxColumns = 10_000

  public var keyspace: String
  /// Empty where the keyspace itself is changed.
  public var table: String
  /// IF [NOT] EXISTS: nothing happens where the keyspace or table is missing, or is there already.
  public var isConditional: Bool
  public var action: Action
  /// Random bytes for a cluster that has no `ClusterSecret` yet.
  public var newSecret: [UInt8]
  /// Who makes a keyspace, a table or a role may do everything with it.
  public var creator: RoleGrant?
  /// The masks of the columns that it creates, adds or masks, by name.
  public var masks: [String: ColumnMask] = [:]

  public init(
    keyspace: String, table: String = "", isConditional: Bool = false, _ action: Action, newSecret: [UInt8] = []
  ) {
    self.keyspace = keyspace
    self.table = table
    self.isConditional = isConditional
    self.action = action
    self.newSecret = newSecret
  }
}

/// What ALTER KEYSPACE says of the replicas; what comes of it depends on what was before.
public enum ReplicationChange: Equatable, Sendable {
  case unchanged
  case simple(factor: Int)
  /// - Parameters:
  ///   - factors: by datacenter; they stand above all else.
  ///   - common: for each of `datacenters` that has no factor yet; nil: the factor that SimpleStrategy had.
  case networkTopology(factors: [String: Int], common: Int?, datacenters: Set<String>)

  /// Nil where no datacenter would have a replica.
  public func applied(to old: Replication?) -> Replication? {
    switch self {
    case .unchanged: return old
    case .simple(let factor): return .simple(factor)
    case .networkTopology(let given, let common, let datacenters):
      var factors = common != nil && old?.strategy == .networkTopology ? old?.factors ?? [:] : [:]
      let missing = common ?? old?.factors["replication_factor"] ?? Replication.defaultFactor
      for datacenter in datacenters where factors[datacenter] == nil { factors[datacenter] = missing }
      factors = factors.merging(given) { $1 }.filter { $0.value > 0 }
      return factors.isEmpty ? nil : Replication(strategy: .networkTopology, factors: factors)
    }
  }
}

public enum TableAlteration: Equatable, Sendable {
  public struct Rename: Equatable, Sendable {
    public var from: String
    public var to: String

    public init(from: String, to: String) {
      self.from = from
      self.to = to
    }
  }

  /// They get their ids when they are added.
  case addColumns([Column], ifNotExists: Bool)
  /// - Parameter timestampMicroseconds: what was written up to then is gone (USING TIMESTAMP). Nil in changes of before
  ///   that was kept: the column leaves no trace, and one of its name is another.
  case dropColumns([String], timestampMicroseconds: Int64?, ifExists: Bool)
  case renameColumns([Rename], ifExists: Bool)
  case setOptions(TableOptionsChange)
  /// Gives the column its mask in `SchemaChange.masks`, or none.
  case setMask(column: String, ifExists: Bool)
}

/// The options that a WITH clause sets; nil leaves one as it is.
public struct TableOptionsChange: Equatable, Sendable {
  public var comment: String?
  public var defaultTimeToLiveSeconds: Int32?
  public var gcGraceSeconds: Int32?
  /// As `TableOptions.others`; an empty text takes the option out.
  public var others: [String: String] = [:]

  public init() {}

  public func applied(to old: TableOptions) -> TableOptions {
    var options = old
    options.comment = comment ?? old.comment
    options.defaultTimeToLiveSeconds = defaultTimeToLiveSeconds ?? old.defaultTimeToLiveSeconds
    options.gcGraceSeconds = gcGraceSeconds ?? old.gcGraceSeconds
    for (name, text) in others { options.others[name] = text.isEmpty ? nil : text }
    return options
  }
}

/// Why a change does not apply to a schema.
public struct SchemaConflict: Error, Equatable, Sendable {
  public enum Reason: UInt8, Sendable {
    case keyspaceExists = 1
    case keyspaceMissing = 2
    /// Every datacenter's factor is 0.
    case noReplicas = 3
    case tableExists = 4
    case tableMissing = 5
    /// The id that was asked for is another table's.
    case tableIDExists = 6
    case tooManyTables = 7
    case columnExists = 8
    case columnMissing = 9
    case tooManyColumns = 10
    /// A key's column cannot be dropped.
    case columnIsKey = 11
    /// Another column cannot be renamed.
    case columnIsNotKey = 12
    /// A column has the new name already.
    case newNameExists = 13
    case staticWithoutClustering = 14
    case countersMixed = 15
    case timeToLiveOfCounters = 16
    /// The epochs are used up.
    case lastEpoch = 17
    /// A column of that name was dropped whose values are none of the new type.
    case droppedOfOtherType = 18
    /// It was static and the new one is not, or the reverse.
    case droppedOfOtherKind = 19
    case droppedCounter = 20
    /// Nodes join and leave a cluster that holds data one after the other.
    case membersMove = 21
    /// The host is no member.
    case memberMissing = 22
    /// The host has left before.
    case memberGone = 23
    /// It answers, so it can leave by itself.
    case memberLives = 24
    /// A member that is away has the newcomer's address (`other`: its host id).
    case addressTaken = 25
    /// Without the host there would be fewer nodes than a keyspace (`other`) asks for copies.
    case tooFewHosts = 26
    /// A host (`other`) is away from which rows would be fetched.
    case memberAway = 27
    /// `column` names the role, also in the next ones.
    case roleExists = 28
    case roleMissing = 29
    /// It has the other one's permissions (`other`).
    case roleIsMember = 30
    case roleIsNoMember = 31
    case tooManyRoles = 32
    /// `other` is the message for the client.
    case invalid = 33
  }

  public var reason: Reason
  /// The column it is about, if it is about one; or the role.
  public var column: String
  /// What stands against it: the name that the column was to have, or the type that it had before it was dropped.
  public var other: String

  public init(_ reason: Reason, column: String = "", other: String = "") {
    self.reason = reason
    self.column = column
    self.other = other
  }

  static func invalid(_ message: String) -> SchemaConflict { SchemaConflict(.invalid, other: message) }
}
