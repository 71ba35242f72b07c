// Changes by what is there, as they wait at one node: what replicas are asked, and by which rows each is answered.

import Base
import Data
import Peers
import Ring
import TestWorld
import Testing

@testable import Coordinator
@testable import Paxos

/// Three nodes with one partition; they answer when the test lets them.
private final class SerialBed: ReplicaTransport, BatchlogTransport, SerialTransport, Topology {
  static let hosts = (1...3).map { UUID(high: 0, low: UInt64($0)) }
  static let key = PartitionKey(token: 1, bytes: [1])
  let clock = TestClock()
  lazy var timers = TestTimers(clock: clock)
  lazy var coordinator = RequestCoordinator(
    topology: self, transport: self, batchlog: self, clock: clock, timers: timers, clockSkew: { nil })
  var copies = 3
  var hasTwoDatacenters = false
  var states = [UUID: Acceptor](uniqueKeysWithValues: SerialBed.hosts.map { ($0, Acceptor()) })
  /// What the replicas hold: a row for each.
  var rows: [UInt8] = []
  var timestamp: Int64 = 1
  var waiting: [() -> Void] = []
  var asked: [String] = []
  var learned: [UUID] = []
  var forwarded: [(Result<ReadResponse, PeerFailure>) -> Void] = []

  init() { coordinator.serial = self }

  var localHostID: UUID { Self.hosts[0] }
  var localDatacenter: String { "dc1" }
  func isAlive(_ hostID: UUID) -> Bool { true }
  func speculativeRetry(table: UUID) -> String? { nil }
  func replicaMap(keyspace: String) -> ReplicaMap? { hasTwoDatacenters ? regionalMap : maps[copies] }
  private let maps = [2, 3, 5].reduce(into: [:]) { $0[$1] = SerialBed.map(.simple($1)) }
  private let regionalMap = SerialBed.map(.networkTopology(["dc1": 2, "dc2": 1]), lastDatacenter: "dc2")
  private static func map(_ placement: Placement, lastDatacenter: String = "dc1") -> ReplicaMap {
    let members = hosts.map {
      Member(
        hostID: $0, address: "n\($0.low)", datacenter: $0 == hosts[2] ? lastDatacenter : "dc1", rack: "r1",
        tokens: Member.tokens(for: $0, count: 4))
    }
    return TokenRing(members: members).replicaMap(placement)
  }

  func prepare(
    _ request: PrepareRequest, at hostID: UUID, completion: @escaping (Result<Promise, PeerFailure>) -> Void
  ) {
    asked.append("prepare")
    waiting.append { [self] in
      let isPromised = request.ballot.map { states[hostID]?.promise($0) ?? false } ?? false
      let partition = Partition(
        key: Self.key,
        entries: rows.map { .row(clustering: [$0], Row(liveness: Liveness(timestampMicroseconds: timestamp))) })
      let answer = ReadResponse(partitions: [partition], hasMore: false)
      completion(.success(Promise(isPromised: isPromised, state: states[hostID] ?? Acceptor(), rows: answer)))
    }
  }

  func accept(
    _ request: AcceptRequest, at hostID: UUID, completion: @escaping (Result<Acceptance, PeerFailure>) -> Void
  ) {
    asked.append("accept")
    waiting.append { [self] in
      let isAccepted = states[hostID]?.accept(request.proposal, behind: request.behind) ?? false
      completion(.success(Acceptance(isAccepted: isAccepted, promised: request.proposal.ballot)))
    }
  }

  func learn(
    _ decision: Decision, at hostID: UUID, completion: @escaping (Result<Acknowledgement, PeerFailure>) -> Void
  ) {
    learned.append(hostID)
    completion(.success(Acknowledgement()))
  }

  func read(
    _ request: SerialRead, at hostID: UUID, completion: @escaping (Result<ReadResponse, PeerFailure>) -> Void
  ) { forwarded.append(completion) }
  func decided(_ place: PaxosPlace, _ ballot: Ballot, at hostID: UUID) {}
  func isConnected(_ hostID: UUID) -> Bool { true }

