// The inverse is made in place by sweeping (J. H. Goodnight, "A tutorial on the SWEEP operator", 1979), a tile's rows
// at a time. So nearly all the work is one product of two tiles, over and over, at the speed of the processor's
// vectors. A positive definite matrix needs no search for pivots. All sums are made in one order and nothing is fused,
// so every machine gets the same bits.

extension SymmetricMatrix {
  /// Becomes its own inverse. The matrix must be positive definite. Takes about `count`³ multiplications and additions.
  mutating func invert() {
    var across = [Vector](repeating: .zero, count: tiles * Self.area)
    var solved = across
    for pivot in 0..<tiles { sweep(pivot, across: &across, solved: &solved) }
    for index in vectors.indices { vectors[index] = -vectors[index] }
  }

  /// With A the pivot's tile, B its rows across the other tiles and C these others: A becomes -A⁻¹, B becomes A⁻¹B, and
  /// C becomes C - BᵀA⁻¹B. When each tile has been the pivot once, the matrix is its inverse but for the sign.
  private mutating func sweep(_ pivot: Int, across: inout [Vector], solved: inout [Vector]) {
    let inverse = negativeInverse(ofTile: pivot)
    let others = (0..<tiles).filter { $0 != pivot }
    for tile in others {
      copyRows(of: pivot, in: tile, to: &across)
      var product = solved.mutableSpan
      for index in 0..<Self.area { product[tile * Self.area + index] = .zero }
      Self.addProduct(inverse.span, 0, across.span, tile * Self.area, to: &product, tile * Self.area)
    }
    for row in others {
      for column in others where column <= row {
        let target = start(ofTile: row, column)
        var all = vectors.mutableSpan
        Self.addProduct(across.span, row * Self.area, solved.span, column * Self.area, to: &all, target)
      }
    }
    for tile in others { replaceRows(of: pivot, in: tile, byNegative: solved) }
    let target = start(ofTile: pivot, pivot)
    for index in 0..<Self.area { vectors[target + index] = inverse[index] }
  }

  /// Adds the product of `left`, transposed, and `right` to `sums`: a tile each, which begins at the given place. Four
  /// rows by four columns at a time, as many sums as there are registers for.
  private static func addProduct(
    _ left: Span<Vector>, _ leftStart: Int, _ right: Span<Vector>, _ rightStart: Int,
    to sums: inout MutableSpan<Vector>, _ sumsStart: Int
  ) {
    precondition(leftStart + area <= left.count && rightStart + area <= right.count && sumsStart + area <= sums.count)
    for rows in 0..<side / 4 {
      for columns in 0..<side / 4 {
        var (first, second, third, fourth) = (Vector.zero, Vector.zero, Vector.zero, Vector.zero)
        for index in 0..<side {
          let factors = unsafe left[unchecked: leftStart + rows * side + index]
          let vector = unsafe right[unchecked: rightStart + columns * side + index]
          first += factors[0] * vector
          second += factors[1] * vector
          third += factors[2] * vector
          fourth += factors[3] * vector
        }
        let target = sumsStart + columns * side + rows * 4
        sums[target] += first
        sums[target + 1] += second
        sums[target + 2] += third
        sums[target + 3] += fourth
      }
    }
  }

  /// Copies the pivot's rows to the tile's place in `rows`: what stands left of the pivot as it is, the rest from below
  /// it, by symmetry.
  private func copyRows(of pivot: Int, in tile: Int, to rows: inout [Vector]) {
    let (from, to) = (start(ofTile: max(pivot, tile), min(pivot, tile)), tile * Self.area)
    for index in 0..<Self.area {
      rows[to + index] = tile < pivot ? vectors[from + index] : transposed(index, from: from, in: vectors)
    }
  }

  /// The way back.
  private mutating func replaceRows(of pivot: Int, in tile: Int, byNegative rows: [Vector]) {
    let (to, from) = (start(ofTile: max(pivot, tile), min(pivot, tile)), tile * Self.area)
    for index in 0..<Self.area {
      vectors[to + index] = tile < pivot ? -rows[from + index] : -transposed(index, from: from, in: rows)
    }
  }

  /// What would stand at `index` of the tile that begins at `start`, were it transposed.
  @inline(__always)
  private func transposed(_ index: Int, from start: Int, in vectors: [Vector]) -> Vector {
    let (row, column) = (index % Self.side, index / Self.side * Vector.scalarCount)
    let (place, lane) = (start + row / Vector.scalarCount * Self.side + column, row % Vector.scalarCount)
    return Vector(
      vectors[place][lane], vectors[place + 1][lane], vectors[place + 2][lane], vectors[place + 3][lane])
  }

  /// A tile of the diagonal, inverted by sweeping one row after the other.
  private func negativeInverse(ofTile pivot: Int) -> [Vector] {
    let side = Self.side
    var rows = (0..<side * side).map { self[pivot * side + $0 / side, pivot * side + $0 % side] }
    for index in 0..<side {
      let scale = 1 / rows[index * side + index]
      let swept = (0..<side).map { rows[index * side + $0] }
      for row in 0..<side {
        for column in 0..<side { rows[row * side + column] -= swept[row] * scale * swept[column] }
      }
      for other in 0..<side {
        rows[index * side + other] = swept[other] * scale
        rows[other * side + index] = swept[other] * scale
      }
      rows[index * side + index] = -scale
    }
    return (0..<Self.area).map { index in
      let start = index % side * side + index / side * Vector.scalarCount
      return Vector(rows[start], rows[start + 1], rows[start + 2], rows[start + 3])
    }
  }
}
