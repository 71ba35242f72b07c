// What nodes ask of each other's replicas: three nodes over the in-memory wire, each with a real store on a simulated
// disk.

import Base
import Coordinator
import Data
import Peers
import Storage
import TestWorld
import Testing
import World

@testable import Paxos
@testable import Replica

private final class ReplicaNode {
  static let table = Table(
    id: UUID(random: 9, 9), incarnation: 5, keyspace: "k", name: "t",
    columns: [Column(name: "a", type: .int, kind: .partitionKey, id: 0)], options: .init(), nextColumnID: 1)

  let host: UUID
  let endpoint: Endpoint
  let disk = SimulatedDisk()
  let store: Store
  let peers: Peers
  let batchlog: Batchlog
  let hints: HintStore
  let replica: LocalReplica
  let calls: ReplicaCalls
  var lost: [UUID] = []
  var unknownTables: [UUID] = []

  init(_ net: TestNet, _ number: UInt64) throws {
    host = UUID(random: number, number)
    endpoint = Endpoint("127.0.0.\(number)", 7000)
    store = Store(home: .simulated(disk, directory: "/db"), options: StoreOptions(), timers: net.timers, wake: {})
    try store.open(for: .nobody)
    replica = LocalReplica(store: store, of: Self.table)
    let hello = Hello(clusterName: "c", hostID: host, epoch: 0, address: endpoint.host, port: endpoint.port)
    peers = Peers(world: net.world(address: endpoint.host), identity: hello, owner: .nobody)
    let lifetime = { (id: UUID, _: UInt32) -> Int32? in id == Self.table.id ? 864_000 : nil }
    batchlog = Batchlog(store: store, clock: net.clock, replay: { $2(false) }, lifetimeSeconds: lifetime)
    weak var node: ReplicaNode?
    hints = HintStore(
      store: store, clock: net.clock, timers: net.timers, transport: HintTransport(peers),
      onLost: { node?.lost.append($0) }, lifetimeSeconds: lifetime)
    calls = ReplicaCalls(
      peers: peers, replica: replica, batchlog: batchlog, hints: hints,
      onUnknownTable: { node?.unknownTables.append($0) })
    node = self
    try peers.listen(endpoint)
    net.hooks.onTickEnd { [unowned self] in store.endTick() }
  }

  func rows(_ number: UInt8) throws -> Int {
    try store.read(ReplicaBed.command(number)).partitions.count
  }
}

private final class ReplicaBed {
  let net = TestNet()
  let nodes: [ReplicaNode]
  var calls: ReplicaCalls { nodes[0].calls }

  init() throws {
    nodes = try [1, 2, 3].map { [net] in try ReplicaNode(net, $0) }
    for node in nodes { for other in nodes { node.peers.setEndpoint(other.endpoint, of: other.host) } }
  }

  static func command(_ number: UInt8, table: UUID = ReplicaNode.table.id) -> ReadCommand {
    let key = PartitionKey(number)
    return ReadCommand(table: table, incarnation: 5, scope: .partition(key), nowInSeconds: 0)
  }

  func mutation(_ number: UInt8, table: UUID = ReplicaNode.table.id, incarnation: UInt32 = 5) -> OutgoingMutation {
    let key = PartitionKey(number)
    let row = Row(liveness: Liveness(timestampMicroseconds: 1))
    return OutgoingMutation(
      Mutation(
        table: table, incarnation: incarnation, partition: Partition(key: key, entries: [.row(clustering: [], row)])))
  }
}

private typealias Outcome = Result<Acknowledgement, PeerFailure>

@Suite struct ReplicaCallsTests {
  @Test(arguments: [0, 1]) func aBusyReplicaReadsByPriority(replica: Int) throws {
    let bed = try ReplicaBed()
    bed.nodes[replica].peers.world.scheduler.sliceNanoseconds = 0
    var answered: [Priority] = []
    for priority in [Priority.background, .outside, .streaming] {
      var command = ReplicaBed.command(1)
      command.workload = Workload(priority)
      bed.calls.read(command, at: bed.nodes[replica].host, over: .requests) {
        if case .success = $0 { answered.append(priority) }
      }
    }
    bed.net.pump()
    #expect(answered == [.streaming, .outside, .background])
  }

  @Test func onlyAReadThatNeedNotWaitIsAnsweredAtOnce() throws {
    let bed = try ReplicaBed()
    bed.calls.apply(bed.mutation(1), at: bed.nodes[0].host) { _ in }
    bed.net.pump()
    #expect(bed.calls.readAtOnce(ReplicaBed.command(1))?.partitions.count == 1)
    #expect(bed.calls.readAtOnce(ReplicaBed.command(1, table: UUID(random: 1, 1))) == nil)
    bed.nodes[0].peers.world.scheduler.sliceNanoseconds = 0
    #expect(bed.calls.readAtOnce(ReplicaBed.command(1)) == nil)
  }

