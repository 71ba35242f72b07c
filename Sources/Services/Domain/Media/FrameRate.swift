// The rate that a clip is encoded at. A container's rates are claims; the frames' times decide among them.

enum FrameRate {
  /// Frames a second beyond which frames are left out.
  static let highest = 120.0
  /// Below this a clip is a row of stills.
  static let lowestMoving = 10.0
  /// The rates that a clip without one is brought to.
  static let standard: [Rational] = [
    (24000, 1001), (24, 1), (25, 1), (30000, 1001), (30, 1), (50, 1), (60000, 1001), (60, 1),
  ].compactMap { Rational($0.0, $0.1) }
  static let film = standard[0]
  static let television = standard[3]
  /// How far from its place a frame of a constant rate may be, in frames. Pulldown moves it by a fifth.
  private static let slack = 0.3

  /// - Parameters:
  ///   - times: microseconds, in order, at least one.
  ///   - lowest: frames a second.
  static func of(_ times: FrameTimes, claimed: [Rational], lowest: Double) -> Rational {
    let claimed = claimed.filter {
      (lowest...highest).contains($0.double) && max($0.numerator, $0.denominator) <= 1_000_000
    }
    let fits = (claimed + standard).map { (rate: $0, error: error(of: $0, times)) }.filter { $0.error <= slack }
    guard let least = fits.map(\.error).min() else { return variable(times, nominal: claimed.first, lowest: lowest) }
    // Times in milliseconds tell no better.
    return fits.first { $0.error <= least + 0.001 * $0.rate.double }?.rate ?? film
  }

  /// How far a frame is from its place at most, in frames, as long as that matters.
  private static func error(of rate: Rational, _ times: FrameTimes) -> Double {
    let perMicrosecond = rate.double / 1e6
    var worst = 0.0
    for index in times.indices {
      worst = max(worst, abs(Double(times[index] - times[0]) * perMicrosecond - Double(index)))
      if worst > slack { break }
    }
    return worst
  }

  /// The rate of its fastest quarter: the rest is where a camera left frames out. Two frames are timed together, as
  /// pulldown makes one short and one long.
  private static func variable(_ times: FrameTimes, nominal: Rational?, lowest: Double) -> Rational {
    let pairs = zip(times.dropFirst(2), times).map { $0 - $1 }.filter { $0 > 0 }.sorted()
    let typical = pairs.isEmpty ? 0 : 2e6 / Double(pairs[pairs.count / 4])
    func distance(_ rate: Rational) -> Double { abs(typical / rate.double - 1) }
    if let nominal, distance(nominal) <= 0.03 { return nominal }
    if let nearest = standard.min(by: { distance($0) < distance($1) }), distance(nearest) <= 0.12 { return nearest }
    // Silent slides need no more, and hours of them would keep a worker busy for as long.
    if typical < 0.1, lowest < 1 { return Rational(1) }
    return [25, 30].map(Rational.init).first { $0.double >= typical } ?? Rational(60)
  }
}
