// Keeps the services' tables in the embedded store as this release needs them. Once the keyspace `marquee` exists, one
// node adds missing tables and columns by itself; `marquee schema apply` also creates the keyspace and resets table
// options. Every step may be repeated, or taken by two nodes at once.

import Base
import Data
import Metadata
import Query
import Ring
import Sessions
import Web
import World

/// Loop-bound.
final class SchemaUpgrader: SchemaKeeper {
  /// A schema that has changed more recently may be in the middle of a `cqlsh -f`.
  private static let quietTime = Duration.seconds(2)
  private static let keyspace = ServiceTable.mainKeyspace

  private unowned let node: Node
  private let tables: [ServiceTable]
  private let retiredTables: [RetiredTable]
  private var quietFrom: Instant
  /// The last schema that was compared with this release's, and what that found.
  private var compared: (epoch: UInt32, upgrade: SchemaUpgrade)?
  /// Nil after a change of the schema.
  private var knownStanding: SchemaStanding?
  private var wasComplete = false

  init(node: Node, modules: ServiceModules) {
    self.node = node
    tables = modules.tables
    retiredTables = modules.retiredTables
    quietFrom = node.world.clock.now
    node.metadata.observe { [weak self] change in
      guard let self, case .schema = change else { return }
      knownStanding = nil
      if schema.keyspaces[Self.keyspace] == nil { wasComplete = false }
      quietFrom = self.node.world.clock.now + Self.quietTime
    }
  }

  var routes: [Route] {
    [NodeRoutes.upgradeSchema { [unowned self] () async throws(QueryFailure) in try await apply() }]
  }

  var independentJobs: [BackgroundJob] {
    [BackgroundJob("upgrade_schema", every: .seconds(1)) { [weak self] _ in try await self?.round() }]
  }

  private var schema: Schema { node.metadata.snapshot.schema }

  var isStoreWhole: Bool { node.metadata.snapshot.members.allSatisfy { node.metadata.isAlive($0.hostID) } }

  func tableNames() -> Set<String> { Set(schema.tables.map { "\($0.keyspace).\($0.name)" }) }

  // MARK: What is missing

  var standing: SchemaStanding {
    let standing = knownStanding ?? findStanding()
    knownStanding = standing
    return standing
  }

  func refresh() {}

  private func findStanding() -> SchemaStanding {
    guard schema.keyspaces[Self.keyspace] != nil else { return .absent }
    guard tablesToRetire.isEmpty else { return .incomplete }
    if !wasComplete {
      // The names are checked first, which spares most comparisons while tables are being created one by one.
      let hasNames = tables.allSatisfy { schema.table($0.keyspace, $0.name) != nil }
      guard hasNames, (try? additions())?.statements.isEmpty == true else { return .incomplete }
      wasComplete = true
    }
    return hasRetiredTables ? .unconverted : .complete
  }

  /// Those that have an old layout, and still have their names.
  private var tablesToRetire: [(table: Table, newName: String)] {
    retiredTables.compactMap { retired in
      guard let table = schema.table(Self.keyspace, retired.name), retired.isOld(Set(table.columns.map(\.name))) else {
        return nil
      }
      return (table, retired.newName)
    }
  }

  private var hasRetiredTables: Bool { retiredTables.contains { schema.table(Self.keyspace, $0.newName) != nil } }

  func missingSchema() throws(QueryFailure) -> SchemaUpgrade { try plan(keepsOptions: false) }

  /// What a node adds by itself.
  private func additions() throws(QueryFailure) -> SchemaUpgrade {
    let epoch = node.metadata.snapshot.epoch
    if let compared, compared.epoch == epoch { return compared.upgrade }
    let upgrade = try plan(keepsOptions: tablesToRetire.isEmpty && !hasRetiredTables)
    compared = (epoch, upgrade)
    return upgrade
  }

  /// - Parameter keepsOptions: as `SchemaUpgrade` takes it.
  private func plan(keepsOptions: Bool) throws(QueryFailure) -> SchemaUpgrade {
    // Tables with an old layout count as gone.
    var keyspaces = schema.keyspaces
    if let keyspace = keyspaces[Self.keyspace] {
      let old = tablesToRetire.map(\.table.name)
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
    let factors = datacenters.map { ", \($0.quotedForCQL): 3" }.joined()
    return "{'class': 'NetworkTopologyStrategy'\(factors)}"
  }

  // MARK: Upgrading

  private func apply() async throws(QueryFailure) -> SchemaUpgrade {
    let upgrade = try missingSchema()
    if upgrade.obstacles.isEmpty { try await carryOut(upgrade) }
    return upgrade
  }

  private func round() async throws {
    guard standing != .absent, node.world.clock.now >= quietFrom, node.isResponsibleForSchema else { return }
    let upgrade = try additions()
    try await carryOut(upgrade)
    if !upgrade.statements.isEmpty {
      node.log.info("the services' tables were upgraded", ["statements": "\(upgrade.statements.count)"])
    }
    guard upgrade.obstacles.isEmpty else { throw QueryFailure.invalid(upgrade.obstacles.joined(separator: "; ")) }
  }

  /// A restore asks this service first, so the others find their tables also if the backup is an older release's.
  func restore(filesFrom archive: any FileArchive) async throws { try await carryOut(additions()) }

  /// The statements are submitted together. The metadata log then delivers them together, and drivers find one new
  /// schema instead of a hundred. If one is refused, the others stay.
  private func carryOut(_ upgrade: SchemaUpgrade) async throws(QueryFailure) {
    for (table, newName) in tablesToRetire {
      try await node.storedTables.change(
        SchemaChange(
          keyspace: table.keyspace, table: table.name, isConditional: true, .renameTable(id: table.id, to: newName)))
    }
    let keyspaces = upgrade.statements.filter { $0.hasPrefix("CREATE KEYSPACE") }
    let rest = upgrade.statements.filter { !keyspaces.contains($0) }
    // A cluster's first table spreads the tokens, which the leader would compute again for each one submitted with it.
    let aloneCount = schema.hasTables ? 0 : 1
    for group in [keyspaces, Array(rest.prefix(aloneCount)), Array(rest.dropFirst(aloneCount))] {
      let failures = await node.world.spawner.concurrently(group.map { text in { await self.failure(of: text) } })
      for case let failure? in failures { throw failure }
    }
  }

  private func failure(of statement: String) async -> QueryFailure? {
    // In a large cluster, creating all tables takes longer than a request may wait.
    do { _ = try await node.session.execute(statement, options: SessionOptions(context: nil)) } catch { return error }
    return nil
  }
}
