// The shell around the cores of writes and reads: finds replicas, carries directives out, keeps one timer.
// Writes and reads stand in files of their own.

import Base
import Data
import Paxos
import Peers
import Ring
import World

/// Coordinates this node's clients' requests; bound to the loop.
public final class RequestCoordinator {
  public struct Configuration: Sendable {
    public var writeTimeout: Duration = .seconds(2)
    public var readTimeout: Duration = .seconds(5)
    /// After so long without an answer another replica is asked as well, until a table's reads have been measured, and
    /// in scans, which are not.
    var speculateAfter: Duration = .milliseconds(100)
    /// Requests under way; further ones are refused as overloaded.
    public var maxInFlight = 65_536

    public init() {}
  }

  public struct Counters: Sendable {
    public var writes: UInt64 = 0
    public var reads: UInt64 = 0
    /// Logged batches over several partitions.
    public var batches: UInt64 = 0
    /// Changes by what is there.
    public var serialWrites: UInt64 = 0
    /// Reads that no change by what is there overtakes.
    public var serialReads: UInt64 = 0
    /// Paxos rounds that this node has run for serial reads, its own and forwarded ones.
    public var serialReadRounds: UInt64 = 0
    /// Serial reads and conditional changes that were refused because their partition's queue was too long.
    public var serialShed: UInt64 = 0
    public var failures: UInt64 = 0
    public var repairs: UInt64 = 0
    public var hints: UInt64 = 0
    /// Writes sent to a replica of another datacenter to pass on.
    public var forwards: UInt64 = 0
    /// Reads whose digests differed.
    public var digestMismatches: UInt64 = 0
    /// Reads that asked another replica since the first were slow.
    public var speculations: UInt64 = 0
    /// Reads that ended where a limit had cut off a replica's answer, and go on from there.
    public var shortReads: UInt64 = 0

    /// One of so many reads, or writes, is looked at for its partition.
    static let sampledOneOf: UInt64 = 16

    /// - Returns: whether this read is one of those that are looked at.
    mutating func beganRead() -> Bool {
      reads += 1
      return reads % Self.sampledOneOf == 0
    }

    mutating func beganWrite() -> Bool {
      writes += 1
      return writes % Self.sampledOneOf == 0
    }
  }

  var sums = Counters()
  /// By requests, and by bytes written.
  public internal(set) var busiestPartitions = PartitionSketch()
  public internal(set) var mostWrittenPartitions = PartitionSketch()
  public var counters: Counters {
    var counters = sums
    counters.digestMismatches = reads.counters.digestMismatches
    counters.speculations = reads.counters.speculations
    counters.shortReads = reads.counters.shortReads
    return counters
  }

  let topology: any Topology
  let transport: any ReplicaTransport
  let clock: any Clock
  let configuration: Configuration
  public var writeTimeout: Duration { configuration.writeTimeout }
  let timers: any Timers
  let batchlog: any BatchlogTransport
  /// Without one nothing is decided.
  public var serial: (any SerialTransport)?
  /// Without one, index lookups time out.
  public var lookups: (any LookupTransport)?
  /// Ballots become timestamps, so they do not go by a clock that is judged wrong.
  public var timestamps: Timestamps
  /// Replicas that are known to have missed writes. A read that needs one answer asks them last.
  public var behind: Set<UUID> = []
  /// Members that are up but unwell. They get all writes, and are the last choice for anything else.
  public var avoided: Set<UUID> = []
  /// Members that are up but cannot store a vote. For lightweight transactions they count as down.
  public var unableToVote: Set<UUID> = []
  /// By partition, while something waits there.
  var serialLines: [PaxosPlace: SerialLine] = [:]
  /// Those that are not answered yet, queued or in a round.
  var serialJobCount = 0
  /// What waits in all of `serialLines`.
  public internal(set) var serialQueuedBytes = 0
  var lastDecisions = BoundedCache<PaxosPlace, LastDecision>(capacity: 8192)
  private var random: UInt64

  var writes: WriteCore
  var reads: ReadCore
  var writing: [SerialKey: Writing] = [:]
  var reading: [SerialKey: Reading] = [:]
  var spareWrites = SpareArray<WriteCore.Directive>()
  var spareReads = SpareArray<ReadCore.Directive>()
  /// The last write's replicas, whose arrays the next one reuses.
  var lastParts: [[ReplicaState]] = [[]]
  var latencies: ReadLatencies
  var batching: Batching
  private var lastRequest: UInt64 = 0
  /// A request under an old ring is given up after 1.6 s.
  private static let maxTries = 6
  private static let firstPause = Duration.milliseconds(25)
  private static let drainInterval = Duration.milliseconds(10)
  private var wakeUp: (due: Instant, token: TimerToken)?
  /// Traced requests under way: without any, notes cost a comparison.
  var tracedCount = 0
  /// Reads of a node that fetches ranges, under way now.
  var fetchCount = 0

  struct Writing {
    var keyspace: String
    var mutations: [OutgoingMutation]
    /// Times that it was asked under an old ring.
    var tries: Int
    /// Hints count.
    var isAny: Bool
    var trace: RequestTrace?
    var completion: ((RequestFailure?) -> Void)?
    /// Called when nothing more will be said of it.
    var settled: (() -> Void)?

