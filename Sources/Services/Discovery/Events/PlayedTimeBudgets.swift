// Drops events that state more played time than a playback can have had. It remembers what came through this node.

import Base
import Titles

struct PlayedTimeBudgets {
  private struct Budget {
    var usedMilliseconds: Int64 = 0
    var highestSequence: Int64 = 0
    /// Bit n says that the event n before the highest was counted. An older event that is sent again counts again here,
    /// but not in the reports.
    var counted: UInt64 = 0
  }

  /// About 12 MiB.
  private var budgets = BoundedCache<UUID, Budget>(capacity: 131_072)

  mutating func dropExcess(from batch: inout EventBatch, nowMilliseconds: Int64) {
    let limit = PlayedTime.limit(from: batch.beganMilliseconds, until: nowMilliseconds)
    var budget = budgets.get(batch.sessionID) ?? Budget()
    batch.events = batch.events.filter { event in
      guard event.kind == .heartbeat || event.kind == .stop else { return true }
      if event.sequence > budget.highestSequence {
        budget.counted <<= event.sequence - budget.highestSequence
        budget.highestSequence = event.sequence
      }
      let bit = UInt64(1) << (budget.highestSequence - event.sequence)
      guard budget.counted & bit == 0 else { return event.durationMilliseconds <= budget.usedMilliseconds }
      guard budget.usedMilliseconds + event.durationMilliseconds <= limit else { return false }
      budget.usedMilliseconds += event.durationMilliseconds
      budget.counted |= bit
      return true
    }
    budgets.set(batch.sessionID, budget)
  }
}
