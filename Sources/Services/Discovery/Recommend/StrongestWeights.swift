/// The largest values of each row, whatever their signs. They come in any order, and there may be many more than there
/// is memory for.
struct StrongestWeights {
  /// How many of a row are kept.
  let kept: Int
  private let columnCount: Int
  /// For each row room for twice as many; when that is full the smaller half is forgotten.
  private var columns: [UInt32]
  private var values: [Float]
  private var counts: [Int]
  /// What is no larger than this has no chance in its row.
  private var floors: [Float]

  init(rows: Int, columnCount: Int, kept: Int) {
    self.kept = max(1, min(kept, columnCount))
    self.columnCount = columnCount
    columns = [UInt32](repeating: 0, count: rows * 2 * self.kept)
    values = [Float](repeating: 0, count: columns.count)
    counts = [Int](repeating: 0, count: rows)
    floors = [Float](repeating: 0, count: rows)
  }

  /// Each column comes at most once in a row.
  @inline(__always)
  mutating func offer(_ value: Float, row: Int, column: Int) {
    guard abs(value) > floors[row] else { return }
    let place = row * 2 * kept + counts[row]
    columns[place] = UInt32(column)
    values[place] = value
    counts[row] += 1
    if counts[row] == 2 * kept { forget(in: row) }
  }

  /// The strongest of a row, the first column first among equals.
  private func strongest(of row: Int) -> ArraySlice<(column: UInt32, value: Float)> {
    let range = row * 2 * kept..<row * 2 * kept + counts[row]
    return range.map { (column: columns[$0], value: values[$0]) }.sorted { a, b in
      abs(a.value) == abs(b.value) ? a.column < b.column : abs(a.value) > abs(b.value)
    }.prefix(kept)
  }

  private mutating func forget(in row: Int) {
    for (index, one) in strongest(of: row).enumerated() {
      columns[row * 2 * kept + index] = one.column
      values[row * 2 * kept + index] = one.value
      floors[row] = abs(one.value)
    }
    counts[row] = kept
  }

  /// All rows, each value times its row's scale.
  func finish(scales: [Float]) -> SparseRows {
    var rows = SparseRows(columnCount: columnCount)
    for row in counts.indices {
      for (column, value) in strongest(of: row).sorted(by: { $0.column < $1.column }) {
        rows.append(value * scales[row], at: Int(column))
      }
      rows.endRow()
    }
    return rows
  }
}