  func deliver() {
    let due = waiting
    waiting = []
    for answer in due { answer() }
  }

  /// Another node's.
  static func proposal(at microseconds: Int64) -> Proposal {
    let ballot = Ballot(microseconds: microseconds, node: hosts[2])
    return Proposal(ballot: ballot, origin: ballot, behind: nil, change: Partition(key: key, entries: []))
  }

  func pass(_ duration: Duration) {
    clock.advance(duration)
    while timers.runDue() {}
  }

  /// - Parameter done: gets the number of rows.
  func read(
    row: Int = 0, level: Consistency = .serial, within limit: Duration = .seconds(5), mayForward: Bool = false,
    done: @escaping (Result<Int, RequestFailure>) -> Void
  ) {
    let request = ReadRequest(
      keyspace: "k", command: command(row: row), consistency: level, deadline: clock.now + limit)
    let read = mayForward ? coordinator.readSerially : coordinator.readHere
    read(request) { done($0.map { $0.partitions.first?.entries.count ?? 0 }) }
  }

  private func command(row: Int) -> ReadCommand {
    ReadCommand(
      table: UUID(high: 5, low: 5), incarnation: 1, scope: .partition(Self.key),
      ranges: [ClusteringRange(row: Array("\(row)".utf8))], nowInSeconds: 0)
  }

  /// - Parameter change: whether there is something to write where so many rows are there.
  func change(
    _ change: @escaping (Int) -> Bool, bytes: @escaping () -> Int = { 0 }, row: Int = 0, valueBytes: Int = 0,
    done: @escaping (Result<Bool, RequestFailure>) -> Void
  ) {
    let request = SerialRequest(
      keyspace: "k", command: command(row: row), isLocal: hasTwoDatacenters,
      consistency: hasTwoDatacenters ? .localQuorum : .any, valueBytes: valueBytes
    ) { found, _ in
      let count = found.partitions.first?.entries.count ?? 0
      let cell = Cell(column: 1, timestampMicroseconds: 1, value: [UInt8](repeating: 0, count: bytes()))
      let entries = bytes() == 0 ? [] : [Entry.row(clustering: [9], Row(cells: [cell]))]
      return change(count) ? Partition(key: Self.key, entries: entries) : nil
    }
    coordinator.change(request, completion: done)
  }

  // Nothing else is asked of them here.
  func apply(
    _ mutation: OutgoingMutation, at hostID: UUID, completion: @escaping (Result<Acknowledgement, PeerFailure>) -> Void
  ) {}
  func forward(
    _ mutation: OutgoingMutation, through hostIDs: [UUID],
    completion: @escaping (UUID, Result<Acknowledgement, PeerFailure>) -> Void
  ) {}
  func read(
    _ command: ReadCommand, at hostID: UUID, over lane: Lane,
    completion: @escaping (Result<ReadResponse, PeerFailure>) -> Void
  ) {}
  func readDigest(
    _ command: ReadCommand, at hostID: UUID, over lane: Lane,
    completion: @escaping (Result<UInt64, PeerFailure>) -> Void
  ) {}
  func keepHint(_ mutation: OutgoingMutation, for hostID: UUID, stored: ((Bool) -> Void)?) -> Bool { false }
  func storeBatch(
    _ batch: OutgoingBatch, at hostID: UUID, completion: @escaping (Result<Acknowledgement, PeerFailure>) -> Void
  ) {}
  func removeBatch(_ id: UUID, at hostID: UUID) {}
}

private let queueIsFull = RequestFailure.overloaded(
  "Too many lightweight transactions and serial reads are queued for this partition; retry later")

@Suite struct SerialLineTests {
  @Test func aLocalTransactionIsAcknowledgedOnceItsDatacenterHasTheRows() {
    let bed = SerialBed()
    bed.hasTwoDatacenters = true
    var learned: Set<UUID> = []
    bed.change({ _ in true }, done: { _ in learned = Set(bed.learned) })
    while !bed.waiting.isEmpty { bed.deliver() }
    #expect(learned.isSuperset(of: SerialBed.hosts.prefix(2)))
  }

