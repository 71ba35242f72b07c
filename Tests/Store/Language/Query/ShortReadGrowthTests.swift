// Reads at QUORUM past many deletions that one replica missed take few round trips.

import Coordinator
import Data
import Testing

@testable import Query

@Suite struct ShortReadGrowthTests {
  /// Replica 0 misses the deletions, and replica 2 is down afterwards.
  private func cluster(
    partitions: Range<Int>, rows: Int, isDeleted: (_ p: Int, _ c: Int) -> Bool, isMissed: Bool = true
  ) throws -> WatchedReads {
    let data = try ReplicatedData()
    let bed = WatchedReads(data)
    for p in partitions {
      for c in 0..<rows { try bed.write("INSERT INTO t (p, c) VALUES (\(p), \(c))") }
    }
    if isMissed { data.dead = [data.hosts[0]] }
    for p in partitions {
      for c in 0..<rows where isDeleted(p, c) { try bed.write("DELETE FROM t WHERE p = \(p) AND c = \(c)") }
    }
    data.dead = [data.hosts[2]]
    return bed
  }

  @Test(arguments: [
    ("SELECT c FROM t WHERE p = 1 LIMIT 1", ["150"]), ("SELECT c FROM t LIMIT 2", ["150", "151"]),
    ("SELECT c FROM t WHERE p = 1 ORDER BY c DESC LIMIT 1", ["159"]),
    ("SELECT c FROM t PER PARTITION LIMIT 2", ["150", "151"]), ("SELECT DISTINCT p FROM t", ["1"]),
    ("SELECT c FROM t WHERE p IN (1, 2) PER PARTITION LIMIT 1", ["150"]),
    ("SELECT DISTINCT p FROM t WHERE p = 1", ["1"]),
  ])
  func missedDeletionsTakeFewReads(_ text: String, _ expected: [String]) throws {
    let bed = try cluster(partitions: 1..<2, rows: 310) { _, c in !(150..<160).contains(c) }
    #expect(try bed.page(text).rows == expected)
    #expect(bed.path.reads.count <= 8)
  }

  @Test(arguments: ["SELECT p FROM t LIMIT 1", "SELECT DISTINCT p FROM t", "SELECT p FROM t PER PARTITION LIMIT 1"])
  func manyDeletedPartitionsTakeFewReads(_ text: String) throws {
    let bed = try cluster(partitions: 0..<100, rows: 2) { p, _ in p != 3 }
    #expect(try bed.page(text).rows == ["3"])
    #expect(bed.path.reads.count <= 8)
  }

  @Test(arguments: [
    "SELECT p, c FROM t PER PARTITION LIMIT 2", "SELECT p, c FROM t PER PARTITION LIMIT 3 LIMIT 10",
    "SELECT DISTINCT p FROM t", "SELECT p, c FROM t WHERE p IN (0, 1, 2, 3) PER PARTITION LIMIT 2",
    "SELECT p, c FROM t LIMIT 17",
  ])
  func extraRowsChangeNeitherLimitsNorPages(_ text: String) throws {
    let isDeleted = { (p: Int, c: Int) in c < 3 * p || c % 4 == 1 }
    let expected = try cluster(partitions: 0..<6, rows: 14, isDeleted: isDeleted, isMissed: false).page(text).rows
    for size in [1, 3, 100] {
      let bed = try cluster(partitions: 0..<6, rows: 14, isDeleted: isDeleted)
      let pages = try bed.pages(text, size: size)
      #expect(pages.flatMap(\.self) == expected)
      #expect(pages.allSatisfy { $0.count <= size })
    }
  }

  @Test func limitsStopGrowingAtTheMaximum() throws {
    let bed = try cluster(partitions: 1..<2, rows: 1_400) { _, c in c < 1_399 }
    #expect(try bed.page("SELECT c FROM t WHERE p = 1 LIMIT 1300").rows == ["1399"])
    #expect(bed.path.reads.map(\.command.rowLimit) == [1_300, SelectRun.maxRowsARead])
  }

  /// Otherwise DISTINCT would go on to read many rows of every partition.
  @Test func thePartitionLimitDropsBackAfterTheShortRead() throws {
    // Partition 5 has the lowest token.
    let bed = try cluster(partitions: 0..<6, rows: 60) { p, c in p == 5 && c < 6 }
    #expect(try bed.page("SELECT DISTINCT p FROM t LIMIT 3").rows == ["5", "1", "0"])
    #expect(bed.path.reads.map(\.command.rowLimitPerPartition) == [1, 4, 16, 1])
  }
}
