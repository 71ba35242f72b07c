// A title is played over a recorded link, in no time. The model is that of Mao et al., SIGCOMM 2017, so that figures
// can be held against published ones: a round trip of 80 ms a segment, 95% of the link's bytes payload, the first
// segment at the second rung and its wait not counted.

/// A link's throughput over time; it begins anew at its end.
public struct Trace: Sendable {
  private var stretches: [(seconds: Double, bytesPerSecond: Double)] = []
  private var (place, into) = (0, 0.0)

  /// - Parameter text: a table of times and rates. Each rate has held since the line before.
  public init(_ text: String) throws(TraceFailure) {
    let samples = try TraceSample.all(in: text)
    for (before, sample) in zip(samples, samples.dropFirst()) {
      guard (0...1e6).contains(sample.seconds - before.seconds) else {
        throw TraceFailure(line: sample.line, "times must increase, by at most a million seconds")
      }
      guard (0...1e6).contains(sample.megabits) else {
        throw TraceFailure(line: sample.line, "the rate must be from 0 to a million Mbit/s")
      }
      stretches.append((sample.seconds - before.seconds, sample.megabits * 125_000 * 0.95))
    }
    let seconds = stretches.reduce(0) { $0 + $1.seconds }
    guard seconds >= 1, stretches.reduce(0, { $0 + $1.seconds * $1.bytesPerSecond }) >= 125 * seconds else {
      throw TraceFailure(line: nil, "a trace must last at least a second, at a mean rate of at least 1 kbit/s")
    }
  }

  /// - Returns: the seconds that it takes.
  fileprivate mutating func carry(_ bytes: Double) -> Double { advance(by: bytes, at: \.bytesPerSecond) }
  fileprivate mutating func rest(_ seconds: Double) { _ = advance(by: seconds) { _ in 1 } }

  private mutating func advance(by amount: Double, at rate: ((seconds: Double, bytesPerSecond: Double)) -> Double)
    -> Double
  {
    let round = stretches.reduce(0) { $0 + $1.seconds * rate($1) }
    let rounds = (amount / round).rounded(.down)
    var (left, taken) = (max(0, amount - rounds * round), rounds * stretches.reduce(0) { $0 + $1.seconds })
    while true {
      let (seconds, rate) = (stretches[place].seconds - into, rate(stretches[place]))
      if seconds * rate > left {
        into += left / rate
        return taken + left / rate
      }
      (left, taken, place, into) = (left - seconds * rate, taken + seconds, (place + 1) % stretches.count, 0)
    }
  }
}

public struct Viewing: Sendable {
  /// Each segment's but the first.
  public private(set) var decisions: [(situation: Situation, rung: Int)] = []
  /// Means over those segments: linear quality of experience, and kilobits a second.
  public private(set) var quality = 0.0
  public private(set) var kbps = 0.0
  public private(set) var stallSeconds = 0.0
  public private(set) var changes = 0

  /// - Parameters:
  ///   - rates: kilobits a second, the lowest first.
  ///   - segments: two at least, each with bytes for each rate.
  public init(rates: [Double], segments: [Situation.Segment], over trace: Trace, by rule: Rule) {
    var link = trace
    var now = Situation(rates: rates, segments: [], bufferSeconds: 0, samples: [], last: min(1, rates.count - 1))
    for (number, segment) in segments.enumerated() {
      now.segments = Array(segments[number...].prefix(20))
      let rung = number == 0 ? now.last : rule.choice(now)
      let seconds = link.carry(segment.bytes[rung]) + 0.08
      if number > 0 { note(now, rung, stall: max(0, seconds - now.bufferSeconds), of: segments.count - 1) }
      now.bufferSeconds = max(0, now.bufferSeconds - seconds) + segment.seconds
      let pause = (max(0, now.bufferSeconds - Rule.maxBufferSeconds) * 2).rounded(.up) / 2
      link.rest(pause)
      now.bufferSeconds -= pause
      (now.samples, now.last) = (now.samples.suffix(10) + [segment.bytes[rung] / 125 / seconds], rung)
    }
  }

  private mutating func note(_ now: Situation, _ rung: Int, stall: Double, of count: Int) {
    decisions.append((now, rung))
    quality += experience(kbps: now.rates[rung], after: now.rates[now.last], stallSeconds: stall) / Double(count)
    kbps += now.rates[rung] / Double(count)
    stallSeconds += stall
    if rung != now.last { changes += 1 }
  }
}
