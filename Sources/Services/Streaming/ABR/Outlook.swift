// The player's own rule; Sources/UI/Site/player/abr.js is the same, operation by operation, and a test holds them
// together.
//
// It looks 16 seconds ahead at the segments' real sizes, since a rung's mean says little of one shot. A plan is a rung
// for now and one for later. Each is played through under three skies, a usual, a poor and a bad one, and is worth its
// pictures, less its changes and stalls, plus the buffer that it leaves. The best plan's first rung is fetched.

struct Outlook {
  private static let aheadSeconds = 16.0
  /// For so long a plan keeps its first rung.
  private static let firstSeconds = 4.0
  /// Shares of the estimate, and how likely each is taken to be.
  private static let skies = [(share: 1.0, odds: 0.7), (share: 0.8, odds: 0.25), (share: 0.45, odds: 0.05)]

  private let now: Situation
  private let top: Double
  private let kbps: Double

  init(_ now: Situation) {
    self.now = now
    top = now.rates[now.rates.count - 1]
    kbps = (harmonicMean(now.samples.suffix(5)) + now.samples[now.samples.count - 1]) / 2
  }

  var choice: Int {
    var best = (rung: 0, worth: -Double.infinity)
    for first in now.rates.indices {
      for later in now.rates.indices {
        let worth = Self.skies.reduce(0) { $0 + $1.odds * self.worth(first, later, kbps: $1.share * kbps) }
        if worth > best.worth { best = (first, worth) }
      }
    }
    return best.rung
  }

  /// In kilobits: a second of film is worth its rung's. A change costs four seconds of the difference, and a second of
  /// stall four of the top rung.
  private func worth(_ first: Int, _ later: Int, kbps: Double) -> Double {
    var (worth, buffer, ahead, last) = (0.0, now.bufferSeconds, 0.0, now.last)
    for segment in now.segments {
      if ahead >= Self.aheadSeconds { return worth + 0.9 * min(kbps, top) * min(buffer, 40) }
      let rung = ahead < Self.firstSeconds ? first : later
      let seconds = segment.bytes[rung] / 125 / kbps
      let loss = abs(now.rates[rung] - now.rates[last]) + top * max(0, seconds - buffer)
      worth += now.rates[rung] * segment.seconds - 4 * loss
      buffer = min(max(0, buffer - seconds) + segment.seconds, Rule.maxBufferSeconds)
      (ahead, last) = (ahead + segment.seconds, rung)
    }
    return worth
  }
}
