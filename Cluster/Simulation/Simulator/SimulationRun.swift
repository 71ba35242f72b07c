// One run: a cluster and its load drawn from one seed. Safety: anything the swarm has may go wrong, and nothing that
// was promised may break. Then all is healed, and liveness: within a bound the nodes must find one another, hand over
// their hints and answer everything; then everything is read and replicas must be equal. (The two phases are
// TigerBeetle's, src/vopr.zig.)

import Base
import Checkers
import Data
import Node
import Playback
import Ring
import Workloads
import World

public struct RunReport: Sendable {
  public var seed: UInt64
  public var swarm: Swarm
  public var hash: UInt64 = 0
  public var counters = WorkloadCounters()
  /// What each workload did.
  public var figures = ""
  public var faults = 0
  var virtualSeconds = 0.0
  /// Rounds for serial reads, counted by the processes that run at the end.
  var serialReadRounds = 0
  public var problems: [String] = []

  public var hashText: String { Hex.encode(UUID(high: 0, low: hash).bytes.suffix(8)) }

  /// Behind the seed.
  public var text: String {
    "hash \(hashText) operations \(counters.operations) acknowledged \(counters.acknowledgedWrites)"
      + " reads \(counters.reads) refused \(counters.refused) unknown \(counters.unknown) faults \(faults)"
      + " seconds \(Int(virtualSeconds)), \(figures): \(swarm.text)"
  }
}

public final class SimulationRun {
  static let clientAddress = "127.0.1.1"
  /// Virtual seconds: for the load, for healing, for the last reads.
  private static let maxLoadSeconds = 3_600.0
  private static let maxHealSeconds = 120.0
  /// Nodes join within so long after the load's beginning.
  private static let maxJoinMilliseconds = 20_000
  private static let maxVerifySeconds = 1_800.0
  /// Turns the length of a run of streams into time: 71 to 157 s, unless it is given.
  private static let streamOperationsPerSecond = 7.0

  private let cluster: SimulatedCluster
  private let client: SimulatedWorld
  private let runner: WorkloadRunner
  private let faults: Faults
  private let drill: MachineDrill?
  private var report: RunReport
  private var isHealing = false
  private var hasLostDisk = false

  public convenience init(seed: UInt64) { self.init(seed: seed, swarm: Swarm(seed: seed)) }

  /// - Parameter log: takes the nodes' lines; nil where nobody reads them.
  public init(seed: UInt64, swarm: Swarm, log: ((String) -> Void)? = nil) {
    report = RunReport(seed: seed, swarm: swarm)
    cluster = SimulatedCluster(seed: seed, swarm: swarm)
    if let log {
      cluster.log = Logger(sink: SimulatedLog(simulation: cluster.simulation, print: log), minimum: .debug)
    }
    if swarm.isHotRow { cluster.separateDatacenters() }
    if swarm.isStreaming, seed % 4 < 2 {
      // With a short media pass, every lease or every second one goes to the stream's own row, not to a journal.
      cluster.configure = { $0.services[PlaybackSettings.self].mediaPassSeconds = seed % 4 == 0 ? 50 : 150 }
    }
    client = cluster.makeClientWorld()
    var options = cluster.workloadOptions
    options.clients = swarm.clients
    options.levels = swarm.levels
    options.pauseMilliseconds = swarm.isPurging ? 150 * swarm.clients : swarm.pauseMilliseconds
    options.workloads = swarm.workloads
    options.partitions = swarm.partitions
    options.requestTimeout = .seconds(swarm.requestTimeoutSeconds)
    options.clips = ScriptedTools.clips
    options.everyNodeHoldsAll =
      swarm.joins + swarm.moves + swarm.respreads == 0 && swarm.nodes == swarm.placement.total
    runner = WorkloadRunner(world: client.world, options: options, seed: cluster.simulation.random.next())
    runner.areRangesMoving = { [unowned cluster] in
      cluster.hosts.contains { $0.node?.metadata.snapshot.topology.transition != nil }
    }
    faults = Faults(cluster: cluster, runner: runner)
    drill = swarm.machineSize > 1 ? MachineDrill(faults: faults) : nil
  }

  private func fail(_ text: String) { report.problems.append(text) }

  /// Runs it all.
  public func run() -> RunReport {
    cluster.startAll()
    if cluster.run(seconds: 60, until: { cluster.isWhole }), prepare() {
      safetyPhase()
      if heal() {
        if report.swarm.isPurging { awaitPurging() }
        verify()
        compareReplicas()
      }
    } else {
      fail("the cluster did not come up: \(cluster.hosts.compactMap(\.startFailure))")
    }
    finishReport()
    return report
  }

