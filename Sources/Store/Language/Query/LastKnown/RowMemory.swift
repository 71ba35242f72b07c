// One node's memory for `LastKnownRows`: the results of its reads, and when it wrote to their partitions.

import Base
import Codec
import Sessions

struct RowMemory {
  struct Reading {
    var statement: SimpleStatement
    var rows: Rows
    /// The store was read at this time or later.
    var beganAt: Instant

    fileprivate var bytes: Int { 384 + rows.byteCount }
  }

  private static let maxBytes = 64 << 20
  private static let maxReadingBytes = 128 << 10
  private static let maxReadingsPerPartition = 12

  /// By `partition(of:in:)`, the oldest first.
  private var readings = BoundedCache<UInt64, [Reading]>(capacity: 262_144)
  /// About 12 MiB.
  private var writes = BoundedCache<UInt64, Instant>(capacity: 131_072)
  private var bytes = 0

  /// Nil for a value that is no partition key of a remembered table.
  static func partition(of key: CQLValue, in table: UInt64) -> UInt64? {
    switch key {
    case .uuid(let id): XXH3.hash(id.bytes, seed: table)
    case .text(let text): XXH3.hash(Array(text.utf8), seed: table)
    default: nil
    }
  }

  mutating func reading(of statement: SimpleStatement, in partition: UInt64) -> Reading? {
    readings.get(partition)?.last { $0.statement == statement }
  }

  mutating func writtenAt(_ partition: UInt64) -> Instant? { writes.get(partition) }

  mutating func keep(_ reading: Reading, in partition: UInt64) {
    let known = self.reading(of: reading.statement, in: partition)
    guard [known?.beganAt, writes.get(partition)].allSatisfy({ ($0 ?? reading.beganAt) <= reading.beganAt }) else {
      return
    }
    var kept = remove(partition).filter { $0.statement != reading.statement }
    // Reads of single rows go first. They are many, and the next request repeats them.
    if kept.count == Self.maxReadingsPerPartition {
      kept.remove(at: kept.firstIndex { $0.statement.values.count > 1 } ?? 0)
    }
    if reading.bytes <= Self.maxReadingBytes { kept.append(reading) }
    bytes += Self.size(of: kept) - Self.size(of: readings.set(partition, kept)?.1 ?? [])
    while bytes > Self.maxBytes, let (_, evicted) = readings.removeOldest() { bytes -= Self.size(of: evicted) }
  }

  /// - Returns: the statements whose results are forgotten.
  mutating func noteWrite(to partition: UInt64, at time: Instant) -> [SimpleStatement] {
    writes.set(partition, time)
    return remove(partition).map(\.statement)
  }

  private mutating func remove(_ partition: UInt64) -> [Reading] {
    let removed = readings.remove(partition) ?? []
    bytes -= Self.size(of: removed)
    return removed
  }

  private static func size(of readings: [Reading]) -> Int { readings.reduce(0) { $0 + $1.bytes } }
}
