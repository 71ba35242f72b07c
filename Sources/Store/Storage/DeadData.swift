// The dead data that one read has met. Where there is much, the store compacts it, or asks for a repair so that it can.

import Base
import Data

struct DeadData {
  /// Tombstones and dead rows of any age.
  private(set) var count = 0
  /// Entries that compaction can remove or shrink now, and the first and the last of them in the order of reading.
  private(set) var removable = 0
  private(set) var first: ReadCursor?
  private(set) var last: ReadCursor?
  /// Tombstones that are older than the table's grace, and the tokens among which they lie.
  private(set) var overdue = 0
  private(set) var overdueTokens: TokenRange?
  /// See `DeletionTimes`.
  private(set) var mortalElements = 0

  /// An entry that is not in the answer. Without a clustering it is a partition or range deletion.
  mutating func noteRemovable(_ place: ReadCursor) {
    count += 1
    noteStripped(place)
  }

  /// A row that is in the answer without some of its cells or values.
  /// - Parameter cells: how many were dropped whole.
  mutating func noteStripped(_ place: ReadCursor, cells: Int = 0) {
    removable += max(1, cells)
    if first == nil { first = place }
    last = place
  }

  mutating func noteTombstone(at token: Token, isOverdue: Bool) {
    count += 1
    if isOverdue { noteOverdue(1, at: token) }
  }

  /// The dead elements of a row's collections weigh as much as dead rows.
  mutating func noteElements(_ times: DeletionTimes, at token: Token) {
    mortalElements += times.mortalElements
    if times.overdueElements > 0 { noteOverdue(times.overdueElements, at: token) }
  }

  private mutating func noteOverdue(_ tombstones: Int, at token: Token) {
    overdue += tombstones
    overdueTokens = TokenRange(first: overdueTokens?.first ?? token, last: token)
  }
}