  /// What came while the rows were on their way may have begun after another node has changed them.
  @Test func whoIsRefusedIsRefusedByRowsOfItsOwnTime() {
    let bed = SerialBed()
    var outcomes: [Result<Bool, RequestFailure>?] = [nil, nil]
    var seen = 0
    bed.change({ _ in false }, done: { outcomes[0] = $0 })
    let first = bed.waiting
    bed.change(
      {
        seen = $0
        return false
      }, done: { outcomes[1] = $0 })
    bed.waiting = []
    bed.clock.advance(.milliseconds(1))
    for answer in first { answer() }
    #expect(outcomes == [.success(false), nil])
    bed.rows = [1, 2]
    bed.deliver()
    #expect(outcomes == [.success(false), .success(false)])
    #expect(seen == 2)
  }

  @Test func whatWaitsIsDecidedTogether() {
    let bed = SerialBed()
    var applied = 0
    for _ in 0..<20 { bed.change({ _ in true }, done: { if $0 == .success(true) { applied += 1 } }) }
    bed.deliver()
    bed.deliver()
    #expect(applied == 20)
    #expect(bed.asked == ["prepare", "prepare", "prepare", "accept", "accept", "accept"])
  }

  /// Where an earlier proposal of theirs may stand, none of them may be made once more by itself.
  @Test func whoWasProposedTogetherStaysTogether() {
    let bed = SerialBed()
    var bytes = 1
    var applied = 0
    for _ in 0..<3 { bed.change({ _ in true }, bytes: { bytes }, done: { if $0 == .success(true) { applied += 1 } }) }
    bed.deliver()
    // The first accepts it, the others have promised something newer; then these answer first.
    let newer = Ballot(microseconds: bed.clock.wallMicroseconds + 500_000, node: SerialBed.hosts[2])
    for host in SerialBed.hosts.dropFirst() { _ = bed.states[host]?.promise(newer) }
    bed.deliver()
    bytes = 1 << 20
    bed.clock.advance(.seconds(1))
    while bed.timers.runDue() {}
    bed.waiting.removeFirst()
    for _ in 0..<2 { bed.deliver() }
    #expect(applied == 3)
  }

  @Test func aLineHasAnEnd() {
    let bed = SerialBed()
    var outcomes: [Result<Bool, RequestFailure>] = []
    // One is in a round, and 15 fit in the queue.
    for _ in 0..<17 { bed.change({ _ in true }, valueBytes: 1 << 20, done: { outcomes.append($0) }) }
    #expect(outcomes == [.failure(queueIsFull)])
    #expect(bed.coordinator.inFlight == 16 && bed.coordinator.counters.serialShed == 1)
    while !bed.waiting.isEmpty { bed.deliver() }
    #expect(bed.coordinator.inFlight == 0 && bed.coordinator.serialQueuedBytes == 0)
  }

  /// Nothing that is written now would be seen beside it.
  @Test(arguments: [Int64.max, Int64.max - 64, Int64.max / 2, nil])
  func whatWasWrittenInTheFarFutureIsToldOf(timestamp: Int64?) {
    let bed = SerialBed()
    let timestamp = timestamp ?? bed.clock.wallMicroseconds + Ballot.maxAheadMicroseconds + 1
    bed.rows = [1]
    bed.timestamp = timestamp
    var outcome: Result<Bool, RequestFailure>?
    bed.change({ _ in true }, done: { outcome = $0 })
    bed.deliver()
    #expect(outcome == .failure(.timestampAhead(timestamp)))
    #expect(!bed.asked.contains("accept"))
    // A clock that is a little ahead does no harm.
    bed.clock.advance(.milliseconds(1))
    bed.timestamp = bed.clock.wallMicroseconds + 60_000_000
    bed.change({ _ in true }, done: { outcome = $0 })
    for _ in 0..<3 { bed.deliver() }
    #expect(outcome == .success(true))
  }

