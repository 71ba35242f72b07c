// Keeps the services' tables as this release needs them. Once the keyspace `marquee` exists, one
// node adds missing tables and columns by itself; `marquee schema apply` also creates the keyspace and resets table
// options. Every step may be repeated, or taken by two nodes at once.
//
// Format 1 had other primary keys in two tables. They are renamed out of the way, their rows are copied, and they are
// dropped last: as long as one of them exists, the migration is not finished.

import Base
import Data
import Metadata
import Query
import Ring
import Sessions
import Web
import World

/// Keeps the services' tables up to date, in the embedded store or an external one.
protocol SchemaKeeper: Service {
  func missingSchema() async throws(QueryFailure) -> SchemaUpgrade
}

/// Loop-bound.
final class SchemaUpgrader: SchemaKeeper {
  /// A schema that has changed more recently may be in the middle of a `cqlsh -f`.
  private static let quietTime = Duration.seconds(2)
  private static let keyspace = ServiceTable.mainKeyspace

  private unowned let node: Node
  private let tables: [ServiceTable]
  private let services: [any Service]
  private var changedAt: Instant
  /// The last schema that was compared with this release's, and what that found.
  private var compared: (epoch: UInt32, upgrade: SchemaUpgrade)?
  private var hasFailed = false

  init(node: Node, tables: [ServiceTable], services: [any Service]) {
    self.node = node
    self.tables = tables
    self.services = services
    changedAt = node.world.clock.now
    node.metadata.observe { [weak self] change in
      guard let self, case .schema = change else { return }
      changedAt = self.node.world.clock.now
    }
    node.world.jobs.areTablesPending = { [weak self] in self?.areTablesPending ?? false }
  }

  var routes: [Route] {
    [NodeRoutes.upgradeSchema { [unowned self] () async throws(QueryFailure) in try await apply() }]
  }

  var jobs: [BackgroundJob] {
    [BackgroundJob("upgrade_schema", every: .seconds(1)) { [weak self] _ in try await self?.round() }]
  }

  private var schema: Schema { node.metadata.snapshot.schema }
  private var isQuiet: Bool { node.world.clock.now - changedAt >= Self.quietTime }

  private var areTablesPending: Bool {
    guard schema.keyspaces[Self.keyspace] != nil, let compared, compared.epoch == node.metadata.snapshot.epoch else {
      return true
    }
    return !compared.upgrade.statements.isEmpty && !hasFailed
  }

  // MARK: What is missing

  func missingSchema() throws(QueryFailure) -> SchemaUpgrade { try plan() }

  /// What `apply` would do.
  /// - Parameter keepsOptions: as `SchemaUpgrade` takes it.
  private func plan(keepsOptions: Bool = false) throws(QueryFailure) -> SchemaUpgrade {
    // Tables of format 1 count as gone.
    var keyspaces = schema.keyspaces
    if let keyspace = keyspaces[Self.keyspace] {
      let old = format1Tables.map(\.name)
      keyspaces[keyspace.name] = Keyspace(
        name: keyspace.name, replication: keyspace.replication, tables: keyspace.tables.filter { !old.contains($0.key) }
      )
    }
    return try SchemaUpgrade(
      creating: ServiceTable.statements(creating: tables, replication: replication),
      in: Schema(keyspaces: keyspaces), keepsOptions: keepsOptions)
  }

