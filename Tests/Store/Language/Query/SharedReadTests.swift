// Reads that nodes share: how many reach the store, and how old their results may be.

import Access
import Base
import Data
import Metadata
import Peers
import Ring
import TestWorld
import Testing
import World

@testable import Query
@testable import Sessions

/// One number, which all nodes read with a delay.
private final class CountingStore: StatementRunner {
  let timers: any Timers
  var value: Int64 = 0
  var reads = 0
  var delay = Duration.milliseconds(3)
  var failure: QueryFailure?

  init(timers: any Timers) { self.timers = timers }

  func run(
    _ cql: String, _ values: [CQLValue], _ options: SessionOptions, for principal: Principal,
    completion: @escaping (Result<Rows, QueryFailure>) -> Void
  ) {
    reads += 1
    let column = ResultColumn(keyspace: "k", table: "t", name: "v", type: .bigint)
    let rows = Result { () throws(QueryFailure) in try Rows(columns: [column], rows: [[.int(value)], [.null]]) }
    _ = timers.schedule(after: delay) { [failure] in completion(failure.map { .failure($0) } ?? rows) }
  }
}

private final class SharingBed {
  let net = TestNet()
  let store: CountingStore
  let members: [Member]
  var nodes: [(session: Session, metadata: Metadata, peers: Peers)] = []

  init(_ count: UInt64, external: Set<UInt64> = []) throws {
    store = CountingStore(timers: net.timers)
    members = (1...count).map {
      Member(hostID: UUID(random: $0, $0), address: "127.0.0.\($0)", datacenter: "d", rack: "r", tokens: [Int64($0)])
    }
    for (number, member) in zip(1...count, members) {
      let node = try ConnectedNode(member, of: members, on: net)
      let world = node.world
      let metadata = node.metadata
      let peers = node.peers
      let scans = SharedScans(
        store: store, isStoreExternal: external.contains(number), metadata: metadata, peers: peers, world: world)
      let reads = SharedReads(
        store: scans, isStoreExternal: external.contains(number), metadata: metadata, peers: peers, world: world)
      nodes.append((Session(runner: reads, principal: .service("test")), metadata, peers))
    }
  }

  func read(at node: Int, maxAge: Duration, _ done: @escaping (Int64?) -> Void) {
    nodes[node].session.sharing(maxAge: maxAge).execute("SELECT v FROM k.t WHERE id = ?", [.text("a" as String)]) {
      done(try? $0.get().first?.required("v"))
    }
  }

  /// - Returns: the value, or the failure's message, of each node.
  func scan(at some: some Sequence<Int>, pagingState: [UInt8]? = nil, milliseconds: Int = 100) -> [String] {
    var answers: [String] = []
    for node in some {
      nodes[node].session.sharingScans.execute("SELECT v FROM k.t", options: SessionOptions(pagingState: pagingState)) {
        switch $0 {
        case .success(let rows): answers.append("\((try? rows.first?.required("v")) ?? Int64.min)")
        case .failure(let failure): answers.append(failure.lacksReplicas ? "too few replicas" : failure.message)
        }
      }
    }
    pass(milliseconds: milliseconds)
    return answers
  }

  func pass(milliseconds: Int) { for _ in 0..<milliseconds { net.pass(.milliseconds(1)) } }

  func readEverywhere(maxAge: Duration, milliseconds: Int = 100) -> [Int64?] {
    var values: [Int64?] = []
    for node in nodes.indices { read(at: node, maxAge: maxAge) { values.append($0) } }
    pass(milliseconds: milliseconds)
    return values
  }
}

@Suite struct SharedReadTests {
  @Test func onePollServesAllNodes() throws {
    let bed = try SharingBed(20)
    bed.store.value = 7
    #expect(bed.readEverywhere(maxAge: .seconds(1)) == Array(repeating: 7, count: 20))
    #expect(bed.store.reads == 1)
  }

  @Test(arguments: [0, 40, 300])
  func noResultIsOlderThanAllowed(maxAgeMilliseconds: Int) throws {
    let bed = try SharingBed(20)
    var random = SeededGenerator(seed: 1)
    var latest = [Int64](repeating: 0, count: 20)
    var answers = 0
    for millisecond in 1...1_500 as ClosedRange<Int64> {
      bed.store.value = millisecond
      let node = random.below(20)
      bed.read(at: node, maxAge: .milliseconds(maxAgeMilliseconds)) { value in
        #expect(value ?? -1_000 >= max(latest[node], millisecond - Int64(maxAgeMilliseconds)))
        latest[node] = value ?? 0
        answers += 1
      }
      bed.pass(milliseconds: 1)
    }
    bed.pass(milliseconds: 200)
    #expect(answers == 1_500)
    #expect(bed.store.reads <= 155)
  }

