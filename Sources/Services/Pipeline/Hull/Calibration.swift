// What the search expects of an encoder before it has probed a title.

import Glibc

public struct Calibration: Sendable {
  /// Least squares over 23 shots at four sizes (x264 `medium`, VMAF 0.6.1), none of them in the benchmarks' titles.
  public static let standard = Calibration()

  /// Fitted to the 103 shots of `Tools/bench --encoding-cost --only shots`, at three sizes and three factors each.
  public static let x264Veryfast = Calibration(
    fall: 0.115, extraSlope: 0.1, extraSlopePerLoss: 0.1, extraGrowth: 0.015, usualFactor: 25.5, leadPerMotion: 0.85,
    leadPerDetail: 2, maxLead: 3, maxMiddleFactor: 31, maxSmallestFactor: .infinity, topWaste: 0.06, priorSeconds: 15,
    limitsEveryOverrun: false)

  /// By how much the logarithm of a usual shot's bitrate falls in a step of the factor.
  var fall = 0.104
  /// Added to the terms of `Traits.slope`.
  var extraSlope = 0.0
  var extraSlopePerLoss = 0.0
  var extraGrowth = 0.0

  /// For a usual shot at the top size, and a target of 93.
  var usualFactor = 26.0
  var leadPerMotion = 0.7
  var leadPerDetail = 0.0
  var maxLead = 1.5

  /// First probes stop at these factors. Beyond them a smaller size is better, so the probe would not be used.
  var maxTopFactor = 32.0
  var maxMiddleFactor = 29.0
  var maxSmallestFactor = 29.0

  /// The share of an average shot's bits that is not worth another encode.
  var topWaste = 0.04
  var lowerWaste = 0.08

  /// While a chunk is probed, this much of a usual shot represents the rest of the title. Without it, a chunk of
  /// hard shots would be probed as if it had to reach the title's target alone.
  var priorSeconds = 0.0

  /// Otherwise an encode may cost far more than planned if the plan is cheaper than the first probe. Then the bitrate
  /// has only fallen more slowly than expected, and no grain has set in.
  var limitsEveryOverrun = true

  /// How much higher a shot's factor is than a usual one's. Motion and detail cost more bits for each point of VMAF.
  func lead(of shot: LadderSearch.Subject) -> Double {
    let motion = leadPerMotion * log((shot.temporal + 0.02) / 0.7)
    let detail = leadPerDetail * log((shot.spatial + 1) / 11)
    return min(max(motion + detail, -maxLead), maxLead)
  }

  /// A usual shot's probe.
  /// - Parameter screen: the size at which it is scored.
  func usualProbe(at size: LadderSearch.Size, number: Int, screen: LadderSearch.Size) -> Point {
    let smallness = log(Double(screen.height) / Double(size.height))
    let kbps = min(560 * pow(Double(screen.height) / 432, 1.5), 0.35 * screen.capKbps)
    let steps = 5 * smallness
    return Point(
      factor: usualFactor + steps, kbps: kbps * exp(-1.1 * smallness - fall * steps), vmaf: 93 - 28 * smallness,
      size: number)
  }

  /// The prior's weight. It fades if the shots so far are far from usual, as in a lecture or a grainy film.
  /// - Parameter probes: of those shots, at the top size.
  func priorSeconds(beside probes: [Point], usual: Point) -> Double {
    let distances = probes.map { log($0.kbps / usual.kbps) + 0.12 * (usual.vmaf - $0.vmaf) }
    let distance = distances.reduce(0, +) / (Double(distances.count) + 0.5)
    return priorSeconds * exp(-distance * distance / 1.5)
  }
}
