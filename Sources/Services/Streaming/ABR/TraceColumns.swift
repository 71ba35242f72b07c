// Finds a trace's time and rate, and their units, by the names in its header.

struct TraceColumns {
  struct Column {
    let name: String
    var index: Int
    /// The size of its unit in seconds, or in Mbit/s.
    var scale = 1.0
    let isTime: Bool

    /// A cell's own unit counts before the header's. Nil for a unit of the other column.
    func scale(of number: TraceNumber) -> Double? {
      if number.isTimeOfDay { return isTime ? 1 : nil }
      guard let unit = number.unit else { return scale }
      return isTime ? TraceColumns.seconds(unit) : TraceColumns.megabits(unit)
    }
  }

  private static let timeWords: Set = ["time", "timestamp", "elapsed", "t", "s", "sec", "secs", "second", "seconds"]
  private static let rateWords: Set = ["rate", "bitrate", "throughput", "bandwidth", "speed", "bw"]
  private static let timeUnits: [String: Double] = [
    "ms": 1e-3, "msec": 1e-3, "millis": 1e-3, "milliseconds": 1e-3, "us": 1e-6, "µs": 1e-6, "microseconds": 1e-6,
    "ns": 1e-9, "nanoseconds": 1e-9, "min": 60, "minutes": 60,
  ]
  private static let prefixes: [(names: [String], scale: Double)] = [
    ([""], 1e-6), (["k", "kilo"], 1e-3), (["m", "mega"], 1), (["g", "giga"], 1e3), (["ki"], 1.024e-3),
    (["mi"], 1.048576),
  ]

  private(set) var time = Column(name: "time", index: 0, isTime: true)
  private(set) var rate = Column(name: "rate", index: 1, isTime: false)
  /// How many cells a row may have.
  private(set) var count = 2
  private(set) var hasRateUnit = false

  /// - Parameter head: the lines before the first row.
  init(head: ArraySlice<TableLine>, separator: Character, firstRow: [Substring], line: Int) throws(TraceFailure) {
    let words = Self.header(head, separator, columns: firstRow.count)
    let rates = words.indices.filter { Self.isRate(words[$0]) }
    let times = words.indices.filter { !rates.contains($0) && Self.isTime(words[$0]) }
    let filled = firstRow.indices.filter { !firstRow[$0].isEmpty }
    // Names of several words do not line up with columns that are separated by spaces.
    let isAligned = !words.isEmpty && (separator != " " || words.count == firstRow.count)
    if isAligned, rates.count == 1, times.count == 1 {
      time.index = times[0]
      rate.index = rates[0]
    } else if filled.count == 2 {
      let isSwapped = isAligned && words[filled[0]].contains { Self.megabits($0) != nil }
      time.index = filled[isSwapped ? 1 : 0]
      rate.index = filled[isSwapped ? 0 : 1]
    } else {
      throw TraceFailure(
        line: line, "found \(filled.count) columns; keep only time and rate, or add a header that names these two")
    }
    count = isAligned ? words.count : firstRow.count
    guard isAligned || !(rates.isEmpty || times.isEmpty) else { return }
    let all = Array(words.joined())
    time.scale = (isAligned ? words[time.index] : all).compactMap { Self.timeUnits[$0.lowercased()] }.first ?? 1
    let rateScale = (isAligned ? words[rate.index] : all).compactMap(Self.megabits).first
    rate.scale = rateScale ?? 1
    hasRateUnit = rateScale != nil
  }

  /// The words of each column's name; empty if there is no header. It may be a comment, and have a row for units.
  private static func header(_ head: ArraySlice<TableLine>, _ separator: Character, columns: Int) -> [[String]] {
    let lines = head.suffix(3).reversed().map { names(in: $0, separator) }
    let headers = lines.filter { $0.count >= columns && $0.allSatisfy { TraceNumber($0) == nil } }
    let width = headers.first?.count ?? 0
    return (0..<width).map { index in headers.filter { $0.count == width }.flatMap { words($0[index]) } }
  }

  /// In a header that is separated by spaces, a unit in brackets belongs to the name before it.
  private static func names(in line: TableLine, _ separator: Character) -> [Substring] {
    var names: [Substring] = []
    for cell in line.cells(separator) {
      if separator == " ", !names.isEmpty, cell.first == "(" || cell.first == "[" {
        names[names.count - 1] += cell
      } else {
        names.append(cell)
      }
    }
    return names
  }

  /// Splits at other characters than letters, and in camel case: `timeMs`, but not `kBps`.
  private static func words(_ name: Substring) -> [String] {
    var words = [""]
    for character in name.prefix(100) {
      let last = words[words.count - 1]
      let startsWord = character.isUppercase && last.count > 2 && last.last?.isLowercase == true
      if startsWord || !character.isLetter { words.append("") }
      if character.isLetter { words[words.count - 1].append(character) }
    }
    return words.filter { !$0.isEmpty }
  }

  private static func isTime(_ words: [String]) -> Bool {
    words.contains { timeWords.contains($0.lowercased()) || timeUnits[$0.lowercased()] != nil }
  }

  private static func isRate(_ words: [String]) -> Bool {
    words.contains { rateWords.contains($0.lowercased()) || megabits($0) != nil }
  }

  /// The size of a unit such as `s` or `ms`.
  static func seconds(_ word: String) -> Double? {
    ["s", "sec", "secs", "seconds"].contains(word.lowercased()) ? 1 : timeUnits[word.lowercased()]
  }

  /// The size of a unit such as `kbps`, `Mbit` or `MB`. A capital B means bytes, except in a word of capitals.
  static func megabits(_ word: String) -> Double? {
    let lowered = word.lowercased()
    for (names, scale) in prefixes {
      for unit in names.filter(lowered.hasPrefix).map({ lowered.dropFirst($0.count) }) {
        if ["bit", "bits", "bitps"].contains(unit) { return scale }
        if ["byte", "bytes"].contains(unit) { return scale * 8 }
        guard unit == "b" || unit == "bps", lowered.count > 1 else { continue }
        return word.hasSuffix("B") || word.hasSuffix("Bps") ? scale * 8 : scale
      }
    }
    return nil
  }
}
