// Finds the slices of attempts in which a metric has become worse, and ranks them.
//
// A model of the previous period, with a factor for each value of each dimension, says how many bad attempts to expect.
// A slice is compared with its own past relative to that model, so a mere shift between devices or countries is no
// regression, and a new app version is compared with the devices that it runs on. The score is the log-likelihood ratio
// of two Poisson rates, and says whether a slice is worse beyond chance. Among those that are, the one is named whose
// rise best explains the bad attempts. A beam search adds one condition at a time, and each must pay for itself.

import Glibc

struct Regression: Sendable {
  var conditions: [(dimension: AttemptDimension, value: String)]
  /// This period's trials, and the bad ones among them.
  var trials: Int64
  var bad: Int64
  /// How many would be bad at the previous period's rates.
  var expected: Double
  var score: Double
}

struct RegressionSearch {
  /// The trials and the bad ones among them.
  typealias Metric = @Sendable (AttemptCounts) -> (trials: Int64, bad: Int64)

  private struct Cell {
    /// For each dimension, the number of its value.
    let values: [Int]
    let counts: AttemptCounts
    let isCurrent: Bool
  }

  private struct Tally {
    var trials = 0.0
    var bad = 0.0
    var expected = 0.0
    var previousBad = 0.0
    var previousExpected = 0.0

    mutating func add(_ other: Tally) {
      trials += other.trials
      bad += other.bad
      expected += other.expected
      previousBad += other.previousBad
      previousExpected += other.previousExpected
    }

    /// Where a slice has little past of its own, the model makes up for it.
    private var past: (bad: Double, expected: Double) {
      let missing = max(0, expected - 4 * previousExpected)
      return (previousBad + missing, previousExpected + missing)
    }

    /// Never zero, although a small slice may have had no bad attempt before.
    var baseline: Double { expected * (past.bad + 1) / (past.expected + 1) }

    var score: Double {
      guard expected > 0, bad > RegressionSearch.minRatio * baseline else { return 0 }
      let rate = (bad + past.bad) / (expected + past.expected)
      func term(_ bad: Double, _ expected: Double) -> Double { bad > 0 ? bad * log(bad / (expected * rate)) : 0 }
      return term(bad, expected) + term(past.bad, past.expected)
    }

    /// The log-likelihood ratio against the model. Unlike the score, it falls steeply when a slice is too wide.
    var fit: Double { bad > expected ? bad * log(bad / expected) - bad + expected : 0 }
  }

  private struct Candidate {
    /// The numbers of its values, in ascending order.
    let values: [Int]
    let tally: Tally
    let score: Double
    let fit: Double

    init(values: [Int], tally: Tally) {
      self.values = values
      self.tally = tally
      let cost = RegressionSearch.conditionCost * Double(values.count)
      score = tally.score - cost
      fit = tally.fit - cost
    }

    func isBefore(_ other: Candidate) -> Bool {
      fit == other.fit ? values.lexicographicallyPrecedes(other.values) : fit > other.fit
    }
  }

  /// With the cost of the conditions, a search through thousands of slices finds one by chance about once in 1,000.
  private static let minScore = 12.0
  private static let conditionCost = 3.0
  /// In a large audience, a far smaller change would be significant too.
  private static let minRatio = 1.2
  private static let maxConditions = 4
  private static let beamWidth = 12
  private static let maxFound = 3
  /// A value's factor in the model begins as if it had had so many bad attempts, all expected.
  private static let priorBad = 2.0
  private static let fittingRounds = 3
  private static let dimensions = AttemptDimension.allCases.filter { $0 != .error }

  /// By number.
  private var values: [(dimension: Int, text: String)] = []
  private var cells: [Cell] = []

  init(_ current: AttemptSums, previous: AttemptSums) {
    var numbers = [[String: Int]](repeating: [:], count: Self.dimensions.count)
    for (sums, isCurrent) in [(current, true), (previous, false)] {
      // More attempts bring more errors, which must not make more cells.
      var merged = AttemptSums()
      for (var slice, counts) in sums.slices {
        slice[.error] = ""
        merged.add(counts, to: slice)
      }
      // In order, so that ties and rounding come out the same on every node.
      for (slice, counts) in merged.slices.sorted(by: { $0.key < $1.key }) {
        var own: [Int] = []
        for index in Self.dimensions.indices {
          let text = slice.values[index]
          let number = numbers[index][text] ?? values.count
          if number == values.count {
            numbers[index][text] = number
            values.append((index, text))
          }
          own.append(number)
        }
        cells.append(Cell(values: own, counts: counts, isCurrent: isCurrent))
      }
    }
  }

