// What a run is made of, drawn from its seed: the cluster's shape, its settings, which faults there are and how strong.
// Leaving faults out of a run finds what a mixture of all of them hides (Groce et al., "Swarm Testing", 2012).

import Base
import Checkers
import Data
import Workloads

public enum FaultKind: String, CaseIterable, Sendable {
  case kill, powerLoss, dieWithinWrite, dieWithinBatch
  case isolate, oneWayCut, flap, split, breakConnections, slowLink
  case pause, clockJump
  case diskFull, slowDisk, failedAppend, failedSync, failedRead
  case lostPages, damagedFile, damagedTable
  case rollback, dieAfterRepair
  case killStreamHost, pauseStreamHost, isolateStreamHost

  static let ofFiles: [FaultKind] = [.lostPages, .damagedFile, .damagedTable]
  static let ofRepair: [FaultKind] = [.rollback, .dieAfterRepair]
  static let ofStreams: [FaultKind] = [.killStreamHost, .pauseStreamHost, .isolateStreamHost]
}

public struct Swarm: Sendable {
  /// Nodes of each datacenter.
  public var datacenters = [3]
  /// Nodes on each machine. With more than one, each machine is a rack, and `MachineDrill` moves and breaks machines.
  private(set) var machineSize = 1
  public var factor = 3
  public var tokenCount = 4
  public var isGroupDurable = true
  public var readCacheBytes = 64 << 10
  public var foldAtVersions = 8
  /// Replicas' answers end behind so many bytes.
  var answerBytes = ReadResponse.portionBytes
  /// Rows from this length on are answered without what nobody wants of them.
  var minShortenedBytes = 1024
  public var hintBytes = 256 << 20
  /// Hints are kept for a host that has been dead for no longer.
  var hintWindowSeconds = 3 * 3_600
  public var faults: [FaultKind] = []
  /// Faults at a time.
  var maxFaults = 1
  /// Virtual milliseconds between the end of a fault and the next one, at most.
  var calmMilliseconds = 2_000
  public var levels = LevelMix.quorum
  public var workloads = WorkloadRunner.usualWorkloads
  /// Nodes that join during the load.
  public var joins = 0
  /// Nodes that leave meanwhile, or lose their disks, and come back empty.
  public var moves = 0
  /// Times that the clients' keyspace gets more copies or fewer.
  public var respreads = 0
  public var operations = 900
  public var clients = 6
  public var pauseMilliseconds = 250
  public var partitions = 12
  var requestTimeoutSeconds = 20
  /// In a run that purges: whether no hints are kept, so that repair alone brings what a replica has missed.
  var losesHints = false
  /// One in so many reads of a table file finds its block outside the page cache; 0 for none.
  var diskMissesOneIn = 0
  /// Whether all work waits in the scheduler, as on an overloaded node. Simulated work takes no time by itself.
  var queuesAllWork = false
  /// How long before a full hour the run begins. Partitions of journals and of events change then.
  var secondsBeforeHour = 0

  private(set) var seed: UInt64 = 0

  /// A quiet cluster of three.
  public init() {}

  public init(seed: UInt64) {
    self.seed = seed
    // Not the stream that the run itself draws from.
    var random = SeededGenerator(seed: seed ^ 0x5357_4152_4D00_0001)
    datacenters = [[3], [3], [3], [4], [5], [6], [3, 3], [3, 2]][random.below(8)]
    tokenCount = [1, 4, 8][random.below(3)]
    isGroupDurable = random.oneIn(2)
    readCacheBytes = [0, 4 << 10, 64 << 10][random.below(3)]
    foldAtVersions = [2, 4, 8][random.below(3)]
    if random.oneIn(6) { hintBytes = 2_000 }
    // Each fault in or out; a run without any is worth little.
    let share = 2 + random.below(4)
    let kinds = FaultKind.allCases.filter {
      !(FaultKind.ofFiles + FaultKind.ofRepair + FaultKind.ofStreams).contains($0)
    }
    faults = kinds.filter { _ in random.oneIn(share) }
    if faults.isEmpty { faults = [kinds[random.below(kinds.count)], .kill] }
    maxFaults = [1, 1, 1, 2, 2, 3][random.below(6)]
    calmMilliseconds = [200, 1_000, 3_000][random.below(3)]
    levels = [.quorum, .quorum, .quorum, .any, .oneAndAll][random.below(5)]
    if datacenters.count > 1, !random.oneIn(4) { levels = .local }
    if random.oneIn(3) {
      workloads = [workloads[random.below(workloads.count)]]
    }
    operations = 500 + random.below(600)
    clients = 3 + random.below(6)
    pauseMilliseconds = [20, 100, 300, 500][random.below(4)]
    partitions = [3, 6, 12, 24][random.below(4)]
    requestTimeoutSeconds = random.oneIn(3) ? 1 : 20
    if random.oneIn(8) { hintWindowSeconds = 2 }
    // Services read where they write, in one datacenter and at need one replica: what another has missed, only hints
    // bring.
    // By dice of their own: another workload changes nothing else of a seed's run.
    var dice = SeededGenerator(seed: random.next())
    let services = WorkloadRunner.drawRareWorkloads(&dice)
    if promisesHints { workloads += services }
    answerBytes = [300, 1_500, ReadResponse.portionBytes][random.below(3)]
    minShortenedBytes = random.oneIn(2) ? 0 : 1024
    joins = [0, 0, 1, 2][random.below(4)]
    moves = [0, 0, 1, 2][random.below(4)]
    if workloads.isEmpty { workloads = WorkloadRunner.usualWorkloads }
    // Levels that name a number of replicas promise another thing with each factor.
    if levels != .any { respreads = [0, 0, 1, 3][random.below(4)] }
    // Last, so that the seeds that once failed keep their other faults.
    faults += FaultKind.ofFiles.filter { _ in random.oneIn(share) }
    faults += FaultKind.ofRepair.filter { _ in random.oneIn(3) }
    losesHints = random.oneIn(3)
    if random.oneIn(8) {
      workloads = [WorkloadRunner.purgeWorkload] + workloads.prefix(1).filter { _ in levels == .quorum }
    }
    if random.oneIn(4) { diskMissesOneIn = [2, 8][random.below(2)] }
    queuesAllWork = random.oneIn(5)
  }

