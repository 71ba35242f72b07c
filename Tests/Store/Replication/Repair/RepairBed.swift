// Three replicas of one table over the in-memory wire, each with a real store on a simulated disk.

import Base
import Coordinator
import Data
import Metadata
import Peers
import Replica
import Ring
import Storage
import TestWorld
import World

@testable import Repair

let table = Table(
  id: UUID(random: 9, 9), incarnation: 5, keyspace: "k", name: "t",
  columns: [
    Column(name: "k", type: .int, kind: .partitionKey, id: 0), Column(name: "v", type: .blob, kind: .regular, id: 1),
    Column(name: "c", type: .int, kind: .clustering, id: 2), Column(name: "s", type: .blob, kind: .static, id: 3),
  ], options: .init(), nextColumnID: 4)

func key(_ number: Int) -> PartitionKey {
  let bytes: [UInt8] = [0, 0, UInt8(number >> 8), UInt8(number & 0xFF)]
  return PartitionKey(token: Murmur3.token(of: bytes), bytes: bytes)
}

func clustering(_ number: Int) -> [UInt8] { [0x40, 0x80, 0, UInt8(number >> 8), UInt8(number & 0xFF)] }

func row(_ number: Int, at timestamp: Int64 = 1) -> Entry {
  .row(clustering: clustering(number), Row(cells: [Cell(column: 1, timestampMicroseconds: timestamp, value: [7])]))
}

/// One for each key, in order.
func merged(_ partitions: [Partition]) throws -> [Partition] {
  try ReadResponse.merged([ReadResponse(partitions: partitions, hasMore: false)], isReversed: false).partitions
}

/// The coordinator only tells the time here.
private final class NoTopology: Topology {
  let localHostID = UUID(high: 0, low: 1)
  let localDatacenter = "d"
  func replicaMap(keyspace: String) -> ReplicaMap? { nil }
  func speculativeRetry(table: UUID) -> String? { nil }
  func isAlive(_ hostID: UUID) -> Bool { true }
}

final class RepairNode {
  let host: UUID
  let store: Store
  let context: RepairContext
  let replica: RepairReplica
  private let topology = NoTopology()

  init(_ net: TestNet, _ member: Member, of members: [Member], bucketBytes: Int, answerBytes: Int) throws {
    host = member.hostID
    var options = StoreOptions()
    options.maxResponseBytes = answerBytes
    options.maxHiddenBytes = answerBytes
    store = Store(home: .simulated(SimulatedDisk(), directory: "/db"), options: options, timers: net.timers, wake: {})
    try store.open(for: .nobody)
    let world = net.world(address: member.address)
    let hello = Hello(clusterName: "c", hostID: host, epoch: 0, address: member.address, port: 7000)
    let peers = Peers(world: world, identity: hello, owner: .nobody)
    for other in members { peers.setEndpoint(Endpoint(other.address, 7000), of: other.hostID) }
    try peers.listen(Endpoint(member.address, 7000))
    let keyspace = Keyspace(name: "k", replication: .simple(3), tables: ["t": table])
    let schema = Schema(keyspaces: ["k": keyspace])
    let local = LocalReplica(
      store: store, table: { schema.table(id: $0) }, erasures: .init(applies: { _ in false }, note: { _, _ in }),
      isOnlyReplica: { _ in false }, isQuarantineReadable: { true })
    let serial = SerialReplica(
      store: store, replica: local, clock: net.clock, timers: net.timers, finish: { _ in }, canDecide: { _ in true },
      isStranded: { _ in false }, agreedMicroseconds: { [clock = net.clock] in clock.wallMicroseconds })
    try serial.load()
    let calls = ReplicaCalls(
      peers: peers, replica: local,
      batchlog: Batchlog(store: store, clock: net.clock, replay: { $2(false) }, lifetimeSeconds: { _, _ in nil }),
      hints: HintStore(
        store: store, clock: net.clock, timers: net.timers, transport: HintTransport(peers), onLost: { _ in },
        lifetimeSeconds: { _, _ in nil }), onUnknownTable: { _ in })
    let coordinator = RequestCoordinator(
      topology: topology, transport: calls, batchlog: calls, clock: net.clock, timers: net.timers, clockSkew: { nil })
    var configuration = RepairConfiguration()
    configuration.bucketBytes = bucketBytes
    let snapshot = ClusterSnapshot(
      clusterName: "c", localHostID: host, cluster: ClusterMetadata(epoch: 5, schema: schema),
      members: members)
    context = RepairContext(
      configuration: configuration, store: store, metadata: Metadata(snapshot: snapshot), peers: peers,
      coordinator: coordinator, world: world, log: .silent, isSettled: { true }, isClockTrusted: { true })
    replica = RepairReplica(context, replica: local, serial: serial, oldestAwaitedSeconds: { nil })
    net.hooks.onTickEnd { [store] in store.endTick() }
  }

