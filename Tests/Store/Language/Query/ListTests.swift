// Lists whose elements are changed by place or value are read before they are written.

import Storage
import TestStore
import Testing

@testable import Data
@testable import Query
@testable import Sessions

@Suite struct ListTests {
  static func bed() -> TestBed {
    TestBed(
      "CREATE TABLE l (k int PRIMARY KEY, v list<text>, n int)",
      "CREATE TABLE s (k int, c int, v list<int> static, r list<int>, PRIMARY KEY (k, c))")
  }

  @Test func changesByPlaceAndValue() {
    let bed = Self.bed()
    _ = bed.rows("INSERT INTO l (k, v) VALUES (1, ['a', 'b', 'c', 'b'])")
    _ = bed.rows("UPDATE l SET v[0] = 'x', n = 5 WHERE k = 1")
    #expect(bed.rows("SELECT v, n FROM l") == ["['x', 'b', 'c', 'b']|5"])
    _ = bed.rows("UPDATE l SET v = v - ['b'] WHERE k = 1")
    #expect(bed.rows("SELECT v FROM l") == ["['x', 'c']"])
    _ = bed.rows("UPDATE l SET v = ['first'] + v WHERE k = 1")
    _ = bed.rows("UPDATE l SET v += ['last'] WHERE k = 1")
    _ = bed.rows("DELETE v[2] FROM l WHERE k = 1")
    #expect(bed.rows("SELECT v FROM l") == ["['first', 'x', 'last']"])
    #expect(bed.error("UPDATE l SET v[3] = 'y' WHERE k = 1") == "invalid: List index 3 out of bound, list has size 3")
    #expect(
      bed.error("UPDATE l SET v[0] = 'y' WHERE k = 2")
        == "invalid: Attempted to set an element on a list which is null")
    #expect(bed.error("UPDATE l SET v = v - ['b'] WHERE k = 2") == "")
  }

  /// The rows that are read first may be more than one answer.
  @Test func listsOfManyRowsChangeTogether() throws {
    var options = StoreOptions()
    options.maxResponseBytes = 1
    let bed = TestBed(
      "CREATE TABLE s (k int, c int, r list<int>, PRIMARY KEY (k, c))", data: try StoreReplica(options))
    for c in 1...5 { _ = bed.rows("INSERT INTO s (k, c, r) VALUES (1, \(c), [\(c), 9])") }
    #expect(bed.error("UPDATE s SET r = r - [9] WHERE k = 1 AND c IN (1, 2, 3, 4, 5)") == "")
    #expect(bed.rows("SELECT r FROM s") == ["[1]", "[2]", "[3]", "[4]", "[5]"])
  }

  /// Long rows come without the columns that nobody asked for, and each statement of a batch reads for itself.
  @Test func twoListsOfOneLongRowChangeInABatch() throws {
    let bed = TestBed(
      "CREATE TABLE s (k int PRIMARY KEY, a list<int>, b list<int>, t text)", data: try StoreReplica(StoreOptions()))
    let long = String(repeating: "x", count: 4000)
    _ = bed.rows("INSERT INTO s (k, a, b, t) VALUES (1, [1, 2], [3, 4], '\(long)')")
    let batch = "BEGIN BATCH UPDATE s SET a[0] = 9 WHERE k = 1; UPDATE s SET b[0] = 9 WHERE k = 1; APPLY BATCH"
    #expect(bed.error(batch) == "")
    #expect(bed.rows("SELECT a, b FROM s") == ["[9, 2]|[9, 4]"])
  }

  /// One key in two tables is two rows, and a batch reads both before it writes.
  @Test func listsOfTwoTablesWithOneKeyChangeInABatch() {
    let bed = TestBed(
      "CREATE TABLE a (k int PRIMARY KEY, v list<int>)", "CREATE TABLE b (k int PRIMARY KEY, v list<int>)",
      "INSERT INTO a (k, v) VALUES (1, [1, 2])", "INSERT INTO b (k, v) VALUES (1, [3, 4, 5])")
    let changes = ["UPDATE a SET v = v - [2] WHERE k = 1", "UPDATE b SET v[2] = 9 WHERE k = 1"]
    #expect(bed.error("BEGIN BATCH \(changes.joined(separator: "; ")); APPLY BATCH") == "")
    #expect(bed.rows("SELECT v FROM a") == ["[1]"])
    #expect(bed.rows("SELECT v FROM b") == ["[3, 4, 9]"])
    let members = ["DELETE v[0] FROM b WHERE k = 1", "UPDATE a SET v[0] = 7 WHERE k = 1"]
    var outcome: Result<QueryResult, QueryFailure>?
    bed.engine.batch(
      .logged, members.map { .text($0, .positional([])) }, QueryOptions(principal: .anonymous, keyspace: "k")
    ) { outcome = $0 }
    #expect(throws: Never.self) { try outcome?.get() }
    #expect(bed.rows("SELECT v FROM a") == ["[7]"])
    #expect(bed.rows("SELECT v FROM b") == ["[4, 9]"])
  }

  /// What a batch takes must not grow with its statements times what all of them read.
  @Test func aBatchChangesManyElementsOfOneList() {
    func steps(elements count: Int) -> Int {
      func list(of element: String) -> String { "[\(Array(repeating: element, count: count).joined(separator: ", "))]" }
      let bed = Self.bed()
      _ = bed.rows("INSERT INTO s (k, v) VALUES (1, \(list(of: "1")))")
      let members = (0..<count).map { BatchMember.text("UPDATE s SET v[\($0)] = 2 WHERE k = 1", .positional([])) }
      let steps = StepCount.of {
        bed.engine.batch(.unlogged, members, QueryOptions(principal: .anonymous, keyspace: "k")) { _ in }
      }
      #expect(bed.rows("SELECT v FROM s") == [list(of: "2")])
      return steps
    }
    // Each statement reads the whole list, so four times as many take 16 times the steps. The cube would be 64.
    let growth = steps(elements: 80) / steps(elements: 20)
    #expect((3...24).contains(growth))
  }

  @Test func staticAndClusteredLists() {
    let bed = Self.bed()
    _ = bed.rows("INSERT INTO s (k, c, v, r) VALUES (1, 1, [1, 2], [3, 4])")
    _ = bed.rows("INSERT INTO s (k, c, r) VALUES (1, 2, [5])")
    _ = bed.rows("UPDATE s SET v[1] = 9 WHERE k = 1")
    _ = bed.rows("UPDATE s SET r = r - [3] WHERE k = 1 AND c = 1")
    #expect(bed.rows("SELECT c, v, r FROM s") == ["1|[1, 9]|[4]", "2|[1, 9]|[5]"])
  }

  /// What Cassandra 5.0.6 answers: every statement of a batch sees the lists as they were before it.
  @Test func listsAreChangedByPlaceInBatchesAndInSeveralRows() throws {
    let bed = TestBed(
      "CREATE TABLE t (p int, c int, l list<int>, s list<int> static, PRIMARY KEY (p, c))",
      "INSERT INTO t (p, c, l) VALUES (5, 1, [1, 2, 3])", "INSERT INTO t (p, c, l) VALUES (5, 2, [7, 8])")
    let batch =
      "BEGIN BATCH UPDATE t SET l = l - [2] WHERE p = 5 AND c = 1; DELETE l[0] FROM t WHERE p = 5 AND c = 1;"
      + " APPLY BATCH"
    #expect(bed.rows(batch) == ["void"])
    #expect(bed.rows("SELECT l FROM t WHERE p = 5 AND c = 1") == ["[3]"])
    #expect(bed.rows("UPDATE t SET l[0] = 9 WHERE p = 5 AND c IN (1, 2)") == ["void"])
    #expect(bed.rows("SELECT l FROM t WHERE p = 5") == ["[9]", "[9, 8]"])
    #expect(
      bed.error("UPDATE t SET l[0] = 9 WHERE p = 5 AND c IN (1, 77)")
        == "invalid: Attempted to set an element on a list which is null")
    // A static list and a row's in one statement.
    _ = bed.rows("UPDATE t SET s = [1, 2] WHERE p = 5")
    #expect(bed.rows("UPDATE t SET s[1] = 4, l[1] = 6 WHERE p = 5 AND c = 2") == ["void"])
    #expect(bed.rows("SELECT s, l FROM t WHERE p = 5") == ["[1, 4]|[9]", "[1, 4]|[9, 6]"])
    // A BATCH frame, with a member whose list another partition holds.
    var failure: QueryFailure?
    bed.engine.batch(
      .unlogged,
      [
        .text("UPDATE t SET l[0] = ? WHERE p = 5 AND c = 1", .positional([.bytes(Values.int(3))])),
        .text("DELETE l[0] FROM t WHERE p = 6 AND c = 1", .positional([])),
      ], QueryOptions(principal: .anonymous, keyspace: "k")
    ) { if case .failure(let reason) = $0 { failure = reason } }
    #expect(failure == .invalid("Attempted to delete an element from a list which is null"))
    #expect(bed.rows("SELECT l FROM t WHERE p = 5 AND c = 1") == ["[9]"])
  }
}
