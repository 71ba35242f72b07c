// Finds when a slice of attempts was worse than usual.

import Glibc

struct ChangeTimeline: Sendable {
  /// An end within the period must raise the log-likelihood by this much, so that one quiet hour ends nothing.
  private static let boundaryCost = 3.0

  let change: AttemptReport.Change
  private let metric: RegressionSearch.Metric
  private var steps: [Int: (trials: Int64, bad: Int64)] = [:]

  init(_ change: AttemptReport.Change, metric: @escaping RegressionSearch.Metric) {
    self.change = change
    self.metric = metric
  }

  /// - Parameter step: an hour or a day of the period, from 0.
  mutating func add(_ counts: AttemptCounts, ofStep step: Int) { steps[step] = metric(counts) }

  /// The run of steps whose bad attempts are the least likely at the usual rate.
  func worstSteps(of count: Int) -> Range<Int> {
    let usual = change.expected / Double(change.base)
    let first = steps.filter { $0.value.trials > 0 }.keys.min() ?? 0
    var best = (score: -Double.infinity, steps: first..<count)
    for start in first..<count {
      var bad = 0.0
      var expected = 0.0
      for last in start..<count {
        bad += Double(steps[last]?.bad ?? 0)
        expected += Double(steps[last]?.trials ?? 0) * usual
        guard bad > expected else { continue }
        let boundaries = [start > first, last < count - 1].count { $0 }
        let score = bad * log(bad / expected) - bad + expected - Self.boundaryCost * Double(boundaries)
        // Of equal runs, the one without empty steps at its start.
        if score > best.score || (score == best.score && start > best.steps.lowerBound) {
          best = (score, start..<last + 1)
        }
      }
    }
    return best.steps
  }
}
