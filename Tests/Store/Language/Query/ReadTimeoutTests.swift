// A SELECT ends by its timeout. Here each answer has one row, live or not, and takes a second of the test's clock.

import Base
import Coordinator
import Data
import Ring
import Storage
import TestWorld
import Testing
import World

@testable import Query
@testable import Sessions

@Suite struct ReadTimeoutTests {
  private static let timeout = QueryFailure.request(.readTimeout(.quorum, received: 1, required: 1, hasData: true))
  private let bed: WatchedReads

  init() throws {
    var options = StoreOptions()
    options.maxResponseBytes = 1
    bed = WatchedReads(try StoreReplica(options))
    bed.path.latency = .seconds(1)
  }

  private func fill(_ p: Int, rows: Int, isLive: (Int) -> Bool) throws {
    for c in 0..<rows {
      try bed.write(
        isLive(c) ? "INSERT INTO t (p, c, v) VALUES (\(p), \(c), \(c))" : "DELETE FROM t WHERE p = \(p) AND c = \(c)")
    }
  }

  @Test(arguments: [nil, 100] as [Int?], ["c", "count(*)"])
  func aQueryWithoutARowFails(size: Int?, selector: String) throws {
    try fill(1, rows: 20) { $0 == 19 }
    let failure = bed.failure("SELECT \(selector) FROM t WHERE p = 1", size: size)
    #expect(failure == Self.timeout)
    #expect(failure?.message.contains("tombstones") == true)
    #expect(bed.path.reads.count == 5)
  }

  @Test func theTimeoutIsConfigured() throws {
    let bed = WatchedReads(try StoreReplica()) { $0.readTimeout = .seconds(2) }
    bed.path.latency = .seconds(1)
    #expect(bed.failure("SELECT c FROM t WHERE p IN (1, 2, 3, 4)") == Self.timeout)
    #expect(bed.path.reads.count == 2)
  }

  @Test(arguments: [
    "SELECT p, c, s FROM t", "SELECT p, c FROM t WHERE p = 1", "SELECT p, c FROM t WHERE p = 1 ORDER BY c DESC",
    "SELECT p, c, s FROM t WHERE p IN (0, 1, 2, 3, 4)", "SELECT p, c FROM t LIMIT 13",
    "SELECT p, c FROM t PER PARTITION LIMIT 4", "SELECT DISTINCT p, s FROM t",
    "SELECT p, c FROM t WHERE v > 1 ALLOW FILTERING",
  ])
  func shortPagesJoinToTheWhole(_ text: String) throws {
    for p in 0..<3 { try fill(p, rows: 14) { $0 % 2 == 1 } }
    try fill(4, rows: 2) { _ in false }
    for p in [1, 4] { try bed.write("UPDATE t SET s = 9 WHERE p = \(p)") }
    bed.path.latency = .zero
    let whole = try bed.page(text).rows
    for milliseconds in [700, 900, 1_000] {
      bed.path.latency = .milliseconds(milliseconds)
      let pages = try bed.pages(text, size: 100)
      #expect(pages.flatMap(\.self) == whole)
      #expect(pages.dropLast().allSatisfy { !$0.isEmpty })
      #expect(pages.count > 1 || milliseconds < 1_000)
    }
  }

  /// Pages end after random numbers of answers. One that times out is fetched again without latency.
  @Test(arguments: 1...12 as ClosedRange<UInt64>) func aPageMayEndAfterAnyAnswer(seed: UInt64) throws {
    var random = SeededGenerator(seed: seed)
    for p in 0..<6 {
      let liveShare = random.below(4)
      try fill(p, rows: random.below(6)) { _ in random.below(3) < liveShare }
      if random.below(2) == 0 { try bed.write("UPDATE t SET s = 9 WHERE p = \(p)") }
      if random.below(4) == 0 { try bed.write("DELETE FROM t WHERE p = \(p) AND c > 1 AND c < 4") }
    }
    for text in [
      "SELECT p, c, s FROM t", "SELECT p, c, s FROM t WHERE p IN (0, 1, 2, 3, 4, 5)", "SELECT DISTINCT p, s FROM t",
      "SELECT p, c, s FROM t PER PARTITION LIMIT 2 LIMIT 7", "SELECT p, s, count(*) FROM t GROUP BY p",
      "SELECT p, c, s FROM t WHERE p IN (0, 1, 2, 3, 4, 5) PER PARTITION LIMIT 2",
      "SELECT p, c, s, count(*) FROM t GROUP BY p, c PER PARTITION LIMIT 2",
    ] {
      bed.path.latency = .zero
      let whole = try bed.page(text).rows
      var rows: [String] = []
      var state: [UInt8]?
      repeat {
        bed.path.latency = .milliseconds(5_001 / (1 + random.below(4)))
        let slow = try? bed.page(text, size: 3, state: state)
        bed.path.latency = .zero
        let page = try slow ?? bed.page(text, size: 3, state: state)
        try #require(!page.rows.isEmpty || page.state == nil)
        rows += page.rows
        state = page.state
      } while state != nil && rows.count <= whole.count
      #expect(rows == whole, "\(text)")
    }
  }

