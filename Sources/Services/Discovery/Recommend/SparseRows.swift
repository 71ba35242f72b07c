// Rows of which most values are zero: who watched what, and which titles speak for which others.

/// For each row the columns that hold something, ascending, and their values.
struct SparseRows: Equatable, Sendable {
  /// Where each row begins in `columns` and `values`, and the end of the last.
  private(set) var starts: [UInt32] = [0]
  private(set) var columns: [UInt32] = []
  private(set) var values: [Float] = []
  let columnCount: Int

  init(columnCount: Int) { self.columnCount = columnCount }

  /// Square.
  init(emptyRows count: Int) {
    columnCount = count
    starts = Array(repeating: 0, count: count + 1)
  }

  var count: Int { starts.count - 1 }
  var indicesOfRows: Range<Int> { 0..<count }

  /// Where a row stands in `columns` and `values`.
  @inline(__always)
  subscript(row: Int) -> Range<Int> { Int(starts[row])..<Int(starts[row + 1]) }

  /// Goes on with the row at the end.
  mutating func append(_ value: Float, at column: Int) {
    columns.append(UInt32(column))
    values.append(value)
  }

  mutating func endRow() { starts.append(UInt32(columns.count)) }

  /// The product of a row and a vector that has a value for each column.
  @inline(__always)
  func product(ofRow row: Int, with vector: (Int) -> Float) -> Float {
    let columns = columns.span.extracting(self[row])
    let values = values.span.extracting(self[row])
    var sum: Float = 0
    for index in columns.indices { sum += values[index] * vector(Int(columns[index])) }
    return sum
  }

  /// Zero where nothing is stored.
  func value(row: Int, column: Int) -> Float {
    self[row].first { columns[$0] == column }.map { values[$0] } ?? 0
  }

  /// Columns as rows.
  func transposed() -> SparseRows {
    var result = SparseRows(columnCount: count)
    result.starts = [UInt32](repeating: 0, count: columnCount + 1)
    for column in columns { result.starts[Int(column) + 1] += 1 }
    for column in 0..<columnCount { result.starts[column + 1] += result.starts[column] }
    result.columns = [UInt32](repeating: 0, count: columns.count)
    result.values = [Float](repeating: 0, count: columns.count)
    var next = result.starts
    for row in 0..<count {
      for index in self[row] {
        let place = Int(next[Int(columns[index])])
        next[Int(columns[index])] += 1
        result.columns[place] = UInt32(row)
        result.values[place] = values[index]
      }
    }
    return result
  }

  /// The same rows with some of the columns only, numbered by their places among these.
  func selecting(_ chosen: [Int]) -> SparseRows {
    var places = [Int?](repeating: nil, count: columnCount)
    for (place, column) in chosen.enumerated() { places[column] = place }
    var result = SparseRows(columnCount: chosen.count)
    for row in 0..<count {
      let found = self[row].compactMap { index in places[Int(columns[index])].map { ($0, values[index]) } }
      for (place, value) in found.sorted(by: { $0.0 < $1.0 }) { result.append(value, at: place) }
      result.endRow()
    }
    return result
  }
}