  /// Replaces the workloads that were drawn. A run of streams alone also gets the faults that aim at them.
  public mutating func use(workloads names: [String]) {
    workloads = names
    guard isStreaming else { return }
    faults += FaultKind.ofStreams
    secondsBeforeHour = 30 + Int(seed % 90)
    maxFaults = min(maxFaults, 2)
    pauseMilliseconds = 300
    // Players must hear what a node says after a long pause.
    if requestTimeoutSeconds > 1 { requestTimeoutSeconds = 60 }
  }

  /// Puts the nodes on machines, in a cluster of another shape. No seed does this by itself.
  /// - Parameter machines: of each datacenter; drawn if nil.
  public mutating func useMachines(ofSize size: Int, machines: [Int]? = nil) {
    var random = SeededGenerator(seed: seed ^ 0x4D41_4348_494E_4553)
    let machines = machines ?? [[3], [4], [4], [3, 3], [2, 2, 2]][random.below(5)]
    machineSize = size
    datacenters = machines.map { $0 * size }
    factor = min(3, machines.min() ?? 3)
    if machines.count == 1, levels == .local { levels = .quorum }
    if machines.count > 1, levels == .any { levels = .local }
    joins = 0
    moves = 0
    respreads = 0
    // Together with a machine's lost disks, these could take every copy of a row.
    faults.removeAll(where: (FaultKind.ofFiles + FaultKind.ofRepair).contains)
    // The load lasts as long as the drill.
    pauseMilliseconds = max(pauseMilliseconds, 500)
    operations = min(operations, 300)
  }

  /// Whether tombstones are purged during the run. Repairs are then frequent, and the run and its faults long.
  var isPurging: Bool { workloads.contains(WorkloadRunner.purgeWorkload) }

  /// Whether the run has only the crowd of serial readers. Its datacenters are then 70 ms apart.
  var isHotRow: Bool { workloads == [WorkloadRunner.hotRowWorkload] }

  /// Whether the run has only streams. They outlast their leases however few requests that takes.
  var isStreaming: Bool { workloads == [WorkloadRunner.streamWorkload] }

  /// Whether who was away gets every hint there should be.
  var promisesHints: Bool { hintBytes > 1 << 20 && hintWindowSeconds > 3_600 && !(isPurging && losesHints) }

  public var nodes: Int { datacenters.reduce(0, +) }

  public var placement: ReplicaFactors {
    ReplicaFactors(factors: datacenters.map { min($0, factor) })
  }

  /// As `CREATE KEYSPACE` has it.
  public var replication: String {
    guard datacenters.count > 1 || machineSize > 1 else {
      return "{'class': 'SimpleStrategy', 'replication_factor': \(factor)}"
    }
    let factors = placement.factors.enumerated().map { ", 'dc\($0.offset + 1)': \($0.element)" }
    return "{'class': 'NetworkTopologyStrategy'\(factors.joined())}"
  }

  /// For a person.
  public var text: String {
    "nodes \(datacenters.map(String.init).joined(separator: "+"))"
      + (machineSize > 1 ? " on machines of \(machineSize)" : "")
      + " \(isGroupDurable ? "group" : "periodic") levels \(levels.rawValue)"
      + " workloads \(workloads.joined(separator: ",")) faults \(faults.map(\.rawValue).joined(separator: ","))"
      + " at most \(maxFaults) joins \(joins) moves \(moves) respreads \(respreads)"
  }
}