  @Test func aggregatesAndUnpagedQueriesGoOnWhileTheyFindRows() throws {
    try fill(1, rows: 40) { $0 % 4 == 0 }
    #expect(try bed.page("SELECT c FROM t WHERE p = 1").rows.count == 10)
    #expect(try bed.page("SELECT count(*) FROM t", size: 100).rows == ["10"])
    #expect(try bed.page("SELECT p, count(*) FROM t GROUP BY p", size: 100).rows == ["1|10"])
    #expect(try bed.page("SELECT c FROM t WHERE p IN (1, 2) ORDER BY c LIMIT 20", size: 100).rows.count == 10)
  }

  @Test func aResultIsNeverCutWithoutAPagingStateOrWithinAGroup() throws {
    try fill(1, rows: 3) { _ in true }
    try fill(2, rows: 20) { $0 == 0 || $0 == 19 }
    #expect(bed.failure("SELECT c FROM t") == Self.timeout)
    #expect(bed.failure("SELECT count(*) FROM t", size: 100) == Self.timeout)
    #expect(bed.failure("SELECT p, count(*) FROM t WHERE p IN (1, 2) GROUP BY p", size: 100) == Self.timeout)
  }

  @Test func aGroupedPageEndsEarlyBetweenGroups() throws {
    try fill(1, rows: 3) { _ in true }
    try fill(2, rows: 8) { $0 >= 6 }
    #expect(try bed.pages("SELECT p, count(*) FROM t WHERE p IN (1, 2) GROUP BY p", size: 100) == [["1|3"], ["2|2"]])
  }

  @Test func aReadThatHangsIsCutOffAtTheDeadline() throws {
    try fill(1, rows: 4) { _ in true }
    let deadline = bed.clock.now + .seconds(5)
    bed.path.failure = { [unowned bed] request in
      guard bed.path.reads.count == 3, let deadline = request.deadline else { return nil }
      bed.clock.now = deadline
      return .readTimeout(.quorum, received: 0, required: 1, hasData: false)
    }
    let first = try bed.page("SELECT c FROM t WHERE p = 1", size: 100)
    #expect(first.rows == ["0", "1"])
    #expect(bed.path.reads.map(\.deadline) == [nil, deadline, deadline])
    #expect(try bed.page("SELECT c FROM t WHERE p = 1", size: 100, state: first.state).rows == ["2", "3"])
  }

  @Test func explicitDeadlinesFailTheStatement() throws {
    try fill(1, rows: 20) { $0 == 0 || $0 == 19 }
    let text = "SELECT c FROM t WHERE p = 1"
    #expect(try bed.page(text + " USING TIMEOUT 30s", size: 100).rows == ["0", "19"])
    #expect(bed.failure(text + " USING TIMEOUT 2s", size: 100) == Self.timeout)
    #expect(bed.path.reads.count == 2)
    let deadline = bed.clock.now + .seconds(3)
    #expect(bed.failure(text, size: 100, deadline: deadline) == Self.timeout)
    #expect(bed.path.reads.map(\.deadline) == [deadline, deadline, deadline])
  }

  @Test(arguments: [4, 20]) func waitingForATurnDoesNotCount(rows: Int) throws {
    try fill(1, rows: rows) { $0 == rows - 1 }
    let timers = TestTimers(clock: bed.clock)
    bed.engine.scheduler = Scheduler(clock: bed.clock, timers: timers)
    bed.engine.scheduler?.sliceNanoseconds = 0
    let result = Result {
      try bed.page("SELECT c FROM t WHERE p = 1", size: 100) {
        bed.clock.advance(.seconds(60))
        _ = timers.runDue()
      }
    }
    #expect((try? result.get().rows) == (rows == 4 ? ["3"] : nil))
    #expect(bed.path.reads.count == min(rows, 5))
  }
}
