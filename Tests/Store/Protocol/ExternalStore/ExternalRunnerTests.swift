import Base
import Coordinator
import Frames
import Ring
import Sessions
import TestWorld
import Testing
import World

@testable import ExternalStore

private let select = "SELECT v FROM shop.notes WHERE k = ?"
private let insert = "INSERT INTO shop.notes (k) VALUES (?)"
private let conditional = "INSERT INTO shop.notes (k) VALUES (?)\nif NOT EXISTS"
private var timestamped: SessionOptions { SessionOptions(timestampMicroseconds: 7) }
private let unknown = QueryFailure.request(.unknownOutcome(.serial, accepted: 0, required: 1))

extension Result<Rows, QueryFailure>? {
  fileprivate var failure: QueryFailure? { if case .failure(let failure)? = self { failure } else { nil } }
  fileprivate var isSuccess: Bool { if case .success? = self { true } else { false } }
}

@Suite struct ExternalRunnerTests {
  private let store: ScriptedCluster

  init() throws { store = try ScriptedCluster() }

  @Test func `a statement goes to the node that owns its key, and is prepared there`() {
    let token = Murmur3.token(of: Array("key".utf8))
    store.members[0].token = token - 1
    store.members[2].token = token
    store.connect()
    for _ in 0..<5 { #expect(store.run(select).isSuccess) }
    #expect(store.executions == [0, 0, 5])
    store.members[2].prepared = []
    #expect(store.run(conditional).isSuccess)
    #expect(store.executions == [0, 0, 6])
  }

  @Test func `only what is idempotent is sent again after a lost connection`() {
    store.connect()
    store.members[0].behaviour = .dies
    let cases = [
      (select, SessionOptions()), (insert, timestamped), (insert, SessionOptions()), (conditional, timestamped),
    ]
    let outcomes = cases.map { text, options in
      store.net.pass(seconds: 3)
      return store.run(text, options)
    }
    #expect(outcomes.map(\.isSuccess) == [true, true, false, false])
    #expect(outcomes[3].failure == unknown)
    #expect(store.executions == [4, 2, 0])
    #expect(store.members[1].executions.last?.defaultTimestampMicroseconds == 7)
  }

  @Test(arguments: [
    ErrorMessage(.serverError, ""), ErrorMessage(.overloaded, ""), ErrorMessage(.protocolError, ""),
    ErrorMessage(.writeTimeout, "", details: .writeTimeout(consistency: 8, received: 1, required: 2, writeType: "CAS")),
    ErrorMessage(
      .writeTimeout, "", details: .writeTimeout(consistency: 4, received: 1, required: 2, writeType: "SIMPLE")),
    ErrorMessage(.readTimeout, "", details: .readTimeout(consistency: 4, received: 1, required: 2, hasData: false)),
  ])
  func `a lightweight transaction that may have run is unknown, and is not repeated`(error: ErrorMessage) {
    store.connect()
    store.members[0].behaviour = .fails(error)
    #expect(store.run(conditional).failure == unknown)
    #expect(store.executions == [1, 0, 0])
  }

  @Test func `a node whose schema is behind is passed over`() {
    store.connect()
    store.members[0].behaviour = .fails(ErrorMessage(.invalid, "table notes does not exist"))
    #expect(store.run(conditional).isSuccess)
    #expect(store.executions == [1, 1, 0])
  }

  @Test func `a lightweight transaction is committed at a quorum`() {
    store.connect()
    #expect(store.run(conditional, SessionOptions(consistency: .any)).isSuccess)
    #expect(store.members[0].executions.map(\.consistency) == [Consistency.quorum.rawValue])
  }

  @Test func `a paused node delays one read, and is then avoided until it answers`() {
    store.connect()
    #expect(store.run(select).isSuccess)
    store.members[0].behaviour = .paused
    #expect(store.run(select, seconds: 2).isSuccess)
    store.net.pass(seconds: 1)
    #expect(store.run(conditional, seconds: 0).isSuccess)
    #expect(store.executions == [2, 2, 0])
    store.members[0].behaviour = .answers
    store.net.pass(seconds: 15)
    #expect(store.run(select).isSuccess)
    #expect(store.executions == [3, 2, 0])
  }

  @Test(arguments: [Consistency.localQuorum, .serial])
  func `a slow read goes to a second node at once, unless it is serial`(level: Consistency) {
    store.connect()
    #expect(store.run(select).isSuccess)
    store.members[0].behaviour = .paused
    _ = store.run(select, SessionOptions(consistency: level), seconds: 0)
    store.net.pass(.milliseconds(10))
    #expect(store.executions == [2, level == .serial ? 0 : 1, 0])
  }

  @Test func `a read gives up on a paused store, and names it`() throws {
    let single = try ScriptedCluster(count: 1)
    single.connect()
    #expect(single.run(select).isSuccess)
    single.members[0].behaviour = .paused
    let failure = try #require(single.run(select, seconds: 3).failure)
    #expect("\(failure)" == "the external store did not complete a request in time")
    #expect(failure.externalCause == failure.message)
  }

  @Test(arguments: [Consistency.localQuorum, .serial])
  func onlyASerialReadIsRetriedAfterTheStoresTimeout(level: Consistency) {
    store.connect()
    store.members[0].behaviour = .fails(
      ErrorMessage(.readTimeout, "", details: .readTimeout(consistency: 8, received: 0, required: 2, hasData: false)))
    #expect(store.run(select, SessionOptions(consistency: level)).isSuccess == (level == .serial))
  }

  @Test func serialReadsShareOnlyALaterRound() {
    store.connect()
    #expect(store.run(select).isSuccess)
    var executionsAtAnswer: [Int] = []
    for _ in 0..<4 {
      store.runner?.run(select, ["key"], SessionOptions(consistency: .serial), for: .service("test")) { _ in
        executionsAtAnswer.append(store.executions[0])
      }
    }
    store.net.pass(seconds: 1)
    #expect(executionsAtAnswer == [2, 3, 3, 3])
  }

  @Test func `a lightweight transaction at a paused node ends as unknown`() {
    store.connect()
    #expect(store.run(conditional).isSuccess)
    store.members[0].behaviour = .paused
    #expect(store.run(conditional, seconds: 3).failure == unknown)
    #expect(store.executions == [2, 0, 0])
  }

  @Test func `a deadline ends a request, and waiting requests are limited in bytes`() {
    store.connect()
    for member in store.members { member.behaviour = .paused }
    var options = SessionOptions()
    options.deadline = store.net.clock.now + .milliseconds(300)
    #expect(store.run(select, options).failure?.lacksReplicas == true)
    var refusals = 0
    let large = CQLValue.blob([UInt8](repeating: 0, count: 10 << 20))
    for _ in 0..<8 {
      store.runner?.run(insert, [large], SessionOptions(), for: .service("test")) {
        if case .failure(let failure) = $0, failure.isOverloaded { refusals += 1 }
      }
    }
    #expect(refusals == 2)
  }

  @Test func `it names the cause while no node can be used, and recovers`() throws {
    for member in store.members { store.kill(member) }
    store.connect()
    #expect(store.run(select).failure == ExternalFailure.unreachable("").queryFailure)
    store.members[0].version = "4.1.3"
    store.members[0].unknownWord = " IF "
    try store.listen(store.members[0])
    store.net.pass(seconds: 3)
    #expect(store.run(select).failure?.message == "the external store does not support lightweight transactions")
    store.members[0].unknownWord = nil
    store.net.pass(seconds: 3)
    #expect(store.run(select).isSuccess)
  }

  @Test func `only the local datacenter is used`() throws {
    store.members[0].datacenter = "dc2"
    store.connect()
    #expect(store.runner?.cluster.failure == .noSuchDatacenter("", found: ["dc1", "dc2"]))
    store.connect(datacenter: "dc1")
    #expect(store.run(select).isSuccess)
    #expect(store.executions == [0, 1, 0])
  }

  @Test func `a new node is used after its event`() throws {
    store.connect()
    try store.add(token: Murmur3.token(of: Array("key".utf8)))
    let event = ServerEvent.topologyChange(.newNode, InetAddress(bytes: [127, 0, 0, 104], port: 9042))
    store.members[1].streams.first?.withOutput { ResponseWriter(stream: -1, version: .v4).event(event, to: &$0) }
    store.net.pass(seconds: 2)
    #expect(store.run(select).isSuccess)
    #expect(store.executions == [0, 0, 0, 1])
  }

  @Test func `others' writes to a watched table are told, and read-only refuses them`() {
    var told: [[UInt8]] = []
    store.connect()
    store.runner?.watch(["shop.notes"], except: .service("catalog")) { told.append($0) }
    #expect(store.run(insert).isSuccess && store.run(select).isSuccess)
    #expect(told == [Array("key".utf8)])
    store.runner?.isReadOnly = true
    #expect(store.run(conditional).failure == ExternalFailure.readOnly.queryFailure)
    #expect(store.run(select).isSuccess)
    #expect(store.executions == [3, 0, 0])
  }
}
