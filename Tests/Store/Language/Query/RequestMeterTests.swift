import Base
import Data
import TestStore
import Testing

@testable import Query

@Suite struct RequestMeterTests {
  private let bed = TestBed("CREATE TABLE t (k int PRIMARY KEY, v text)", "CREATE TABLE u (k int PRIMARY KEY)")
  private var meter: RequestMeter { bed.engine.meter }

  /// Ends the loop's turn, which took so long.
  private func endTurn(after duration: Duration) {
    bed.clock.advance(duration)
    meter.endTurn()
  }

  @Test func whatIsAnsweredWithinATurnTookAsLongAsTheTurn() {
    for k in 0..<10 { _ = bed.rows("INSERT INTO t (k, v) VALUES (\(k), 'x')") }
    endTurn(after: .microseconds(560))
    let writes = meter.distribution(.write, .success)
    #expect(writes.total == 10 && writes.sumMicroseconds == 5600)
    #expect(writes.counts.firstIndex(of: 10).flatMap(Distribution.upperEdge) == 768)
    #expect(meter.distribution(.read, .success).total == 0)
  }

  @Test func statementsThatDifferInTheirValuesCountAsOne() {
    for k in 0..<3 { _ = bed.rows("INSERT INTO t (k, v) VALUES (\(k), 'private')") }
    endTurn(after: .milliseconds(2))
    let totals = meter.statements.map { "\($0.text): \($0.count), \($0.microseconds)" }
    #expect(totals == ["INSERT INTO t (k, v) VALUES (?, ?): 3, 6000"])
    for number in 0...StatementTotals.maxStatements { _ = bed.rows("SELECT k AS a\(number) FROM u") }
    endTurn(after: .milliseconds(1))
    #expect(meter.statements.count == StatementTotals.maxStatements + 1)
    #expect(meter.statements.first { $0.text == "(other statements)" }?.count == 2)
  }

  @Test func tablesHaveTheirOwn() {
    _ = bed.rows("SELECT * FROM t")
    _ = bed.rows("SELECT * FROM u")
    _ = bed.rows("SELECT * FROM u")
    _ = bed.rows("BEGIN BATCH INSERT INTO t (k) VALUES (1) INSERT INTO u (k) VALUES (1) APPLY BATCH")
    endTurn(after: .milliseconds(1))
    let found = meter.byTable.filter { $0.answered.total > 0 }.map {
      "\($0.table) \($0.operation) \($0.answered.total)"
    }
    #expect(found.sorted() == ["t read 1", "u read 2"])
    #expect(meter.distribution(.read, .success).total == 3)
    #expect(meter.distribution(.batch, .success).total == 1)
  }

  @Test func moreTablesThanThereIsRoomForShareTheirs() {
    for number in 0..<(RequestMeter.maxTables + 20) {
      _ = bed.rows("CREATE TABLE t\(number) (k int PRIMARY KEY)")
      _ = bed.rows("SELECT * FROM t\(number)")
    }
    endTurn(after: .milliseconds(1))
    #expect(meter.byTable.count == 2 * (RequestMeter.maxTables + 1))
    #expect(meter.distribution(.read, .success).total == UInt64(RequestMeter.maxTables + 20))
    #expect(meter.byTable.last { $0.operation == .read }?.answered.total == 20)
  }

  @Test func theSlowestAreKeptForAnHour() throws {
    _ = bed.rows("SELECT * FROM t")
    endTurn(after: .milliseconds(2))
    _ = bed.rows("SELECT * FROM u")
    endTurn(after: .milliseconds(50))
    let slowest = try #require(meter.slowRequests["slowest"]?.array)
    #expect(slowest.map { $0["statement"]?.string } == ["SELECT * FROM u"])
    #expect(slowest[0]["microseconds"]?.integer == 50_000 && slowest[0]["outcome"]?.string == "success")
    bed.clock.advance(.seconds(3601))
    #expect(meter.slowRequests["slowest"]?.array == [])
  }

  /// Whoever reaches the admin port reads them.
  @Test func whatStatementsHoldIsNotShown() throws {
    _ = bed.rows("INSERT INTO t (k, v) VALUES (4711, 'it''s private') /* private */ USING TTL 4711") {
      $0.isTraced = true
    }
    _ = bed.rows("SELECT * FROM t WHERE k = -4711 AND v = $$private$$ ALLOW FILTERING") { $0.isTraced = true }
    _ = bed.rows("INSERT INTO t (k, v) VALUES (4711, '\(String(repeating: "private", count: 2000))')")
    endTurn(after: .milliseconds(50))
    let shown = meter.slowRequests
    #expect(!shown.text.contains("private") && !shown.text.contains("4711"), "\(shown.text)")
    let statements = try #require(shown["slowest"]?.array).compactMap { $0["statement"]?.string }
    #expect(
      statements.sorted() == [
        "INSERT INTO t (k, v) VALUES (?,", "INSERT INTO t (k, v) VALUES (?, ?) USING TTL ?",
        "SELECT * FROM t WHERE k = -? AND v = ? ALLOW FILTERING",
      ])
    #expect(shown["slowest_traced"]?[0]?["trace"]?[0]?["activity"]?.string == "Parsing …")
  }

  @Test func someHaveTraces() throws {
    for _ in 0..<300 { _ = bed.rows("SELECT * FROM t") }
    endTurn(after: .milliseconds(1))
    let traced = try #require(meter.slowRequests["slowest_traced"]?.array)
    #expect(traced.count == 1)
    #expect(traced[0]["trace"]?[0]?["activity"]?.string == "Executing read on k.t")
  }

  @Test func fasterOnesGiveWay() {
    var slow = SlowRequests(minMicroseconds: 10)
    let timing = RequestTiming(subject: meter.batches, trace: nil, began: Instant(nanoseconds: 0))
    for microseconds in Int64(1)...100 where slow.admits(microseconds: microseconds, wallMicroseconds: 0) {
      slow.add(SlowRequest(timing, .success, microseconds, 0))
    }
    #expect(slow.shown(wallMicroseconds: 0).map { $0["microseconds"]?.integer } == (69...100).reversed().map { $0 })
    #expect(!slow.admits(microseconds: 60, wallMicroseconds: 0))
    // What an hour of trouble left does not keep later ones out.
    #expect(slow.admits(microseconds: 60, wallMicroseconds: 3_600_000_001))
  }
}