  /// The worst first. Each later one leaves out the attempts of those before it.
  func regressions(in metric: Metric) -> [Regression] {
    let tallies = tallies(of: metric)
    var left = tallies.indices.filter { tallies[$0].expected > 0 || tallies[$0].previousExpected > 0 }
    var found: [Regression] = []
    while found.count < Self.maxFound, let best = best(among: left, tallies) {
      let conditions = best.values.map { values[$0] }.sorted { $0.dimension < $1.dimension }
      found.append(
        Regression(
          conditions: conditions.map { (Self.dimensions[$0.dimension], $0.text) }, trials: Int64(best.tally.trials),
          bad: Int64(best.tally.bad), expected: best.tally.baseline, score: best.score))
      left.removeAll { matches($0, best.values) }
    }
    return found
  }

  /// One for each cell; none if the previous period had no trial.
  private func tallies(of metric: Metric) -> [Tally] {
    let observed = cells.map { metric($0.counts) }
    let previous = cells.indices.filter { !cells[$0].isCurrent }
    let trials = previous.reduce(0.0) { $0 + Double(observed[$1].trials) }
    guard trials > 0 else { return [] }
    let rate = previous.reduce(0.5) { $0 + Double(observed[$1].bad) } / trials
    var expected = observed.map { Double($0.trials) * rate }
    var factors = [Double](repeating: 1, count: values.count)
    for _ in 0..<Self.fittingRounds {
      for dimension in Self.dimensions.indices {
        var sums = [(bad: Double, expected: Double)](repeating: (0, 0), count: values.count)
        for index in previous {
          sums[cells[index].values[dimension]].bad += Double(observed[index].bad)
          sums[cells[index].values[dimension]].expected += expected[index]
        }
        let changes = values.indices.map {
          (sums[$0].bad + Self.priorBad) / (sums[$0].expected + Self.priorBad * factors[$0])
        }
        for index in cells.indices { expected[index] *= changes[cells[index].values[dimension]] }
        for number in values.indices where values[number].dimension == dimension { factors[number] *= changes[number] }
      }
    }
    return cells.indices.map { index in
      let bad = Double(observed[index].bad)
      guard cells[index].isCurrent else { return Tally(previousBad: bad, previousExpected: expected[index]) }
      return Tally(trials: Double(observed[index].trials), bad: bad, expected: expected[index])
    }
  }

  private func matches(_ cell: Int, _ numbers: [Int]) -> Bool {
    numbers.allSatisfy { cells[cell].values[values[$0].dimension] == $0 }
  }

  private func best(among indices: [Int], _ tallies: [Tally]) -> Candidate? {
    var all = [Candidate(values: [], tally: indices.reduce(into: Tally()) { $0.add(tallies[$1]) })]
    var beam = [(candidate: all[0], cells: indices)]
    for _ in 0..<Self.maxConditions {
      var narrower: [[Int]: (candidate: Candidate, parentCells: [Int])] = [:]
      for (candidate, own) in beam {
        var sums = [Tally](repeating: Tally(), count: values.count)
        for index in own { for number in cells[index].values { sums[number].add(tallies[index]) } }
        // No filter can ask for an unknown value.
        for (number, tally) in sums.enumerated() where tally.score > 0 && !values[number].text.isEmpty {
          guard !candidate.values.contains(number) else { continue }
          let numbers = (candidate.values + [number]).sorted()
          narrower[numbers] = (Candidate(values: numbers, tally: tally), own)
        }
      }
      beam = narrower.values.sorted { $0.candidate.isBefore($1.candidate) }.prefix(Self.beamWidth).map { next in
        (next.candidate, next.parentCells.filter { matches($0, next.candidate.values) })
      }
      all += narrower.values.map(\.candidate)
    }
    return all.filter { $0.score >= Self.minScore }.min { $0.isBefore($1) }
  }
}
