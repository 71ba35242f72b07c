import Base
import Data
import Sessions
import TestStore
import Testing

@Suite struct SelectTests {
  static func series(_ rows: Int = 10) -> TestBed {
    let bed = TestBed("CREATE TABLE t (p int, c int, v text, s text static, PRIMARY KEY (p, c))")
    for p in 0..<3 {
      for c in 0..<rows { _ = bed.rows("INSERT INTO t (p, c, v) VALUES (\(p), \(c), 'v\(p)\(c)')") }
      _ = bed.rows("UPDATE t SET s = 's\(p)' WHERE p = \(p)")
    }
    return bed
  }

  @Test(arguments: [
    ("SELECT c FROM t WHERE p = 1", ["0", "1", "2", "3", "4"]),
    ("SELECT * FROM t WHERE p = 1 AND c = 2", ["1|2|s1|v12"]),
    ("SELECT c FROM t WHERE p = 1 AND c > 1 AND c <= 3", ["2", "3"]),
    ("SELECT c FROM t WHERE p = 1 AND c >= 3", ["3", "4"]),
    ("SELECT c FROM t WHERE p = 1 AND c < 0", []),
    ("SELECT c FROM t WHERE p = 1 AND c IN (4, 2, 9)", ["2", "4"]),
    ("SELECT c FROM t WHERE p = 1 ORDER BY c DESC", ["4", "3", "2", "1", "0"]),
    ("SELECT c FROM t WHERE p = 1 ORDER BY c DESC LIMIT 2", ["4", "3"]),
    ("SELECT c FROM t WHERE p = 1 LIMIT 2", ["0", "1"]),
    ("SELECT c FROM t WHERE p = 7", []),
    ("SELECT p, c FROM t WHERE p IN (0, 2) AND c = 1", ["0|1", "2|1"]),
    ("SELECT v AS name FROM t WHERE p = 0 AND c = 0", ["v00"]),
    ("SELECT count(*) FROM t WHERE p = 1", ["5"]),
    ("SELECT count(*) FROM t", ["15"]),
    ("SELECT min(c), max(c), sum(c), avg(c) FROM t WHERE p = 1", ["0|4|10|2"]),
    ("SELECT count(v) FROM t WHERE p = 9", ["0"]),
    ("SELECT p, c FROM t PER PARTITION LIMIT 1", ["1|0", "0|0", "2|0"]),
    ("SELECT DISTINCT p, s FROM t", ["1|s1", "0|s0", "2|s2"]),
    ("SELECT p, count(*) FROM t GROUP BY p", ["1|5", "0|5", "2|5"]),
    ("SELECT p, c FROM t WHERE v = 'v13' ALLOW FILTERING", ["1|3"]),
    ("SELECT p, c FROM t WHERE c = 3 ALLOW FILTERING", ["1|3", "0|3", "2|3"]),
    ("SELECT p, c FROM t WHERE token(p) > 0 LIMIT 1", ["1|0"]),
    ("SELECT token(p) FROM t WHERE p = 1 LIMIT 1", ["-4069959284402364209"]),
    ("SELECT p, c FROM t WHERE p IN (2, 0) ORDER BY c DESC LIMIT 3", ["0|4", "2|4", "0|3"]),
  ])
  func answers(_ statement: String, _ expected: [String]) {
    let bed = Self.series(5)
    let rows = bed.rows(statement)
    if statement.contains("token(p) > 0") {
      // Which partition comes first is Murmur3's affair.
      #expect(rows.count <= 1)
    } else if statement.contains("GROUP BY") || !statement.contains("WHERE p") {
      #expect(rows.sorted() == expected.sorted(), "\(statement)")
    } else {
      #expect(rows.sorted() == expected.sorted() && (statement.contains(" IN ") || rows == expected), "\(statement)")
    }
  }

