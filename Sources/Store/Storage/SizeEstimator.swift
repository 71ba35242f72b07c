// Estimates the partitions of a table without counting them. Tokens are hashes, so the mean distance between a few
// neighbouring partitions tells how many fit into a token range. File sizes play no part in the count, so compression,
// the memtable, partition width and overwritten rows do not distort it. A deleted partition counts until it is purged.
//
// The ranges are cut into slices, and the first partitions and the last token of each slice are read. A slice with few
// partitions is counted exactly, and tokens for which this node has no data add nothing.

import Base
import Data

/// What was read of one slice of a token range.
private struct SliceSample {
  var partitions = 0
  /// The token distance from the first sampled partition to the last sampled one.
  var sampledSpan = 0.0
  /// The token distance from the last sampled partition to the slice's last one; nil if all were sampled.
  var remainingSpan: Double?
  var firstPartitionBytes = 0

  var spacing: Double { max(1, sampledSpan / Double(max(1, partitions - 1))) }

  /// Whether chance explains the difference. It does not in a range that this node holds only in part.
  func agrees(with other: Double) -> Bool { partitions < 8 || (spacing < 8 * other && other < 8 * spacing) }

  func estimate(tableSpacing: Double) -> Double {
    Double(partitions) + (remainingSpan ?? 0) / (agrees(with: tableSpacing) ? tableSpacing : spacing)
  }
}

/// Loop-bound.
public struct SizeEstimator {
  /// Slices of all ranges together; each range has at least one. About 1,000 partitions give a standard error of 3%.
  private static let sampledSlices = 64
  private static let maxPartitionsPerSlice = 16
  /// Large rows end a slice's sample early, once it has `minPartitionsPerSlice`.
  private static let maxBytesPerSlice = 256 << 10
  private static let minPartitionsPerSlice = 3
  /// Entries that are read to measure a slice's first partition.
  private static let maxMeasuredEntries = 128
  /// Entries of any other partition that are stepped over before seeking to the next partition.
  private static let maxSkippedEntries = 4

  private let store: Store

  public init(_ store: Store) { self.store = store }

  /// One for each range; exact for a small table. The mean size is that of the whole sample.
  public func estimates(
    incarnation: UInt32, _ ranges: [TokenRange]
  ) throws(StorageFailure) -> [SizeEstimate] {
    var iterator = try store.database.iterator(fillCache: false)
    var samples: [[SliceSample]] = []
    for range in ranges {
      var own: [SliceSample] = []
      for slice in Self.slices(of: range, count: max(1, Self.sampledSlices / ranges.count)) {
        let sample = try sample(slice, incarnation: incarnation, &iterator)
        if sample.partitions > 0 { own.append(sample) }
      }
      samples.append(own)
    }
    try iterator.check()
    let all = samples.flatMap(\.self)
    let spacing = Self.meanSpacing(all)
    let meanBytes = Int64(all.reduce(0) { $0 + $1.firstPartitionBytes } / max(1, all.count))
    return samples.map { own in
      let partitions = own.reduce(0) { $0 + $1.estimate(tableSpacing: spacing) }
      return SizeEstimate(
        partitions: Int64(exactly: partitions.rounded()) ?? .max, meanPartitionBytes: own.isEmpty ? 0 : meanBytes)
    }
  }

  private static func slices(of range: TokenRange, count: Int) -> [TokenRange] {
    let step = Token(UInt64(bitPattern: range.last &- range.first) / UInt64(max(2, count)))
    guard count > 1, step > 0 else { return [range] }
    return (0..<count).map { index in
      let first = range.first &+ step &* Token(index)
      return TokenRange(first: first, last: index == count - 1 ? range.last : first + (step - 1))
    }
  }

  /// The mean token distance between neighbouring partitions, over the slices that agree with the median one.
  private static func meanSpacing(_ samples: [SliceSample]) -> Double {
    let partial = samples.filter { $0.remainingSpan != nil }
    guard !partial.isEmpty else { return 1 }
    let median = partial.map(\.spacing).sorted()[partial.count / 2]
    let typical = partial.filter { $0.agrees(with: median) }
    let distances = typical.reduce(0) { $0 + $1.partitions - 1 }
    return max(1, typical.reduce(0) { $0 + $1.sampledSpan } / Double(distances))
  }

  private static func distance(from first: Token, to last: Token) -> Double {
    Double(UInt64(bitPattern: last &- first))
  }

  private func sample(
    _ slice: TokenRange, incarnation: UInt32, _ iterator: inout DatabaseIterator
  ) throws(StorageFailure) -> SliceSample {
    var start: [UInt8] = []
    StorageKey.appendToken(incarnation: incarnation, slice.first, to: &start)
    var last: [UInt8] = []
    StorageKey.appendToken(incarnation: incarnation, slice.last, to: &last)
    let end = StorageKey.successor(of: last) ?? [0xFF]
    var sample = SliceSample()
    var firstToken = slice.first
    var token = slice.first
    var readBytes = 0
    try iterator.seek(start)
    while iterator.isValid, iterator.compareKey(end) < 0 {
      let isLong = readBytes >= Self.maxBytesPerSlice && sample.partitions >= Self.minPartitionsPerSlice
      if isLong || sample.partitions == Self.maxPartitionsPerSlice {
        try iterator.seekBefore(end)
        let lastToken = iterator.isValid ? try StorageKey.decodePartition(iterator.key).key.token : token
        sample.remainingSpan = Self.distance(from: token, to: max(token, lastToken))
        break
      }
      let (key, prefixBytes) = try StorageKey.decodePartition(iterator.key)
      let prefix = iterator.key(from: 0, to: prefixBytes)
      token = key.token
      if sample.partitions == 0 {
        firstToken = token
        let size = try Self.skip(prefix, maxEntries: Self.maxMeasuredEntries, &iterator, &readBytes)
        let fileBytes = size.isWhole ? 0 : store.approximateBytes(incarnation: incarnation, key: key)
        sample.firstPartitionBytes = max(size.bytes, Int(clamping: fileBytes))
      } else {
        _ = try Self.skip(prefix, maxEntries: Self.maxSkippedEntries, &iterator, &readBytes)
      }
      sample.partitions += 1
    }
    sample.sampledSpan = Self.distance(from: firstToken, to: token)
    return sample
  }

  /// Moves the iterator from a partition's first entry to the next partition.
  /// - Returns: the bytes of the newest version of each row that was read, and whether those were all its rows.
  private static func skip(
    _ prefix: [UInt8], maxEntries: Int, _ iterator: inout DatabaseIterator, _ readBytes: inout Int
  ) throws(StorageFailure) -> (bytes: Int, isWhole: Bool) {
    var bytes = 0
    var row: [UInt8] = []
    for _ in 0..<maxEntries {
      let entryBytes = iterator.keyCount + iterator.valueCount
      let rowEnd = iterator.keyCount - StorageKey.sequenceBytes
      if iterator.compareKey(from: 0, to: rowEnd, row) != 0 {
        row = iterator.key(from: 0, to: rowEnd)
        bytes += entryBytes
      }
      readBytes += entryBytes
      try iterator.next()
      guard iterator.isValid, iterator.keyHasPrefix(prefix) else { return (bytes, true) }
      if readBytes >= maxBytesPerSlice { break }
    }
    try iterator.seek(StorageKey.successor(of: prefix) ?? [0xFF])
    return (bytes, false)
  }
}
