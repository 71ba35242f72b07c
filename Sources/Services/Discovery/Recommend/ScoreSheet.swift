// Sums for a few of many numbers. Reading and clearing them costs what was added, however many numbers there are.

struct ScoreSheet {
  private struct Cell {
    var value: Float = 0
    var isTouched: UInt32 = 0
  }

  private var cells: [Cell]
  /// One more than there are numbers, so that `add` needs no branch.
  private var order: [UInt32]
  private var touchedCount = 0

  init(count: Int) {
    cells = Array(repeating: Cell(), count: count)
    order = Array(repeating: 0, count: count + 1)
  }

  subscript(number: Int) -> Float { cells[number].value }

  /// The numbers that were added to.
  var touched: [Int] { order[..<touchedCount].map(Int.init) }

  @inline(__always)
  mutating func add(_ value: Float, to number: Int) {
    order[touchedCount] = UInt32(truncatingIfNeeded: number)
    touchedCount += 1 - Int(cells[number].isTouched)
    cells[number] = Cell(value: cells[number].value + value, isTouched: 1)
  }

  mutating func add(_ rows: SparseRows, row: Int, times factor: Float) {
    touchedCount = Self.add(rows, row: row, times: factor, to: &cells, &order, touchedCount: touchedCount)
  }

  /// - Returns: the new `touchedCount`.
  private static func add(
    _ rows: SparseRows, row: Int, times factor: Float, to cells: inout [Cell], _ order: inout [UInt32],
    touchedCount: Int
  ) -> Int {
    let columns = rows.columns.span.extracting(rows[row])
    let weights = rows.values.span.extracting(rows[row])
    var cells = cells.mutableSpan
    var order = order.mutableSpan
    var count = touchedCount
    for index in columns.indices {
      let cell = cells[Int(columns[index])]
      cells[Int(columns[index])] = Cell(value: cell.value + factor * weights[index], isTouched: 1)
      order[count] = columns[index]
      count &+= 1 &- Int(cell.isTouched)
    }
    return count
  }

  /// With a row that has a column for each number.
  func product(with rows: SparseRows, row: Int) -> Float {
    let cells = cells.span
    return rows.product(ofRow: row) { cells[$0].value }
  }

  /// Those above 0.
  func best() -> BestFirst {
    var keys: [UInt64] = []
    keys.reserveCapacity(touchedCount)
    for number in order[..<touchedCount] where cells[Int(number)].value > 0 {
      keys.append(UInt64(cells[Int(number)].value.bitPattern) << 32 | UInt64(~number))
    }
    return BestFirst(keys)
  }

  mutating func clear() {
    for index in 0..<touchedCount { cells[Int(order[index])] = Cell() }
    touchedCount = 0
  }
}

/// Numbers by falling score, the lower number first among equals. It is a binary heap, so it sorts only what is taken.
struct BestFirst: IteratorProtocol, Sequence {
  /// A positive score's bits, which sort as the score does, and then the number's complement.
  private var keys: [UInt64]

  fileprivate init(_ keys: consuming [UInt64]) {
    self.keys = keys
    for place in (0..<self.keys.count / 2).reversed() { sink(from: place) }
  }

  mutating func next() -> Int? {
    guard let best = keys.first else { return nil }
    keys.swapAt(0, keys.count - 1)
    keys.removeLast()
    if !keys.isEmpty { sink(from: 0) }
    return Int(~UInt32(truncatingIfNeeded: best))
  }

  @inline(__always)
  private mutating func sink(from start: Int) {
    var keys = keys.mutableSpan
    let key = keys[start]
    var place = start
    while case var child = 2 &* place &+ 1, child < keys.count {
      if child &+ 1 < keys.count { child &+= keys[child &+ 1] > keys[child] ? 1 : 0 }
      guard keys[child] > key else { break }
      keys[place] = keys[child]
      place = child
    }
    keys[place] = key
  }
}
