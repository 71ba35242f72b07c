// Requests through the coordinator: what replicas and batch logs are asked, and in which order.

import Base
import Data
import Peers
import Ring
import TestWorld
import Testing

@testable import Coordinator

/// Three nodes, one of them this one; answers are given by hand.
private final class CoordinatorBed: ReplicaTransport, BatchlogTransport, Topology {
  static let hosts = (1...3).map { UUID(high: 0, low: UInt64($0)) }
  let clock = TestClock()
  lazy var timers = TestTimers(clock: clock)
  lazy var coordinator = RequestCoordinator(
    topology: self, transport: self, batchlog: self, clock: clock, timers: timers, clockSkew: { nil })
  let map: ReplicaMap
  var dead: Set<UUID> = []
  var gone: Set<String> = ["gone"]
  /// What was asked, in order.
  var log: [String] = []
  var stores: [(host: UUID, done: (Result<Acknowledgement, PeerFailure>) -> Void)] = []
  var applies: [(host: UUID, done: (Result<Acknowledgement, PeerFailure>) -> Void)] = []
  var reads: [(Result<ReadResponse, PeerFailure>) -> Void] = []
  /// Nil if this node's replica would have to wait.
  var ownAnswer: ReadResponse? = ReadResponse(partitions: [], hasMore: false)
  var hints: [((Bool) -> Void)?] = []
  var takesHints = true
  /// The dates of the mutations that were sent.
  var dates: [WriteDate?] = []
  var answers: [RequestFailure?] = []

  init() {
    let members = Self.hosts.map {
      Member(
        hostID: $0, address: "n\($0.low)", datacenter: "dc1", rack: "r1", tokens: Member.tokens(for: $0, count: 4))
    }
    map = TokenRing(members: members).replicaMap(.simple(3))
  }

  var localHostID: UUID { Self.hosts[0] }
  var localDatacenter: String { "dc1" }
  func replicaMap(keyspace: String) -> ReplicaMap? { gone.contains(keyspace) ? nil : map }
  func speculativeRetry(table: UUID) -> String? { nil }
  func isAlive(_ hostID: UUID) -> Bool { !dead.contains(hostID) }
  func endpoint(of hostID: UUID) -> (address: String, port: UInt16)? { ("n\(hostID.low)", 7000) }

  func apply(
    _ mutation: OutgoingMutation, at hostID: UUID, completion: @escaping (Result<Acknowledgement, PeerFailure>) -> Void
  ) {
    log.append("apply \(mutation.mutation.partition.key.bytes) at \(hostID.low)")
    applies.append((hostID, completion))
    dates.append(mutation.dated.date)
  }

  func forward(
    _ mutation: OutgoingMutation, through hostIDs: [UUID],
    completion: @escaping (UUID, Result<Acknowledgement, PeerFailure>) -> Void
  ) { log.append("forward") }

  func read(
    _ command: ReadCommand, at hostID: UUID, over lane: Lane,
    completion: @escaping (Result<ReadResponse, PeerFailure>) -> Void
  ) {
    log.append("read at \(hostID.low)\(lane == .bulk ? " in bulk" : "")")
    reads.append(completion)
  }

  func readAtOnce(_ command: ReadCommand) -> ReadResponse? { ownAnswer }

  func readDigest(
    _ command: ReadCommand, at hostID: UUID, over lane: Lane,
    completion: @escaping (Result<UInt64, PeerFailure>) -> Void
  ) { log.append("digest") }

  func keepHint(_ mutation: OutgoingMutation, for hostID: UUID, stored: ((Bool) -> Void)?) -> Bool {
    log.append("hint \(mutation.mutation.partition.key.bytes) for \(hostID.low)")
    if takesHints { hints.append(stored) }
    return takesHints
  }

  func storeBatch(
    _ batch: OutgoingBatch, at hostID: UUID, completion: @escaping (Result<Acknowledgement, PeerFailure>) -> Void
  ) {
    log.append("store at \(hostID.low)")
    stores.append((hostID, completion))
  }

  func removeBatch(_ id: UUID, at hostID: UUID) { log.append("remove at \(hostID.low)") }

  func mutation(_ number: UInt8) -> Mutation {
    Mutation(
      table: UUID(high: 5, low: 5), incarnation: 1,
      partition: Partition(key: PartitionKey(token: Int64(number), bytes: [number]), entries: []))
  }