  /// Who decides now has not been asked what is there.
  @Test func aProposalIsNotMadeToThoseOfAnotherRing() {
    let bed = SerialBed()
    var outcome: Result<Bool, RequestFailure>?
    bed.change({ _ in true }, done: { outcome = $0 })
    bed.copies = 2
    bed.deliver()
    #expect(bed.asked == ["prepare", "prepare", "prepare"])
    for _ in 0..<3 {
      bed.clock.advance(.milliseconds(200))
      while bed.timers.runDue() {}
      bed.deliver()
    }
    #expect(outcome == .success(true))
    #expect(bed.asked.suffix(4) == ["prepare", "prepare", "accept", "accept"])
  }

  /// As on a single node whose tables are made for more.
  @Test func fewerNodesThanCopiesDecide() {
    let bed = SerialBed()
    bed.copies = 5
    #expect(bed.coordinator.electorate("k", 1, .serial)?.required == 2)
    #expect(bed.coordinator.electorate("k", 1, .quorum)?.required == 3)
    bed.copies = 3
    #expect(bed.coordinator.electorate("k", 1, .serial)?.required == 2)
  }
}

@Suite struct SerialSharingTests {
  @Test func waitingReadsShareTheNextRoundAndNotTheRunningOne() {
    let bed = SerialBed()
    var counts: [Result<Int, RequestFailure>] = []
    for _ in 0...1_000 { bed.read { counts.append($0) } }
    bed.deliver()
    #expect(counts == [.success(0)])
    bed.rows = [1]
    bed.deliver()
    #expect(counts.dropFirst() == ArraySlice(repeating: .success(1), count: 1_000))
    #expect(bed.asked.count == 6 && bed.coordinator.serialLines.isEmpty)
  }

  @Test func slowRoundsOfEqualReadsOverlapUpToALimit() {
    let bed = SerialBed()
    var answers = 0
    for _ in 0..<500 {
      bed.read { if $0 == .success(0) { answers += 1 } }
      bed.pass(.milliseconds(1))
    }
    #expect(bed.coordinator.counters.serialReadRounds == 8)
    for _ in 0..<2 { bed.deliver() }
    #expect(answers == 500 && bed.coordinator.counters.serialReadRounds == 9)
  }

  @Test func readsOfOtherRowsOrLevelsRunSideBySide() {
    let bed = SerialBed()
    var answers = 0
    for row in 0..<500 {
      for level in [Consistency.serial, .localSerial] {
        bed.read(row: row, level: level) { if $0 == .success(0) { answers += 1 } }
      }
    }
    bed.deliver()
    #expect(answers == 1_000 && bed.coordinator.counters.serialReadRounds == 1_000)
  }

  @Test func readsAndChangesTakeTurns() {
    let bed = SerialBed()
    var order = ""
    func read() {
      bed.read { _ in
        order += "r"
        if order.count < 8 { read() }
      }
    }
    read()
    for row in 0..<4 { bed.change({ _ in false }, row: row, done: { _ in order += "w" }) }
    while !bed.waiting.isEmpty {
      bed.pass(.milliseconds(1))
      bed.deliver()
    }
    #expect(order == "rwrwrwrwr")
  }

  @Test func eachReadOfARoundHasItsOwnDeadline() {
    let bed = SerialBed()
    var outcomes: [Result<Int, RequestFailure>] = []
    bed.read { _ in }
    for limit in [100, 3_000] { bed.read(within: .milliseconds(limit)) { outcomes.append($0) } }
    bed.deliver()
    bed.pass(.milliseconds(100))
    #expect(outcomes == [.failure(.readTimeout(.serial, received: 0, required: 2, hasData: false))])
    bed.deliver()
    #expect(outcomes.dropFirst() == [.success(0)])
  }