  @Test func aSlowSerialReadOfAnExternalStoreGetsNoRival() throws {
    let bed = try SharingBed(3, external: [1, 2, 3])
    bed.store.delay = .seconds(1)
    var answers = 0
    for node in bed.nodes {
      node.session.sharing(maxAge: .zero).execute("SELECT v FROM k.t", options: SessionOptions(consistency: .serial)) {
        if case .success = $0 { answers += 1 }
      }
    }
    bed.pass(milliseconds: 100)
    let readsOfRoot = bed.store.reads
    bed.pass(milliseconds: 1_000)
    #expect(answers == 3)
    #expect(bed.store.reads == readsOfRoot)
  }

  @Test func aPollDoesNotGoBackBehindAFreshRead() throws {
    let bed = try SharingBed(4)
    _ = bed.readEverywhere(maxAge: .seconds(10))
    for node in bed.nodes.indices {
      bed.store.value += 1
      var values: [Int64?] = []
      bed.read(at: node, maxAge: .zero) { first in
        bed.read(at: node, maxAge: .seconds(10)) { values = [first, $0] }
      }
      bed.pass(milliseconds: 50)
      #expect(values == [bed.store.value, bed.store.value])
    }
  }

  @Test func nodesReadAloneWhileTheirParentsAreSilent() throws {
    let bed = try SharingBed(5)
    _ = bed.readEverywhere(maxAge: .zero)
    bed.net.isSilent = true
    bed.store.value = 2
    #expect(bed.readEverywhere(maxAge: .zero, milliseconds: 500) == [2, 2, 2, 2, 2])
    bed.store.value = 3
    #expect(
      bed.readEverywhere(maxAge: .zero, milliseconds: 20) == [3, 3, 3, 3, 3], "the parent is not waited for again")
  }

  @Test func aSlowStoreGetsNoMoreReadsForMoreCallers() throws {
    let bed = try SharingBed(3)
    bed.store.delay = .seconds(3)
    var answers = 0
    for millisecond in 0..<2_000 {
      bed.read(at: millisecond % 3, maxAge: .zero) { if $0 == 0 { answers += 1 } }
      bed.pass(milliseconds: 1)
    }
    #expect(bed.store.reads <= 3 * 8)
    bed.pass(milliseconds: 6_000)
    #expect(answers == 2_000)
  }

  @Test func aPollJoinsAReadThatIsYoungEnough() throws {
    let bed = try SharingBed(3)
    bed.store.delay = .milliseconds(200)
    var answers = 0
    for millisecond in 0..<200 {
      bed.read(at: millisecond % 3, maxAge: .milliseconds(500)) { if $0 == 0 { answers += 1 } }
      bed.pass(milliseconds: 1)
    }
    bed.pass(milliseconds: 50)
    #expect(answers == 200 && bed.store.reads == 1)
  }

  @Test func oneReadGoesAroundASilentParent() throws {
    let bed = try SharingBed(2)
    _ = bed.readEverywhere(maxAge: .zero)
    bed.net.isSilent = true
    var readsOfNodes: [Int] = []
    var answers = 0
    for node in bed.nodes.indices {
      bed.store.reads = 0
      for _ in 0..<30 {
        bed.read(at: node, maxAge: .zero) { if $0 == 0 { answers += 1 } }
        bed.pass(milliseconds: 11)
      }
      bed.pass(milliseconds: 500)
      readsOfNodes.append(bed.store.reads)
    }
    #expect(answers == 60 && readsOfNodes.sorted() == [1, 30], "the child and the root")
  }

  @Test(arguments: [3, 1_000]) func aCallerIsAnsweredByItsDeadline(storeMilliseconds: Int) throws {
    let bed = try SharingBed(3)
    _ = bed.readEverywhere(maxAge: .zero)
    bed.net.isSilent = true
    bed.store.delay = .milliseconds(storeMilliseconds)
    var options = SessionOptions()
    options.deadline = bed.net.clock.now + .milliseconds(100)
    var outcomes: [String] = []
    for node in bed.nodes {
      node.session.sharing(maxAge: .zero).execute("SELECT v FROM k.t", options: options) { result in
        guard case .failure(let failure) = result else { return outcomes.append("rows") }
        outcomes.append(failure.lacksReplicas ? "timeout" : failure.message)
      }
    }
    bed.pass(milliseconds: 101)
    #expect(outcomes == Array(repeating: storeMilliseconds < 50 ? "rows" : "timeout", count: 3))
  }

  @Test func nodesThatDisagreeAboutTheTreeDoNotWaitForEachOther() throws {
    let bed = try SharingBed(6)
    for (index, node) in bed.nodes.enumerated() {
      node.metadata.setAlive(bed.members[(index * 2 + 1) % 6].hostID, false)
    }
    #expect(bed.readEverywhere(maxAge: .seconds(1), milliseconds: 50) == Array(repeating: 0, count: 6))
  }

  @Test func aFailureIsNotShared() throws {
    let bed = try SharingBed(3)
    bed.store.failure = .invalid("no table")
    #expect(bed.readEverywhere(maxAge: .seconds(10)) == [nil, nil, nil])
    bed.store.failure = nil
    #expect(bed.readEverywhere(maxAge: .seconds(10)) == [0, 0, 0])
  }

  @Test func nothingIsSharedBetweenStores() throws {
    let bed = try SharingBed(2, external: [1])
    #expect(bed.readEverywhere(maxAge: .seconds(1)) == [0, 0])
    #expect(bed.store.reads >= 2)
  }

  @Test func damagedRowsAreRefusedOrWhole() throws {
    let columns = [CQLType.text, .bigint].map { ResultColumn(keyspace: "k", table: "t", name: "\($0)", type: $0) }
    let bytes = SharedRows(try Rows(columns: columns, rows: [["", 1], ["text", .null]])).bytes
    #expect(try SharedRows(bytes: bytes).rows.map { try $0.required("text") as String } == ["", "text"])
    for index in bytes.indices {
      for damaged in [Array(bytes[..<index]), Array(bytes[..<index] + [0xFF] + bytes[index...].dropFirst())] {
        guard let rows = try? SharedRows(bytes: damaged).rows else { continue }
        #expect(rows.allSatisfy { row in (0..<rows.columns.count).allSatisfy { row.value(at: $0)?.count ?? 0 < 99 } })
      }
    }
  }

  @Test func messagesSurviveTheWire() throws {
    let statement = SharedStatement(
      text: "SELECT v FROM k.t", values: ["a", 7, .timestamp(-1 as Int64), .uuid(UUID(random: 1, 2))],
      consistency: .serial, pageSize: 9, isStoreExternal: true)
    let key = try #require(statement.key)
    #expect(try key.withReader { reader throws(DecodeError) in try SharedStatement(from: &reader) } == statement)
    let request = SharedReadRequest(key: key, isPoll: true, rank: 3, maxAgeMicroseconds: 4, knownDigest: 5)
    #expect(codingProblem(of: request) == nil)
    #expect(codingProblem(of: SharedReadResponse(ageMicroseconds: 1, rows: [1, 2])) == nil)
    var write = statement
    write.text = "DELETE FROM k.t"
    #expect(write.key == nil)
  }
}

