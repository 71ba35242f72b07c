// One rung over all shots. Bits go where they buy the most: each shot stands where its curve has the same slope
// (Katsavounidis, "Dynamic optimizer", Netflix 2018), above a floor and below a cap.
//
// That optimum is flat: a step and a half beside it costs a shot 3% of its bits. So a probe that is near stays, and is
// the final encode.

import Glibc

/// For each shot one point.
typealias Trajectory = [Point]

extension Trajectory {
  func mean(_ value: KeyPath<Point, Double>, weights: [Double]) -> Double {
    zip(self, weights).reduce(0) { $0 + $1.0[keyPath: value] * $1.1 } / weights.reduce(0, +)
  }
}

struct RungSearch {
  /// A point in 12 bytes instead of 32. A film's ladder has millions.
  private struct Option {
    let kbps: Float
    let vmaf: Float
    let steps: Int16

    var factor: Double { Double(steps) * RungSearch.step }

    init(_ point: Point) {
      kbps = Float(point.kbps)
      vmaf = Float(point.vmaf)
      steps = Int16(point.factor / RungSearch.step)
    }

    func worth(_ slope: Double) -> Double { Double(vmaf) - slope * Double(kbps) }
  }

  /// Between two factors that are tried.
  static let step = 0.25
  /// A curve is believed so many steps of the factor from its probes.
  private static let reach = 16.0

  /// By shot.
  let curves: [Curve]
  private let seconds: [Double]
  private let limits: [Limits]
  private let capKbps: Double
  private let isPerShot: Bool
  /// For each shot what it may be given, the best first.
  private let options: [[Option]]

  /// - Parameters:
  ///   - caps: kilobits a second, by size.
  ///   - floor: VMAF.
  init(_ curves: [Curve], seconds: [Double], caps: [Double], floor: Double, goal: Goal) {
    (self.curves, self.seconds, isPerShot) = (curves, seconds, goal.isPerShot)
    capKbps = caps[curves[0].probes[0].size]
    limits = seconds.map { Limits(caps: caps, seconds: $0, floor: floor) }
    options = zip(curves, limits).map { curve, limits in
      let steps = goal.steps.filter { step in
        !goal.isPerShot || curve.probes.contains { abs($0.factor - step) <= Self.reach }
      }
      return limits.allowed(steps.map(curve.at), measured: curve.probes).map(Option.init)
    }
  }

  func mean(_ value: KeyPath<Point, Double>, of trajectory: Trajectory) -> Double {
    trajectory.mean(value, weights: seconds)
  }

  // MARK: Prices

  /// A price is the logarithm of how much VMAF a kilobit a second has to buy. At the least, a point of it is worth a
  /// quarter of the cap: a target that cannot be reached is not chased with all there is.
  private var prices: ClosedRange<Double> { log(4 / capKbps)...log(100_000 / capKbps) }

  func trajectory(at price: Double) -> Trajectory {
    guard isPerShot else {
      let factor = 12 + 32 * (price - prices.lowerBound) / (prices.upperBound - prices.lowerBound)
      return trajectory { options in options.first { $0.factor >= factor } ?? options[options.count - 1] }
    }
    let slope = exp(price)
    return trajectory { options in options.max { $0.worth(slope) < $1.worth(slope) } ?? options[0] }
  }

  private func trajectory(choosing choose: ([Option]) -> Option) -> Trajectory {
    zip(curves, options).map { curve, options in curve.at(choose(options).factor) }
  }

  /// The highest price whose trajectory still has a mean of so much; the lowest where none has.
  func price(reaching least: Double, of value: KeyPath<Point, Double>) -> Double {
    highest(in: prices) { mean(value, of: trajectory(at: $0)) >= least }
  }

  /// The same for the title's target, which is worth a lower price if the cap allows it to be reached.
  func price(forTarget target: Double) -> Double {
    func reaches(_ price: Double) -> Bool { mean(\.vmaf, of: trajectory(at: price)) >= target }
    let lowest = prices.lowerBound - 1.5
    return reaches(lowest) ? highest(in: lowest...prices.upperBound, where: reaches) : prices.lowerBound
  }

  private func highest(in range: ClosedRange<Double>, where holds: (Double) -> Bool) -> Double {
    var (low, high) = (range.lowerBound, range.upperBound)
    for _ in 0..<14 {
      let middle = (low + high) / 2
      if holds(middle) { low = middle } else { high = middle }
    }
    return low
  }