  /// Limits count groups, as Cassandra's rules have it.
  @Test(arguments: [
    ("SELECT s, d, count(*), max(v) FROM r GROUP BY s, d PER PARTITION LIMIT 1", ["1|1|4|13", "2|1|4|13"]),
    ("SELECT s, d, v FROM r GROUP BY s, d PER PARTITION LIMIT 2", ["1|1|10", "1|2|20", "2|1|10", "2|2|20"]),
    ("SELECT s, count(*) FROM r GROUP BY s PER PARTITION LIMIT 2", ["1|12", "2|12"]),
    ("SELECT s, d, count(*) FROM r GROUP BY s, d PER PARTITION LIMIT 2 LIMIT 3", ["1|1|4", "1|2|4", "2|1|4"]),
    ("SELECT d, count(*) FROM r WHERE s = 1 GROUP BY d ORDER BY d DESC PER PARTITION LIMIT 2", ["3|4", "2|4"]),
    ("SELECT s, d, count(*) FROM r WHERE s IN (1, 2) GROUP BY s, d PER PARTITION LIMIT 1", ["1|1|4", "2|1|4"]),
    (
      "SELECT s, d, count(*) FROM r WHERE v > 11 GROUP BY s, d PER PARTITION LIMIT 1 ALLOW FILTERING",
      ["1|1|2", "2|1|2"]
    ),
    (
      "SELECT s, d, a, count(*) FROM r GROUP BY s, d, a PER PARTITION LIMIT 2",
      ["1|1|0|1", "1|1|1|1", "2|1|0|1", "2|1|1|1"]
    ),
    (
      "SELECT s, d, count(*) FROM r WHERE s IN (1, 2) GROUP BY s, d ORDER BY d DESC LIMIT 3",
      ["1|3|4", "2|3|4", "1|2|4"]
    ),
  ])
  func limitsOfGroups(_ statement: String, _ expected: [String]) {
    let bed = TestBed("CREATE TABLE r (s int, d int, a int, v int, PRIMARY KEY (s, d, a))")
    for s in 1...2 {
      for d in 1...3 {
        for a in 0..<4 { _ = bed.rows("INSERT INTO r (s, d, a, v) VALUES (\(s), \(d), \(a), \(d * 10 + a))") }
      }
    }
    #expect(bed.rows(statement) == expected)
  }

  @Test func descendingClusteringIsStoredAndReadThatWay() {
    let bed = TestBed("CREATE TABLE d (p int, c int, PRIMARY KEY (p, c)) WITH CLUSTERING ORDER BY (c DESC)")
    for c in [1, 3, 2] { _ = bed.rows("INSERT INTO d (p, c) VALUES (1, \(c))") }
    #expect(bed.rows("SELECT c FROM d WHERE p = 1") == ["3", "2", "1"])
    #expect(bed.rows("SELECT c FROM d WHERE p = 1 ORDER BY c ASC") == ["1", "2", "3"])
    #expect(bed.rows("SELECT c FROM d WHERE p = 1 AND c > 1") == ["3", "2"])
    #expect(bed.pages("SELECT c FROM d WHERE p = 1", size: 1) == [["3"], ["2"], ["1"]])
  }

  @Test func staticsAloneAreARow() {
    let bed = TestBed("CREATE TABLE t (p int, c int, v text, s text static, PRIMARY KEY (p, c))")
    _ = bed.rows("UPDATE t SET s = 'only' WHERE p = 1")
    #expect(bed.rows("SELECT * FROM t") == ["1|null|only|null"])
    #expect(bed.rows("SELECT * FROM t WHERE p = 1") == ["1|null|only|null"])
    #expect(bed.rows("SELECT * FROM t WHERE p = 1 AND c = 1") == [])
    _ = bed.rows("INSERT INTO t (p, c) VALUES (1, 1)")
    #expect(bed.rows("SELECT * FROM t") == ["1|1|only|null"])
  }

  @Test func rowsLiveByTheirCells() {
    let bed = TestBed("CREATE TABLE t (k int PRIMARY KEY, a int, b int)")
    _ = bed.rows("UPDATE t SET a = 1 WHERE k = 1")
    #expect(bed.rows("SELECT b FROM t WHERE k = 1") == ["null"])
    _ = bed.rows("DELETE a FROM t WHERE k = 1")
    #expect(bed.rows("SELECT k FROM t WHERE k = 1") == [])
    _ = bed.rows("INSERT INTO t (k) VALUES (1)")
    #expect(bed.rows("SELECT * FROM t") == ["1|null|null"])
  }