@Suite struct SharedScanTests {
  @Test func eachPageIsReadOnceUntilItIsTooOld() throws {
    let bed = try SharingBed(20)
    #expect(bed.scan(at: 0..<10) == Array(repeating: "0", count: 10))
    bed.store.value = 1
    bed.net.pass(seconds: 50)
    #expect(bed.scan(at: 10..<20) == Array(repeating: "0", count: 10) && bed.store.reads == 1)
    #expect(bed.scan(at: 0..<20, pagingState: [1]) == Array(repeating: "1", count: 20) && bed.store.reads == 2)
    bed.net.pass(seconds: 11)
    #expect(bed.scan(at: 0..<20) == Array(repeating: "1", count: 20) && bed.store.reads == 3)
  }

  @Test func aMissingQuorumIsFoundOnce() throws {
    let bed = try SharingBed(20)
    _ = bed.scan(at: 0..<20, pagingState: [1])
    bed.store.failure = .request(.unavailable(.localQuorum, required: 2, alive: 1))
    #expect(bed.scan(at: 0..<20) == Array(repeating: "too few replicas", count: 20))
    #expect(bed.store.reads == 2)
  }

  @Test(arguments: [true, false]) func theOthersGoOnWithoutTheRoot(isKnownDown: Bool) throws {
    let bed = try SharingBed(20)
    bed.nodes[0].peers.close()
    if isKnownDown { for node in bed.nodes { node.metadata.setAlive(bed.members[0].hostID, false) } }
    #expect(bed.scan(at: 1..<20, milliseconds: 3_000) == Array(repeating: "0", count: 19))
    #expect(bed.store.reads == (isKnownDown ? 1 : 8))
  }

  @Test func messagesSurviveTheWire() {
    #expect(codingProblem(of: SharedPageRequest(statement: [1], pagingState: [2, 3])) == nil)
    #expect(codingProblem(of: SharedPage.rows([1], ageMicroseconds: 5)) == nil)
  }
}