  func write(_ level: Consistency = .quorum, keyspaces: [String] = ["k"]) {
    let parts = keyspaces.enumerated().map { index, name in
      (keyspace: name, mutations: [mutation(UInt8(2 * index + 1)), mutation(UInt8(2 * index + 2))])
    }
    coordinator.write(LoggedBatchRequest(id: UUID(high: 9, low: 9), parts: parts, consistency: level)) {
      self.answers.append($0)
    }
  }

  func answerAll(_ outcome: Result<Acknowledgement, PeerFailure> = .success(Acknowledgement())) {
    let waiting = applies
    applies = []
    for call in waiting { call.done(outcome) }
  }

  func storeAll(_ outcome: Result<Acknowledgement, PeerFailure> = .success(Acknowledgement())) {
    let waiting = stores
    stores = []
    for call in waiting { call.done(outcome) }
  }

  func takeLog() -> [String] {
    defer { log = [] }
    return log
  }
}

@Suite struct ImmediateReadTests {
  @Test func onlyAHealthyOwnReplicaThatIsEnoughAnswersAtOnce() {
    func isAnswered(_ level: Consistency, _ prepare: (CoordinatorBed) -> Void = { _ in }) -> Bool {
      let bed = CoordinatorBed()
      prepare(bed)
      let key = PartitionKey(token: 1, bytes: [1])
      let command = ReadCommand(table: UUID(high: 5, low: 5), incarnation: 1, scope: .partition(key), nowInSeconds: 0)
      return bed.coordinator.readAtOnce(command, in: "k", at: level) != nil
    }
    #expect(isAnswered(.one) && isAnswered(.localOne))
    for level in [Consistency.two, .quorum, .localQuorum, .eachQuorum, .all] { #expect(!isAnswered(level)) }
    #expect(!isAnswered(.one) { $0.ownAnswer = nil })
    #expect(!isAnswered(.one) { $0.coordinator.behind = [$0.localHostID] })
    #expect(!isAnswered(.one) { $0.coordinator.avoided = [$0.localHostID] })
  }
}

@Suite struct BatchWriteTests {
  @Test func theLogFirstThenTheMutationsThenTheLogsEnd() {
    let bed = CoordinatorBed()
    bed.write()
    #expect(bed.takeLog() == ["store at 2", "store at 3"])
    bed.stores[0].done(.success(Acknowledgement()))
    #expect(bed.takeLog().isEmpty)
    bed.stores[1].done(.success(Acknowledgement()))
    #expect(bed.takeLog().filter { $0.hasPrefix("apply") }.count == 6)
    #expect(bed.answers.isEmpty)
    bed.answerAll()
    #expect(bed.answers == [nil])
    #expect(bed.takeLog() == ["remove at 2", "remove at 3"])
    #expect(bed.coordinator.inFlight == 0)
  }

  @Test func aBatchOverTwoKeyspacesIsOneBatch() {
    let bed = CoordinatorBed()
    bed.write(keyspaces: ["a", "b"])
    #expect(bed.takeLog() == ["store at 2", "store at 3"])
    bed.storeAll()
    #expect(bed.takeLog().count == 12)
    bed.answerAll()
    #expect(bed.answers == [nil])
  }

  @Test func aKeyspaceThatGoesAwayDoesNotEndTheRestOfTheBatch() {
    let bed = CoordinatorBed()
    bed.write(keyspaces: ["a", "b"])
    bed.gone.insert("a")
    bed.storeAll()
    bed.answerAll(.failure(.unreachable))
    #expect(bed.answers.count == 1 && bed.answers != [nil])
    #expect(!bed.takeLog().contains { $0.hasPrefix("remove") }, "the holders are to finish what is left of it")
  }

  @Test func whatCannotSucceedIsRefusedBeforeAnythingIsLogged() {
    let bed = CoordinatorBed()
    bed.dead = [CoordinatorBed.hosts[1], CoordinatorBed.hosts[2]]
    bed.write()
    // The log's own refusal comes first, as in Cassandra.
    #expect(
      bed.answers == [
        .unavailable(.two, required: 2, alive: 0, place: " for batchlog in local DC, required:2, available:0")
      ])
    bed.dead = [CoordinatorBed.hosts[1]]
    bed.write(.all)
    #expect(bed.answers.last == .some(.unavailable(.all, required: 3, alive: 2)))
    bed.write(keyspaces: ["k", "gone"])
    #expect(bed.answers.last == .some(.unknownKeyspace("gone")))
    #expect(bed.takeLog().isEmpty)
    #expect(bed.coordinator.inFlight == 0)
  }