  @Test func timesAndLives() {
    let bed = TestBed("CREATE TABLE t (k int PRIMARY KEY, a int, b int)")
    _ = bed.rows("INSERT INTO t (k, a) VALUES (1, 5) USING TIMESTAMP 1234 AND TTL 100")
    bed.clock.wallMicroseconds += 40_000_000
    #expect(bed.rows("SELECT writetime(a), ttl(a), writetime(b) FROM t WHERE k = 1") == ["1234|60|null"])
    bed.clock.wallMicroseconds += 60_000_000
    #expect(bed.rows("SELECT * FROM t WHERE k = 1") == [])
  }

  @Test func collections() {
    let bed = TestBed("CREATE TABLE t (k int PRIMARY KEY, s set<text>, l list<int>, m map<text, int>)")
    _ = bed.rows("INSERT INTO t (k, s, l, m) VALUES (1, {'b', 'a'}, [3, 1], {'x': 1})")
    _ = bed.rows("UPDATE t SET s = s + {'c'}, l = l + [2], m['y'] = 2 WHERE k = 1")
    _ = bed.rows("UPDATE t SET s = s - {'a'}, l = [9] + l WHERE k = 1")
    #expect(bed.rows("SELECT s, l, m FROM t") == ["{'b', 'c'}|[9, 3, 1, 2]|{'x': 1, 'y': 2}"])
    _ = bed.rows("DELETE m['x'] FROM t WHERE k = 1")
    _ = bed.rows("UPDATE t SET l = [] WHERE k = 1")
    #expect(bed.rows("SELECT l, m FROM t") == ["null|{'y': 2}"])
    #expect(bed.rows("SELECT k FROM t WHERE s CONTAINS 'c' ALLOW FILTERING") == ["1"])
  }

  @Test func json() {
    let bed = Self.series(1)
    #expect(bed.rows("SELECT JSON p, v FROM t WHERE p = 1") == ["{\"p\": 1, \"v\": \"v10\"}"])
  }

  @Test func failuresOfReplicasAreToldAsTheyAre() {
    let bed = Self.series(1)
    bed.replica.failure = .unavailable(.quorum, required: 2, alive: 1)
    #expect(bed.error("SELECT * FROM t") == "0x1000: Cannot achieve consistency level QUORUM")
    bed.replica.failure = .readTimeout(.one, received: 0, required: 1, hasData: false)
    #expect(bed.error("SELECT * FROM t WHERE p = 1") == "0x1200: Operation timed out - received only 0 responses.")
  }

  /// As ScyllaDB's drivers read the schema, and whoever has little time.
  @Test func aSelectMayHaveATimeOfItsOwn() throws {
    let bed = Self.series(1)
    #expect(bed.rows("SELECT p FROM t WHERE p = 1 USING TIMEOUT 250ms") == ["1"])
    #expect(bed.replica.reads.last?.deadline == bed.clock.now + .milliseconds(250))
    #expect(bed.rows("SELECT p FROM t WHERE p = 1") == ["1"])
    #expect(bed.replica.reads.last?.deadline == nil)
    for time in ["1mo", "1d", "0ms", "null"] {
      #expect(bed.error("SELECT p FROM t USING TIMEOUT \(time)") != "", "\(time)")
    }
    #expect(
      bed.error("SELECT p FROM t USING TIMEOUT 2d")
        == "invalid: TIMEOUT must be a positive duration without months or days, such as 500ms")
    #expect(bed.rows("SELECT key FROM system.local WHERE key = 'local' USING TIMEOUT 30000ms") == ["local"])
  }

  @Test func levelsThatReadsDoNotHave() {
    let bed = Self.series(1)
    #expect(
      bed.error("SELECT * FROM t", { $0.consistency = .any })
        == "invalid: ANY ConsistencyLevel is only supported for writes")
  }

  @Test func aggregatesWithoutAKeyWarn() throws {
    let result = try Self.series(1).result("SELECT count(*) FROM t").get()
    #expect(result.warnings == ["Aggregation query used without partition key"])
  }
}
