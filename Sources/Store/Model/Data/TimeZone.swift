// Time zones by name: America/New_York, or PST. What a region's clocks have shown stands in the time zone database
// (tzdata.zi; zic(8) says what its lines mean). A name is only looked up in that text, and never opens a file.
//
// An abbreviation means its region's clock at that moment, summer time included, as it does for Cassandra. Those by
// which people mean several regions (IST, BST) are none here; Java guesses.

import Base
import CZones
import Synchronization

/// What the clocks of a region have shown, and will by today's rules. Times are in seconds.
public struct TimeZone {
  /// What a time of day in the database is counted by.
  fileprivate enum Clock {
    /// What people saw.
    case wall
    case standard
    case utc

    /// What lies between this clock and UTC.
    func offset(standard: Int64, saving: Int64) -> Int64 {
      switch self {
      case .wall: standard + saving
      case .standard: standard
      case .utc: 0
      }
    }
  }

  /// Where summer time begins or ends, each year anew.
  fileprivate struct Rule {
    var years: ClosedRange<Int64>
    var month: Int64
    var day: Day
    var time: Int64
    var clock: Clock
    var saving: Int64

    func local(in year: Int64) -> Int64 { day.days(year: year, month: month) * 86_400 + time }
  }

  fileprivate struct Era {
    var standard: Int64
    var rules: [Rule]
    /// Where there are no rules.
    var saving: Int64
    /// When the next begins; nil for today's.
    var end: (local: Int64, clock: Clock)?

    /// What summer time adds at a moment.
    func saving(at moment: Int64) -> Int64 {
      if rules.isEmpty { return saving }
      let year = CivilTime.date(days: CivilTime.floorDivide(moment + standard, by: 86_400).quotient).year
      // What was said last before the years that are gone through.
      let old = rules.filter { $0.years.lowerBound < year - 1 }
      func last(_ rule: Rule) -> (Int64, Int64) { (min(rule.years.upperBound, year - 2), rule.month) }
      var saving = old.max { last($0) < last($1) }?.saving ?? 0
      let changes = (year - 1...year + 1).flatMap { year in
        rules.filter { $0.years.contains(year) }.map { (local: $0.local(in: year), rule: $0) }
      }
      for change in changes.sorted(by: { $0.local < $1.local }) {
        guard change.local - change.rule.clock.offset(standard: standard, saving: saving) <= moment else { break }
        saving = change.rule.saving
      }
      return saving
    }

    func isOver(at moment: Int64) -> Bool {
      guard let end else { return false }
      // Eras often end as summer time does: what held two hours before decides.
      let saving = saving(at: end.local - standard - 7_200)
      return moment >= end.local - end.clock.offset(standard: standard, saving: saving)
    }
  }

  private let eras: [Era]

  /// Nil for a name that there is not; names are in the database's own letters.
  public init?(named name: String) { self.init(named: name, in: .shared) }

  init?(named name: String, in database: ZoneDatabase) {
    guard let eras = database.eras(of: Self.abbreviations[name] ?? name) else { return nil }
    self.eras = eras
  }

  /// The moment at which a clock there shows a time, the first of two; a time that is left out in spring is as long
  /// after the change as it seems.
  public func moment(ofLocal local: Int64) -> Int64 {
    let before = offset(at: local - 86_400)
    for offset in [before, offset(at: local + 86_400)] where self.offset(at: local - offset) == offset {
      return local - offset
    }
    return local - before
  }

  /// How far its clocks are ahead of UTC at a moment.
  public func offset(at moment: Int64) -> Int64 {
    guard let era = eras.first(where: { !$0.isOver(at: moment) }) else { return 0 }
    return era.standard + era.saving(at: moment)
  }

  private static let abbreviations = [
    "PST": "America/Los_Angeles", "PDT": "America/Los_Angeles", "PT": "America/Los_Angeles", "MST": "America/Denver",
    "MDT": "America/Denver", "CST": "America/Chicago", "CDT": "America/Chicago", "CT": "America/Chicago",
    "EST": "America/New_York", "EDT": "America/New_York", "ET": "America/New_York", "AST": "America/Halifax",
    "ADT": "America/Halifax", "NST": "America/St_Johns", "NDT": "America/St_Johns", "AKST": "America/Anchorage",
    "AKDT": "America/Anchorage", "HST": "Pacific/Honolulu", "BRT": "America/Sao_Paulo",
    "ART": "America/Argentina/Buenos_Aires", "WET": "Europe/Lisbon", "WEST": "Europe/Lisbon", "CET": "Europe/Paris",
    "CEST": "Europe/Paris", "EET": "Europe/Athens", "EEST": "Europe/Athens", "MSK": "Europe/Moscow",
    "SAST": "Africa/Johannesburg", "CAT": "Africa/Maputo", "EAT": "Africa/Nairobi", "WAT": "Africa/Lagos",
    "PKT": "Asia/Karachi", "SGT": "Asia/Singapore", "HKT": "Asia/Hong_Kong", "JST": "Asia/Tokyo", "KST": "Asia/Seoul",
    "AWST": "Australia/Perth", "AEST": "Australia/Sydney", "AEDT": "Australia/Sydney", "NZST": "Pacific/Auckland",
    "NZDT": "Pacific/Auckland",
  ]
}

/// A day as rules name it: `23`, `lastSu`, `Su>=8`, `Sa<=30`.
private struct Day {
  /// Counted within the month; nil is its last.
  var number: Int64?
  /// Sunday is 0; the first from `number` on, or the last up to it.
  var weekday: Int64?
  var isForward = false