  @Test func aLogThatIsSilentIsATimeoutOfTheLog() {
    let bed = CoordinatorBed()
    bed.write()
    bed.stores[0].done(.success(Acknowledgement()))
    bed.timers.advance(.seconds(3))
    #expect(bed.answers == [.writeTimeout(.two, received: 1, required: 2, .batchLog)])
    #expect(bed.takeLog().suffix(2) == ["remove at 2", "remove at 3"])
    #expect(bed.coordinator.inFlight == 0)
  }

  @Test func mutationsThatTimeOutLeaveTheBatchInTheLog() {
    let bed = CoordinatorBed()
    bed.write()
    bed.storeAll()
    bed.applies[0].done(.success(Acknowledgement()))
    _ = bed.takeLog()
    bed.timers.advance(.seconds(3))
    #expect(bed.answers == [.writeTimeout(.quorum, received: 1, required: 2, .batch)])
    #expect(!bed.takeLog().contains { $0.hasPrefix("remove") })
    #expect(bed.coordinator.inFlight == 0)
  }

  @Test func aReplayIsSettledWhenEachReplicaHasItOrAHint() {
    let bed = CoordinatorBed()
    bed.dead = [CoordinatorBed.hosts[2]]
    var settled: [Bool] = []
    bed.coordinator.replay([("k", [bed.mutation(1)]), ("gone", [bed.mutation(2)])]) { settled.append($0) }
    #expect(Set(bed.takeLog()) == ["apply [1] at 1", "apply [1] at 2", "hint [1] for 3"])
    bed.applies.first { $0.host == CoordinatorBed.hosts[0] }?.done(.success(Acknowledgement()))
    #expect(settled.isEmpty)
    bed.timers.advance(.seconds(3))
    #expect(settled == [true])
    #expect(bed.takeLog() == ["hint [1] for 2"])
    bed.coordinator.replay([("gone", [bed.mutation(2)])]) { settled.append($0) }
    #expect(settled == [true, true])
  }

  @Test func aReplayWhoseMutationIsNowhereIsNotDone() {
    let bed = CoordinatorBed()
    bed.dead = Set(CoordinatorBed.hosts)
    bed.takesHints = false
    var settled: [Bool] = []
    bed.coordinator.replay([("k", [bed.mutation(1), bed.mutation(2)])]) { settled.append($0) }
    #expect(settled == [false])
    #expect(bed.coordinator.inFlight == 0)
  }

  /// Otherwise it would be replayed for hours, and each time mark its replicas as behind.
  @Test(arguments: [PeerFailure.expired, .overloaded])
  func aReplayEndsWhenEachMutationIsTooOld(second: PeerFailure) {
    let bed = CoordinatorBed()
    bed.takesHints = false
    var settled: [Bool] = []
    bed.coordinator.replay([("k", [bed.mutation(1), bed.mutation(2)])]) { settled.append($0) }
    var answered = 0
    while answered < bed.applies.count {
      let isFirst = bed.log.filter { $0.hasPrefix("apply") }[answered].hasPrefix("apply [1]")
      bed.applies[answered].done(.failure(isFirst ? .expired : second))
      answered += 1
    }
    #expect(settled == [second == .expired])
  }

  @Test func atAnyAHintCountsOnceItIsStored() {
    let bed = CoordinatorBed()
    bed.dead = Set(CoordinatorBed.hosts)
    var answers: [RequestFailure?] = []
    bed.coordinator.write(WriteRequest(keyspace: "k", mutations: [bed.mutation(1)], consistency: .any)) {
      answers.append($0)
    }
    #expect(bed.hints.count == 3)
    #expect(answers.isEmpty)
    bed.hints[0]?(false)
    #expect(answers.isEmpty)
    bed.hints[1]?(true)
    #expect(answers == [nil])
    bed.hints[2]?(true)
    #expect(bed.coordinator.inFlight == 0)
    bed.coordinator.write(WriteRequest(keyspace: "k", mutations: [bed.mutation(1)], consistency: .any)) {
      answers.append($0)
    }
    for hint in bed.hints.suffix(3) { hint?(false) }
    #expect(answers.count == 2 && answers[1] != nil)
    #expect(bed.coordinator.inFlight == 0)
  }
}

