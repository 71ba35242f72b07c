// A symmetric matrix and its inverse, which is all that EASE^R asks of linear algebra.

/// A symmetric matrix, kept as the square tiles on and below its diagonal.
struct SymmetricMatrix {
  typealias Vector = SIMD4<Double>

  /// Rows of a tile. Three tiles have 96 KiB, so the product of two stays within a core's own cache.
  static let side = 64
  /// Vectors of a tile: columns 0 to 3 of each row, then columns 4 to 7 of each row, and so on. A product reads its
  /// factors in this order from end to end.
  static let area = side * side / Vector.scalarCount

  /// Rows of the matrix.
  let count: Int
  /// Tiles in each direction; the last may reach beyond `count`.
  let tiles: Int
  /// (0, 0), (1, 0), (1, 1), (2, 0) and so on.
  var vectors: [Vector]

  /// Holds `diagonal` on its diagonal and zero elsewhere.
  init(count: Int, diagonal: Double) {
    self.count = count
    tiles = (count + Self.side - 1) / Self.side
    vectors = [Vector](repeating: .zero, count: tiles * (tiles + 1) / 2 * Self.area)
    for index in 0..<tiles * Self.side { add(diagonal, row: index, column: index) }
  }

  /// Where a tile begins; `column` is at most `row`.
  @inline(__always)
  func start(ofTile row: Int, _ column: Int) -> Int { (row * (row + 1) / 2 + column) * Self.area }

  /// The vector that holds a value; `column` must not be in a later tile than `row`.
  @inline(__always)
  private func place(_ row: Int, _ column: Int) -> Int {
    let inTile = column % Self.side / Vector.scalarCount * Self.side + row % Self.side
    return start(ofTile: row / Self.side, column / Self.side) + inTile
  }

  subscript(row: Int, column: Int) -> Double {
    let (row, column) = (max(row, column), min(row, column))
    return vectors[place(row, column)][column % Vector.scalarCount]
  }

  /// Adds to a value and to its mirror image. `column` is at most `row`.
  @inline(__always)
  mutating func add(_ value: Double, row: Int, column: Int) {
    vectors[place(row, column)][column % Vector.scalarCount] += value
    // Tiles on the diagonal have both.
    guard row != column, row / Self.side == column / Self.side else { return }
    vectors[place(column, row)][row % Vector.scalarCount] += value
  }
}
