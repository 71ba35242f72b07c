// What index plans read, counted in index entries and in reads of the table.

import Base
import Data
import Ring
import TestStore
import Testing

@Suite struct IndexPlanTests {
  private static func indexes(_ columns: String...) -> [String] {
    columns.map { "CREATE INDEX by_\($0) ON t (\($0)) USING 'sai'" }
  }

  private static let byDistance =
    "CREATE INDEX by_e ON t (e) USING 'sai' WITH OPTIONS = {'similarity_function': 'euclidean'}"

  @Test func cellsThatMatchOnDifferentReplicasAreFound() throws {
    let cluster = try IndexedCluster(["CREATE TABLE t (k int PRIMARY KEY, a int, b int)"] + Self.indexes("a", "b"))
    let hosts = cluster.data.hosts
    for (column, absent) in [("a", hosts[0]), ("b", hosts[1])] {
      cluster.data.dead = [absent]
      for key in 0..<10 { cluster.write("UPDATE t SET \(column) = 1 WHERE k = \(key)", at: .quorum) }
    }
    cluster.data.dead = [hosts[2]]
    #expect(cluster.rows("SELECT k FROM t WHERE a = 1 AND b = 1", at: .quorum).count == 10)
  }

  @Test func anIntersectionReadsOnlyItsRowsAndSkipsCommonTerms() throws {
    let table = "CREATE TABLE t (k int PRIMARY KEY, odd int, even int, rare int, u int)"
    let cluster = try IndexedCluster([table] + Self.indexes("odd", "even", "rare", "u"))
    cluster.load(
      (0..<3_000).map {
        "INSERT INTO t (k, odd, even, rare, u)"
          + " VALUES (\($0), \($0 % 2), \($0 % 300 == 1 ? 1 : 1 - $0 % 2), \($0 % 101), \($0))"
      })
    for level in [Consistency.one, .quorum] {
      let broad = cluster.measure("SELECT k FROM t WHERE odd = 1 AND even = 1", at: level)
      #expect(broad.rows.count == 10 && broad.reads <= 13)
      let narrow = cluster.measure("SELECT k FROM t WHERE odd = 1 AND rare = 7", at: level)
      #expect(narrow.rows.count == 15 && narrow.reads == 15 && narrow.entries < 1_500)
      let ranged = cluster.measure("SELECT k FROM t WHERE odd = 1 AND u >= 100 AND u < 140", at: level)
      #expect(ranged.rows.count == 20 && ranged.reads == 20 && ranged.entries < 1_500)
    }
    let statement = "SELECT k FROM t WHERE odd = 1 AND rare = 7"
    #expect(cluster.trace(statement, at: .one).contains("Index plan: intersect by_odd and by_rare"))
    let trace = cluster.trace(statement, at: .quorum)
    #expect(trace.contains("Index plan: read by_rare, then probe by_odd"))
    #expect(trace.contains("Index entries read: 31; candidates: 30"))
  }

  @Test func aPartitionIsSearchedByItsIndexes() throws {
    let table = "CREATE TABLE t (p int, c int, u int, kind int, PRIMARY KEY (p, c))"
    let cluster = try IndexedCluster([table] + Self.indexes("u", "kind"))
    cluster.load((0..<9_000).map { "INSERT INTO t (p, c, u, kind) VALUES (0, \($0), \($0), \($0 % 3))" })
    cluster.load((0..<9).map { "INSERT INTO t (p, c, u, kind) VALUES (1, \($0), \($0), \($0 % 3))" })
    let one = cluster.measure("SELECT c FROM t WHERE p = 0 AND u = 8000", at: .one)
    #expect(one.rows == ["8000"] && one.reads == 1 && one.entries <= 2)
    // A scan finds these at once, and only the index finds the next.
    let early = cluster.measure("SELECT c FROM t WHERE p = 0 AND u >= 5 LIMIT 2", at: .one)
    #expect(early.rows == ["5", "6"] && early.reads == 1 && early.entries < 4_200)
    let late = cluster.measure("SELECT c FROM t WHERE p = 0 AND u >= 4500 LIMIT 2", at: .one)
    #expect(late.rows == ["4500", "4501"] && late.reads == 2)
    let small = cluster.measure("SELECT c FROM t WHERE p = 1 AND kind >= 1", at: .one)
    #expect(small.rows.count == 6 && small.entries < 100)
  }

  @Test func aPartitionIsReadWhileItsIndexIsBuilt() throws {
    let cluster = try IndexedCluster(["CREATE TABLE t (p int, c int, v int, PRIMARY KEY (p, c))"])
    cluster.write("INSERT INTO t (p, c, v) VALUES (0, 1, 2)")
    // The stores do not learn of it.
    cluster.write(Self.indexes("v")[0])
    #expect(cluster.rows("SELECT c FROM t WHERE p = 0 AND v = 2", at: .one) == ["1"])
    #expect(cluster.rows("SELECT c FROM t WHERE v = 2", at: .one) == ["failed"])
  }

