// An experiment's difference, with a margin that holds however often it is looked at: a 95% confidence sequence from a
// normal mixture (I. Waudby-Smith et al., "Time-uniform central limit theory and asymptotic confidence sequences",
// 2024). It is about 1.6 times as wide as the margin for a single look. The unit is the profile, whose plays are not
// independent of each other.

import Glibc

struct Comparison {
  /// Sums of one figure over profiles.
  struct Sample {
    private(set) var count = 0.0
    private(set) var sum = 0.0
    private(set) var squares = 0.0

    mutating func add(_ value: Int) {
      count += 1
      sum += Double(value)
      squares += Double(value * value)
    }

    /// With a 0 and a 1 more than were seen, so that few profiles give a wide margin and not none (A. Agresti,
    /// B. Caffo, 2000).
    fileprivate var varianceOfMean: Double {
      let mean = (sum + 1) / (count + 2)
      return ((squares + 1) / (count + 2) - mean * mean) / (count + 2)
    }
  }

  private static let falseWinners = 0.05
  /// The mixture's scale, in profiles. The margin is tightest for about ten times as many.
  private static let scale = 100.0

  /// Above 0 if the first variant is ahead.
  let difference: Double
  let margin: Double

  /// Compares two groups' means.
  init(split first: Sample, _ second: Sample) {
    difference = min(first.count, second.count) == 0 ? 0 : first.sum / first.count - second.sum / second.count
    let error = (first.varianceOfMean + second.varianceOfMean).squareRoot()
    margin = error * Self.multiple(profiles: 2 * min(first.count, second.count))
  }

  /// As a share of the plays.
  /// - Parameter leads: for each profile that prefers one ranker, its plays from the first less those from the second.
  init(leads: Sample, plays: Int) {
    difference = leads.sum / Double(max(1, plays))
    margin = max(1, leads.squares).squareRoot() * Self.multiple(profiles: leads.count) / Double(max(1, plays))
  }

  var winner: Side? {
    guard abs(difference) > margin else { return nil }
    return difference > 0 ? .first : .second
  }

  /// The margin, in standard errors.
  private static func multiple(profiles: Double) -> Double {
    let count = max(1, profiles)
    return ((1 + scale / count) * (log(1 + count / scale) - 2 * log(falseWinners))).squareRoot()
  }
}
