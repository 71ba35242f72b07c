// What a dropped column leaves behind, as Cassandra 5.0.6 answered the same statements.

import Base
import Data
import Sessions
import TestStore
import Testing

@Suite struct DroppedColumnTests {
  private static func beds(_ statements: String...) throws -> [TestBed] {
    let beds = [TestBed(), TestBed(data: try StoreReplica())]
    for statement in statements { for bed in beds { #expect(bed.error(statement) == "", "\(statement)") } }
    return beds
  }

  @Test func rowsOfADroppedColumnAloneAreGone() throws {
    for bed in try Self.beds(
      "CREATE TABLE d (k int, c int, a int, b int, s int static, PRIMARY KEY (k, c))",
      "UPDATE d SET a = 1 WHERE k = 1 AND c = 1", "UPDATE d SET b = 1 WHERE k = 1 AND c = 2",
      "INSERT INTO d (k, c, a) VALUES (1, 3, 1)", "UPDATE d SET s = 1 WHERE k = 2", "UPDATE d SET s = 1 WHERE k = 3",
      "INSERT INTO d (k, c, b) VALUES (3, 1, 1)", "ALTER TABLE d DROP a")
    {
      #expect(
        bed.rows("SELECT * FROM d WHERE k IN (1, 2, 3)") == ["1|2|null|1", "1|3|null|null", "2|null|1|null", "3|1|1|1"])
      #expect(bed.rows("SELECT c FROM d WHERE k = 1 LIMIT 1") == ["2"])
      #expect(bed.rows("SELECT count(*) FROM d") == ["4"])
      #expect(bed.error("ALTER TABLE d DROP s") == "")
      #expect(bed.rows("SELECT * FROM d").sorted() == ["1|2|1", "1|3|null", "3|1|1"])
      #expect(bed.rows("SELECT DISTINCT k FROM d").sorted() == ["1", "3"])
    }
  }

  /// Replicas count such rows, and end their answers by it.
  @Test func limitsCountWhatIsShown() throws {
    for bed in try Self.beds("CREATE TABLE d (k int, c int, a int, b int, s int static, PRIMARY KEY (k, c))") {
      for k in 0..<4 {
        for c in 0..<6 { _ = bed.rows("UPDATE d SET \(c < 4 ? "a" : "b") = 1 WHERE k = \(k) AND c = \(c)") }
        _ = bed.rows("UPDATE d SET s = 7 WHERE k = \(k)")
      }
      _ = bed.rows("ALTER TABLE d DROP a")
      let whole = bed.rows("SELECT k, c FROM d")
      #expect(whole.sorted() == ["0|4", "0|5", "1|4", "1|5", "2|4", "2|5", "3|4", "3|5"])
      #expect(bed.rows("SELECT k, c FROM d LIMIT 3") == Array(whole.prefix(3)))
      let firsts = bed.rows("SELECT k, c FROM d PER PARTITION LIMIT 1")
      #expect(firsts.sorted() == ["0|4", "1|4", "2|4", "3|4"])
      #expect(bed.rows("SELECT DISTINCT k, s FROM d").sorted() == ["0|7", "1|7", "2|7", "3|7"])
      #expect(bed.rows("SELECT c FROM d WHERE k = 1 PER PARTITION LIMIT 1") == ["4"])
      #expect(bed.rows("SELECT c FROM d WHERE k = 1 ORDER BY c DESC PER PARTITION LIMIT 2") == ["5", "4"])
      for size in 1...9 {
        #expect(bed.pages("SELECT k, c FROM d", size: size).flatMap { $0 } == whole, "pages of \(size)")
        #expect(
          bed.pages("SELECT k, c FROM d PER PARTITION LIMIT 1", size: size).flatMap { $0 } == firsts, "pages of \(size)"
        )
      }
    }
  }