  @Test func noReadIsAnsweredAtOnceWhileATransactionIsOpen() throws {
    let bed = try ReplicaBed()
    let node = bed.nodes[0]
    let decisions = SerialReplica(
      store: node.store, replica: node.replica, clock: bed.net.clock, timers: bed.net.timers, finish: { _ in },
      canDecide: { _ in true }, isStranded: { _ in false }, agreedMicroseconds: { bed.net.clock.wallMicroseconds })
    try decisions.load()
    bed.calls.decisions = decisions
    #expect(bed.calls.readAtOnce(ReplicaBed.command(1))?.partitions.count == 0)
    let place = PaxosPlace(table: ReplicaNode.table.id, incarnation: 5, key: PartitionKey(1))
    let ballot = Ballot(microseconds: bed.net.clock.wallMicroseconds, node: node.host)
    let proposal = Proposal(ballot: ballot, origin: ballot, behind: nil, change: bed.mutation(1).mutation.partition)
    decisions.accept(AcceptRequest(place: place, proposal: proposal, last: nil)) { _ in }
    bed.net.pump()
    #expect(bed.calls.readAtOnce(ReplicaBed.command(1)) == nil)
    decisions.learn(place, ballot)
    node.store.endTick()
    #expect(bed.calls.readAtOnce(ReplicaBed.command(1))?.partitions.count == 1)
  }

  @Test func aBusyReplicaDropsLateReadsButNoWrite() throws {
    let bed = try ReplicaBed()
    let node = bed.nodes[0]
    node.peers.world.scheduler.sliceNanoseconds = 0
    var read: Result<ReadResponse, PeerFailure>?
    bed.calls.read(ReplicaBed.command(1), at: node.host, over: .requests) { read = $0 }
    bed.calls.apply(bed.mutation(1), at: node.host) { _ in }
    bed.net.pass(.seconds(6))
    #expect(read == .failure(.overloaded))
    #expect(try node.rows(1) == 1)
  }

  @Test(arguments: Lane.allCases) func writesAndReadsAreAlikeHereAndElsewhere(lane: Lane) throws {
    let bed = try ReplicaBed()
    for (number, node) in bed.nodes.enumerated() {
      var written: [Outcome] = []
      var read: [ReadResponse] = []
      var digests: [UInt64] = []
      bed.calls.apply(bed.mutation(1), at: node.host) { written.append($0) }
      #expect(written.isEmpty)
      bed.net.pump()
      #expect(written == [.success(Acknowledgement())])
      bed.calls.read(ReplicaBed.command(1), at: node.host, over: lane) {
        if case .success(let response) = $0 { read.append(response) }
      }
      bed.calls.readDigest(ReplicaBed.command(1), at: node.host, over: lane) {
        if case .success(let digest) = $0 { digests.append(digest) }
      }
      #expect(read.isEmpty)
      bed.net.pump()
      #expect(read.map(\.partitions) == [[bed.mutation(1).mutation.partition]])
      #expect(digests == read.map(\.digest))
      #expect(try bed.nodes.map { try $0.rows(1) } == [1, number > 0 ? 1 : 0, number > 1 ? 1 : 0])
    }
  }

  /// What the replica refuses within the call must not reach the coordinator within it: it is still giving out the
  /// request's other parts.
  @Test func refusalsComeAtTheTicksEndAndTellOfANewerSchema() throws {
    let bed = try ReplicaBed()
    let unknown = UUID(random: 7, 7)
    for node in bed.nodes.prefix(2) {
      var answers: [Outcome] = []
      bed.calls.apply(bed.mutation(1, table: unknown), at: node.host) { answers.append($0) }
      bed.calls.apply(bed.mutation(1, incarnation: 4), at: node.host) { answers.append($0) }
      bed.calls.read(ReplicaBed.command(1, table: unknown), at: node.host, over: .requests) {
        answers.append($0.map { _ in Acknowledgement() })
      }
      #expect(answers.isEmpty)
      bed.net.pump()
      let missing = Outcome.failure(.unknown("table \(unknown) is not known to this replica"))
      #expect(answers == [missing, .failure(.failed("the table was truncated during the request")), missing])
      #expect(node.unknownTables == [bed.nodes[0].host, bed.nodes[0].host])
    }
  }

