// The rows of the system tables, out of one snapshot of the cluster. They are partitions like any other, so that a
// SELECT on them knows no difference.

import Base
import CQL
import Data
import Metadata
import Ring

/// What the rows are computed from.
struct SystemView {
  var snapshot: ClusterSnapshot
  /// When the node started, in seconds since 1970.
  var generation: Int32
  var node: NodeFacts

  func schemaVersion(_ member: Member) -> UUID { node.schemaVersion(member) ?? snapshot.cluster.version }
}

/// One row by column names; what is left out is null.
struct SystemRow {
  enum Value {
    case bytes([UInt8])
    /// A set of text that is not frozen.
    case texts([String])
  }
  var values: [String: Value] = [:]

  mutating func text(_ name: String, _ value: String) { values[name] = .bytes(Array(value.utf8)) }
  mutating func int(_ name: String, _ value: Int32) { values[name] = .bytes(Values.int(value)) }
  mutating func bigint(_ name: String, _ value: Int64) { values[name] = .bytes(Values.bigint(value)) }
  mutating func uuid(_ name: String, _ value: UUID) { values[name] = .bytes(value.bytes) }
  mutating func boolean(_ name: String, _ value: Bool) { values[name] = .bytes(Values.boolean(value)) }
  mutating func double(_ name: String, _ value: Double) { values[name] = .bytes(Values.double(value)) }
  mutating func address(_ name: String, _ value: String) {
    values[name] = InternetAddress.bytes(value).map(Value.bytes)
  }
  mutating func texts(_ name: String, _ value: [String]) { values[name] = .texts(value) }
  mutating func list(_ name: String, _ value: [String]) {
    values[name] = .bytes(Values.collection(value.map(Values.text)))
  }
  mutating func map(_ name: String, _ value: [String: String]) {
    let parts = value.sorted { $0.key < $1.key }.flatMap { [Array($0.key.utf8), Array($0.value.utf8)] }
    values[name] = .bytes(Values.map(alternating: parts))
  }
}

extension SystemView {
  /// All rows of a system table.
  /// - Parameter partition: the only one that is asked for; others may be left out.
  func rows(of table: Table, partition: PartitionKey?) -> [SystemRow] {
    switch (table.keyspace, table.name) {
    case ("system", "local"): [localRow]
    case ("system", "peers"): peers.map(peerRow)
    case ("system", "peers_v2"): peers.map(peerV2Row)
    case ("system", "size_estimates"): sizeRows(partition, isWithinDatacenter: false)
    case ("system", "table_estimates"): [false, true].flatMap { sizeRows(partition, isWithinDatacenter: $0) }
    case ("system_views", "disk_usage"): diskUsageRows
    case ("system_auth", "roles"): roles.map(Self.roleRow)
    case ("system_auth", "role_members"): roles.flatMap(Self.memberRows)
    case ("system_auth", "role_permissions"): roles.flatMap(Self.permissionRows)
    case ("system_schema", "keyspaces"): keyspaces(isVirtual: false).map(Self.keyspaceRow)
    case ("system_schema", "tables"): tables(isVirtual: false).map(Self.tableRow)
    case ("system_schema", "columns"): tables(isVirtual: false).flatMap { [$0] + $0.views }.flatMap(Self.columnRows)
    case ("system_schema", "types"): keyspaces(isVirtual: false).flatMap(\.types.values).map(Self.typeRow)
    case ("system_schema", "indexes"): snapshot.schema.tables.flatMap(Self.indexRows)
    case ("system_schema", "views"): snapshot.schema.tables.flatMap(\.views).map(Self.viewRow)
    case ("system_schema", "column_masks"): snapshot.schema.tables.flatMap(Self.maskRows)
    case ("system_schema", "dropped_columns"): tables(isVirtual: false).flatMap(Self.droppedColumnRows)
    case ("system_virtual_schema", "keyspaces"): keyspaces(isVirtual: true).map(Self.virtualKeyspaceRow)
    case ("system_virtual_schema", "tables"): tables(isVirtual: true).map(Self.virtualTableRow)
    case ("system_virtual_schema", "columns"): tables(isVirtual: true).flatMap(Self.columnRows)
    default: node.rows(of: table, localHostID: snapshot.localHostID)
    }
  }

  // MARK: - Roles

  private var roles: [(name: String, role: Role)] {
    snapshot.cluster.roles.withFirstAdministrator.byName.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
  }

  /// Hashes of passwords are shown to nobody.
  private static func roleRow(_ name: String, _ role: Role) -> SystemRow {
    var row = SystemRow()
    row.text("role", name)
    row.boolean("can_login", role.canLogIn)
    row.boolean("is_superuser", role.isSuperuser)
    if !role.memberships.isEmpty { row.texts("member_of", role.memberships.sorted()) }
    return row
  }

  private static func memberRows(_ name: String, _ role: Role) -> [SystemRow] {
    role.memberships.sorted().map { group in
      var row = SystemRow()
      row.text("role", group)
      row.text("member", name)
      return row
    }
  }

