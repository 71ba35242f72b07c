// What `--merge` cannot do. It writes the old rows with their old write times, so whatever is newer wins.

import Data
import Web

public struct MergeCheck {
  public let copy: TableCopy

  public init(_ copy: TableCopy) { self.copy = copy }

  /// - Throws: unless old rows of the source may be written to the destination.
  public static func check(source: TableName, destination: TableName) throws(RestoreRefusal) {
    guard destination == source else {
      throw RestoreRefusal(
        "the deletions of \(source) would remove rows of \(destination): give --as or --merge, not both")
    }
    let keyspace = destination.keyspace
    guard !ServiceTable.keyspaces.contains(keyspace) || keyspace == ServiceTable.mainKeyspace else {
      throw RestoreRefusal(
        "old rows in \(destination) could repeat a payment or revive a session: restore it under a new name with --as,"
          + " or restore the whole cluster")
    }
  }

  /// Whether the table was dropped or truncated since.
  public var wasEmptied: Bool {
    copy.source.id != copy.destination.id || copy.source.incarnation != copy.destination.incarnation
  }

  /// - Parameter origin: "backup" or "snapshot".
  /// - Throws: if the merge could only do harm.
  public func notes(from origin: String, ageSeconds: Int64) throws(RestoreRefusal) -> [String] {
    let table = copy.destination
    let name = TableName(table)
    var notes: [String] = []
    if ageSeconds > table.options.gcGraceSeconds {
      let cause = "\(origin) is older than the gc_grace_seconds of \(name), so tombstones may have been purged since"
      guard wasEmptied else {
        throw RestoreRefusal(
          "the \(cause), and deleted rows would come back. Restore under a new name with --as, or raise"
            + " gc_grace_seconds to accept that")
      }
      notes.append("The \(cause). Rows that were deleted after the \(origin) may be back.")
    }
    if table.isCounter {
      notes.append(
        "A counter that has changed since the \(origin) keeps its newer value, without the old total. To add the"
          + " totals, restore the table under a new name with --as.")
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
