// The system tables about the node that answers, rather than the cluster: its clients, settings and index builds.

import Access
import Base
import CQL
import Data
import Ring
import World

/// A driver's connection.
public struct ClientFacts {
  public var address: String
  public var port: UInt16
  /// `established`, `authenticating` or `ready`.
  public var stage: String
  public var protocolVersion: Int
  public var isEncrypted: Bool
  public var role: String?
  public var keyspace: String?
  public var requestCount: Int64 = 0
  /// The options of its STARTUP message.
  public var options: [String: String] = [:]

  public init(address: String, port: UInt16, stage: String, protocolVersion: Int, isEncrypted: Bool) {
    self.address = address
    self.port = port
    self.stage = stage
    self.protocolVersion = protocolVersion
    self.isEncrypted = isEncrypted
  }
}

public struct NodeFacts {
  private static let maxQueryRows = 1000

  public var clients: () -> [ClientFacts] = { [] }
  public var runningStatements: () -> [RunningStatement] = { [] }
  /// By the configuration file's keys.
  let settings: [String: String]
  let indexes: () -> [IndexState]
  /// A member's IP address among the nodes, and that for drivers.
  let ipAddress: (Member) -> String
  public let driverAddress: (Member) -> String
  /// The schema that a member is known to have; nil stands for this node's own.
  public var schemaVersion: (Member) -> UUID?
  /// What this node holds of a table in each of the ranges.
  public var sizeEstimates: (Table, [TokenRange]) -> [SizeEstimate]
  /// The size of a table in this node's SSTables.
  let diskBytes: (Table) -> UInt64

  public init(
    settings: [String: String], indexes: @escaping () -> [IndexState], ipAddress: @escaping (Member) -> String,
    driverAddress: @escaping (Member) -> String, schemaVersion: @escaping (Member) -> UUID?,
    sizeEstimates: @escaping (Table, [TokenRange]) -> [SizeEstimate], diskBytes: @escaping (Table) -> UInt64
  ) {
    self.diskBytes = diskBytes
    self.settings = settings
    self.indexes = indexes
    self.ipAddress = ipAddress
    self.driverAddress = driverAddress
    self.schemaVersion = schemaVersion
    self.sizeEstimates = sizeEstimates
  }

  func rows(of table: Table, localHostID: UUID) -> [SystemRow] {
    switch (table.keyspace, table.name) {
    case ("system_views", "clients"): clients().map(Self.row)
    case ("system_views", "queries"):
      runningStatements().sorted { $0.microseconds > $1.microseconds }.prefix(Self.maxQueryRows).map(Self.queryRow)
    case ("system_views", "settings"): settings.map(Self.settingRow)
    case ("system_views", "sai_column_indexes"): indexes().compactMap(Self.storageAttachedRow)
    case ("system", "IndexInfo"):
      indexes().filter { !$0.indexer.isView && $0.buildPercent == nil }.map(Self.builtIndexRow)
    case ("system", "built_views"):
      indexes().filter { $0.indexer.isView && $0.buildPercent == nil }.map { Self.viewRow($0, localHostID) }
    case ("system_distributed", "view_build_status"):
      indexes().filter(\.indexer.isView).map { Self.viewRow($0, localHostID) }
    default: []
    }
  }

  private static func row(_ client: ClientFacts) -> SystemRow {
    var row = SystemRow()
    row.address("address", client.address)
    row.int("port", Int32(client.port))
    row.text("hostname", client.address)
    row.text("connection_stage", client.stage)
    row.int("protocol_version", Int32(client.protocolVersion))
    row.bigint("request_count", client.requestCount)
    row.boolean("ssl_enabled", client.isEncrypted)
    row.map("client_options", client.options)
    let texts = [
      "username": client.role, "keyspace_name": client.keyspace, "driver_name": client.options["DRIVER_NAME"],
      "driver_version": client.options["DRIVER_VERSION"],
    ]
    for case (let name, let text?) in texts { row.text(name, text) }
    return row
  }

  private static func queryRow(_ statement: RunningStatement) -> SystemRow {
    let peer = statement.session.peer
    var row = SystemRow()
    row.text("thread_id", "\(peer)#\(statement.slot)")
    row.address("address", peer.host)
    row.int("port", Int32(peer.port))
    row.text("username", statement.session.principal.name)
    row.bigint("running_micros", statement.microseconds)
    row.text("task", StatementText.withoutLiterals(statement.text, maxBytes: SlowRequest.maxTextBytes))
    return row
  }

  private static func settingRow(_ name: String, _ value: String) -> SystemRow {
    var row = SystemRow()
    row.text("name", name)
    row.text("value", value)
    return row
  }

  private static func storageAttachedRow(_ state: IndexState) -> SystemRow? {
    let table = state.indexer.table
    guard !state.indexer.isView, let index = table.index(named: state.indexer.name), index.kind == .storageAttached
    else { return nil }
    let type = table.column(named: index.column)?.type
    var row = SystemRow()
    row.text("keyspace_name", table.keyspace)
    row.text("index_name", index.name)
    row.text("table_name", table.name)
    row.text("column_name", index.column)
    row.text("analyzer", TextAnalyzer(of: index) == nil ? "NoOpAnalyzer{}" : "NonTokenizingAnalyzer")
    row.boolean("is_building", state.buildPercent != nil)
    row.boolean("is_queryable", state.buildPercent == nil)
    row.boolean("is_string", type == .text || type == .ascii)
    return row
  }

  /// Cassandra has the keyspace in the column `table_name`.
  private static func builtIndexRow(_ state: IndexState) -> SystemRow {
    var row = SystemRow()
    row.text("table_name", state.indexer.table.keyspace)
    row.text("index_name", state.indexer.name)
    return row
  }

  private static func viewRow(_ state: IndexState, _ host: UUID) -> SystemRow {
    var row = SystemRow()
    row.text("keyspace_name", state.indexer.table.keyspace)
    row.text("view_name", state.indexer.name)
    row.boolean("status_replicated", true)
    row.uuid("host_id", host)
    row.text("status", state.buildPercent == nil ? "SUCCESS" : "STARTED")
    return row
  }
}
