import Data
import Sessions
import TestStore
import Testing

/// Statements that Marquee refused and Cassandra 5.0.6 answers, with its rows, asked on 2026-12-17.
@Suite struct CassandraRowsTests {
  static func bed() -> TestBed {
    TestBed(
      "CREATE TABLE t (a int, b int, c int, d int, v text, PRIMARY KEY (a, b, c, d))",
      "CREATE TABLE o (k int PRIMARY KEY, l list<text>, s set<int>, m map<text, int>, fm frozen<map<text,"
        + " int>>, fs frozen<set<int>>, mf map<float, int>, t tuple<int, text>, v vector<float, 2>, n int)",
      "CREATE TABLE c (k int, a text, b text, PRIMARY KEY (k, a, b))",
      "INSERT INTO t (a, b, c, d, v) VALUES (1, 1, 1, 1, 'p')",
      "INSERT INTO t (a, b, c, d, v) VALUES (1, 2, 1, 1, 'q')",
      "INSERT INTO t (a, b, c, d, v) VALUES (1, 2, 2, 1, 'r')",
      "INSERT INTO t (a, b, c, d, v) VALUES (1, 2, 2, 2, 's')",
      "INSERT INTO t (a, b, c, d, v) VALUES (2, 2, 2, 2, 't')",
      "INSERT INTO o (k, l, s, m, fm, fs, mf, v, n) VALUES (1, ['a', 'b'], {1, 2}, {'a': 1, 'b': 2}, {'a':"
        + " 1, 'b': 2}, {1, 2}, {1.0: 1, 2.5: 2}, [1, 0], 7) USING TIMESTAMP 1000",
      "INSERT INTO o (k) VALUES (2)",
      "INSERT INTO o (k, t) VALUES (3, '1:x\\:y')",
      "INSERT INTO o (k, t) VALUES (4, '@:x')",
      "INSERT INTO o (k, t) VALUES (5, '7')",
      "INSERT INTO o (k, t) VALUES (6, ':\\@')",
      "INSERT INTO c (k, a, b) VALUES (1, 'a', 'b')")
  }

  @Test(arguments: [
    (
      "SELECT similarity_cosine([1, 2], [3, 4]), similarity_euclidean([1.0, 0.0], [0.0, 1.0]),"
        + " similarity_dot_product([1.5, 2], [3, 4]) FROM o WHERE k = 1",
      ["0.99193496|0.33333334|6.75"]
    ),
    (
      "SELECT similarity_cosine(v, null), similarity_cosine([1, 1], v), similarity_euclidean(v, v) FROM o"
        + " WHERE k = 1",
      ["null|0.8535534|1.0"]
    ),
    ("SELECT similarity_cosine(v, [1, 2]) FROM o WHERE k = 2", ["null"]),
    (
      "SELECT similarity_cosine([0, 0], [1, 1]) FROM o WHERE k = 1",
      ["invalid: Function system.similarity_cosine doesn't support all-zero vectors."]
    ),
    ("SELECT v FROM t WHERE a = 1 AND (c) = (2) ALLOW FILTERING", ["r", "s"]),
    ("SELECT v FROM t WHERE a = 1 AND (c, d) = (2, 1) ALLOW FILTERING", ["r"]),
    ("SELECT v FROM t WHERE a = 1 AND (d) IN ((1), (2)) ALLOW FILTERING", ["p", "q", "r", "s"]),
    ("SELECT v FROM t WHERE a = 1 AND b > 1 AND (c) = (2) ALLOW FILTERING", ["r", "s"]),
    ("SELECT v FROM t WHERE a = 1 AND (b, c) > (1, 1) AND (d) = (2) ALLOW FILTERING", ["s"]),
    ("SELECT v FROM t WHERE a = 1 AND (c) = (2) AND d = 1 ALLOW FILTERING", ["r"]),
    ("SELECT v FROM t WHERE a = 1 AND b IN (1, 2) AND (d) = (2) ALLOW FILTERING", ["s"]),
    ("SELECT v FROM t WHERE (c, d) = (2, 2) AND a IN (1, 2) ALLOW FILTERING", ["s", "t"]),
    ("SELECT v FROM t WHERE a = 1 AND (b) = (2) ORDER BY c DESC", ["s", "r", "q"]),
    ("SELECT v FROM t WHERE a = 1 AND (b, c) = (2, 2) ORDER BY d DESC", ["s", "r"]),
    ("SELECT v FROM t WHERE a = 1 AND b IN (2) ORDER BY c DESC", ["s", "r", "q"]),
    ("SELECT c, count(*) FROM t WHERE a = 1 AND (b) = (2) GROUP BY a, c", ["1|1", "2|2"]),
    (
      "SELECT writetime(fm['a']), writetime(fm['z']), writetime(fm['a'..'b']), writetime(fm['y'..'z'])"
        + " FROM o WHERE k = 1",
      ["1000|null|1000|null"]
    ),
    (
      "SELECT ttl(fm['a']), maxwritetime(fs[1]), maxwritetime(fs[7]), writetime(fs[..1]) FROM o WHERE k = 1",
      ["null|1000|null|1000"]
    ),
    ("SELECT writetime(fm['a']) FROM o WHERE k = 2", ["null"]),
    ("SELECT mf[1...2.] FROM o WHERE k = 1", ["{1.0: 1}"]),
    ("SELECT mf[1...] FROM o WHERE k = 1", ["{1.0: 1, 2.5: 2}"]),
    ("SELECT mf[1..3] FROM o WHERE k = 1", ["{1.0: 1, 2.5: 2}"]),
    ("SELECT mf[..2.] FROM o WHERE k = 1", ["{1.0: 1}"]),
    ("SELECT t FROM o WHERE k IN (3, 4, 5, 6)", ["(1, 'x:y')", "(null, 'x')", "(7, null)", "(, '@')"]),
    ("SELECT k FROM o WHERE t = '7' ALLOW FILTERING", ["5"]),
    ("SELECT abs(-1.5), round(1.5), abs(-5) FROM o WHERE k = 1", ["1.5|2.0|5"]),
  ])
  func answers(_ statement: String, _ rows: [String]) {
    #expect(Self.bed().rows(statement) == rows, "\(statement)")
  }