/// Who holds what has changed, and this node's peers know it sooner.
@Suite struct OldRingTests {
  private let bed = CoordinatorBed()

  private func pass(_ milliseconds: Int64) {
    bed.clock.advance(.milliseconds(milliseconds))
    while bed.timers.runDue() {}
  }

  private func write() {
    bed.coordinator.write(WriteRequest(keyspace: "k", mutations: [bed.mutation(1)], consistency: .quorum)) {
      bed.answers.append($0)
    }
  }

  @Test func aWriteIsTriedAgainUnderTheNewRing() {
    write()
    bed.answerAll(.failure(.outdated))
    #expect(bed.answers.isEmpty && bed.applies.isEmpty)
    pass(25)
    #expect(bed.applies.count == 3)
    bed.answerAll()
    #expect(bed.answers == [nil] && bed.coordinator.inFlight == 0)
  }

  @Test func aWriteThatIsTriedAgainKeepsItsDate() {
    let date = WriteDate(seconds: bed.coordinator.nowSeconds)
    write()
    bed.answerAll(.failure(.outdated))
    pass(1_500)
    #expect(bed.dates == [WriteDate?](repeating: date, count: 6))
  }

  @Test func itIsGivenUpAtLast() {
    write()
    for _ in 0..<6 {
      bed.answerAll(.failure(.outdated))
      pass(1_000)
    }
    #expect(bed.answers.isEmpty)
    bed.answerAll(.failure(.outdated))
    guard case .writeFailure(.quorum, received: 0, required: 2, _, .simple)?? = bed.answers.first else {
      Issue.record("\(bed.answers)")
      return
    }
  }

  @Test func anotherFailureIsTheClients() {
    write()
    bed.answerAll(.failure(.failed("full")))
    #expect(bed.answers.count == 1)
  }

  @Test func aReadIsTriedAgainToo() {
    let key = bed.mutation(1).partition.key
    let command = ReadCommand(
      table: UUID(high: 9, low: 9), incarnation: 1, scope: .partition(key), nowInSeconds: 0)
    var answers: [Result<ReadResponse, RequestFailure>] = []
    bed.coordinator.read(ReadRequest(keyspace: "k", command: command, consistency: .one)) { answers.append($0) }
    while let ask = bed.reads.popLast() { ask(.failure(.outdated)) }
    #expect(answers.isEmpty)
    pass(25)
    bed.reads.popLast()?(.success(ReadResponse(partitions: [], hasMore: false)))
    #expect(answers == [.success(ReadResponse(partitions: [], hasMore: false))])
  }

  /// What a node fetches when it gains ranges never stands in front of what a client waits for.
  @Test(arguments: [(false, "read at 1"), (true, "read at 1 in bulk")])
  func onlyWhatClientsReadGoesWithRequests(asksAll: Bool, expected: String) {
    let command = ReadCommand(
      table: UUID(high: 9, low: 9), incarnation: 1, scope: .partition(bed.mutation(1).partition.key), nowInSeconds: 0)
    bed.coordinator.read(ReadRequest(keyspace: "k", command: command, consistency: .one, asksAll: asksAll)) { _ in }
    #expect(bed.takeLog().first == expected)
  }
}

@Suite struct BehindReplicaTests {
  @Test(
    arguments: [([], [], 1), ([1, 2], [], 3), ([1, 3], [], 2), ([1, 2, 3], [], 1), ([1, 2], [3], 1)]
      as [([UInt64], [UInt64], Int)])
  func aReadAtOneAvoidsThemUnlessNoOtherIsUp(behind: [UInt64], dead: [UInt64], asked: Int) {
    let bed = CoordinatorBed()
    bed.coordinator.behind = Set(behind.map { UUID(high: 0, low: $0) })
    bed.dead = Set(dead.map { UUID(high: 0, low: $0) })
    let command = ReadCommand(
      table: UUID(high: 9, low: 9), incarnation: 1, scope: .partition(bed.mutation(1).partition.key), nowInSeconds: 0)
    bed.coordinator.read(ReadRequest(keyspace: "k", command: command, consistency: .one)) { _ in }
    #expect(bed.takeLog() == ["read at \(asked)"])
  }
}
