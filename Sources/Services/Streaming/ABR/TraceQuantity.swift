// The two quantities of a network trace, with their names and units.

enum TraceQuantity: String {
  case time, rate

  private static let timeNames: Set = ["time", "timestamp", "elapsed", "t"]
  private static let rateNames: Set = ["rate", "bitrate", "throughput", "bandwidth", "speed", "bw"]
  private static let timeUnits: [(names: [String], scale: Double)] = [
    (["min", "minutes"], 60), (["s", "sec", "secs", "second", "seconds"], 1),
    (["ms", "msec", "millis", "milliseconds"], 1e-3), (["us", "µs", "microseconds"], 1e-6),
    (["ns", "nanoseconds"], 1e-9),
  ]
  private static let prefixes: [(names: [String], scale: Double)] = [
    ([""], 1e-6), (["k", "kilo"], 1e-3), (["m", "mega"], 1), (["g", "giga"], 1e3), (["ki"], 1.024e-3),
    (["mi"], 1.048576),
  ]

  static func isUnit(_ word: String) -> Bool { time.scale(of: word) != nil || rate.scale(of: word) != nil }

  /// Splits a column's name at other characters than letters, and in camel case: `timeMs`, but not `kBps`.
  static func words(_ name: String) -> [String] {
    var words = [""]
    for character in name.prefix(100) {
      let last = words[words.count - 1]
      let startsWord = character.isUppercase && last.count > 2 && last.last?.isLowercase == true
      if startsWord || !character.isLetter { words.append("") }
      if character.isLetter { words[words.count - 1].append(character) }
    }
    return words.filter { !$0.isEmpty }
  }

  func isNamed(by words: [String]) -> Bool {
    let names = self == .time ? Self.timeNames : Self.rateNames
    return words.contains { names.contains($0.lowercased()) || scale(of: $0) != nil }
  }

  /// The size of a unit in seconds, or in Mbit/s. A capital B means bytes, except in a word of capitals.
  func scale(of unit: String) -> Double? {
    let word = unit.hasSuffix("/s") ? unit.dropLast(2) : unit[...]
    let lowered = word.lowercased()
    guard self == .rate else { return Self.timeUnits.first { $0.names.contains(lowered) }?.scale }
    for (names, scale) in Self.prefixes {
      for rest in names.filter(lowered.hasPrefix).map({ lowered.dropFirst($0.count) }) {
        if ["bit", "bits", "bitps"].contains(rest) { return scale }
        if ["byte", "bytes"].contains(rest) { return scale * 8 }
        guard rest == "b" || rest == "bps", lowered.count > 1 else { continue }
        return word.hasSuffix("B") || word.hasSuffix("Bps") ? scale * 8 : scale
      }
    }
    return nil
  }
}