  private func prepare() -> Bool {
    var made: Bool?
    client.perform { [self] in runner.setUp { made = $0 } }
    return cluster.run(seconds: 120, until: { made != nil }) && made == true
  }

  private func safetyPhase() {
    faults.start()
    drill?.start()
    client.perform { [self] in runner.start() }
    var delay: Int64 = 0
    for join in 0..<report.swarm.joins {
      let datacenter = cluster.simulation.random.below(report.swarm.datacenters.count)
      // Some come together.
      if join == 0 || cluster.simulation.random.oneIn(2) { delay = someDelay }
      cluster.simulation.schedule(after: delay) { [self] in
        if !isHealing { cluster.grow(datacenter: datacenter) }
      }
    }
    for _ in 0..<report.swarm.moves {
      let delay = someDelay
      let host = cluster.hosts[cluster.simulation.random.below(cluster.hosts.count)]
      let losesDisk = cluster.simulation.random.oneIn(2)
      cluster.simulation.schedule(after: delay) { [self] in move(host, losesDisk: losesDisk) }
    }
    for _ in 0..<report.swarm.respreads {
      cluster.simulation.schedule(after: someDelay) { [self] in respread() }
    }
    let enough = report.swarm.isStreaming ? 0 : report.swarm.operations
    if report.swarm.isStreaming {
      cluster.run(seconds: Double(report.swarm.operations) / Self.streamOperationsPerSecond)
    }
    if !cluster.run(
      seconds: Self.maxLoadSeconds, until: { runner.counters.operations >= enough && drill?.isOver != false })
    {
      fail("only \(runner.counters.operations) operations in an hour")
    }
    runner.stop()
    _ = cluster.run(seconds: 120, until: { runner.isIdle })
    if !runner.isIdle { fail("requests have no end") }
  }

  private var someDelay: Int64 { Int64(cluster.simulation.random.below(Self.maxJoinMilliseconds)) * 1_000_000 }

  /// Two to four copies in each datacenter, asked for through any node.
  private func respread() {
    let running = cluster.hosts.filter { $0.isRunning && !$0.isPaused }
    guard !isHealing, !running.isEmpty else { return }
    let factors = report.swarm.datacenters.map { 2 + cluster.simulation.random.below(min($0, 4) - 1) }
    let names = factors.enumerated().map { ("dc\($0.offset + 1)", $0.element) }
    let change: ReplicationChange =
      factors.count == 1
      ? .simple(factor: factors[0])
      : .networkTopology(factors: Dictionary(uniqueKeysWithValues: names), common: nil, datacenters: [])
    running[cluster.simulation.random.below(running.count)].change(
      SchemaChange(keyspace: runner.options.keyspace, .alterKeyspace(change, durableWrites: nil)))
  }

  /// A cluster that has shrunk to two nodes keeps the metadata log on one. Only an operator can recover from its loss.
  private var hasSingleVoter: Bool { cluster.hosts.contains { $0.node?.metadataService.voters.count == 1 } }

  /// A node leaves, or loses its disk, and comes back as a new one.
  private func move(_ host: SimulatedHost, losesDisk: Bool) {
    guard !isHealing, host.isRunning, !host.hasDiskTrouble else { return }
    let again = { [self] in
      runner.suffer(.processEnded(node: host.index, slack: host.pausedNanoseconds))
      // What waited there for nodes that are away is gone, where others were not given it.
      if losesDisk { runner.suffer(.hintsDoubted(node: host.index, last: .max / 2)) }
      host.loseDisk(replacesDead: losesDisk)
      host.start()
    }
    if losesDisk {
      // Two at once could be most of those who keep the metadata log.
      guard !hasLostDisk, !cluster.hosts.contains(where: \.isDamaged), !hasSingleVoter else { return }
      hasLostDisk = true
      sometimes("disk lost")
      runner.suffer(.powerLost(datacenter: host.datacenter, reach: .max / 2))
      return again()
    }
    host.onLeft = { [self] in
      host.onLeft = {}
      sometimes("node left")
      cluster.simulation.schedule(after: 0, again)
    }
    host.remove { [self] refusal in
      // Others may be at it.
      if refusal != nil { cluster.simulation.schedule(after: 1_000_000_000) { [self] in move(host, losesDisk: false) } }
    }
  }

