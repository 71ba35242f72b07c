// The schema changes of a restore. Each is tried on a copy of the metadata as it is added, so what cannot work is
// refused before anything changes. Those that an interrupted restore has made already are left out.

import Base
import Data
import Metadata
import Ring
import Sessions

public struct SchemaScript: Sendable {
  /// What the comment of a table begins with while it is being restored.
  public static let unfinished = "Unfinished restore"
  /// A `gc_grace_seconds` under which nothing is purged. Rows arrive in any order, so a tombstone must stay until the
  /// last write that it hides has arrived.
  static let holdingGraceSeconds: Int32 = 630_720_000

  /// What the operator should know.
  public var notes: [String] = []
  /// As the changes leave it.
  public private(set) var cluster: ClusterMetadata
  private var changes: [SchemaChange] = []
  private let members: [Member]

  public init(_ cluster: ClusterMetadata, members: [Member]) {
    self.cluster = cluster
    self.members = members
  }

  public mutating func add(_ action: SchemaChange.Action, keyspace: String, table: String = "") throws(RestoreRefusal) {
    try add(SchemaChange(keyspace: keyspace, table: table, isConditional: true, action))
  }

  private mutating func add(_ change: SchemaChange) throws(RestoreRefusal) {
    let next: ClusterMetadata
    do { next = try cluster.applying(change, members: members) } catch {
      let name = [change.keyspace, change.table].filter { !$0.isEmpty }.joined(separator: ".")
      let reason = SchemaOutcome.conflict(error).refusal(of: change) ?? "\(error.reason)"
      throw RestoreRefusal("cannot restore \(name.isEmpty ? "a role" : name): \(reason)")
    }
    if next !== cluster { changes.append(change) }
    cluster = next
  }

  /// - Parameter didApply: is told how many of how many changes are made.
  public func apply(to tables: StoredTables, didApply: (Int, Int) async throws -> Void = { _, _ in }) async throws {
    for (index, change) in changes.enumerated() {
      try await tables.change(change)
      try await didApply(index + 1, changes.count)
    }
  }

  // MARK: Keyspaces

  /// Datacenters that the source does not name get the replicas of those that this cluster lacks.
  /// - Parameter keyspaces: by their new names.
  public mutating func create(keyspaces: [String: Keyspace]) throws(RestoreRefusal) {
    var short: [String] = []
    for (name, source) in keyspaces.sorted(by: { $0.key < $1.key }) {
      var replication = source.replication
      let datacenters = Set(members.map(\.datacenter))
      let absent = replication.factors.filter { !datacenters.contains($0.key) }
      if replication.strategy == .networkTopology, let factor = absent.values.max() {
        replication.factors = Dictionary(
          uniqueKeysWithValues: datacenters.map { ($0, replication.factors[$0] ?? factor) })
        let factors = replication.factors.sorted { $0.key < $1.key }.map { "\($0.value) in \($0.key)" }
        notes.append(
          "This cluster has other datacenters. Replicas of keyspace \(name): \(factors.joined(separator: ", ")).")
      }
      try add(.createKeyspace(replication, durableWrites: source.durableWrites), keyspace: name)
      if (replication.placement?.factor ?? 1) > members.count { short.append(name) }
    }
    guard !short.isEmpty else { return }
    notes.append(
      "These keyspaces have more replicas than the cluster has nodes, so a quorum may be out of reach:"
        + " \(short.joined(separator: ", ")). Add nodes, or lower their replication with ALTER KEYSPACE.")
  }

  // MARK: Tables

  /// With the types that it needs, and with purging held.
  /// - Parameter mark: its comment until it is complete.
  public mutating func create(_ name: TableName, like source: Table, id: UUID, mark: String) throws(RestoreRefusal) {
    for type in UserType.inDependencyOrder(source.columns.map(\.type)) {
      let fields = type.fields.map { UserType.Field(name: $0.name, type: current($0.type, in: name.keyspace)) }
      try add(.createType(fields), keyspace: name.keyspace, table: type.name)
    }
    var columns = source.columns.sorted { $0.id < $1.id }
    for index in columns.indices {
      columns[index].id = UInt16(index)
      columns[index].type = current(columns[index].type, in: name.keyspace)
    }
    var options = source.options
    options.gcGraceSeconds = Self.holdingGraceSeconds
    options.comment = mark
    var change = SchemaChange(
      keyspace: name.keyspace, table: name.table, isConditional: true,
      .createTable(id: id, columns: columns, options: options))
    change.masks = source.attachments.masks
    try add(change)
  }

  /// With the keyspace's own definitions. `TableCopy` decides whether the rows fit them.
  private func current(_ type: CQLType, in keyspace: String) -> CQLType {
    guard case .user(let old) = type else { return type.mappingInnerTypes { current($0, in: keyspace) } }
    return .user(cluster.schema.keyspaces[keyspace]?.types[old.name] ?? old)
  }

  /// Ends what `create` has begun. Nil leaves an option as it is.
  public mutating func set(graceSeconds: Int32?, comment: String?, of name: TableName) throws(RestoreRefusal) {
    var options = TableOptionsChange()
    options.gcGraceSeconds = graceSeconds
    options.comment = comment
    try add(.alterTable(.setOptions(options)), keyspace: name.keyspace, table: name.table)
  }

  /// With its views.
  mutating func drop(_ table: Table) throws(RestoreRefusal) {
    for view in table.views { try add(.dropView(view.name), keyspace: table.keyspace, table: table.name) }
    try add(.dropTable, keyspace: table.keyspace, table: table.name)
  }

  // MARK: Roles

  public mutating func create(_ roles: Roles) throws(RestoreRefusal) {
    let sorted = roles.byName.sorted { $0.key < $1.key }
    // Superusers come first: the built-in administrator is reset while there is none.
    for (name, role) in sorted.filter(\.value.isSuperuser) + sorted.filter({ !$0.value.isSuperuser }) {
      let options = RoleChange.Options(isSuperuser: role.isSuperuser, canLogIn: role.canLogIn, password: role.password)
      try add(.create(name, options))
      if name == Roles.firstAdministrator { try add(.alter(name, options)) }
    }
    // A role cannot be granted to a member that inherits it already, so members come before the roles that they have.
    let reach = Dictionary(uniqueKeysWithValues: sorted.map { ($0.key, roles.effectiveRoles(of: $0.key).count) })
    for (name, role) in sorted.sorted(by: { reach[$0.key, default: 0] > reach[$1.key, default: 0] }) {
      for (resource, permissions) in role.permissions.sorted(by: { $0.key < $1.key }) {
        try add(.grant(RoleGrant(role: name, resource: resource, permissions: permissions)))
      }
      for other in role.memberships.sorted() where !cluster.roles.effectiveRoles(of: name).contains(other) {
        try add(.join(member: name, role: other))
      }
    }
    if !sorted.isEmpty, roles[Roles.firstAdministrator] == nil { try add(.drop(Roles.firstAdministrator)) }
  }

  /// The roles must exist.
  public mutating func create(_ levels: ServiceLevels) throws(RestoreRefusal) {
    for level in levels.all { try add(.serviceLevel(.create(level.name, level.options)), keyspace: "") }
    for (role, name) in levels.byRole.sorted(by: { $0.key < $1.key }) {
      try add(.serviceLevel(.attach(name, role: role)), keyspace: "")
    }
  }

  public mutating func add(_ change: RoleChange) throws(RestoreRefusal) { try add(.role(change), keyspace: "") }
}

extension StoredTables {
  /// An empty script for the running cluster.
  public var script: SchemaScript { SchemaScript(metadata.snapshot.cluster, members: metadata.snapshot.members) }
}