    /// Nil after the first time: a client is answered once.
    mutating func takeCompletion() -> ((RequestFailure?) -> Void)? {
      defer { completion = nil }
      return completion
    }
  }

  struct Reading {
    var request: ReadRequest
    /// As `Writing.tries`.
    var tries: Int
    var started: Instant
    var latency: ReadLatency?
    var completion: (Result<ReadResponse, RequestFailure>) -> Void
  }

  public init(
    topology: any Topology, transport: any ReplicaTransport, batchlog: any BatchlogTransport, clock: any Clock,
    timers: any Timers, clockSkew: @escaping Timestamps.Judge, configuration: Configuration = .init()
  ) {
    self.topology = topology
    self.transport = transport
    self.batchlog = batchlog
    self.clock = clock
    self.timers = timers
    self.configuration = configuration
    timestamps = Timestamps(judge: clockSkew)
    random = topology.localHostID.low
    writes = WriteCore(timeout: configuration.writeTimeout)
    reads = ReadCore(timeout: configuration.readTimeout)
    latencies = ReadLatencies(untilMeasured: configuration.speculateAfter)
    batching = Batching(timeout: configuration.writeTimeout)
  }

  public var inFlight: Int { writing.count + reading.count + batching.batches.count + serialJobCount }

  /// Calls `done` when none of the requests is under way any more that are now.
  public func afterCurrentRequests(_ done: @escaping () -> Void) {
    let last = lastRequest
    let rounds = serialLines.values.flatMap(\.rounds)
    let isOver = { [self] in
      writing.keys.allSatisfy { $0.number > last } && reading.keys.allSatisfy { $0.number > last }
        && batching.batches.keys.allSatisfy { $0 > last } && rounds.allSatisfy(\.isOver)
    }
    if isOver() { return done() }
    var poll: RepeatingTimer?
    poll = timers.every(Self.drainInterval) {
      guard isOver() else { return }
      poll?.stop()
      poll = nil
      done()
    }
  }

  /// For pauses, which two nodes should not make alike.
  func nextRandom() -> UInt64 {
    random = random &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
    return random >> 33
  }

  func nextRequest() -> UInt64 {
    lastRequest += 1
    return lastRequest
  }

  /// Since 1970, by the cluster's clock.
  public var nowSeconds: Int64 { timestamps.agreed(at: clock.wallMicroseconds) / 1_000_000 }

  /// This node's datacenter among those of the map.
  func localDatacenter(_ map: ReplicaMap) -> Int {
    map.datacenters.count == 1 ? 0 : map.index(of: topology.localDatacenter)
  }

  func state(_ map: ReplicaMap, _ index: Int) -> ReplicaState {
    let hostID = map.members[index].hostID
    return ReplicaState(hostID: hostID, isAlive: topology.isAlive(hostID), datacenter: map.datacenterOf[index])
  }

  // MARK: The ring of today

  /// Replicas refuse who does not know of a change of the ring; it soon does, and asks again.
  /// - Parameter body: called later; not if there was no such refusal, or one too many.
  /// - Returns: whether it will be.
  func askAgain(behind refusals: [FailedReplica], tries: Int, _ body: @escaping () -> Void) -> Bool {
    guard tries < Self.maxTries, refusals.contains(where: \.isAhead) else { return false }
    sometimes("asked again under the new ring")
    _ = timers.schedule(after: Self.firstPause * (1 << tries), body)
    return true
  }

  // MARK: Time

  /// Sees to it that the cores are woken when one of them needs it.
  /// - Parameter due: of the core that was given something.
  func arm(_ due: Instant?) {
    guard let due else { return }
    if let wakeUp, wakeUp.due <= due { return }
    if let wakeUp { timers.cancel(wakeUp.token) }
    let token = timers.schedule(after: due - clock.now) { [self] in
      wakeUp = nil
      var writeDirectives: [WriteCore.Directive] = []
      writes.advance(now: clock.now, into: &writeDirectives)
      perform(writeDirectives)
      var readDirectives: [ReadCore.Directive] = []
      reads.advance(now: clock.now, into: &readDirectives)
      perform(readDirectives)
      arm(writes.nextDeadline)
      arm(reads.nextDeadline)
    }
    wakeUp = (due, token)
  }

  // MARK: Traces

  private func trace(of request: UInt64) -> RequestTrace? {
    writing[SerialKey(request)]?.trace ?? reading[SerialKey(request)]?.request.trace
  }

  func note(_ request: UInt64, _ what: String, to hostID: UUID) {
    guard tracedCount > 0, let trace = trace(of: request) else { return }
    trace.record("\(what) to \(topology.address(of: hostID))")
  }

  func note<Answer>(
    _ request: UInt64, _ what: String, _ outcome: Result<Answer, PeerFailure>, from hostID: UUID
  ) {
    if tracedCount > 0 { note(trace(of: request), what, outcome, from: hostID) }
  }

  func note<Answer>(_ trace: RequestTrace?, _ what: String, _ outcome: Result<Answer, PeerFailure>, from hostID: UUID) {
    guard let trace else { return }
    let address = topology.address(of: hostID)
    switch outcome {
    case .success: trace.record("\(what) answered by \(address)", source: hostID)
    case .failure(let failure): trace.record("\(what) failed at \(address): \(failure)", source: hostID)
    }
  }
}
