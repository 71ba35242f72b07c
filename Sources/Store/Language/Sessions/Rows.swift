// A result as services read it: rows, and values by the names of their columns.

import Base
import Data

/// Rows of one page.
public struct Rows: RandomAccessCollection, Sendable {
  public let columns: ResultColumns
  /// Each row's values one after the other.
  private let values: [[UInt8]?]
  public let count: Int
  /// To be handed in again for the rows behind these; nil when there are none.
  public let pagingState: [UInt8]?

  public var startIndex: Int { 0 }
  public var endIndex: Int { count }

  public subscript(position: Int) -> ResultRow {
    let start = position * columns.count
    return ResultRow(columns: columns, values: values[start..<(start + columns.count)])
  }

  public static let none = Rows(columns: .none, values: [], count: 0, pagingState: nil)

  /// - Parameter values: each row's, one after the other.
  public init(columns: ResultColumns, values: [[UInt8]?], count: Int, pagingState: [UInt8]?) {
    self.columns = columns
    self.values = values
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
  private let values: ArraySlice<[UInt8]?>

  init(columns: ResultColumns, values: ArraySlice<[UInt8]?>) {
    self.columns = columns
    self.values = values
  }

  /// The serialized value; nil where the column is null.
  public func value(at index: Int) -> [UInt8]? { values[values.startIndex + index] }
}
