// Sums the attempts of one partition, from its rows.

import Titles
import World

struct PartitionCount: Sendable {
  /// An account's further app versions and errors in the partition count as `other`.
  private static let maxTextsPerAccount = 16

  let nowMilliseconds: Int64
  private var sums = AttemptSums()
  private var open: Attempt?
  private var texts: [Int: Set<String>] = [:]

  init(nowMilliseconds: Int64) { self.nowMilliseconds = nowMilliseconds }

  mutating func add(_ rows: [AttemptRow]) {
    var complete: [Attempt] = []
    Attempt.gather(rows, open: &open) { complete.append($0) }
    for attempt in complete { add(attempt) }
    sums.limit()
  }

  mutating func finish() -> AttemptSums {
    if let last = open.take() { add(last) }
    return sums
  }

  private mutating func add(_ attempt: Attempt) {
    let record = attempt.record(atMilliseconds: nowMilliseconds)
    let account = attempt.account ?? 0
    var slice = record.slice
    for dimension in [AttemptDimension.appVersion, .error] where !slice[dimension].isEmpty {
      if texts[account, default: []].count < Self.maxTextsPerAccount {
        texts[account, default: []].insert(slice[dimension])
      } else if texts[account]?.contains(slice[dimension]) != true {
        slice[dimension] = AttemptSlice.other
      }
    }
    let counts = AttemptCounts(record)
    sums.add(counts, to: slice)
    sums.accounts.add(counts, of: account, atMilliseconds: TimeUUIDs.milliseconds(of: attempt.id) ?? 0)
  }
}
