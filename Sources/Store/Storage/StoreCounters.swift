// What storage did, for /metrics: sums since the store was made.

import CLevelDB
import Data

public struct StoreCounters: Sendable {
  public var mutations: UInt64 = 0
  public var reads: UInt64 = 0
  public var cachedReads: UInt64 = 0
  /// Times that a read waited for blocks from the disk.
  public var postponedReads: UInt64 = 0
  /// Entries beyond the first of a row that a read had to merge.
  public var versionsMerged: UInt64 = 0
  public var folds: UInt64 = 0
  public var droppedKeys: UInt64 = 0
  /// Partitions of which nothing deleted is in the files any more.
  public var erasures: UInt64 = 0
  /// Writes of the node's own records, apart from those that are gathered.
  public var localWrites: UInt64 = 0
  /// Bytes of keys and values that compaction has read, and that it or the deletion of tables and ranges has removed.
  public var sweptBytes: UInt64 = 0
  public var reclaimedBytes: UInt64 = 0
  public var purgedTombstones: UInt64 = 0
  /// Compactions of a table or of a part of one that have ended.
  public var compactions: UInt64 = 0
  /// Times that rows were quarantined.
  public var quarantines: UInt64 = 0
  public var corruptions: UInt64 = 0
  /// Versions of rows that cannot be read, and were set aside.
  public var damagedRows: UInt64 = 0
  /// Table files that had to be mended.
  public var damagedTables: UInt64 = 0
  /// Cut off logs and manifests that a crash left with half a record.
  public var tornTailBytes: UInt64 = 0
  public var commits: UInt64 = 0
  public var committedBytes: UInt64 = 0
  /// Commits put off because LevelDB would have made the loop wait.
  public var deferredCommits: UInt64 = 0
  public var failedCommits: UInt64 = 0
  public var reopens: UInt64 = 0

  // The shim's own.
  public var databaseWrites: UInt64 = 0
  public var databaseGets: UInt64 = 0
  public var databaseSeeks: UInt64 = 0
  public var databaseSteps: UInt64 = 0
  public var logBytes: UInt64 = 0
  public var logSyncs: UInt64 = 0
  /// Times LevelDB wanted to sleep a millisecond for compaction.
  public var slowdowns: UInt64 = 0
  public var tableReads: UInt64 = 0
  public var tableReadBytes: UInt64 = 0
  /// Table files' bytes whose checksums were checked.
  public var scrubbedBytes: UInt64 = 0
  public var filtersBuilt: UInt64 = 0
  /// Files that a read skipped because of their partition filters, and files without one that it searched in vain.
  public var filterSkips: UInt64 = 0
  public var unfilteredMisses: UInt64 = 0

  public init() {}
}

/// A look at the database's shape and memory.
public struct StoreShape: Sendable {
  public var filesAtLevel: [Int]
  /// Block cache, filters and memtables, bytes.
  public var memoryBytes: UInt64
  public var filterBytes: UInt64
  public var vectorCacheBytes: Int
  public var rowCacheBytes: Int
  public var rowCachePartitions: Int
  public var freeBytes: UInt64
  /// About what LevelDB has beyond its levels' targets, bytes: what compaction has still to do.
  public var compactionDebtBytes: UInt64
}

extension Store {
  /// All counters, LevelDB's included.
  public func metrics() -> StoreCounters {
    var all = counters
    let shim = database.counters
    all.databaseWrites = shim.writes
    all.databaseGets = shim.gets
    all.databaseSeeks = shim.seeks
    all.databaseSteps = shim.steps
    all.logBytes = shim.log_bytes
    all.logSyncs = shim.log_syncs
    all.slowdowns = shim.slowdowns
    all.tableReads = shim.table_reads
    all.tableReadBytes = shim.table_read_bytes
    all.scrubbedBytes = shim.scrubbed_bytes
    all.filtersBuilt = shim.filters_built
    all.filterSkips = shim.filter_skips
    all.unfilteredMisses = shim.unfiltered_misses
    return all
  }

  public func shape() -> StoreShape {
    let files = (0..<7).map(database.filesAtLevel)
    return StoreShape(
      filesAtLevel: files, memoryBytes: database.memoryBytes, filterBytes: database.counters.filter_bytes,
      vectorCacheBytes: indexes.vectorCache.bytes, rowCacheBytes: cache.bytes,
      rowCachePartitions: cache.partitionCount, freeBytes: database.freeBytes,
      compactionDebtBytes: compactionDebt(files))
  }

  /// LevelDB's rules (db/version_set.cc, db/dbformat.h): level 0 has flushed write buffers, and is compacted from four
  /// on; level n has files of 2 MiB, and may hold 10^n MiB. The last has no bound.
  private func compactionDebt(_ filesAtLevel: [Int]) -> UInt64 {
    var debt = max(0, filesAtLevel[0] - 3) * options.database.writeBufferBytes
    var target = 10 << 20
    for files in filesAtLevel[1..<(filesAtLevel.count - 1)] {
      debt += max(0, files * 2 << 20 - target)
      target *= 10
    }
    return UInt64(debt)
  }

  /// About how many bytes a partition takes on disk, to the size of a block.
  public func approximateBytes(incarnation: UInt32, key: PartitionKey) -> UInt64 {
    var from: [UInt8] = []
    StorageKey.appendPartition(incarnation: incarnation, key, to: &from)
    return database.approximateBytes(from: from, to: StorageKey.successor(of: from) ?? [0xFF])
  }

  /// About how many bytes of all tables stand in the log alone.
  public var unflushedBytes: UInt64 { database.unflushedBytes }

  /// About how many bytes a table's incarnation takes in LevelDB's tables.
  public func approximateBytes(incarnation: UInt32) -> UInt64 {
    var from: [UInt8] = []
    StorageKey.appendIncarnation(incarnation, to: &from)
    return database.approximateBytes(from: from, to: StorageKey.successor(of: from) ?? [0xFF])
  }
}
