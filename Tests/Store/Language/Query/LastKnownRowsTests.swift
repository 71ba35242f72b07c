import Access
import Base
import Data
import Metadata
import Peers
import Query
import Ring
import Sessions
import TestWorld
import Testing
import World

/// Three nodes on an external store that holds one number.
private final class MemoryBed: StatementRunner {
  static let down = QueryFailure.request(.externalStore(QueryFailure.externalStoreIsUnreachable))

  var value: Int64 = 1
  var failure: QueryFailure?
  let net = TestNet()
  private var sessions: [Session] = []

  init() throws {
    let members = (UInt64(1)...3).map {
      Member(hostID: UUID(random: $0, $0), address: "127.0.0.\($0)", datacenter: "d", rack: "r", tokens: [Int64($0)])
    }
    for member in members {
      let node = try ConnectedNode(member, of: members, on: net)
      let rows = LastKnownRows(store: self, metadata: node.metadata, peers: node.peers, clock: node.world.clock)
      rows.tables = ["k.t"]
      sessions.append(Session(runner: rows, principal: .anonymous))
    }
  }

  func run(
    _ cql: String, _ values: [CQLValue], _ options: SessionOptions, for principal: Principal,
    completion: @escaping (Result<Rows, QueryFailure>) -> Void
  ) {
    if let failure { return completion(.failure(failure)) }
    if cql.hasPrefix("UPDATE") { value += 1 }
    let column = ResultColumn(keyspace: "k", table: "t", name: "v", type: .bigint)
    completion(Result { () throws(QueryFailure) in try Rows(columns: [column], rows: [[.int(value)]]) })
  }

  @discardableResult
  func ask(_ node: Int, _ level: Consistency, _ text: String = "SELECT v FROM k.t WHERE id = ?", id: String = "a")
    -> Int64?
  {
    var found: Int64?
    sessions[node].execute(text, [.text(id)], consistency: level) { found = try? $0.get().first?.required("v") }
    for _ in 0..<100 { net.pass(.milliseconds(1)) }
    return found
  }
}

@Suite struct LastKnownRowsTests {
  @Test func theNewestResultOfAnyNodeAnswersAtOneAndOnlyInAnOutage() throws {
    let bed = try MemoryBed()
    bed.ask(0, .quorum)
    bed.value = 2
    bed.ask(1, .serial)
    bed.failure = MemoryBed.down
    #expect((0..<3).map { bed.ask($0, .one) } == [2, 2, 2])
    #expect(bed.ask(1, .serial) == nil && bed.ask(1, .one, id: "b") == nil)
    bed.failure = .request(.readTimeout(.one, received: 0, required: 1, hasData: false))
    #expect(bed.ask(1, .one) == nil)
  }

  @Test(arguments: [0, 1]) func aWriteOnAnyNodeOutdatesWhatWasReadBefore(writer: Int) throws {
    let bed = try MemoryBed()
    bed.ask(0, .quorum)
    bed.ask(writer, .any, "UPDATE k.t SET v = 2 WHERE id = ? IF v = 1")
    bed.failure = MemoryBed.down
    let recalled = bed.ask(0, .one)
    #expect(recalled == (writer == 0 ? 2 : nil))
  }
}