  @Test func aFilteredVectorSearchReadsFewRowsHoweverManyMatch() throws {
    let table = "CREATE TABLE t (p int, c int, half int, tenth int, far int, e vector<float, 2>, PRIMARY KEY (p, c))"
    let cluster = try IndexedCluster([table, Self.byDistance] + Self.indexes("half", "tenth", "far"))
    cluster.load(
      (0..<4_000).map {
        "INSERT INTO t (p, c, half, tenth, far, e)"
          + " VALUES (\($0 % 4), \($0), \($0 % 2), \($0 % 10), \($0 / 2_000), [\($0), 0])"
      })
    let filters = ["half = 1": [1, 3], "tenth = 3": [3, 13], "far = 1": [2_000, 2_001], "p = 2": [2, 6]]
    for (filter, nearest) in filters {
      for level in [Consistency.one, .quorum] {
        let found = cluster.measure("SELECT c FROM t WHERE \(filter) ORDER BY e ANN OF [0, 0] LIMIT 2", at: level)
        #expect(found.rows == nearest.map(String.init) && found.reads <= 50, "\(filter)")
      }
    }
  }

  @Test func aLargeDeletionSlowsOnlyOneVectorSearch() throws {
    let table = "CREATE TABLE t (p int, c int, e vector<float, 2>, PRIMARY KEY (p, c))"
    let cluster = try IndexedCluster([table, Self.byDistance])
    cluster.load((0..<1_200).map { "INSERT INTO t (p, c, e) VALUES (\($0 / 1_000), \($0), [\($0), 0])" })
    cluster.write("DELETE FROM t WHERE p = 0")
    let statement = "SELECT c FROM t ORDER BY e ANN OF [0, 0] LIMIT 2"
    let first = cluster.measure(statement, at: .all)
    #expect(first.rows == ["1000", "1001"] && first.reads == 2)
    let second = cluster.measure(statement, at: .all)
    #expect(second.rows == first.rows && second.entries < 60)
    cluster.write("INSERT INTO t (p, c, e) VALUES (0, 5, [5, 0])")
    #expect(cluster.rows(statement, at: .all) == ["5", "1000"])
  }

  @Test func expiredVectorsAreSkippedOnTheReplicasButNotForAnEarlierClock() throws {
    let table = "CREATE TABLE t (k int PRIMARY KEY, e vector<float, 2>)"
    let cluster = try IndexedCluster([table, Self.byDistance])
    cluster.load((0..<600).map { "INSERT INTO t (k, e) VALUES (\($0), [\($0), 0]) USING TTL \($0 < 500 ? 10 : 0)" })
    let earlier = cluster.bed.clock.wallMicroseconds / 1_000_000 + 8
    cluster.bed.clock.advance(.seconds(11))
    let statement = "SELECT k FROM t ORDER BY e ANN OF [0, 0] LIMIT 2"
    let first = cluster.measure(statement, at: .all)
    #expect(first.rows == ["500", "501"] && first.reads == 2)
    #expect(cluster.measure(statement, at: .all).entries < 60)
    #expect(cluster.bed.rows(statement) { $0.nowInSeconds = earlier } == ["0", "1"])
  }

  @Test func aStaticVectorRanksAllRowsOfItsPartition() throws {
    let table = "CREATE TABLE t (p int, c int, v int, e vector<float, 2> static, PRIMARY KEY (p, c))"
    let cluster = try IndexedCluster([table, Self.byDistance] + Self.indexes("v"))
    cluster.load((0..<200).map { "INSERT INTO t (p, e) VALUES (\($0), [\($0), 0])" })
    cluster.load([(0, 1), (0, 2), (2, 1), (2, 2)].map { "INSERT INTO t (p, c, v) VALUES (\($0), \($1), \($1))" })
    let order = "ORDER BY e ANN OF [0, 0] LIMIT 4"
    #expect(cluster.rows("SELECT p, c FROM t \(order)", at: .quorum) == ["0|1", "0|2", "1|null", "2|1"])
    #expect(cluster.rows("SELECT p, c FROM t WHERE v = 2 \(order)", at: .quorum) == ["0|2", "2|2"])
  }

  @Test(arguments: ["NaN", "Infinity", "-Infinity"]) func anIndexedVectorMustBeFinite(element: String) throws {
    let table = "CREATE TABLE t (k int PRIMARY KEY, e vector<float, 2>, other vector<float, 2>)"
    let bed = try IndexedCluster([table, Self.byDistance]).bed
    let writes = [
      "INSERT INTO t (k, e) VALUES (1, [1, \(element)])", "UPDATE t SET e = [1, \(element)] WHERE k IN (1, 2)",
      "BEGIN BATCH UPDATE t SET e = [1, \(element)] WHERE k = 1 APPLY BATCH",
    ]
    for write in writes { #expect(bed.error(write).contains("needs finite numbers: element 1"), "\(write)") }
    #expect(bed.error("INSERT INTO t (k, e, other) VALUES (1, [3e38, -0.0], [1, \(element)])") == "")
  }
}
