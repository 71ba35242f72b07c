// Removes the values of dropped columns. Cells that are newer than the drop stay: they show if the column comes back.

import Base

extension Row {
  public mutating func removeValues(of dropped: [DroppedColumn]) {
    spans.removeAll { cell in
      dropped.contains { $0.column.id == cell.column && cell.timestampMicroseconds <= $0.timestampMicroseconds }
    }
  }
}

extension Partition {
  /// It may have no entries afterwards.
  public func withoutValues(of dropped: [DroppedColumn]) throws(DecodeError) -> Partition {
    dropped.isEmpty ? self : try changingRows { $0.removeValues(of: dropped) }
  }

  /// Rows that become empty are left out.
  public func changingRows(_ change: (inout Row) -> Void) throws(DecodeError) -> Partition {
    var changed: [Entry] = []
    for var entry in entries {
      if entry.kind == .row || entry.kind == .staticRow {
        var row = try entry.row()
        change(&row)
        if row.isEmpty { continue }
        entry.value = EntryCodec.encode(row)
      }
      changed.append(entry)
    }
    return Partition(key: key, entries: changed)
  }
}
