// The time expressions of a TTML document, which its root's parameters define.

struct TTMLClock {
  /// Beyond it a time is a mistake.
  private static let maxSeconds = 360_000.0

  /// Whether times are timecode labels, rather than a clock with frames as its fraction.
  private let isTimecode: Bool
  private let timecode: Timecode
  private let framesPerSecond: Double
  private let ticksPerSecond: Double
  /// Whether an element's times count from its parent's begin.
  let isRelative: Bool

  var hasSlowTimecode: Bool { isTimecode && timecode.isSlow }

  /// - Parameter root: the root's attributes, without their prefixes.
  init(_ root: [String: String]) throws(SubtitleFailure) {
    guard let stated = Self.ratio(root["frameRate"] ?? "30"), (1...240).contains(stated),
      (0.998...1).contains(stated / stated.rounded()),
      let multiplier = Self.ratio(root["frameRateMultiplier"] ?? "1"), (0.99...1.01).contains(multiplier)
    else { throw SubtitleFailure("its ttp:frameRate or ttp:frameRateMultiplier is not valid") }
    let rate = Int(stated.rounded())
    guard root["timeBase"] != "clock", root["dropMode"] != "dropPAL" else {
      throw SubtitleFailure("it counts the time of day or PAL-M timecode; export it with media times")
    }
    // Apple's iTT writes 999/1000 for 1000/1001.
    let isFractional = multiplier < 1 || stated < Double(rate)
    timecode = Timecode(frameRate: rate, isFractional: isFractional, dropsFrames: root["dropMode"] == "dropNTSC")
    framesPerSecond = Double(rate) / (timecode.isFractional ? 1.001 : 1)
    ticksPerSecond = root["tickRate"].flatMap(Double.init) ?? (root["frameRate"] == nil ? 1 : framesPerSecond)
    isTimecode = root["timeBase"] == "smpte"
    isRelative = !isTimecode || root["markerMode"] != "discontinuous"
  }

  /// TTML allows `30` for a rate and `1000 1001` for its multiplier. Tools also write `29.97`, `1:1` and `1000/1001`.
  private static func ratio(_ text: String) -> Double? {
    let terms = text.split { $0.isWhitespace || $0 == ":" || $0 == "/" }.map { Double($0) ?? .nan }
    guard (1...2).contains(terms.count) else { return nil }
    return terms.dropFirst().reduce(terms[0], /)
  }

  /// Reads `01:02:03.5`, `01:02:03:12`, or a number and one of `h`, `m`, `s`, `ms`, `f` and `t`.
  func milliseconds(_ text: String) throws(SubtitleFailure) -> Int {
    let trimmed = Bytes(text.utf8).trimmed.text
    guard let seconds = trimmed.contains(":") ? clockTime(trimmed) : offset(trimmed),
      (0..<Self.maxSeconds).contains(seconds)
    else {
      throw SubtitleFailure(
        "the time \"\(Bytes(trimmed.utf8).prefix(40).text)\" is not valid at \(timecode.frameRate) fps")
    }
    return Int((seconds * 1000).rounded())
  }

  private func clockTime(_ text: String) -> Double? {
    let fields = text.split(omittingEmptySubsequences: false) { $0 == ":" || $0 == ";" }.map { Double($0) ?? -1 }
    guard (3...4).contains(fields.count), fields.allSatisfy((0..<1000).contains) else { return nil }
    let seconds = (fields[0] * 60 + fields[1]) * 60 + fields[2]
    guard fields.count == 4 else { return hasSlowTimecode ? seconds * 1.001 : seconds }
    guard let frame = timecode.frame(fields.map(Int.init)) else { return nil }
    return isTimecode ? Double(frame) / framesPerSecond : seconds + fields[3].rounded(.down) / framesPerSecond
  }

  private func offset(_ text: String) -> Double? {
    let number = text.prefix { $0.isNumber || $0 == "." }
    let units = ["h": 3600, "m": 60, "s": 1, "ms": 0.001, "f": 1 / framesPerSecond, "t": 1 / ticksPerSecond]
    guard let count = Double(number), let unit = units[String(text[number.endIndex...])] else { return nil }
    return count * unit
  }
}
