// One answer in the row cache, and how a write changes it. It must stay exactly what a read of the store would give.

import Base
import Data

struct CachedAnswer {
  /// The part of a command that decides its answer, within one partition.
  struct Shape {
    var ranges: [ClusteringRange]
    var isReversed: Bool
    var wantsStatics: Bool
    var rowLimit: Int
    var rowLimitPerPartition: Int
    var columns: [UInt16]?

    init(_ command: ReadCommand) {
      ranges = command.ranges == ClusteringRange.whole ? ClusteringRange.whole : command.ranges
      isReversed = command.isReversed
      wantsStatics = command.wantsStatics
      rowLimit = command.rowLimit
      rowLimitPerPartition = command.rowLimitPerPartition
      columns = command.columns
    }

    func matches(_ command: ReadCommand) -> Bool {
      rowLimit == command.rowLimit && rowLimitPerPartition == command.rowLimitPerPartition
        && isReversed == command.isReversed && wantsStatics == command.wantsStatics && ranges == command.ranges
        && columns == command.columns
    }
  }

  /// What an answer and each entry in it take beside their bytes.
  private static let overheadBytes = 288
  private static let entryOverheadBytes = 96
  /// Then the answer is dropped, so that a read merges the versions that have piled up.
  static let maxUpdates = 64

  let shape: Shape
  private(set) var response: ReadResponse
  /// The size of its key, clusterings and values.
  private(set) var bytes: Int
  private var entryCount: Int
  private var updatesLeft: Int
  /// If set, it answers only the commands of this `cachePeriod`.
  var period: Int32?

  /// - Parameter isPlain: the read has met only whole, live rows, and did not end by size.
  init(_ command: ReadCommand, _ response: ReadResponse, bytes: Int, isPlain: Bool) {
    shape = Shape(command)
    self.response = response
    self.bytes = bytes
    entryCount = response.partitions.first?.entries.count ?? 0
    updatesLeft = isPlain && command.ranges.count == 1 && command.rowLimit > 0 ? Self.maxUpdates : 0
  }

  func answers(_ command: ReadCommand) -> Bool {
    shape.matches(command) && (period == nil || period == command.cachePeriod)
  }

  var costBytes: Int { bytes + Self.overheadBytes + entryCount * Self.entryOverheadBytes }

  /// - Returns: false if the answer has to be dropped instead.
  mutating func update(with change: Partition, _ limits: ReadCache.Limits) -> Bool {
    guard updatesLeft > 0 else { return false }
    updatesLeft -= 1
    for entry in change.entries {
      guard entry.kind == .row else { return false }
      guard shape.ranges[0].contains(entry.clustering) else { continue }
      guard add(entry, to: change.key, limits) else { return false }
    }
    return costBytes < limits.maxResponseBytes
  }

  private mutating func add(_ entry: Entry, to key: PartitionKey, _ limits: ReadCache.Limits) -> Bool {
    let count = entryCount
    // A table without clustering columns has one row in a partition.
    let isFirst = count == 0 || entry.clustering.isEmpty
    let place = isFirst ? 0 : Self.place(of: entry.clustering, in: response.partitions[0].entries)
    if place < count, response.partitions[0].entries[place].clustering == entry.clustering {
      let old = response.partitions[0].entries[place].value
      guard let new = Self.merged(entry.value, old), isWhole(new, limits) else { return false }
      response.partitions[0].entries[place].value = new
      bytes += new.count - old.count
      return true
    }
    // Beyond the answer's end.
    if response.hasMore, place == (shape.isReversed ? 0 : count) { return true }
    guard Self.isPlain(entry.value), isWhole(entry.value, limits) else { return false }
    if count == 0 { response.partitions = [Partition(key: key, entries: [])] }
    response.partitions[0].entries.insert(entry, at: place)
    bytes += entry.byteCount
    if count == min(shape.rowLimit, shape.rowLimitPerPartition) {
      bytes -= response.partitions[0].entries.remove(at: shape.isReversed ? 0 : count).byteCount
      response.hasMore = true
    } else {
      entryCount += 1
    }
    return true
  }

  /// Whether a read would leave all its columns in.
  private func isWhole(_ row: [UInt8], _ limits: ReadCache.Limits) -> Bool {
    shape.columns == nil || row.count < limits.minShortenedBytes
  }

  private static func isPlain(_ row: [UInt8]) -> Bool {
    EntryCodec.deletionTimes(row).earliest == .max && EntryCodec.isPlainlyLive(row)
  }

  private static func merged(_ new: [UInt8], _ old: [UInt8]) -> [UInt8]? {
    if EntryCodec.supersedes(new, old) { return new }
    guard EntryCodec.deletionTimes(new).earliest == .max, let newRow = try? EntryCodec.decodeRow(new),
      let oldRow = try? EntryCodec.decodeRow(old)
    else { return nil }
    return EntryCodec.encode(newRow.merged(with: oldRow))
  }

  /// The first entry that does not sort before the clustering.
  private static func place(of clustering: [UInt8], in entries: [Entry]) -> Int {
    var low = 0
    var high = entries.count
    while low < high {
      let middle = (low + high) / 2
      if entries[middle].clustering.lexicographicallyPrecedes(clustering) { low = middle + 1 } else { high = middle }
    }
    return low
  }
}

extension ReadCommand {
  /// Changes every four seconds.
  var cachePeriod: Int32 { Int32(truncatingIfNeeded: nowInSeconds / 4) }
}
