// What `--merge` cannot do. It writes the old rows with their old write times, so whatever is newer wins.

import Archive
import Data
import Restoring

/// Loop-bound.
struct MergeCheck {
  let copy: TableCopy
  let plan: RestorePlan

  /// - Parameter isNewest: whether the plan is for the cluster's newest second.
  /// - Throws: if the merge could only do harm.
  func notes(isNewest: Bool, nowSeconds: Int64) throws(BackupFailure) -> [String] {
    let table = copy.destination
    let name = TableName(table)
    let wasEmptied = copy.source.id != table.id || copy.source.incarnation != table.incarnation
    if isNewest, !wasEmptied, plan.seconds > plan.base.seconds {
      throw BackupFailure("the newest state of \(name) is the table itself: give --at a time before the rows were lost")
    }
    var notes: [String] = []
    if nowSeconds - plan.base.beganSeconds > table.options.gcGraceSeconds {
      let cause = "backup is older than the gc_grace_seconds of \(name), so tombstones may have been purged since"
      guard wasEmptied else {
        throw BackupFailure(
          "the \(cause), and deleted rows would come back. Restore under a new name with --as, or raise"
            + " gc_grace_seconds to accept that")
      }
      notes.append("The \(cause). Rows that were deleted after the backup may be back.")
    }
    if table.isCounter {
      notes.append(
        "A counter that has changed since the backup keeps its newer value, without the old total. To add the totals,"
          + " restore the table under a new name with --as.")
    }
    for dropped in table.droppedColumns where !copy.source.droppedColumns.contains(dropped) {
      guard copy.source.column(named: dropped.column.name) != nil else { continue }
      notes.append(
        "Column \(dropped.column.name) was dropped and added again, so its old values stay deleted. To get them,"
          + " restore the table under a new name with --as.")
    }
    return notes
  }
}
