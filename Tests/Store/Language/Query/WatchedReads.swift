// An engine with a configuration of its own, whose reads a test can see, slow down and fail.

import Access
import Base
import Coordinator
import Data
import Query
import Ring
import Sessions
import TestStore
import TestWorld

final class WatchedReads {
  final class Path: DataPath {
    fileprivate let data: any DataPath
    fileprivate let clock = TestClock(now: Instant(nanoseconds: 0), wallMicroseconds: 1_700_000_000_000_000)
    /// The reads of the last statement.
    fileprivate(set) var reads: [ReadRequest] = []
    /// What each read takes.
    var latency = Duration.zero
    /// A result here replaces the replicas' answer.
    var failure: (ReadRequest) -> RequestFailure? = { _ in nil }

    fileprivate init(_ data: any DataPath) { self.data = data }

    func write(_ request: WriteRequest, completion: @escaping (RequestFailure?) -> Void) {
      data.write(request, completion: completion)
    }

    func write(_ request: LoggedBatchRequest, completion: @escaping (RequestFailure?) -> Void) {
      data.write(request, completion: completion)
    }

    func read(_ request: ReadRequest, completion: @escaping (Result<ReadResponse, RequestFailure>) -> Void) {
      reads.append(request)
      clock.advance(latency)
      if let failure = failure(request) { return completion(.failure(failure)) }
      data.read(request, completion: completion)
    }
  }

  struct Page {
    var rows: [String]
    var state: [UInt8]?
    var warnings: [String]
  }

  let path: Path
  let engine: QueryEngine
  private let bed: TestBed

  var clock: TestClock { path.clock }

  init(_ data: any DataPath, _ configure: (inout QueryEngine.Configuration) -> Void = { _ in }) {
    path = Path(data)
    bed = TestBed(
      "CREATE TABLE t (p int, c int, s int static, v int, m set<int>, PRIMARY KEY (p, c))", data: path,
      clock: path.clock)
    var configuration = QueryEngine.Configuration()
    configure(&configuration)
    engine = QueryEngine(
      metadata: bed.metadata, data: path, changer: bed.changer, authorizer: Authorizer(), owner: .standalone(),
      clock: path.clock, entropy: TestEntropy(seed: 7), configuration: configuration)
  }

  func write(_ text: String) throws { _ = try bed.result(text) { $0.consistency = .quorum }.get() }

  /// - Parameter wait: called until the statement has ended.
  func page(
    _ text: String, size: Int? = nil, state: [UInt8]? = nil, deadline: Instant? = nil,
    wait: () -> Void = { preconditionFailure("no answer") }
  ) throws(QueryFailure) -> Page {
    var options = QueryOptions(
      principal: .anonymous, consistency: .quorum, pageSize: size, pagingState: state, keyspace: "k")
    options.deadline = deadline
    path.reads = []
    var answer: Result<QueryResult, QueryFailure>?
    engine.execute(text, options) {
      precondition(answer == nil, "two answers to \(text)")
      answer = $0
    }
    while answer == nil { wait() }
    guard let result = try answer?.get(), case .rows(let rows) = result.body else { preconditionFailure(text) }
    return Page(rows: TestBed.lines(result), state: rows.pagingState, warnings: result.warnings)
  }

  func pages(_ text: String, size: Int) throws(QueryFailure) -> [[String]] {
    var pages: [[String]] = []
    var state: [UInt8]?
    repeat {
      let page = try page(text, size: size, state: state)
      pages.append(page.rows)
      state = page.state
    } while state != nil && pages.count < 1_000
    return pages
  }

  /// Nil if the statement succeeds.
  func failure(_ text: String, size: Int? = nil, deadline: Instant? = nil) -> QueryFailure? {
    do { _ = try page(text, size: size, deadline: deadline) } catch { return error }
    return nil
  }
}