  @Test func readsAreForwardedTogetherAndStayTogetherIfTheHomeIsSilent() {
    let bed = SerialBed()
    bed.coordinator.avoided = [bed.localHostID]
    var answers = 0
    for _ in 0..<1_000 { bed.read(mayForward: true) { if $0 == .success(0) { answers += 1 } } }
    bed.pass(.milliseconds(10))
    bed.pass(.milliseconds(500))
    bed.deliver()
    #expect(answers == 1_000 && bed.forwarded.count == 2 && bed.asked.count == 6)
  }

  /// Another node's proposal is open at each look, but each time a newer one.
  @Test func aReadWaitsForAWriterWithoutPreemptingIt() {
    let bed = SerialBed()
    let proposals = [1_000, 2_000].map(SerialBed.proposal)
    for host in SerialBed.hosts { _ = bed.states[host]?.accept(proposals[0], behind: nil) }
    var outcome: Result<Int, RequestFailure>?
    bed.read { outcome = $0 }
    bed.deliver()
    #expect(outcome == nil)
    bed.rows = [1]
    for host in SerialBed.hosts {
      _ = bed.states[host]?.learn(proposals[0])
      _ = bed.states[host]?.accept(proposals[1], behind: proposals[0].ballot)
    }
    bed.deliver()
    #expect(outcome == .success(1))
    #expect(bed.states.values.allSatisfy { $0.promised == proposals[1].ballot })
  }

  @Test func aReadDoesNotPassAProposalThatMayBeChosen() {
    let bed = SerialBed()
    let (older, open) = (SerialBed.proposal(at: 1_000), SerialBed.proposal(at: 2_000))
    for host in SerialBed.hosts {
      _ = bed.states[host]?.learn(older)
      _ = bed.states[host]?.accept(open, behind: older.ballot)
    }
    var outcome: Result<Int, RequestFailure>?
    bed.read { outcome = $0 }
    for _ in 0..<4 { bed.deliver() }
    #expect(outcome == nil)
  }

  @Test func oneOfManyReadsFinishesAnAbandonedProposal() {
    let bed = SerialBed()
    let proposal = SerialBed.proposal(at: 1_000)
    for host in SerialBed.hosts { _ = bed.states[host]?.accept(proposal, behind: nil) }
    var answers = 0
    for row in 0..<20 { bed.read(row: row) { if $0 == .success(0) { answers += 1 } } }
    while bed.learned.isEmpty, !bed.waiting.isEmpty { bed.deliver() }
    #expect(answers == 0)
    for host in bed.learned {
      if let accepted = bed.states[host]?.accepted { _ = bed.states[host]?.learn(accepted) }
    }
    bed.pass(.milliseconds(100))
    bed.deliver()
    #expect(answers == 20 && bed.asked.count { $0 == "accept" } == 3)
  }

  @Test func aQueueThatDrainsTooSlowlyIsOverloaded() {
    let bed = SerialBed()
    var failures: [RequestFailure] = []
    func change(_ row: Int) {
      bed.change({ _ in false }, row: row, done: { if case .failure(let failure) = $0 { failures.append(failure) } })
    }
    func runRounds(_ count: Int) {
      for _ in 0..<count {
        bed.pass(.milliseconds(70))
        bed.deliver()
      }
    }
    for row in 0..<100 { change(row) }
    runRounds(10)
    change(100)
    #expect(failures == [queueIsFull], "refused as it arrives")
    runRounds(30)
    // 22 rounds begin within three quarters of the timeout.
    #expect(failures == Array(repeating: queueIsFull, count: 101 - 22))
  }

  @Test func aQueueBehindSilentReplicasIsNotOverloaded() {
    let bed = SerialBed()
    var failures: [RequestFailure] = []
    for row in 0..<100 {
      bed.change({ _ in true }, row: row, done: { if case .failure(let failure) = $0 { failures.append(failure) } })
      bed.pass(.milliseconds(50))
    }
    for _ in 0..<50 { bed.pass(.milliseconds(50)) }
    #expect(failures == Array(repeating: .writeTimeout(.serial, received: 0, required: 2, .cas), count: 100))
  }
}
