// Answers `GET /node`.

import Base
import CQLServer
import Coordinator
import Data
import Membership
import Metadata
import Peers
import Query
import Ring
import Storage
import Web
import World

/// Loop-bound.
public final class NodeReporter {
  public static let report = Operation<NoContent, NodeReport>(
    .get, "/node", access: .operations, listener: .admin, name: "nodeReport",
    summary: "Returns this node's mode, settings and statistics, and the keyspaces.", answers: [(200, "The report.")])

  private unowned let node: Node
  private let controls: NodeControls
  private let compactions: CompactionRoutes
  private let started: Instant
  /// A report with only the fields that never change.
  private var constants: NodeReport?

  init(node: Node, controls: NodeControls, compactions: CompactionRoutes) {
    self.node = node
    self.controls = controls
    self.compactions = compactions
    started = node.world.clock.now
  }

  var route: Route {
    Self.report.route(access: node.readingAccess) { _, _ in try await self.report() }
  }

  private func report() async throws -> NodeReport {
    var report = try await readConstants()
    report.mode = mode
    report.generation = node.identity.record.generation
    report.uptimeSeconds = node.world.clock.now.microseconds(since: started) / 1_000_000
    report.isCQLEnabled = node.cql.isListening
    report.logLevel = controls.logLevel
    addStorage(to: &report)
    addRequests(to: &report)
    let snapshot = node.metadata.snapshot
    report.members = snapshot.members.map { member in
      let version = node.membership.schemaEpoch(of: member.hostID).map(ClusterMetadata.version)
      return NodeReport.MemberLine(
        hostID: "\(member.hostID)", internodePort: Int(member.internodePort), schemaVersion: version.map { "\($0)" })
    }
    report.keyspaces = (Array(snapshot.schema.keyspaces.values) + [Schema.traces]).map(line).sorted {
      $0.name < $1.name
    }
    return report
  }

  /// Asks in CQL, so that operators see what drivers do.
  private func readConstants() async throws -> NodeReport {
    if let constants { return constants }
    var report = NodeReport.blank
    for row in try await node.session.execute("SELECT release_version, partitioner FROM system.local") {
      report.releaseVersion = try row.required("release_version")
      report.partitioner = try row.required("partitioner")
    }
    for row in try await node.session.execute("DESCRIBE CLUSTER") { report.snitch = try row.required("snitch") }
    constants = report
    return report
  }

  private var mode: NodeReport.Mode {
    if controls.isDrained { return .drained }
    if controls.isDraining || node.isShuttingDown { return .draining }
    let local = node.metadata.snapshot.localHostID
    let transition = node.metadata.snapshot.topology.transition
    if transition?.isLeaving(local) ?? false { return .leaving }
    if node.metadataService.joiner.isKeptOut || (transition?.isJoining(local) ?? false) { return .joining }
    return node.isServing ? .normal : .starting
  }

  private func addStorage(to report: inout NodeReport) {
    let store = node.store
    let shape = store.shape()
    report.storageMemoryBytes = Int64(clamping: shape.memoryBytes)
    report.rowCache = NodeReport.RowCache(
      partitions: shape.rowCachePartitions, sizeBytes: shape.rowCacheBytes,
      capacityBytes: node.configuration.storeOptions.readCacheBytes, hits: Int64(clamping: store.counters.cachedReads),
      requests: Int64(clamping: store.counters.reads))
    let pending = store.compactor.pending
    report.compactions = CompactionStatistics(
      pending: pending.count + store.maintenance.pendingRewritesAndDeletions,
      completed: Int64(clamping: store.counters.compactions),
      bytesScanned: Int64(clamping: store.counters.sweptBytes), jobs: compactions.running)
    for table in pending.compactMap(node.metadata.snapshot.schema.table(incarnation:)) {
      report.compactions.pendingByTable["\(table.keyspace).\(table.name)", default: 0] += 1
    }
  }

  private func addRequests(to report: inout NodeReport) {
    let meter = node.engine.meter
    var writes = meter.distribution(.write, .success)
    writes += meter.distribution(.batch, .success)
    report.reads = LatencyHistogram(meter.distribution(.read, .success))
    report.writes = LatencyHistogram(writes)
    report.digestMismatches = Int64(clamping: node.coordinator.counters.digestMismatches)
    report.peerRequests = Int64(clamping: node.peers.counters.requestsSent)
    report.failedPeerRequests = Int64(clamping: node.peers.counters.requestsFailed)
  }

  private func line(of keyspace: Keyspace) -> NodeReport.KeyspaceLine {
    let tables = keyspace.tables.values.sorted { $0.name < $1.name }
    let paused = node.store.compactor.pausedTables
    var line = NodeReport.KeyspaceLine(
      name: keyspace.name, strategy: keyspace.replication.className, factors: keyspace.replication.factors,
      tables: tables.map(\.name), tablesWithoutAutoCompaction: tables.filter { paused.contains($0.id) }.map(\.name))
    guard let map = node.metadata.replicaMap(keyspace: keyspace.name) else { return line }
    var shares = [Double](repeating: 0, count: map.members.count)
    for (range, replicas) in map.parts(of: .all) {
      for index in replicas { shares[index] += Double(UInt64(bitPattern: range.last &- range.first)) / 0x1p64 }
    }
    for (member, share) in zip(map.members, shares) { line.ownership["\(member.hostID)"] = share }
    return line
  }
}
