// Frozen sets and maps that are bound in any order, with repetitions: one value, one key, wherever they stand.
// Cassandra 5.0.6 answers alike, but for the tuple, which it leaves as it was sent.

import Base
import Data
import Query
import TestStore
import Testing

@Suite struct FrozenValueTests {
  private static func set(_ elements: Int32...) -> [UInt8] { Values.collection(elements.map { Values.int($0) }) }
  private static func map(_ parts: Int32...) -> [UInt8] { Values.map(alternating: parts.map { Values.int($0) }) }
  private static func bound(_ values: [UInt8]...) -> (inout QueryOptions) -> Void {
    { $0.values = .positional(values.map { .bytes($0) }) }
  }

  @Test func oneValueIsOneRow() {
    let bed = TestBed(
      """
      CREATE TABLE f (k frozen<set<int>>, c frozen<map<int, int>>, v frozen<set<int>>, w frozen<list<frozen<set<int>>>>,
        x tuple<int, frozen<set<int>>>, m map<int, frozen<set<int>>>, s set<frozen<set<int>>>, PRIMARY KEY (k, c))
      """)
    let insert = "INSERT INTO f (k, c, v, w, x, m, s) VALUES (?, ?, ?, ?, ?, ?, ?)"
    let odd = Self.set(3, 1, 2, 1)
    for (key, clustering) in [(odd, Self.map(2, 1, 1, 1, 2, 5)), (Self.set(1, 2, 3), Self.map(1, 1, 2, 5))] {
      let change = Self.bound(
        key, clustering, odd, Values.collection([odd]), Values.tuple([Values.int(1), odd]),
        Values.map(alternating: [Values.int(1), odd]), Values.collection([odd, Self.set(1, 2, 3)]))
      #expect(bed.error(insert, change) == "")
    }
    let row =
      "{1, 2, 3}|{1: 1, 2: 5}|{1: {1, 2, 3}}|{{1, 2, 3}}|{1, 2, 3}|[{1, 2, 3}]|(1, {1, 2, 3})"
    #expect(bed.rows("SELECT * FROM f") == [row])
    let other = Self.set(2, 1, 3, 3)
    #expect(bed.rows("SELECT * FROM f WHERE k = ?", Self.bound(other)) == [row])
    #expect(bed.rows("SELECT * FROM f WHERE k IN ?", Self.bound(Values.collection([other, odd]))) == [row])
    #expect(bed.rows("SELECT * FROM f WHERE k = ? AND c = ?", Self.bound(other, Self.map(2, 5, 1, 1))) == [row])
    for filter in ["v = ?", "s CONTAINS ?", "m CONTAINS ?"] {
      #expect(bed.rows("SELECT * FROM f WHERE \(filter) ALLOW FILTERING", Self.bound(other)) == [row], "\(filter)")
    }
  }

  @Test func slicesOfFrozenCollectionsAreEmptyNotNull() {
    let bed = TestBed(
      "CREATE TABLE f (k int PRIMARY KEY, fm frozen<map<int, int>>, fs frozen<set<int>>, m map<int, int>, s set<int>)")
    _ = bed.rows("INSERT INTO f (k, fm, fs, m, s) VALUES (1, {1: 1, 2: 2}, {1, 2}, {1: 1, 2: 2}, {1, 2})")
    _ = bed.rows("INSERT INTO f (k) VALUES (2)")
    let slices = "fm[5..6], fs[5..6], fm[2..1], fm[1..2][5..6], m[5..6], s[5..6], fm[1..1], m[1..1]"
    #expect(
      bed.rows("SELECT \(slices) FROM f WHERE k IN (1, 2)") == [
        "{}|{}|{}|{}|null|null|{1: 1}|{1: 1}", "null|null|null|null|null|null|null|null",
      ])
  }

  /// Statics alone have no clustering to be ordered by.
  @Test func staticsAloneStandAtOneEnd() {
    let bed = TestBed("CREATE TABLE o (k int, c int, d int, s int static, PRIMARY KEY (k, c, d))")
    for k in 1...6 { _ = bed.rows("UPDATE o SET s = \(k * 10) WHERE k = \(k)") }
    for (k, c, d) in [(1, 1, 1), (1, 5, 1), (3, 2, 2), (3, 4, 2), (5, 3, 3)] {
      _ = bed.rows("INSERT INTO o (k, c, d) VALUES (\(k), \(c), \(d))")
    }
    let select = "SELECT k, c FROM o WHERE k IN (1, 2, 3, 4, 5, 6) ORDER BY"
    let rising = ["2|null", "4|null", "6|null", "1|1", "3|2", "5|3", "3|4", "1|5"]
    #expect(bed.rows("\(select) c") == rising)
    #expect(bed.rows("\(select) c, d LIMIT 4") == Array(rising.prefix(4)))
    #expect(bed.rows("\(select) c DESC, d DESC") == rising.dropFirst(3).reversed() + rising.prefix(3))
  }
}