  /// For keyspaces that are missing.
  private var replication: String {
    if let keyspace = schema.keyspaces[Self.keyspace] { return keyspace.replication.cql }
    let datacenters = Set(node.metadata.snapshot.members.map(\.datacenter)).sorted()
    let factors = datacenters.map { ", '\($0.replacing("'", with: "''"))': 3" }.joined()
    return "{'class': 'NetworkTopologyStrategy'\(factors)}"
  }

  // MARK: Upgrading

  /// Creates and adds what is missing; a statement that is refused ends it, and those before it stay.
  private func apply() async throws(QueryFailure) -> SchemaUpgrade {
    let upgrade = try plan()
    guard upgrade.obstacles.isEmpty else { return upgrade }
    try await renameFormat1Tables()
    // In a large cluster, creating all tables takes longer than a request may wait.
    let options = SessionOptions(context: nil)
    for statement in upgrade.statements { _ = try await node.session.execute(statement, options: options) }
    return upgrade
  }

  private func round() async throws {
    guard schema.keyspaces[Self.keyspace] != nil, node.isServing, isQuiet else { return }
    let epoch = node.metadata.snapshot.epoch
    if compared?.epoch != epoch { compared = (epoch, try plan(keepsOptions: !isMigrating)) }
    guard let upgrade = compared?.upgrade, node.isResponsibleForSchema else { return }
    do {
      try await carryOut(upgrade)
      hasFailed = false
    } catch {
      hasFailed = true
      throw error
    }
  }

  private func carryOut(_ upgrade: SchemaUpgrade) async throws {
    // Below level 3 the rest is added first, so that only encoding has to wait.
    if node.metadata.snapshot.level.allows(.tableRenames) { try await renameFormat1Tables() }
    for statement in upgrade.statements {
      try Task.checkCancellation()
      // Somebody has dropped it meanwhile.
      guard schema.keyspaces[Self.keyspace] != nil else { return }
      _ = try await node.session.execute(statement)
    }
    if !upgrade.statements.isEmpty, format1Tables.isEmpty {
      node.log.info("the services' tables were upgraded", ["statements": "\(upgrade.statements.count)"])
    }
    guard upgrade.obstacles.isEmpty else { throw QueryFailure.invalid(upgrade.obstacles.joined(separator: "; ")) }
    guard format1Tables.isEmpty else { return try await renameFormat1Tables() }
    if isMigrating { try await migrateFormat1Rows() }
  }

  // MARK: Format 1

  private var format1Tables: [Table] { Format1Tables(tables, in: schema).unmoved }
  private var isMigrating: Bool { Format1Tables(tables, in: schema).isMigrating }

  private func renameFormat1Tables() async throws(QueryFailure) {
    for table in format1Tables {
      let change = SchemaChange(
        keyspace: table.keyspace, table: table.name, isConditional: true,
        .renameTable(id: table.id, to: Format1Tables.retiredName(table.name)))
      let outcome: SchemaOutcome = await suspend { node.metadataService.requester.change(change, completion: $0) }
      if let refusal = outcome.refusal(of: change) { throw .server(refusal) }
    }
  }

  private func migrateFormat1Rows() async throws {
    let retired = Format1Tables(tables, in: schema).retired
    let migration = Format1Migration(
      session: node.session, options: SessionOptions(consistency: everyReplica),
      retiredTables: Dictionary(uniqueKeysWithValues: retired.map { ($0.name, $0.qualifiedRetiredName) }))
    for service in services { try await service.migrate(migration) }
    for table in retired.reversed() {
      _ = try await node.session.execute("DROP TABLE IF EXISTS \(table.qualifiedRetiredName)")
    }
    node.log.info("the users and encode jobs of format 1 were migrated")
  }

  /// Format 1 may have a row on one replica alone. ALL is never met by fewer nodes than the replication factor.
  private var everyReplica: Consistency {
    let nodes = node.metadata.snapshot.members.count
    guard nodes < (schema.keyspaces[Self.keyspace]?.replication.placement?.factor ?? 1) else { return .all }
    return [.one, .two, .three][min(nodes, 3) - 1]
  }
}

extension Node {
  /// The first live member with this release or a newer one upgrades the services' tables for all.
  var isResponsibleForSchema: Bool {
    let able = metadata.snapshot.members.map(\.hostID).filter {
      metadata.isAlive($0) && peers.agreedLevel(with: $0) == peers.supportedLevel
    }
    return able.min() == metadata.snapshot.localHostID
  }
}