  func days(year: Int64, month: Int64) -> Int64 {
    let first = CivilTime.days(year: year, month: month, day: 1)
    let next = CivilTime.days(year: month == 12 ? year + 1 : year, month: month == 12 ? 1 : month + 1, day: 1)
    let start = number.map { first + $0 - 1 } ?? next - 1
    guard let weekday else { return start }
    // 1970 began on a Thursday.
    let there = CivilTime.floorDivide(start + 4, by: 7).remainder
    return isForward ? start + (weekday - there + 7) % 7 : start - (there - weekday + 7) % 7
  }
}

/// The database's lines by what they are about; they are read where a zone is asked for.
public struct ZoneDatabase: Sendable {
  static let shared = ZoneDatabase(installed.withLock { $0.take() } ?? fixed)
  private static let installed = Mutex<[UInt8]?>(nil)
  private static var fixed: [UInt8] {
    unsafe Array(UnsafeBufferPointer(start: czones_text(), count: czones_text_bytes()))
  }

  /// Replaces the fixed rules for this process. Call it before any zone is looked up.
  public static func install(_ text: [UInt8]) { installed.withLock { $0 = text } }

  private var zones: [Substring: [Substring]] = [:]
  private var rules: [Substring: [Substring]] = [:]
  private var links: [Substring: Substring] = [:]

  init(_ bytes: [UInt8]) {
    let text = String(decoding: bytes, as: UTF8.self)
    var zone: Substring = ""
    for line in text.split(separator: "\n") {
      let parts = line.split(separator: " ", maxSplits: 2)
      switch parts.first ?? "#" {
      case "R" where parts.count == 3: rules[parts[1], default: []].append(parts[2])
      case "L" where parts.count == 3: links[parts[2]] = parts[1]
      case "Z" where parts.count == 3:
        zone = parts[1]
        zones[zone] = [parts[2]]
      case let first where first.hasPrefix("#"): continue
      // The zone's next era.
      default: zones[zone, default: []].append(line)
      }
    }
  }

  fileprivate func eras(of name: String) -> [TimeZone.Era]? {
    let name = name[...]
    return zones[links[name] ?? name]?.compactMap(era)
  }

  // MARK: - Lines

  /// `STDOFF RULES FORMAT [UNTIL]`; rules are a name, a saving, or `-`.
  private func era(_ line: Substring) -> TimeZone.Era? {
    let fields = line.split(separator: " ")
    guard fields.count >= 3 else { return nil }
    let isNamed = fields[1].first?.isLetter ?? false
    let rules = isNamed ? (rules[fields[1]] ?? []).compactMap(Self.rule) : []
    var era = TimeZone.Era(
      standard: Self.seconds(fields[0]), rules: rules, saving: isNamed ? 0 : Self.seconds(fields[1]))
    guard fields.count > 3, let year = Int64(fields[3]) else { return era }
    let day = fields.count > 5 ? Self.day(fields[5]) : Day(number: 1)
    let (time, clock) = fields.count > 6 ? Self.time(fields[6]) : (0, .wall)
    era.end = (day.days(year: year, month: fields.count > 4 ? Self.month(fields[4]) : 1) * 86_400 + time, clock)
    return era
  }

  /// `FROM TO - IN ON AT SAVE LETTER`
  private static func rule(_ line: Substring) -> TimeZone.Rule? {
    let fields = line.split(separator: " ")
    guard fields.count >= 7, let first = Int64(fields[0]) else { return nil }
    // `only`, or `maximum`.
    let last = Int64(fields[1]) ?? (fields[1].hasPrefix("o") ? first : .max)
    let (time, clock) = time(fields[5])
    return TimeZone.Rule(
      years: first...max(first, last), month: month(fields[3]), day: day(fields[4]), time: time, clock: clock,
      saving: seconds(fields[6]))
  }

  private static func time(_ text: Substring) -> (Int64, TimeZone.Clock) {
    switch text.last ?? "w" {
    case "u", "g", "z": (seconds(text.dropLast()), .utc)
    case "s": (seconds(text.dropLast()), .standard)
    default: (seconds(text), .wall)
    }
  }

  /// `2`, `-0:30:20`; `-` is nothing.
  private static func seconds(_ text: Substring) -> Int64 {
    let isNegative = text.hasPrefix("-")
    let parts = (isNegative ? text.dropFirst() : text).split(separator: ":").map { Int64($0) ?? 0 }
    let seconds = zip(parts, [3_600, 60, 1] as [Int64]).reduce(0) { $0 + $1.0 * $1.1 }
    return isNegative ? -seconds : seconds
  }

  private static func month(_ text: Substring) -> Int64 {
    let names = [
      "January", "February", "March", "April", "May", "June", "July", "August", "September", "October", "November",
      "December",
    ]
    return Int64(names.firstIndex { $0.hasPrefix(text) } ?? 0) + 1
  }

  private static func day(_ text: Substring) -> Day {
    if let number = Int64(text) { return Day(number: number) }
    if text.hasPrefix("last") { return Day(weekday: weekday(text.dropFirst(4))) }
    let parts = text.split { $0 == "<" || $0 == ">" || $0 == "=" }
    guard parts.count == 2 else { return Day(number: 1) }
    return Day(number: Int64(parts[1]), weekday: weekday(parts[0]), isForward: text.contains(">"))
  }

  private static func weekday(_ text: Substring) -> Int64 {
    let names = ["Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday"]
    return Int64(names.firstIndex { $0.hasPrefix(text) } ?? 0)
  }
}
