// One rung over all shots. Bits go where they buy the most: each shot stands where its curve has the same slope
// (Katsavounidis, "Dynamic optimizer", Netflix 2018), above a floor and below a cap.
//
// That optimum is flat: a step and a half beside it costs a shot 3% of its bits. So a probe that is near stays, and is
// the final encode.

import Glibc

/// For each shot one point.
typealias Trajectory = [Point]

struct RungSearch {
  /// Between two factors that are tried.
  static let step = 0.25
  /// A curve is believed so many steps of the factor from its probes.
  private static let reach = 9.0

  let curves: [Curve]
  private let seconds: [Double]
  private let capKbps: Double
  private let floor: Double
  private let isPerShot: Bool
  /// For each shot what it may be given, the best first.
  private let options: [[Point]]

  /// - Parameter floor: VMAF.
  init(_ curves: [Curve], seconds: [Double], capKbps: Double, floor: Double, goal: Goal) {
    (self.curves, self.seconds, self.capKbps, self.floor) = (curves, seconds, capKbps, floor)
    isPerShot = goal.isPerShot
    options = zip(curves, seconds).map { curve, seconds in
      let factors = stride(from: goal.factors.lowerBound, through: goal.factors.upperBound, by: Self.step).filter {
        factor in !goal.isPerShot || curve.probes.contains { abs($0.factor - factor) <= Self.reach }
      }
      return Limits(capKbps: capKbps, seconds: seconds, floor: floor).allowed(factors.map(curve.at), of: curve)
    }
  }

  func mean(_ value: KeyPath<Point, Double>, of trajectory: Trajectory) -> Double {
    zip(trajectory, seconds).reduce(0) { $0 + $1.0[keyPath: value] * $1.1 } / seconds.reduce(0, +)
  }

  // MARK: Prices

  /// A price is the logarithm of how much VMAF a kilobit a second has to buy. At the least, a point of it is worth a
  /// quarter of the cap: a target that cannot be reached is not chased with all there is.
  private var prices: ClosedRange<Double> { log(4 / capKbps)...log(100_000 / capKbps) }

  func trajectory(at price: Double) -> Trajectory {
    guard isPerShot else {
      let factor = 12 + 32 * (price - prices.lowerBound) / (prices.upperBound - prices.lowerBound)
      return options.map { options in options.first { $0.factor >= factor } ?? options[options.count - 1] }
    }
    let slope = exp(price)
    return options.map { options in options.max { $0.worth(slope) < $1.worth(slope) } ?? options[0] }
  }

  /// The highest price whose trajectory still has a mean of so much; the lowest where none has.
  func price(reaching least: Double, of value: KeyPath<Point, Double>) -> Double {
    highest(in: prices) { mean(value, of: trajectory(at: $0)) >= least }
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

  /// The trajectory of a price with as many probes in it as may be. The other shots make up for them.
  /// - Parameters:
  ///   - waste: the share of an average shot's bits that is not worth another encode.
  ///   - tolerance: by how much the mean VMAF may differ for it.
  func keepingProbes(at price: Double, waste: Double, tolerance: Double) -> Trajectory {
    let ideal = trajectory(at: price)
    guard isPerShot else { return ideal }
    let (wanted, slope) = (mean(\.vmaf, of: ideal), exp(price))
    // Next to nothing is saved on a picture that costs next to nothing.
    let kbps = max(mean(\.kbps, of: ideal), capKbps / 25)
    for waste in [waste, waste / 2, waste / 5] {
      let kept = ideal.indices.map { probe(of: $0, near: ideal[$0], slope: slope, wastingKbps: waste * kbps) }
      func mixed(_ price: Double) -> Trajectory { zip(kept, trajectory(at: price)).map { $0 ?? $1 } }
      let near = highest(in: price - 0.3...price + 0.3) { mean(\.vmaf, of: mixed($0)) >= wanted }
      for found in [mixed(price), mixed(near)] where abs(mean(\.vmaf, of: found) - wanted) <= tolerance { return found }
    }
    return ideal
  }

  private func probe(of shot: Int, near ideal: Point, slope: Double, wastingKbps: Double) -> Point? {
    let limits = Limits(capKbps: capKbps, seconds: seconds[shot], floor: min(floor, ideal.vmaf - 0.5))
    let best = curves[shot].probes.filter(limits.hold).max { $0.worth(slope) < $1.worth(slope) }
    return best.flatMap { (ideal.worth(slope) - $0.worth(slope)) / slope <= wastingKbps ? $0 : nil }
  }
}

/// What one shot has to keep to. The cap comes first: players count on it.
struct Limits {
  private let maxKbps: Double
  private let floor: Double

  /// A shot of less than a second may have a second's bits: it has a key frame all the same.
  init(capKbps: Double, seconds: Double, floor: Double) {
    maxKbps = capKbps / min(1, seconds)
    self.floor = floor
  }

  func hold(_ point: Point) -> Bool { point.kbps <= maxKbps && point.vmaf >= floor }

  /// Those that keep to both, with some room where they are only expected to; else the best within the cap; else the
  /// smallest.
  /// - Parameter points: at least one.
  func allowed(_ points: [Point], of curve: Curve) -> [Point] {
    func isMeasured(_ point: Point) -> Bool { curve.probes.contains { $0.factor == point.factor } }
    let within = points.filter { $0.kbps <= maxKbps * (isMeasured($0) ? 1 : 0.95) }
    let good = within.filter { $0.vmaf >= floor + (isMeasured($0) ? 0 : 0.15) }
    if !good.isEmpty { return good }
    return [within.max { $0.vmaf < $1.vmaf } ?? points.min { $0.kbps < $1.kbps } ?? points[0]]
  }
}

extension Point {
  fileprivate func worth(_ slope: Double) -> Double { vmaf - slope * kbps }
}