  @Test func theTimestampSaysWhatIsGone() throws {
    for bed in try Self.beds("CREATE TABLE e (k int PRIMARY KEY, a int, l list<int>)") {
      for k in 1...5 {
        _ = bed.rows("INSERT INTO e (k, a, l) VALUES (\(k), \(k), [\(k)]) USING TIMESTAMP \(k * 1000)")
      }
      func dropped(at timestamp: Int) -> [String] {
        #expect(bed.error("ALTER TABLE e DROP a USING TIMESTAMP \(timestamp)") == "")
        #expect(bed.error("ALTER TABLE e ADD a int") == "")
        return bed.rows("SELECT k, a FROM e WHERE k IN (1, 2, 3, 4, 5)")
      }
      #expect(dropped(at: 3000) == ["1|null", "2|null", "3|null", "4|4", "5|5"])
      _ = bed.rows("INSERT INTO e (k, a) VALUES (1, 77) USING TIMESTAMP 2000")
      #expect(bed.rows("SELECT a FROM e WHERE k = 1") == ["null"])
      #expect(dropped(at: 4000) == ["1|null", "2|null", "3|null", "4|null", "5|5"])
      #expect(dropped(at: 1000) == ["1|77", "2|2", "3|3", "4|4", "5|5"])
      _ = bed.rows("ALTER TABLE e DROP l")
      _ = bed.rows("ALTER TABLE e ADD l list<int>")
      #expect(
        bed.error("UPDATE e SET l[0] = 9 WHERE k = 5") == "invalid: Attempted to set an element on a list which is null"
      )
    }
  }

  @Test func whatWasDroppedIsKnown() throws {
    let bed = TestBed(
      "CREATE TABLE d (k int, c int, a int, b int, s int static, t text, u tuple<int, int>, PRIMARY KEY (k, c))")
    for statement in [
      "DROP a USING TIMESTAMP 3000", "DROP s USING TIMESTAMP -5", "DROP t", "DROP u USING TIMESTAMP 1", "ADD t blob",
    ] { #expect(bed.error("ALTER TABLE d \(statement)") == "", "\(statement)") }
    let known =
      "SELECT column_name, kind, type, dropped_time FROM system_schema.dropped_columns WHERE keyspace_name = 'k'"
    #expect(
      bed.rows(known) == [
        "a|regular|int|1970-01-01 00:00:00.003Z", "s|static|int|1970-01-01 00:00:00.000Z",
        "t|regular|text|2023-11-14 22:13:20.000Z", "u|regular|frozen<tuple<int, int>>|1970-01-01 00:00:00.000Z",
      ])
    let refusals = [
      ("a text", "'a' of type text, incompatible with previous type int"),
      ("a int static", "'a' of kind STATIC, incompatible with previous kind REGULAR"),
      ("s int", "'s' of kind REGULAR, incompatible with previous kind STATIC"),
      ("u tuple<int>", "'u' of type frozen<tuple<int>>, incompatible with previous type frozen<tuple<int, int>>"),
    ]
    for (column, reason) in refusals {
      #expect(bed.error("ALTER TABLE d ADD \(column)") == "invalid: Cannot re-add previously dropped column \(reason)")
    }
    #expect(!bed.rows("DESCRIBE TABLE d")[0].contains("DROP"))
    let described = String(bed.rows("DESCRIBE TABLE d WITH INTERNALS")[0].split(separator: "|", maxSplits: 3)[3])
    #expect(
      described.contains(
        "\nALTER TABLE k.d DROP a USING TIMESTAMP 3000;\nALTER TABLE k.d DROP s USING TIMESTAMP -5;"
          + "\nALTER TABLE k.d DROP t"
      ))
    // Loaded elsewhere it is the same table, with the same history.
    let copy = TestBed()
    for statement in described.split(separator: ";") { #expect(copy.error(String(statement)) == "", "\(statement)") }
    #expect(copy.rows("DESCRIBE TABLE d WITH INTERNALS") == bed.rows("DESCRIBE TABLE d WITH INTERNALS"))
    #expect(copy.rows(known) == bed.rows(known))
  }
}