  private static func permissionRows(_ name: String, _ role: Role) -> [SystemRow] {
    role.permissions.sorted { $0.key < $1.key }.map { resource, permissions in
      var row = SystemRow()
      row.text("role", name)
      row.text("resource", resource)
      row.texts("permissions", permissions.sorted())
      return row
    }
  }

  // MARK: - Nodes

  /// Without those whose names do not resolve, since the address is the row's key.
  private var peers: [Member] {
    snapshot.members.filter { $0.hostID != snapshot.localHostID && !node.ipAddress($0).isEmpty }
  }

  private var localRow: SystemRow {
    let local = snapshot.local
    var row = SystemRow()
    row.text("key", "local")
    row.text("bootstrapped", "COMPLETED")
    row.text("cluster_name", snapshot.clusterName)
    row.text("cql_version", ServerIdentity.cqlVersion)
    row.text("native_protocol_version", ServerIdentity.nativeProtocolVersion)
    row.text("partitioner", ServerIdentity.partitioner)
    row.int("gossip_generation", generation)
    for name in ["broadcast_address", "listen_address"] { row.address(name, node.ipAddress(local)) }
    row.address("rpc_address", node.driverAddress(local))
    row.int("broadcast_port", Int32(local.internodePort))
    row.int("listen_port", Int32(local.internodePort))
    row.int("rpc_port", Int32(local.cqlPort))
    describe(local, in: &row, version: snapshot.cluster.version)
    return row
  }

  private func describe(_ member: Member, in row: inout SystemRow, version: UUID) {
    row.text("data_center", member.datacenter)
    row.text("rack", member.rack)
    row.uuid("host_id", member.hostID)
    row.text("release_version", ServerIdentity.releaseVersion)
    row.uuid("schema_version", version)
    row.texts("tokens", member.tokens.map(String.init))
  }

  private func peerRow(_ member: Member) -> SystemRow {
    var row = SystemRow()
    row.address("peer", node.ipAddress(member))
    row.address("rpc_address", node.driverAddress(member))
    describe(member, in: &row, version: schemaVersion(member))
    return row
  }

  private func peerV2Row(_ member: Member) -> SystemRow {
    var row = SystemRow()
    row.address("peer", node.ipAddress(member))
    row.int("peer_port", Int32(member.internodePort))
    row.address("native_address", node.driverAddress(member))
    row.int("native_port", Int32(member.cqlPort))
    describe(member, in: &row, version: schemaVersion(member))
    return row
  }

  /// Tables in the ranges that are this node's own, as SizeEstimatesRecorder.java has them: the first token is not in
  /// its range.
  private func sizeRows(_ partition: PartitionKey?, isWithinDatacenter: Bool) -> [SystemRow] {
    let keyspace = partition.map { String(decoding: $0.bytes, as: UTF8.self) }
    let map = snapshot.ring.replicaMap(
      isWithinDatacenter ? .networkTopology([snapshot.local.datacenter: 1]) : .simple(1))
    let ranges = map.parts(of: .all).filter { part in
      part.replicas.first.map { map.members[$0].hostID == snapshot.localHostID } ?? false
    }.map(\.range)
    return snapshot.schema.tables.filter { keyspace == nil || $0.keyspace == keyspace }.flatMap { table in
      zip(ranges, node.sizeEstimates(table, ranges)).map { range, estimate in
        var row = SystemRow()
        row.text("keyspace_name", table.keyspace)
        row.text("table_name", table.name)
        row.text("range_type", isWithinDatacenter ? "local_primary" : "primary")
        row.text("range_start", String(range.first == .min ? .min : range.first - 1))
        row.text("range_end", String(range.last == .max ? .min : range.last))
        row.bigint("partitions_count", estimate.partitions)
        row.bigint("mean_partition_size", estimate.meanPartitionBytes)
        return row
      }
    }
  }

  private var diskUsageRows: [SystemRow] {
    let tables = snapshot.schema.tables.map { ($0.keyspace, $0.name, node.diskBytes($0)) }
    let views = node.indexes().filter(\.indexer.isView).map {
      ($0.indexer.table.keyspace, $0.indexer.name, $0.sizeBytes)
    }
    return (tables + views).map { keyspace, name, bytes in
      var row = SystemRow()
      row.text("keyspace_name", keyspace)
      row.text("table_name", name)
      row.bigint("mebibytes", Int64((bytes + (1 << 20) - 1) >> 20))
      return row
    }
  }

  // MARK: - Schema

  private func keyspaces(isVirtual: Bool) -> [Keyspace] {
    AllKeyspaces(schema: snapshot.schema).all.filter { SystemSchema.virtualNames.contains($0.name) == isVirtual }
  }

  private func tables(isVirtual: Bool) -> [Table] {
    keyspaces(isVirtual: isVirtual).flatMap { $0.tables.values.sorted { $0.name < $1.name } }
  }

  private static func keyspaceRow(_ keyspace: Keyspace) -> SystemRow {
    var row = SystemRow()
    row.text("keyspace_name", keyspace.name)
    row.boolean("durable_writes", keyspace.durableWrites)
    var replication = keyspace.replication.factors.mapValues { String($0) }
    replication["class"] = keyspace.replication.className
    row.map("replication", replication)
    return row
  }

