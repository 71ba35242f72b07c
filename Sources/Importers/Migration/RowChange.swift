// What is written here so that a row is as it is there, as statements. All of them may be done twice: each cell is
// written or deleted with a time of its own, so the newest write wins, whoever made it and whenever it comes.
// Counters are the exception: an increment that was made twice is put right by the next comparison.

import Base
import Data
import Frames

enum RowChange: Equatable {
  /// All of a row that is not here.
  case whole(MovedRow)
  /// Only these cells of it.
  case cells(MovedRow)
  /// Each at the time at which it was written: what is newer stays.
  case deleteCells(MovedRow)
  case deleteRow(MovedRow, atMicroseconds: Int64)

  struct Statement: Equatable {
    var kind: TableStatement
    var values: [BoundValue]
  }

  /// - Parameters:
  ///   - nowSeconds: what the node is told with them; times to live count from there.
  ///   - markerMicroseconds: when a row without cells was written, which CQL does not tell.
  func statements(_ table: MovedTable, nowSeconds: Int64, markerMicroseconds: Int64) -> [Statement] {
    let builder = StatementBuilder(table: table, nowSeconds: nowSeconds)
    switch self {
    case .whole(let row):
      guard let row = row.left(at: nowSeconds) else { return [] }
      return row.isStatic || table.hasCounters
        ? builder.updates(row, row.cells) : builder.inserts(row, markerMicroseconds)
    case .cells(let row): return builder.updates(row, row.left(at: nowSeconds)?.cells ?? [])
    case .deleteCells(let row): return row.cells.map { builder.delete($0, of: row) }
    case .deleteRow(let row, let time):
      return [Statement(kind: .deleteRow, values: builder.using(time) + builder.keys(row))]
    }
  }
}

extension RowChange {
  /// What is to be written when the statements are: elements of a list that end sooner than its last one. They must be
  /// there, since CQL finds them by their place.
  func followUps(_ table: MovedTable, nowSeconds: Int64) -> [Statement] {
    switch self {
    case .whole(let row), .cells(let row):
      let mixed = row.cells.filter { !$0.elementEnds.isEmpty }.compactMap { $0.left(at: nowSeconds) }
      let builder = StatementBuilder(table: table, nowSeconds: nowSeconds)
      return mixed.flatMap { builder.elements($0, of: row) }
    case .deleteCells, .deleteRow: return []
    }
  }
}

private struct StatementBuilder {
  /// Cells that one statement can write.
  struct Times: Hashable {
    var writtenMicroseconds: Int64
    var endSeconds: Int64

    init(writtenMicroseconds: Int64, endSeconds: Int64) {
      self.writtenMicroseconds = writtenMicroseconds
      self.endSeconds = endSeconds
    }

    init(_ cell: MovedCell) {
      self.init(writtenMicroseconds: cell.writtenMicroseconds, endSeconds: cell.endSeconds)
    }

    /// Whether a row should rather live by the others: as long as any of its cells, and no newer than it must be.
    func isWeaker(than other: Times) -> Bool {
      if endSeconds == other.endSeconds { return writtenMicroseconds > other.writtenMicroseconds }
      return other.endSeconds == 0 || (endSeconds > 0 && endSeconds < other.endSeconds)
    }
  }

  let table: MovedTable
  let nowSeconds: Int64

  func keys(_ row: MovedRow) -> [BoundValue] { row.key.map { .bytes($0) } }

  func using(_ microseconds: Int64) -> [BoundValue] { table.hasCounters ? [] : [.bytes(Values.bigint(microseconds))] }

  private func using(_ times: Times) -> [BoundValue] {
    if table.hasCounters { return [] }
    let left = times.endSeconds == 0 ? 0 : times.endSeconds - nowSeconds
    return [.bytes(Values.bigint(times.writtenMicroseconds)), .bytes(Values.int(Int32(clamping: left)))]
  }

  private func groups(_ cells: [MovedCell]) -> [(times: Times, cells: [MovedCell])] {
    var groups: [(times: Times, cells: [MovedCell])] = []
    for cell in cells {
      let times = Times(cell)
      if let index = groups.firstIndex(where: { $0.times == times }) {
        groups[index].cells.append(cell)
      } else {
        groups.append((times, [cell]))
      }
    }
    return groups
  }

  /// A value for each column that the statement names; unset where it has no cell.
  private func values(_ cells: [MovedCell], isStatic: Bool) -> [BoundValue] {
    let places = table.places(isStatic: isStatic)
    var values = [BoundValue](repeating: .unset, count: places.count)
    var elements: [Int: [[UInt8]]] = [:]
    for cell in cells {
      if let element = cell.element {
        let isMap = table.valueColumns[cell.column].shape == .map
        elements[cell.column, default: []] += isMap ? [element, cell.value] : [element]
      } else {
        values[cell.column - places.lowerBound] = .bytes(cell.value)
      }
    }
    for (column, parts) in elements {
      let isMap = table.valueColumns[column].shape == .map
      values[column - places.lowerBound] = .bytes(isMap ? Values.map(alternating: parts) : Values.collection(parts))
    }
    return values
  }

  func updates(_ row: MovedRow, _ cells: [MovedCell]) -> [RowChange.Statement] {
    groups(cells).map { group in
      RowChange.Statement(
        kind: .update(isStatic: row.isStatic),
        values: using(group.times) + values(group.cells, isStatic: row.isStatic) + keys(row))
    }
  }

  /// The row lives by itself as long as its longest-lived cell, as it does where it was inserted in one go.
  func inserts(_ row: MovedRow, _ markerMicroseconds: Int64) -> [RowChange.Statement] {
    let all = groups(row.cells).map(\.times)
    let strongest = all.dropFirst().reduce(all.first) { best, times in
      best.map { $0.isWeaker(than: times) ? times : $0 }
    }
    let times = strongest ?? Times(writtenMicroseconds: markerMicroseconds, endSeconds: 0)
    // INSERT replaces a set or a map, which must not hide older elements that are written beside it.
    let (rest, own) = row.cells.reduce(into: ([MovedCell](), [MovedCell]())) { parts, cell in
      let isOwn = Times(cell) == times && (all.count == 1 || cell.element == nil)
      if isOwn, table.valueColumns[cell.column].field == nil { parts.1.append(cell) } else { parts.0.append(cell) }
    }
    let columns = table.valueColumns[table.places(isStatic: false)]
    let inserted = zip(columns, values(own, isStatic: false)).filter { $0.0.field == nil }.map(\.1)
    let insert = RowChange.Statement(kind: .insert, values: keys(row) + inserted + using(times))
    return [insert] + updates(row, rest)
  }

  /// A little newer than the list, so that they take the place of what was written with it.
  func elements(_ cell: MovedCell, of row: MovedRow) -> [RowChange.Statement] {
    let parts = (try? Values.elements(cell.value)) ?? []
    return zip(parts, cell.elementEnds).enumerated().compactMap { index, element in
      guard let value = element.0, element.1 != cell.endSeconds else { return nil }
      let times = Times(writtenMicroseconds: cell.writtenMicroseconds + 1, endSeconds: element.1)
      return RowChange.Statement(
        kind: .setElement(column: cell.column),
        values: using(times) + [.bytes(Values.int(Int32(clamping: index))), .bytes(value)] + keys(row))
    }
  }

  func delete(_ cell: MovedCell, of row: MovedRow) -> RowChange.Statement {
    let element = cell.element.map { [BoundValue.bytes($0)] } ?? []
    return RowChange.Statement(
      kind: .delete(column: cell.column),
      values: element + using(cell.writtenMicroseconds) + keys(row))
  }
}
