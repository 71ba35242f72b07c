// A result as services read it: rows, and values by the names of their columns.

import Base
import Data

/// Rows of one page.
public struct Rows: RandomAccessCollection, Sendable {
  public let columns: ResultColumns
  let cells: ResultRowCells
  public let count: Int
  /// To be handed in again for the rows behind these; nil when there are none.
  public let pagingState: [UInt8]?

  public var startIndex: Int { 0 }
  public var endIndex: Int { count }

  public subscript(position: Int) -> ResultRow {
    precondition(indices.contains(position), "row \(position) of \(count)")
    return ResultRow(columns: columns, cells: cells, firstCell: position * columns.count)
  }

  public static let none = Rows(columns: .none, values: [], count: 0, pagingState: nil)

  /// - Parameter values: each row's, one after the other.
  public init(columns: ResultColumns, values: [[UInt8]?], count: Int, pagingState: [UInt8]?) {
    var writer = ByteWriter()
    for value in values {
      writer.int32(value.map { Int32(clamping: $0.count) } ?? -1)
      writer.append(value ?? [])
    }
    self.init(columns: columns, cells: writer.take(), count: count, pagingState: pagingState)
  }

  /// - Parameter cells: each row's values one after the other, as the native protocol writes them.
  public init(columns: ResultColumns, cells: [UInt8], count: Int, pagingState: [UInt8]?) {
    self.columns = columns
    self.cells = ResultRowCells(cells, count: count * columns.count)
    self.count = count
    self.pagingState = pagingState
  }

  /// Rows made by hand, for tests of services.
  public init(columns: [ResultColumn], rows: [[CQLValue]]) throws(QueryFailure) {
    var values: [[UInt8]?] = []
    for row in rows {
      precondition(row.count == columns.count, "a row of \(row.count) values for \(columns.count) columns")
      for (value, column) in zip(row, columns) {
        if case .bytes(let bytes) = try value.bound(as: column.type) {
          values.append(bytes)
        } else {
          values.append(nil)
        }
      }
    }
    self.init(columns: ResultColumns(columns), values: values, count: rows.count, pagingState: nil)
  }
}

/// One row; values by name, see RowValue.swift.
public struct ResultRow: Sendable {
  public let columns: ResultColumns
  fileprivate let cells: ResultRowCells
  fileprivate let firstCell: Int

  /// The serialized value; nil where the column is null.
  public func value(at index: Int) -> [UInt8]? { cells.value(at: firstCell + index) }
}
