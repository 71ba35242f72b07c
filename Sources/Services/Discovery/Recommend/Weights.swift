// How much having seen one title (row) speaks for another (column); below 0 it speaks against it.

enum Weights: Equatable, Sendable {
  /// All titles are recommended by popularity.
  case none
  case dense(DenseWeights)
  case sparse(SparseRows)
}

/// All weights between a few titles.
struct DenseWeights: Equatable, Sendable {
  let count: Int
  /// Row by row.
  private(set) var values: [Float]

  init(count: Int) {
    self.count = count
    values = [Float](repeating: 0, count: count * count)
  }

  /// Nil unless there are `count` rows of `count` values.
  init?(count: Int, values: [Float]) {
    guard values.count == count * count else { return nil }
    self.count = count
    self.values = values
  }

  subscript(row: Int, column: Int) -> Float {
    get { values[row * count + column] }
    set { values[row * count + column] = newValue }
  }
}

extension Weights {
  /// A title that was seen, and how much that says.
  struct Seen {
    var number: Int
    var weight: Float
  }

  /// Adds what a title says to the scores of all titles.
  func add(_ seen: Seen, to scores: inout [Float]) {
    let factor = seen.weight
    var scores = scores.mutableSpan
    switch self {
    case .none: break
    case .dense(let weights):
      let row = weights.values.span.extracting(seen.number * weights.count..<(seen.number + 1) * weights.count)
      precondition(scores.count == row.count)
      for index in 0..<row.count { unsafe scores[unchecked: index] += factor * row[unchecked: index] }
    case .sparse(let rows):
      let (columns, values) = (
        rows.columns.span.extracting(rows[seen.number]), rows.values.span.extracting(rows[seen.number])
      )
      for index in 0..<columns.count {
        unsafe scores[Int(columns[unchecked: index])] += factor * values[unchecked: index]
      }
    }
  }

  /// For each of some titles the seen one that speaks most for it, the first among equals; nil where none does.
  func reasons(for titles: [Int], among seen: [Seen]) -> [Int?] {
    var most = [Float](repeating: 0, count: titles.count)
    var reasons = [Int?](repeating: nil, count: titles.count)
    func offer(_ one: Seen, _ value: Float, to place: Int) {
      guard one.weight * value > most[place] else { return }
      (most[place], reasons[place]) = (one.weight * value, one.number)
    }
    switch self {
    case .none: break
    case .dense(let weights):
      for one in seen {
        for (place, title) in titles.enumerated() { offer(one, weights[one.number, title], to: place) }
      }
    case .sparse(let rows):
      // Few weights lead to these titles, so passing all of them is faster than looking each title up in each row.
      var isWanted = [Bool](repeating: false, count: rows.columnCount)
      for title in titles { isWanted[title] = true }
      for one in seen {
        let (columns, range) = (rows.columns.span, rows[one.number])
        for index in range where isWanted[Int(columns[index])] {
          if let place = titles.firstIndex(of: Int(columns[index])) { offer(one, rows.values[index], to: place) }
        }
      }
    }
    return reasons
  }
}