  // MARK: Probes that stay

  /// How far a rung may be from its optimum to save encodes.
  struct Slack {
    static let top = Slack(waste: 0.08, vmaf: 0.4)
    static let lower = Slack(waste: 0.4, vmaf: 5)

    /// The share of an average shot's bits that is not worth another encode.
    let waste: Double
    /// By how much the mean may differ.
    let vmaf: Double
  }

  private struct Candidate {
    let shot: Int
    let probe: Point
    let wastedKbps: Double
  }

  /// The trajectory of a price with as many probes in it as may be. The other shots make up for them. If they cannot,
  /// more are encoded again: first those that pull the mean furthest from its aim.
  func keepingProbes(at price: Double, within slack: Slack) -> Trajectory {
    let ideal = trajectory(at: price)
    guard isPerShot else { return ideal }
    let wanted = mean(\.vmaf, of: ideal)
    // Next to nothing is saved on a picture that costs next to nothing.
    let maxWaste = slack.waste * max(mean(\.kbps, of: ideal), capKbps / 25)
    var kept = ideal.indices.compactMap { candidate(of: $0, near: ideal[$0], slope: exp(price)) }
    kept.removeAll { $0.wastedKbps > maxWaste }
    func mixed(_ price: Double) -> Trajectory { kept.reduce(into: trajectory(at: price)) { $0[$1.shot] = $1.probe } }
    while !kept.isEmpty {
      let found = mixed(highest(in: price - 0.3...price + 0.3) { mean(\.vmaf, of: mixed($0)) >= wanted })
      let excess = mean(\.vmaf, of: found) - wanted
      if abs(excess) <= slack.vmaf { return found }
      func pull(_ candidate: Candidate) -> Double { excess * (candidate.probe.vmaf - ideal[candidate.shot].vmaf) }
      kept.sort { pull($0) < pull($1) }
      kept.removeLast(min(kept.count, 1 + ideal.count / 20))
    }
    return ideal
  }

  private func candidate(of shot: Int, near ideal: Point, slope: Double) -> Candidate? {
    var limits = limits[shot]
    limits.floor = min(limits.floor, ideal.vmaf - 0.5)
    let best = curves[shot].probes.filter(limits.hold).max { $0.worth(slope) < $1.worth(slope) }
    return best.map { Candidate(shot: shot, probe: $0, wastedKbps: (ideal.worth(slope) - $0.worth(slope)) / slope) }
  }
}

/// What one shot has to keep to. The cap comes first: players count on it.
struct Limits {
  /// By size, kilobits a second.
  let caps: [Double]
  let seconds: Double
  var floor: Double

  /// A shot of less than a second may have a second's bits: it has a key frame all the same.
  private func maxKbps(_ point: Point) -> Double { caps[point.size] / min(1, seconds) }

  func hold(_ point: Point) -> Bool { point.kbps <= maxKbps(point) && point.vmaf >= floor }

  /// The lowest factor that is worth another probe. An encoder's own rate control flattens the bitrate just above the
  /// cap, where a curve would only creep forward. So this halves the distance to a probe within the cap.
  func lowestFactor(after probes: [Point]) -> Double {
    let exceeding = probes.filter { $0.kbps > maxKbps($0) }.map(\.factor)
    guard let over = exceeding.max() else { return 0 }
    let gap = (probes.map(\.factor).filter { $0 > over }.min() ?? over + 3) - over
    guard exceeding.count > 1 || gap > 6 else { return 0 }
    return over + (gap / 2 / RungSearch.step).rounded(.up) * RungSearch.step
  }

  /// Those that keep to both, with some room where they are only expected to; else the best within the cap; else the
  /// smallest.
  /// - Parameter points: at least one.
  func allowed(_ points: [Point], measured: [Point]) -> [Point] {
    func isMeasured(_ point: Point) -> Bool { measured.contains { ($0.factor, $0.size) == (point.factor, point.size) } }
    let within = points.filter { $0.kbps <= maxKbps($0) * (isMeasured($0) ? 1 : 0.92) }
    let good = within.filter { $0.vmaf >= floor + (isMeasured($0) ? 0 : 0.15) }
    if !good.isEmpty { return good }
    return [within.max { $0.vmaf < $1.vmaf } ?? points.min { $0.kbps < $1.kbps } ?? points[0]]
  }
}

extension Point {
  fileprivate func worth(_ slope: Double) -> Double { vmaf - slope * kbps }
}