  /// It would fail every scan of the table, on each replica that it gets to.
  @Test func whatCannotBeReadBackIsNotStored() throws {
    let bed = try ReplicaBed()
    var damaged = bed.mutation(1).mutation
    damaged.partition.entries[0].value.removeLast()
    for foreign in [damaged, bed.mutation(1).mutation] {
      let outgoing = OutgoingMutation(foreign)
      outgoing.isForeign = true
      for node in bed.nodes.prefix(2) {
        var answers: [Outcome] = []
        bed.calls.apply(outgoing, at: node.host) { answers.append($0) }
        bed.net.pump()
        let refusal = PeerFailure.failed("invalid mutation for table k.t: unexpected end of data")
        #expect(answers == [foreign == damaged ? .failure(refusal) : .success(Acknowledgement())])
        #expect(try node.rows(1) == (foreign == damaged ? 0 : 1))
      }
    }
  }

  @Test func batchesAreKeptUntilTheyAreDone() throws {
    let bed = try ReplicaBed()
    let batch = OutgoingBatch(
      LoggedBatchRequest(id: UUID(high: 3, low: 4), parts: [("k", [bed.mutation(1).mutation])], consistency: .quorum))
    for node in bed.nodes.prefix(2) {
      var answers: [Outcome] = []
      bed.calls.storeBatch(batch, at: node.host) { answers.append($0) }
      #expect(answers.isEmpty)
      bed.net.pump()
      bed.net.timers.advance(.milliseconds(1))
      bed.net.pump()
      #expect(answers == [.success(Acknowledgement())])
      #expect(node.batchlog.count == 1)
      bed.calls.removeBatch(batch.id, at: node.host)
      bed.net.pump()
      #expect(node.batchlog.count == 0)
    }
  }

  @Test func hintsGoOverTheBulkLaneAndNobodyKeepsOneForItself() throws {
    let bed = try ReplicaBed()
    let host = bed.nodes[1].host
    #expect(bed.calls.keepHint(bed.mutation(1), for: host, stored: nil))
    #expect(!bed.calls.keepHint(bed.mutation(1), for: bed.nodes[0].host, stored: nil))
    bed.net.pump()
    #expect(bed.nodes[0].peers.connectedCount == 0)
    bed.nodes[0].hints.hostIsAlive(host)
    bed.net.pump()
    #expect(try bed.nodes[1].rows(1) == 1)
    #expect(bed.nodes[0].hints.count() == 0)
    #expect(bed.nodes[0].peers.connectedCount == 1)
    #expect(!bed.nodes[0].peers.isConnected(host), "the lane of requests was not needed")
  }

  @Test func whatIsSentIsReadAsItWasWritten() {
    let mutation = Mutation(
      table: UUID(high: 3, low: 4), incarnation: 1,
      partition: Partition(
        key: PartitionKey(token: -5, bytes: [1, 2, 3]),
        entries: [
          .row(
            clustering: [0x40, 1],
            Row(
              liveness: Liveness(timestampMicroseconds: 5),
              cells: [
                Cell(column: 3, timestampMicroseconds: 5, value: [1]),
                Cell(column: 4, timestampMicroseconds: 5, value: nil),
              ]))
        ]))
    var command = ReplicaBed.command(1)
    command.ranges = [ClusteringRange(start: [1], end: [2])]
    let hosts = [UUID(high: 1, low: 1), UUID(high: 2, low: 2)]
    #expect(codingProblem(of: mutation) == nil)
    #expect(codingProblem(of: command) == nil)
    command.columns = [3, 300]
    #expect(codingProblem(of: command) == nil)
    #expect(codingProblem(of: ReadResponse(partitions: [mutation.partition], hasMore: true)) == nil)
    for clustering in [nil, [1, 2]] as [[UInt8]?] {
      let end = ReadCursor(key: mutation.partition.key, clustering: clustering)
      #expect(codingProblem(of: ReadResponse(partitions: [], hasMore: true, statedEnd: end)) == nil)
    }
    let write = DatedMutation(mutation, date: nil)
    #expect(codingProblem(of: ForwardedWrite(to: hosts, write: write, encoded: write.encoded)) == nil)
    #expect(codingProblem(of: ForwardAnswer(hosts[0], .success(Acknowledgement()))) == nil)
    #expect(codingProblem(of: ForwardAnswer(hosts[0], .failure(.failed("full")))) == nil)
    #expect(codingProblem(of: KeptBatch(id: hosts[0], body: [1, 2, 3]), isSelfContained: false) == nil)
  }
}

/// Writes that are older than a repair's limits.
@Suite struct ExpiredWriteTests {
  private static let dates: [(date: WriteDate?, isTaken: Bool)] = [
    (nil, true), (WriteDate(seconds: 99), false), (WriteDate(seconds: 100), true),
    (WriteDate(seconds: 199, isCopy: true), false), (WriteDate(seconds: 200, isCopy: true), true),
  ]

