// Which rung a player fetches next. Rules are functions of what it knows then, and keep nothing.

import Glibc

/// What a player knows when it asks for a segment.
public struct Situation: Equatable, Sendable {
  public struct Segment: Equatable, Sendable {
    public var seconds: Double
    /// By rung.
    public var bytes: [Double]

    public init(seconds: Double, bytes: [Double]) { (self.seconds, self.bytes) = (seconds, bytes) }
  }

  /// Each rung's mean in kilobits a second, the lowest first.
  public var rates: [Double]
  /// The next ones, at least one.
  public var segments: [Segment]
  public var bufferSeconds: Double
  /// Kilobits a second of the last downloads, with their round trips, the oldest first; at least one.
  public var samples: [Double]
  /// The rung of the segment before.
  public var last: Int
}

/// The raw values are the command line's.
public enum Rule: String, CaseIterable, Sendable {
  /// A share of the mean bandwidth, by how full the buffer is (Cluster/docs/design/video.md, "The player").
  case reference
  /// By the buffer alone (Spiteri et al., INFOCOM 2016), with the parameters that dash.js derives.
  case bola
  /// Yin et al., SIGCOMM 2015.
  case robustMPC = "robust-mpc"
  /// The pages' player's (Outlook.swift).
  case marquee

  /// What a player holds at most.
  static let maxBufferSeconds = 60.0

  /// A place in `rates`.
  public func choice(_ now: Situation) -> Int {
    switch self {
    case .reference: Self.reference(now)
    case .bola: Self.bola(now)
    case .robustMPC: Self.robustMPC(now)
    case .marquee: Outlook(now).choice
    }
  }

  private static func reference(_ now: Situation) -> Int {
    guard now.bufferSeconds >= 5 else { return 0 }
    let samples = now.samples.suffix(10)
    let estimate = samples.dropFirst().reduce(samples.first ?? 5000) { 0.7 * $0 + 0.3 * $1 }
    let share = now.bufferSeconds < 15 ? 0.5 : now.bufferSeconds > 40 ? 1.2 : 0.8
    return now.rates.lastIndex { $0 <= share * estimate } ?? 0
  }

  /// The lowest rung up to 10 seconds, and the highest from 30 on.
  private static func bola(_ now: Situation) -> Int {
    let (least, target) = (10.0, 30.0)
    let utilities = now.rates.map { log($0 / now.rates[0]) + 1 }
    let gain = max(1e-9, utilities[utilities.count - 1] - 1) / (target / least - 1)
    func score(_ rung: Int) -> Double {
      (least / gain * (utilities[rung] + gain) - now.bufferSeconds) / now.rates[rung]
    }
    return now.rates.indices.max { score($0) < score($1) } ?? 0
  }

  /// The best of all ways through five segments, at a bandwidth that is lowered by the forecast's worst recent error.
  private static func robustMPC(_ now: Situation) -> Int {
    let errors = now.samples.indices.dropFirst().suffix(5).map {
      abs(harmonicMean(now.samples[..<$0].suffix(5)) - now.samples[$0]) / now.samples[$0]
    }
    let kbps = harmonicMean(now.samples.suffix(5)) / (1 + (errors.max() ?? 0))
    func worth(of rung: Int, at step: Int, after last: Int, buffer: Double) -> Double {
      let segment = now.segments[step]
      let seconds = segment.bytes[rung] / 125 / kbps
      let own = experience(kbps: now.rates[rung], after: now.rates[last], stallSeconds: max(0, seconds - buffer))
      guard step + 1 < min(5, now.segments.count) else { return own }
      let left = max(0, buffer - seconds) + segment.seconds
      return own + (now.rates.indices.lazy.map { worth(of: $0, at: step + 1, after: rung, buffer: left) }.max() ?? 0)
    }
    let worths = now.rates.indices.map { worth(of: $0, at: 0, after: now.last, buffer: now.bufferSeconds) }
    return worths.indices.max { worths[$0] < worths[$1] } ?? 0
  }
}

func harmonicMean(_ values: ArraySlice<Double>) -> Double { Double(values.count) / values.reduce(0) { $0 + 1 / $1 } }

/// A segment's linear quality of experience (Yin et al., with the weight of Mao et al., SIGCOMM 2017).
func experience(kbps: Double, after before: Double, stallSeconds: Double) -> Double {
  (kbps - abs(kbps - before)) / 1000 - 4.3 * stallSeconds
}