  @Test func castsToTheSameTypeDoNotShow() throws {
    let selected =
      "CAST(n AS int), CAST(n AS text), max(CAST(n AS int)), CAST(count(*) AS bigint), CAST(n + 1 AS int),"
      + " CAST(CAST(n AS int) AS text)"
    guard case .rows(let rows) = try Self.bed().result("SELECT \(selected) FROM o WHERE k = 1").get().body else {
      Issue.record("no rows")
      return
    }
    #expect(
      rows.columns.columns.map(\.name)
        == ["n", "cast(n as text)", "system.max(n)", "count", "n + 1", "cast(n as text)"])
  }

  /// Each level has nine functions to choose from: to try them all would take longer than anybody waits.
  @Test func nestedCallsAreChosenOnce() {
    let bed = TestBed("CREATE TABLE w (k int PRIMARY KEY, v varint)", "INSERT INTO w (k, v) VALUES (1, -5)")
    let nested = String(repeating: "abs(", count: 25) + "v" + String(repeating: ")", count: 25)
    #expect(bed.rows("SELECT \(nested) FROM w") == ["5"])
    let written = nested.split(separator: "v").joined(separator: "-7")
    #expect(bed.rows("INSERT INTO w (k, v) VALUES (2, \(written))") == ["void"])
    #expect(bed.rows("SELECT v FROM w WHERE k = 2") == ["7"])
  }

  @Test func clusteringsBeyondTheirLimit() {
    let bed = Self.bed()
    func text(_ letter: String, _ count: Int) -> String { "'\(String(repeating: letter, count: count))'" }
    let long = text("x", 66_000)
    for (restriction, rows) in [
      ("a = \(long)", []), ("a > \(long)", []), ("a <= \(long)", ["a"]), ("a IN ('a', \(long))", ["a"]),
      ("(a, b) > ('a', \(long))", []), ("(a, b) < ('b', \(text("x", 300_000)))", ["a"]),
      ("a = 'a' AND b < \(text("x", 300_000))", ["a"]),
    ] {
      #expect(bed.rows("SELECT a FROM c WHERE k = 1 AND \(restriction)") == rows, "\(restriction.prefix(40))")
    }
    let tooLong = "invalid: Key length of 80000 is longer than maximum of 65535"
    let (a, b) = (text("a", 40_000), text("b", 40_000))
    #expect(bed.error("INSERT INTO c (k, a, b) VALUES (1, \(a), \(b))") == tooLong)
    #expect(bed.error("DELETE FROM c WHERE k = 1 AND a = \(a) AND b = \(b)") == tooLong)
    #expect(bed.error("DELETE FROM c WHERE k = 1 AND a = \(long)") == "")
    let (c, d) = (text("a", 32_768), text("b", 32_767))
    #expect(bed.error("INSERT INTO c (k, a, b) VALUES (1, \(c), \(d))") == "")
    #expect(bed.rows("SELECT k FROM c WHERE k = 1 AND a = \(c) AND b = \(d)") == ["1"])
  }

  @Test func unsetIndexesAndBounds() throws {
    let bed = Self.bed()
    func run(_ text: String, _ values: [BoundValue]) throws -> [String] {
      bed.rows(text) { $0.values = .positional(values) }
    }
    #expect(try run("DELETE l[?] FROM o WHERE k = 1", [.unset]) == ["void"])
    #expect(try run("DELETE l[?] FROM o WHERE k = 2", [.unset]) == ["void"])
    #expect(try run("DELETE s[?] FROM o WHERE k = 1", [.unset]) == ["void"])
    #expect(try run("DELETE s[?] FROM o WHERE k = 1", [.null]) == ["invalid: Invalid null set element"])
    #expect(bed.rows("SELECT l, s FROM o WHERE k = 1") == ["['a', 'b']|{1, 2}"])
    #expect(try run("SELECT m[?..?] FROM o WHERE k = 1", [.unset, .unset]) == ["{'a': 1, 'b': 2}"])
  }
}
