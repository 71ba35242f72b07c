// Writes that depend on what is there: what is written, and the table that answers. The words are Cassandra 5's.

import Base
import Coordinator
import Data
import Sessions
import TestStore
import Testing

@Suite struct ConditionalTests {
  private let bed = TestBed(
    "CREATE TABLE t (k int, c int, s int static, v int, l list<int>, m map<text, int>, e set<int>, PRIMARY KEY (k, c))",
    "CREATE TABLE p (k int PRIMARY KEY, v int, w text)")

  private func columns(_ text: String) -> [String] {
    guard case .success(let result) = bed.result(text), case .rows(let rows) = result.body else { return [] }
    return rows.columns.columns.map(\.name)
  }

  /// As Cassandra 5.0.6 does.
  @Test func aRefusedBatchShowsTheStaticsThatConditionsName() {
    let bed = TestBed(
      "CREATE TABLE st (p int, c int, s0 int STATIC, s1 int STATIC, v int, PRIMARY KEY (p, c))",
      "UPDATE st SET s0 = 1, s1 = 2 WHERE p = 1")
    let insert = "BEGIN BATCH INSERT INTO st (p, c, v) VALUES (1, 5, 1) IF NOT EXISTS;"
    #expect(
      bed.rows("\(insert) UPDATE st SET v = 3 WHERE p = 1 AND c = 9 IF s1 = 7; APPLY BATCH") == [
        "false|1|null|null|2|null"
      ])
    #expect(
      bed.rows(
        "\(insert) UPDATE st SET s1 = 3 WHERE p = 1; UPDATE st SET v = 1 WHERE p = 1 AND c = 9 IF v = 4; APPLY BATCH")
        == ["false"])
  }

  @Test func aConditionOnARegularColumnNeedsItsRow() {
    _ = bed.rows("INSERT INTO t (k, c, s, v) VALUES (1, 1, 5, 7)")
    for condition in ["v = null", "v = 7", "s = 5 AND v != 7", "v IN (null, 1)", "m['a'] = null", "l = null"] {
      let update = "UPDATE t SET s = 6 WHERE k = 1 IF \(condition)"
      #expect(bed.error(update).contains("Some clustering keys are missing: c"), "\(update)")
      #expect(bed.error("BEGIN BATCH \(update); APPLY BATCH").contains("Some clustering keys are missing: c"))
      #expect(bed.error("DELETE s FROM t WHERE k = 1 IF \(condition)").contains("must restrict all PRIMARY KEY"))
    }
    #expect(bed.rows("SELECT s, v FROM t WHERE k = 1") == ["5|7"])
  }

  @Test func aStaticColumnIsWrittenOnAConditionOfOneRow() {
    _ = bed.rows("INSERT INTO t (k, c, s, v) VALUES (1, 1, 5, 7)")
    #expect(bed.rows("UPDATE t SET s = 6 WHERE k = 1 AND c = 1 IF v = null") == ["false|7"])
    #expect(bed.rows("UPDATE t SET s = 6 WHERE k = 1 AND c = 1 IF v = 7") == ["true"])
    #expect(bed.rows("UPDATE t SET s = 8 WHERE k = 1 AND c = 2 IF v = null") == ["true"])
    #expect(bed.rows("SELECT c, s, v FROM t WHERE k = 1") == ["1|8|7"])
    #expect(bed.rows("DELETE s FROM t WHERE k = 1 AND c = 1 IF v = 8") == ["false|7"])
    #expect(bed.rows("DELETE s FROM t WHERE k = 1 AND c = 1 IF v = 7") == ["true"])
    #expect(bed.rows("SELECT c, s, v FROM t WHERE k = 1") == ["1|null|7"])
    #expect(bed.error("UPDATE t SET s = 6 WHERE k = 1 AND c = 1 IF s = 5").contains("modifies only static columns"))
  }

  @Test func insertsWhereNothingIs() {
    #expect(bed.rows("INSERT INTO p (k, v) VALUES (1, 2) IF NOT EXISTS") == ["true"])
    #expect(bed.rows("INSERT INTO p (k, v) VALUES (1, 3) IF NOT EXISTS") == ["false|1|2|null"])
    #expect(columns("INSERT INTO p (k, v) VALUES (1, 3) IF NOT EXISTS") == ["[applied]", "k", "v", "w"])
    #expect(bed.rows("SELECT v FROM p WHERE k = 1") == ["2"])
    #expect(bed.rows("DELETE FROM p WHERE k = 1 IF EXISTS") == ["true"])
    #expect(bed.rows("DELETE FROM p WHERE k = 1 IF EXISTS") == ["false"])
    #expect(bed.rows("INSERT INTO p (k, v) VALUES (1, 4) IF NOT EXISTS") == ["true"])
    #expect(bed.rows("UPDATE p SET v = 5 WHERE k = 9 IF EXISTS") == ["false"])
  }

  @Test func updatesWhereColumnsAreAsWanted() {
    _ = bed.rows("INSERT INTO p (k, v, w) VALUES (1, 2, 'a')")
    #expect(bed.rows("UPDATE p SET v = 3 WHERE k = 1 IF v = 1") == ["false|2"])
    #expect(bed.rows("UPDATE p SET v = 3 WHERE k = 1 IF w = 'a' AND v > 1") == ["true"])
    #expect(bed.rows("UPDATE p SET v = 4 WHERE k = 1 IF w = 'b' AND v = 3") == ["false|a|3"])
    #expect(columns("UPDATE p SET v = 4 WHERE k = 1 IF w = 'b' AND v = 3") == ["[applied]", "w", "v"])
    for (condition, holds) in [
      ("v != 3", false), ("v >= 3", true), ("v < 3", false), ("v <= 2", false), ("v IN (1, 3)", true),
      ("v IN ()", false),
      ("v = null", false), ("v != null", true), ("v IN (null, 1)", false),
    ] {
      #expect(bed.rows("UPDATE p SET w = 'a' WHERE k = 1 IF \(condition)")[0].hasPrefix("\(holds)"), "\(condition)")
    }
    #expect(bed.rows("UPDATE p SET v = 1 WHERE k = 7 IF v = null") == ["true"])
    #expect(
      bed.error("UPDATE p SET v = 1 WHERE k = 1 IF v > null")
        == "invalid: Invalid comparison with null for operator \">\"")
  }

  @Test func aVeryLargeValueIsNoConditionalWrite() {
    let value = String(repeating: "x", count: 1 << 20)
    let large = "INSERT INTO p (k, w) VALUES (1, '\(value)') IF NOT EXISTS"
    #expect(bed.error(large).hasPrefix("invalid: Mutation of 1048"))
    #expect(bed.rows("INSERT INTO p (k, w) VALUES (1, '\(value.dropLast(100))') IF NOT EXISTS") == ["true"])
  }

  @Test func collectionsAndStatics() {
    _ = bed.rows("INSERT INTO t (k, c, s, v, l, m, e) VALUES (1, 1, 7, 2, [1, 2], {'a': 1}, {3})")
    for (condition, holds) in [
      ("l[1] = 2", true), ("l[5] = null", true), ("l = [1, 2]", true), ("l > [1]", true), ("m['a'] = 1", true),
      ("m['b'] = 1", false), ("m = {'a': 1}", true), ("e = {3}", true), ("e IN ({1}, {3})", true), ("s = 7", true),
      ("s = 7 AND v = 3", false), ("l[0] IN (5, 1)", true), ("e != {}", true), ("e IN ({}, {4})", false),
    ] {
      #expect(
        bed.rows("UPDATE t SET v = 2 WHERE k = 1 AND c = 1 IF \(condition)")[0].hasPrefix("\(holds)"), "\(condition)")
    }
    #expect(bed.rows("UPDATE t SET l[0] = 9 WHERE k = 1 AND c = 1 IF v = 2") == ["true"])
    #expect(bed.rows("UPDATE t SET v = 3 WHERE k = 1 AND c = 2 IF e = {} AND e IN ({}) AND m < {'b': 2}") == ["false"])
    #expect(
      bed.error("UPDATE t SET v = 3 WHERE k = 1 AND c = 1 IF v = 9 AND e > {}")
        == "invalid: Invalid comparison with an empty set for operator \">\"")
    #expect(bed.rows("SELECT l FROM t") == ["[9, 2]"])
    #expect(bed.rows("UPDATE t SET s = 8 WHERE k = 1 IF s = 1") == ["false|7"])
    #expect(bed.rows("UPDATE t SET s = 8 WHERE k = 1 IF s = 7") == ["true"])
    #expect(bed.rows("UPDATE t SET v = 1 WHERE k = 1 AND c = 5 IF s = 9") == ["false|8"])
  }

  @Test func aBatchIsAllOrNothing() {
    _ = bed.rows("INSERT INTO t (k, c, v) VALUES (1, 1, 1)")
    let batch = { (wanted: Int) in
      "BEGIN BATCH UPDATE t SET v = 2 WHERE k = 1 AND c = 1 IF v = \(wanted); INSERT INTO t (k, c, v) VALUES (1, 2, 5);"
        + " APPLY BATCH"
    }
    #expect(bed.rows(batch(7)) == ["false|1|1|1"])
    #expect(columns(batch(7)) == ["[applied]", "k", "c", "v"])
    #expect(bed.rows(batch(1)) == ["true"])
    #expect(bed.rows("SELECT c, v FROM t") == ["1|2", "2|5"])
    for (text, words) in [
      ("UPDATE t SET v = 2 WHERE k = 2 AND c = 1;", "Batch with conditions cannot span multiple partitions"),
      ("UPDATE p SET v = 2 WHERE k = 1;", "Batch with conditions cannot span multiple tables"),
      (
        "INSERT INTO t (k, c) VALUES (1, 1) IF NOT EXISTS;",
        "Cannot mix IF conditions and IF NOT EXISTS for the same row"
      ),
    ] {
      let batch = "BEGIN BATCH UPDATE t SET v = 2 WHERE k = 1 AND c = 1 IF v = 2; \(text) APPLY BATCH"
      #expect(bed.error(batch) == "invalid: \(words)")
    }
    // A row's condition on a static column is one on the statics.
    let mixed =
      "UPDATE t SET v = 2 WHERE k = 1 AND c = 1 IF v = 2 AND s = null; UPDATE t SET s = 2 WHERE k = 1 IF EXISTS"
    #expect(
      bed.error("BEGIN BATCH \(mixed); APPLY BATCH")
        == "invalid: Cannot mix IF conditions and IF EXISTS for the same row")
  }

  @Test func whatCannotBeConditional() {
    for (text, words) in [
      ("UPDATE p SET v = 1 WHERE k = 1 IF k = 1", "PRIMARY KEY column 'k' cannot have IF conditions"),
      (
        "UPDATE p USING TIMESTAMP 5 SET v = 1 WHERE k = 1 IF v = 1",
        "Cannot provide custom timestamp for conditional updates"
      ),
      (
        "UPDATE p SET v = 1 WHERE k IN (1, 2) IF v = 1",
        "IN on the partition key is not supported with conditional updates"
      ),
      (
        "UPDATE t SET v = 1 WHERE k = 1 AND c IN (1, 2) IF v = 1",
        "IN on the clustering key columns is not supported with conditional updates"
      ), ("UPDATE p SET v = 1 WHERE k = 1 IF v[1] = 1", "Invalid element access syntax for non-collection column v"),
    ] {
      #expect(bed.error(text) == "invalid: \(words)", "\(text)")
    }
  }
}
