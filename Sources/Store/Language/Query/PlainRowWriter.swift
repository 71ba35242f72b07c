// Copies stored rows straight into a result, for a SELECT that only names columns. It makes no cell and no array for a
// row. Dead rows, and those with deletions or collections, are left to `RowLayout` and `RowOutput`.

import Base
import CQL
import Data

/// Immutable, and shared by all executions of a statement.
struct PlainRowWriter: Sendable {
  struct Written {
    var rows = 0
    /// Tombstones and expired cells in those rows.
    var deadCells = 0
  }

  private enum Source {
    case partitionKey(position: Int)
    case clustering(position: Int)
    case cell(slot: Int)
  }

  private let sources: [Source]
  private let clustering: [Column]
  private let slotOfColumn: [Int32]
  private let slotCount: Int

  /// Nil if the statement does more with a row than show its columns.
  init?(_ select: BoundSelect, slotOfColumn: [Int32]) {
    guard let slots = select.plainSlots, !select.isJSON, !select.isAggregate, !select.isSorted, !select.isDistinct,
      !select.table.hidesCells, select.fetched.allSatisfy({ $0.kind != .static && !$0.type.isMultiCell })
    else { return nil }
    sources = slots.map { slot in
      switch select.fetched[slot].kind {
      case .partitionKey: .partitionKey(position: select.fetched[slot].position)
      case .clustering: .clustering(position: select.fetched[slot].position)
      case .static, .regular: .cell(slot: slot)
      }
    }
    clustering = select.table.clustering
    slotCount = select.fetched.count
    self.slotOfColumn = slotOfColumn
  }

  /// Writes entries from the first on, until one is no plain row or a limit is reached.
  /// - Parameter maxBytes: no row is begun once the result is larger.
  func write(
    _ entries: [Entry], keyValues: [[UInt8]], nowInSeconds: Int64, maxRows: Int, maxBytes: Int,
    to rows: inout ResultRows
  ) throws(DecodeError) -> Written {
    var values = [Range<Int>?](repeating: nil, count: slotCount)
    var count = 0
    var deadCells = 0
    let expected = min(entries.count, maxRows) * ((entries.first?.byteCount ?? 0) + 4 * sources.count)
    if rows.cells.isEmpty { rows.cells.reserve(min(expected, 64 << 10)) }
    while count < min(entries.count, maxRows), rows.cells.count <= maxBytes, entries[count].kind == .row {
      let row = entries[count].value
      guard let dead = try EntryCodec.locateValues(in: row, slots: slotOfColumn, nowInSeconds: nowInSeconds, &values)
      else { break }
      deadCells += dead
      for source in sources {
        switch source {
        case .partitionKey(let position):
          rows.cells.int32(Int32(clamping: keyValues[position].count))
          rows.cells.append(keyValues[position])
        case .clustering(let position):
          try ClusteringCodec.write(position, of: entries[count].clustering, columns: clustering, to: &rows.cells)
        case .cell(let slot):
          rows.cells.int32(values[slot].map { Int32(clamping: $0.count) } ?? -1)
          if let place = values[slot] { rows.cells.append(row, place) }
        }
      }
      for slot in values.indices { values[slot] = nil }
      count += 1
    }
    rows.rowCount += count
    return Written(rows: count, deadCells: deadCells)
  }
}
