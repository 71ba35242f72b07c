// The range deletions that cover a position which moves forward through a partition.

import Base
import Data

/// A deletion is dropped if another is as new and ends no earlier. So a queue's "all before x" deletions take one slot.
struct OpenRangeDeletions {
  /// Towards the last, they end earlier and are newer.
  private var ranges: [RangeDeletion] = []

  var count: Int { ranges.count }

  /// Moves to the range's start.
  mutating func add(_ range: RangeDeletion) {
    guard range.start.lexicographicallyPrecedes(range.end) else { return }
    move(to: range.start)
    let timestamp = range.deletion.timestampMicroseconds
    var index = ranges.partitionPoint { !$0.end.lexicographicallyPrecedes(range.end) }
    if index > 0, ranges[index - 1].deletion.hides(timestamp) { return }
    if index > 0, ranges[index - 1].end == range.end { index -= 1 }
    let superseded = ranges[index...].prefix { range.deletion.hides($0.deletion.timestampMicroseconds) }.indices
    ranges.replaceSubrange(superseded, with: [range])
  }

  /// Moves to the row, and returns the newest deletion that covers it.
  mutating func deletion(over clustering: [UInt8]) -> Deletion? {
    move(to: clustering)
    return ranges.last?.deletion
  }

  private mutating func move(to position: [UInt8]) {
    while let last = ranges.last, !position.lexicographicallyPrecedes(last.end) { ranges.removeLast() }
  }
}
