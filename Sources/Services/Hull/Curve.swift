// What a shot costs and is worth at one size, as the encoder's rate factor changes: from as little as one probe.
//
// The bitrate falls, and what coding takes from the picture grows, by a fixed share for each step of the factor. Those
// shares differ little from shot to shot, so one probe places the curve and a second corrects its slopes. The figures
// are from ten shots at four sizes (x264 medium, VMAF 0.6.1), eight of them from Big Buck Bunny.

import Glibc

/// One encode of a shot, measured or expected.
public struct Point: Hashable, Sendable {
  /// On the scale of x264's constant rate factor: higher is smaller and worse.
  public var factor: Double
  /// Kilobits a second.
  public var kbps: Double
  /// The frames' mean.
  public var vmaf: Double

  public init(factor: Double, kbps: Double, vmaf: Double) { (self.factor, self.kbps, self.vmaf) = (factor, kbps, vmaf) }
}

struct Curve {
  /// By how much the bitrate's logarithm falls in a step.
  static let usualFall = 0.1
  /// By how much the loss's logarithm grows in a step, at the source's size.
  private static let topGrowth = 0.145
  /// Where the sizes' slopes are compared.
  private static let usualFactor = 27.0

  /// At least one.
  let probes: [Point]
  private let growth: Double
  private var fall = usualFall
  /// For each probe, the VMAF that endless bits would add.
  private let losses: [Double]

  /// At the source's size. Few shots come above 98, however many bits they get.
  /// - Parameter smaller: a probe at the next size. What scaling takes away, a higher factor takes too: grain, which
  ///   halves the bits at the next size, does so in three steps rather than in seven.
  init(_ probes: [Point], smaller: (probe: Point, reduction: Double)? = nil) {
    self.probes = probes
    growth = Self.topGrowth
    losses = probes.map { max(98 - $0.vmaf, 0.6 * (100 - $0.vmaf), 0.3) }
    guard let (probe, reduction) = smaller else { return }
    let ratio = log(probes[0].kbps / probe.kbps) + Self.usualFall * (probes[0].factor - probe.factor)
    fall = min(max(0.1 * ratio / log(reduction) - 0.037, 0.07), 0.25)
  }

  /// At a smaller size, where a probe cannot tell what scaling has taken from what coding has: the top's curve does.
  /// - Parameter reduction: the top's height over this one's.
  init(_ probes: [Point], below top: Curve, reduction: Double) {
    self.probes = probes
    let growth = Self.topGrowth * pow(reduction, -0.33)
    let slope = (top.at(Self.usualFactor - 0.5).vmaf - top.at(Self.usualFactor + 0.5).vmaf) * pow(reduction, 0.85)
    self.growth = growth
    losses = probes.map { probe in
      let percent = min(70, slope / growth * exp(growth * (probe.factor - Self.usualFactor)))
      return max(0.3, min(percent * probe.vmaf / (100 - percent), 0.85 * (98 - probe.vmaf)))
    }
  }

  /// Its VMAF may be below 0: cut off there, the curve would make the worst encodes look like bargains.
  func at(_ factor: Double) -> Point {
    let nearest = probes.indices.min { abs(probes[$0].factor - factor) < abs(probes[$1].factor - factor) } ?? 0
    let near = probes[nearest]
    var (loss, fall) = (losses[nearest], self.fall)
    if let (other, trust) = partner(of: near, for: factor) {
      let steps = other.factor - near.factor
      loss += trust * (max(0.01, (near.vmaf - other.vmaf) / (exp(growth * steps) - 1)) - loss)
      fall += trust * (min(max(log(near.kbps / other.kbps) / steps, 0.01), 0.4) - fall)
    }
    let steps = factor - near.factor
    return Point(
      factor: factor, kbps: near.kbps * exp(-fall * steps), vmaf: min(100, near.vmaf - loss * (exp(growth * steps) - 1))
    )
  }

  /// The probe on the factor's other side, else the next one: the closer that is, the more of its slope is noise.
  private func partner(of near: Point, for factor: Double) -> (Point, trust: Double)? {
    let others = probes.filter { $0.factor != near.factor }.sorted { abs($0.factor - factor) < abs($1.factor - factor) }
    if let beyond = others.first(where: { ($0.factor > factor) != (near.factor > factor) }) { return (beyond, 1) }
    return others.first.map { ($0, min(1, abs($0.factor - near.factor) / 2)) }
  }
}