  func write(_ number: Int, _ entries: [Entry]) throws {
    let partition = Partition(key: key(number), entries: entries)
    try store.apply(Mutation(table: table.id, incarnation: table.incarnation, partition: partition))
    store.endTick()
  }

  func contents() throws -> [Partition] {
    var command = ReadCommand(table: table.id, incarnation: 5, scope: .range(.all, after: nil), nowInSeconds: 0)
    var partitions: [Partition] = []
    while true {
      let page = try store.read(command)
      partitions += page.partitions
      guard page.hasMore, let end = page.end(isReversed: false) else { return try merged(partitions) }
      command = command.rest(behind: end)
    }
  }
}

final class RepairBed {
  let net = TestNet()
  let nodes: [RepairNode]
  /// An answer in place of a replica's.
  var intercept: (UUID, RepairRound.Request) -> PeerFailure? = { _, _ in nil }
  private(set) var requests: [RepairRound.Request] = []
  private(set) var rounds = 0
  private(set) var totals = RepairTotals()

  init(bucketBytes: Int = 300, answerBytes: [Int] = [1 << 20, 1 << 20, 1 << 20]) throws {
    let members = (UInt64(1)...3).map { number in
      let host = UUID(random: number, number)
      return Member(
        hostID: host, address: "127.0.0.\(number)", datacenter: "d", rack: "r",
        tokens: Member.tokens(for: host, count: 2))
    }
    nodes = try zip(members, answerBytes).map { [net] in
      try RepairNode(net, $0, of: members, bucketBytes: bucketBytes, answerBytes: $1)
    }
  }

  /// With the first node as its reference.
  func round(_ range: TokenRange = .all, mode: RepairRound.Mode = .complete, maxBytes: Int = .max) -> RepairRound {
    rounds += 1
    let context = nodes[0].context
    let target = RepairTarget(
      round: UInt64(rounds), table: table.id, incarnation: 5, range: range, startSeconds: context.nowSeconds)
    return RepairRound(
      target, mode: mode, replicas: nodes.map(\.host), isReferenceLocal: true, writesFrom: context.writesFrom(table),
      skewSeconds: 2, maxBytes: maxBytes)
  }

  /// Runs rounds without pauses until the ring is covered or one fails. `totals` are then those of these rounds.
  @discardableResult
  func repair(mode: RepairRound.Mode = .complete, maxBytes: Int = .max) throws -> RepairRound.Failure? {
    totals = RepairTotals()
    var range = TokenRange.all
    while true {
      switch try run(round(range, mode: mode, maxBytes: maxBytes)) {
      case .failure(let failure): return failure
      case .success(let success) where success.range.last == .max: return nil
      case .success(let success): range.first = success.range.last + 1
      }
    }
  }

  private func run(_ round: RepairRound) throws -> RepairDriver.Outcome {
    var round = round
    var directives: [RepairRound.Directive] = []
    round.start(into: &directives)
    for _ in 0..<20_000 where !directives.isEmpty {
      switch directives.removeFirst() {
      case .ask(let host, let request): round.answered(by: host, try ask(host, request), into: &directives)
      case .pause: round.resume(nowSeconds: nodes[0].context.nowSeconds, into: &directives)
      case .end(let outcome):
        totals += round.totals
        return outcome
      }
    }
    throw NeverEnded()
  }

  private func ask(_ host: UUID, _ request: RepairRound.Request) throws -> Result<RepairRound.Answer, PeerFailure> {
    requests.append(request)
    if let failure = intercept(host, request) { return .failure(failure) }
    return try wait { nodes[0].replica.ask(request, of: host, completion: $0) }
  }

  /// Lets time pass until a completion is called.
  func wait<Value>(step: Duration = .milliseconds(1), _ start: (@escaping (Value) -> Void) -> Void) throws -> Value {
    var values: [Value] = []
    start { values.append($0) }
    net.pump()
    for _ in 0..<1_000 where values.isEmpty { net.pass(step) }
    guard let value = values.first else { throw NeverEnded() }
    return value
  }
}