  /// - Returns: whether all nodes serve and see one another.
  private func heal() -> Bool {
    isHealing = true
    faults.stop()
    cluster.bucket.isFaulty = false
    cluster.network.healAll()
    for host in cluster.hosts {
      host.resume()
      if !host.isRunning, !host.start() { fail(host.startFailure ?? "\(host.address) did not start") }
    }
    guard cluster.run(seconds: Self.maxHealSeconds, until: { cluster.isWhole }) else {
      fail("the nodes do not find one another: \(cluster.waiting)")
      return false
    }
    // Requests that are still under way end, and what they leave is handed over.
    cluster.run(seconds: 12)
    if !cluster.run(seconds: Self.maxHealSeconds, until: { cluster.isSettled && cluster.isWhole }) {
      fail("what waits is not handed over: \(cluster.waiting)")
    }
    if !report.swarm.promisesHints { runner.suffer(.hintsBounded) }
    return true
  }

  private func verify() {
    var isDone = false
    client.perform { [self] in runner.check { isDone = true } }
    if !cluster.run(seconds: Self.maxVerifySeconds, until: { isDone }) { fail("the last reads have no end") }
    if !cluster.run(seconds: 30, until: { cluster.isSettled }) { fail("requests are left in a coordinator's table") }
  }

  /// Repair alone, without any client's read, must make the replicas equal and let all their tombstones go.
  private func awaitPurging() {
    let partitions = runner.partitions.filter { $0.table == WorkloadRunner.purgeWorkload }
    let isPurged = { [self] (partition: WorkloadPartition) in
      let copies = cluster.hosts.compactMap { stored(partition, at: $0) }
      return copies.allSatisfy { $0 == copies[0] && $0.entries.allSatisfy { $0.earliestDeletionSeconds == .max } }
    }
    for _ in 0..<Int(Self.maxHealSeconds) {
      if partitions.allSatisfy(isPurged) { return }
      cluster.run(seconds: 1)
    }
    fail("repair leaves replicas unequal, or tombstones unpurged: \(partitions.count { !isPurged($0) }) partitions")
  }

  /// Each partition's bytes in the stores of its replicas.
  private func compareReplicas() {
    var copies: [(partition: String, replicas: [(node: Int, bytes: [UInt8])])] = []
    for partition in runner.partitions {
      let replicas = cluster.hosts.compactMap { host in
        stored(partition, at: host).map { found in
          var writer = ByteWriter()
          found.encode(to: &writer)
          return (node: host.index + 1, bytes: writer.take())
        }
      }
      copies.append(("\(partition.table) \(Hex.encode(partition.key))", replicas))
    }
    report.problems += ReplicaCheck.problems(copies)
  }

  /// Nil where the node is no replica of it.
  private func stored(_ partition: WorkloadPartition, at host: SimulatedHost) -> Partition? {
    let keyspace = runner.options.keyspace
    guard let node = host.node, let table = node.metadata.snapshot.schema.table(keyspace, partition.table),
      let placement = node.metadata.snapshot.schema.keyspaces[keyspace]?.replication.placement
    else { return nil }
    let key = PartitionKey(token: Murmur3.token(of: partition.key), bytes: partition.key)
    let map = node.metadata.replicaMap(placement)
    let local = node.metadata.snapshot.localHostID
    guard map.replicas(of: key.token).contains(where: { map.members[$0].hostID == local }) else { return nil }
    var command = ReadCommand(
      table: table.id, incarnation: table.incarnation, scope: .partition(key), nowInSeconds: 0)
    var entries: [Entry] = []
    while let answer = try? node.replica.read(command) {
      entries += answer.partitions.flatMap(\.entries)
      guard answer.hasMore, let end = answer.end(isReversed: false) else { break }
      command = command.rest(behind: end)
    }
    // Where the answers end depends on rows that are hidden here alone, and deletions are repeated or cut there.
    let partition = Partition(key: key, entries: entries)
    return (try? Partition.merged([partition])) ?? partition
  }

  private func finishReport() {
    report.problems += runner.problems + cluster.problems
    report.counters = runner.counters
    report.figures = runner.figures + (drill.map { ", machines: " + $0.events.joined(separator: " ") } ?? "")
    report.serialReadRounds = cluster.hosts.reduce(0) { $0 + Int($1.node?.coordinator.counters.serialReadRounds ?? 0) }
    if report.swarm.isHotRow { report.figures += " in \(report.serialReadRounds) rounds" }
    report.faults = faults.counts.values.reduce(0, +)
    report.virtualSeconds = Double(cluster.simulation.now) / 1e9
    report.hash = cluster.hash
    for host in cluster.hosts { host.kill() }
    client.kill()
  }
}