  private static func tableRow(_ table: Table) -> SystemRow {
    var row = SystemRow()
    row.text("keyspace_name", table.keyspace)
    row.text("table_name", table.name)
    row.uuid("id", table.id)
    let flags = table.isCounter ? ["compound", "counter"] : ["compound"]
    row.values["flags"] = .bytes(Values.collection(flags.map { Array($0.utf8) }))
    row.double("dclocal_read_repair_chance", 0)
    row.double("read_repair_chance", 0)
    for option in TableOptionCatalog.options {
      let text = TableOptionCatalog.text(option, of: table.options)
      if text == option.standard, TableOptionCatalog.unsaid.contains(option.name) { continue }
      switch option.kind {
      case .text: row.text(option.name, TableOptionCatalog.strings(text).first ?? "")
      case .boolean: row.boolean(option.name, text == "true")
      case .int: row.int(option.name, Int32(text) ?? 0)
      case .double: row.double(option.name, Double(text) ?? 0)
      case .map: row.map(option.name, TableOptionCatalog.map(text))
      }
    }
    return row
  }

  private static func viewRow(_ view: Table) -> SystemRow {
    var row = tableRow(view)
    row.text("view_name", view.name)
    guard let source = view.viewSource else { return row }
    row.uuid("base_table_id", source.tableID)
    row.text("base_table_name", source.tableName)
    row.boolean("include_all_columns", source.view.selected == nil)
    row.text("where_clause", source.view.whereClause)
    return row
  }

  private static func typeRow(_ type: UserType) -> SystemRow {
    var row = SystemRow()
    row.text("keyspace_name", type.keyspace)
    row.text("type_name", type.name)
    row.list("field_names", type.fields.map(\.name))
    row.list("field_types", type.fields.map(\.type.schemaText))
    return row
  }

  private static func indexRows(_ table: Table) -> [SystemRow] {
    table.attachments.indexes.map { index in
      var row = SystemRow()
      row.text("keyspace_name", table.keyspace)
      row.text("table_name", table.name)
      row.text("index_name", index.name)
      row.text("kind", index.kind == .legacy ? "COMPOSITES" : "CUSTOM")
      row.map("options", index.options.merging(["target": CreateText.target(of: index, in: table)]) { $1 })
      return row
    }
  }

  private static func maskRows(_ table: Table) -> [SystemRow] {
    table.columns.compactMap { column in
      guard let mask = table.attachments.masks[column.name] else { return nil }
      let types = mask.argumentTypes(for: column)
      var row = SystemRow()
      row.text("keyspace_name", table.keyspace)
      row.text("table_name", table.name)
      row.text("column_name", column.name)
      row.text("function_keyspace", "system")
      row.text("function_name", mask.function)
      row.values["function_argument_nulls"] = .bytes(
        Values.collection(mask.arguments.map { Values.boolean($0 == nil) }))
      row.list("function_argument_types", types.map(\.schemaText))
      row.list("function_argument_values", zip(types, mask.arguments).map { $1 == nil ? "" : $0.text(of: $1) })
      return row
    }
  }

  private static func columnRows(_ table: Table) -> [SystemRow] {
    table.columns.map { column in
      var row = SystemRow()
      row.text("keyspace_name", table.keyspace)
      row.text("table_name", table.name)
      row.text("column_name", column.name)
      row.values["column_name_bytes"] = .bytes(Array(column.name.utf8))
      row.text("type", column.type.schemaText)
      let isKey = column.kind == .partitionKey || column.kind == .clustering
      row.int("position", isKey ? Int32(column.position) : -1)
      row.text("kind", kind(column))
      row.text(
        "clustering_order", column.kind == .clustering ? (column.isDescending ? "desc" : "asc") : "none")
      return row
    }
  }

  private static func kind(_ column: Column) -> String {
    switch column.kind {
    case .partitionKey: "partition_key"
    case .clustering: "clustering"
    case .static: "static"
    case .regular: "regular"
    }
  }

  private static func droppedColumnRows(_ table: Table) -> [SystemRow] {
    table.droppedColumns.map { dropped in
      var row = SystemRow()
      row.text("keyspace_name", table.keyspace)
      row.text("table_name", table.name)
      row.text("column_name", dropped.column.name)
      row.values["dropped_time"] = .bytes(Values.timestamp(milliseconds: dropped.timestampMicroseconds / 1000))
      row.text("kind", kind(dropped.column))
      row.text("type", dropped.column.type.schemaText)
      return row
    }
  }

  private static func virtualKeyspaceRow(_ keyspace: Keyspace) -> SystemRow {
    var row = SystemRow()
    row.text("keyspace_name", keyspace.name)
    return row
  }

  private static func virtualTableRow(_ table: Table) -> SystemRow {
    var row = SystemRow()
    row.text("keyspace_name", table.keyspace)
    row.text("table_name", table.name)
    row.text("comment", table.options.comment)
    return row
  }
}