  private func limitedBed() throws -> ReplicaBed {
    let bed = try ReplicaBed()
    for node in bed.nodes {
      try node.store.changeMarks(of: 5) { marks in
        marks.update(.all) { mark in
          mark.writesFrom = 100
          mark.copiesFrom = 200
        }
      }
    }
    return bed
  }

  @Test(arguments: dates) func writesAndReadRepairs(date: WriteDate?, isTaken: Bool) throws {
    let bed = try limitedBed()
    for node in bed.nodes.prefix(2) {
      var answers: [Outcome] = []
      bed.calls.apply(OutgoingMutation(bed.mutation(1).mutation, date: date), at: node.host) { answers.append($0) }
      bed.net.pump()
      #expect(answers == [isTaken ? .stored : .failure(.expired)])
      #expect(try node.rows(1) == (isTaken ? 1 : 0))
    }
  }

  @Test(arguments: dates) func forwardedWrites(date: WriteDate?, isTaken: Bool) throws {
    let bed = try limitedBed()
    var answers: [Outcome] = []
    let mutation = OutgoingMutation(bed.mutation(1).mutation, date: date)
    bed.calls.forward(mutation, through: bed.nodes.suffix(2).map(\.host)) { answers.append($1) }
    bed.net.pump()
    #expect(answers == [Outcome](repeating: isTaken ? .stored : .failure(.expired), count: 2))
    #expect(try bed.nodes.map { try $0.rows(1) } == (isTaken ? [0, 1, 1] : [0, 0, 0]))
  }

  @Test(arguments: dates) func hintsAreDroppedAndReported(date: WriteDate?, isTaken: Bool) throws {
    let bed = try limitedBed()
    let host = bed.nodes[1].host
    let hints = bed.nodes[0].hints
    #expect(bed.calls.keepHint(OutgoingMutation(bed.mutation(1).mutation, date: date), for: host, stored: nil))
    bed.net.pump()
    hints.hostIsAlive(host)
    bed.net.pump()
    #expect(try bed.nodes[1].rows(1) == (isTaken ? 1 : 0))
    #expect(hints.count() == 0 && bed.nodes[0].lost == (isTaken ? [] : [host]))
  }
}

/// A write that one node passes on to others of its datacenter.
@Suite struct ForwardTests {
  private func forward(_ bed: ReplicaBed) -> Answers {
    let answers = Answers()
    let hosts = [bed.nodes[1].host, bed.nodes[2].host, UUID(random: 4, 4)]
    bed.calls.forward(bed.mutation(1), through: hosts) { answers.all.append(($0, $1)) }
    return answers
  }

  private final class Answers { var all: [(host: UUID, outcome: Outcome)] = [] }

  @Test func oneMessageIsAnsweredOnceForEachReplica() throws {
    let bed = try ReplicaBed()
    let answers = forward(bed)
    bed.net.pump()
    var outcomes: [UUID: Outcome] = [:]
    for (host, outcome) in answers.all { outcomes[host] = outcome }
    #expect(answers.all.count == 3)
    #expect(outcomes[bed.nodes[1].host] == .success(Acknowledgement()))
    #expect(outcomes[bed.nodes[2].host] == .success(Acknowledgement()))
    #expect(outcomes[UUID(random: 4, 4)] == .failure(.unreachable))
    #expect(try bed.nodes.map { try $0.rows(1) } == [0, 1, 1])
    #expect(bed.nodes[0].peers.counters.requestsSent == 1)
    #expect(bed.nodes[1].calls.forwardsServed == 1)
  }

  @Test func withoutWhoPassesItOnTheOthersAreAskedDirectly() throws {
    let bed = try ReplicaBed()
    bed.nodes[1].peers.close()
    let answers = forward(bed)
    bed.net.pump()
    #expect(answers.all.count == 3)
    for (host, outcome) in answers.all {
      #expect(outcome == (host == bed.nodes[2].host ? .success(Acknowledgement()) : .failure(.unreachable)))
    }
    #expect(try bed.nodes.map { try $0.rows(1) } == [0, 0, 1])
  }

  @Test func anAnswerThatComesTwiceOrFromAStrangerIsNone() {
    let hosts = [UUID(high: 1, low: 1), UUID(high: 2, low: 2), UUID(high: 3, low: 3)]
    var answers: [UUID: [Outcome]] = [:]
    let wait = ForwardWait(hosts, askDirectly: { _ in }, { answers[$0, default: []].append($1) })
    let stored = Outcome.success(Acknowledgement())
    for host in [hosts[0], hosts[0], UUID(high: 8, low: 8)] { wait.take(.success(ForwardAnswer(host, stored))) }
    #expect(answers == [hosts[0]: [stored], hosts[1]: [.failure(.unreachable)], hosts[2]: [.failure(.unreachable)]])
  }
}
