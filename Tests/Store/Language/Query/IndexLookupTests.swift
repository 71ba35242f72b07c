// How many nodes a query by an index asks, on a ring of 36. The engine and the coordinator are real.

import Base
import Coordinator
import Data
import Peers
import Query
import Ring
import Sessions
import TestStore
import TestWorld
import Testing

/// The rows are in one replica in memory. Each node's index names the rows that the ring gives it.
private final class IndexedRing: DataPath, IndexPath, LookupTransport, Topology {
  private let rows = MemoryReplica()
  private let completions = Completions()
  private let map: ReplicaMap
  private let clock = TestClock()
  private var bed: TestBed?
  private var entries: [UUID: [(term: [UInt8], position: [UInt8])]] = [:]
  private lazy var coordinator = RequestCoordinator(
    topology: self, transport: NoTransport(), batchlog: NoTransport(), clock: clock, timers: TestTimers(clock: clock),
    clockSkew: { nil })
  var dead: Set<UUID> = []
  private var requests: [UUID: Int] = [:]

  let localDatacenter = "dc1"
  var localHostID: UUID { map.members[0].hostID }

  /// - Parameter indexedCopies: how many of a row's three replicas have its entry.
  init(_ values: [String], indexedCopies: Int = 3) {
    let members = (1...36).map { number in
      let id = UUID(high: 0, low: UInt64(number))
      return Member(
        hostID: id, address: "n\(number)", datacenter: "dc1", rack: "r1", tokens: Member.tokens(for: id, count: 16))
    }
    map = TokenRing(members: members).replicaMap(.simple(3))
    coordinator.lookups = self
    let bed = TestBed("CREATE TABLE t (k INT PRIMARY KEY, v TEXT, pad TEXT)", "CREATE INDEX ON t (v)", data: self)
    self.bed = bed
    for (number, value) in values.enumerated() {
      #expect(bed.error("INSERT INTO t (k, v) VALUES (\(number), '\(value)')") == "")
      guard let key = rows.writes.last?.mutations.first?.partition.key else { continue }
      for replica in map.replicas(of: key.token).suffix(indexedCopies) {
        entries[map.members[replica].hostID, default: []].append(
          (IndexKey.term(Values.text(value), .text), IndexKey.position(key)))
      }
    }
  }

  func pad(_ row: Int, bytes: Int) {
    #expect(bed?.error("UPDATE t SET pad = '\(String(repeating: "x", count: bytes))' WHERE k = \(row)") == "")
  }

  /// - Returns: the keys that were found, and for each page the requests to each node that was asked.
  func select(_ value: String, _ level: Consistency, pageSize: Int) throws -> (keys: [String], requests: [[Int]]) {
    let bed = try #require(bed)
    var options = QueryOptions(principal: .anonymous, keyspace: "k")
    options.consistency = level
    options.pageSize = pageSize
    var found: (keys: [String], requests: [[Int]]) = ([], [])
    repeat {
      requests = [:]
      var answer: Result<QueryResult, QueryFailure>?
      bed.engine.execute("SELECT k FROM t WHERE v = '\(value)'", options) { answer = $0 }
      while completions.run() {}
      let result = try #require(answer).get()
      found.keys += TestBed.lines(result)
      found.requests.append(Array(requests.values))
      guard case .rows(let page) = result.body else { break }
      options.pagingState = page.pagingState
    } while options.pagingState != nil
    return found
  }

  func lookUp(_ lookup: IndexLookup, at host: UUID, completion: @escaping (Result<IndexMatches, PeerFailure>) -> Void) {
    requests[host, default: 0] += 1
    let own = (entries[host] ?? []).filter { entry in
      lookup.terms == .between(entry.term, entry.term) && lookup.positions.contains { $0.contains(entry.position) }
    }
    let sorted = own.map(\.position).sorted { $0.lexicographicallyPrecedes($1) }
    var matches = IndexMatches()
    matches.entries = sorted.prefix(lookup.limit).map { IndexEntry(key: $0) }
    matches.hasMore = sorted.count > lookup.limit
    completions.add { completion(.success(matches)) }
  }

  func lookUp(_ request: LookupRequest, completion: @escaping (Result<IndexMatches, RequestFailure>) -> Void) {
    coordinator.lookUp(request, completion: completion)
  }

  func write(_ request: WriteRequest, completion: @escaping (RequestFailure?) -> Void) {
    rows.write(request, completion: completion)
  }

  func write(_ request: LoggedBatchRequest, completion: @escaping (RequestFailure?) -> Void) {
    rows.write(request, completion: completion)
  }

  func read(_ request: ReadRequest, completion: @escaping (Result<ReadResponse, RequestFailure>) -> Void) {
    completions.add { self.rows.read(request, completion: completion) }
  }

  func replicaMap(keyspace: String) -> ReplicaMap? { map }
  func isAlive(_ hostID: UUID) -> Bool { !dead.contains(hostID) }
  func speculativeRetry(table: UUID) -> String? { nil }
}

/// A lookup needs none of these.
private final class NoTransport: ReplicaTransport, BatchlogTransport {
  typealias Done = (Result<Acknowledgement, PeerFailure>) -> Void

  func apply(_ mutation: OutgoingMutation, at hostID: UUID, completion: @escaping Done) {}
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
  func storeBatch(_ batch: OutgoingBatch, at hostID: UUID, completion: @escaping Done) {}
  func removeBatch(_ id: UUID, at hostID: UUID) {}
}

@Suite struct IndexLookupTests {
  @Test(arguments: [(Consistency.one, 3), (.quorum, 2), (.localQuorum, 2), (.eachQuorum, 2), (.all, 1)])
  func aPageAsksEachNodeAtMostOnce(level: Consistency, indexedCopies: Int) throws {
    let values = ["single"] + Array(repeating: "some", count: 9) + Array(repeating: "many", count: 200)
    let ring = IndexedRing(values, indexedCopies: indexedCopies)
    for (value, pageSize) in [("none", 100), ("single", 100), ("some", 2), ("many", 60), ("many", 5000)] {
      let (keys, requests) = try ring.select(value, level, pageSize: pageSize)
      #expect(keys.sorted() == values.indices.filter { values[$0] == value }.map { "\($0)" }.sorted())
      #expect(requests.joined().max() == 1, "\(value): \(requests)")
    }
  }

  @Test func aPageThatFillsEarlyLeavesNodesUnasked() throws {
    let ring = IndexedRing(Array(repeating: "many", count: 1000))
    let (keys, requests) = try ring.select("many", .one, pageSize: 10)
    #expect(Set(keys).count == 1000 && keys.count == 1000)
    #expect(requests[0].count <= 24)
  }

  @Test func longRowsNeedNoFurtherLookup() throws {
    let ring = IndexedRing(Array(repeating: "long", count: 40))
    for row in 0..<40 { ring.pad(row, bytes: 70_000) }
    let (keys, requests) = try ring.select("long", .quorum, pageSize: 100)
    #expect(keys.count == 40 && requests.count == 1 && requests[0].max() == 1)
  }

  @Test func aRangeWithoutAQuorumFailsTheQuery() throws {
    let ring = IndexedRing(["single"], indexedCopies: 2)
    ring.dead = [UUID(high: 0, low: 7)]
    #expect(try ring.select("single", .quorum, pageSize: 10).keys == ["0"])
    #expect(throws: QueryFailure.self) { try ring.select("single", .all, pageSize: 10) }
  }
}
