// Converts one cell to the JSON that a title's field takes. Ranges and lengths are checked afterwards, by the same code
// that checks a title on a node.

import Base
import Data
import Records
import Text

struct CellReader {
  /// What a cell should have held.
  struct Mismatch: Error {
    var message: String
  }

  /// What holds for the whole file.
  struct Conventions {
    var dateOrder: TypedDate.Order?
    /// In milliseconds, from a row of units.
    var durationUnit: Double?
    var formats: ColumnFormats?
    /// Whether a title without an ID gets one from its name.
    var makesIDs = false
    /// Whether an empty cell clears its field.
    var clearsEmpty = false
  }

  static let maxPopularity = 1000.0
  private static let placeholders: Set = ["no genres listed", "none listed", "not available", "not given", "no data"]
  private static let flags = [
    "yes": "true t yes y x adult ja wahr oui vrai sí si verdadero", "no": "false f no n nein falsch non faux falso",
  ]
  private static let missing: Set = ["n/a", "na", "nan", "null", "none", "unknown", "tbd", "tba", "-", "–", "—", "?"]
  private static let types = [
    "movie": "movie movies film films feature featurefilm short shortfilm tvmovie tvspecial video documentary",
    "series": "series serie série show shows tv tvshow tvseries miniseries tvminiseries",
  ]
  private static let states = ["draft": "draft unpublished", "live": "live published", "withdrawn": "withdrawn"]
  /// Where a column names no unit, a larger number is more likely seconds.
  private static let maxVagueMinutes = 600.0
  private static let shortYear = "Years of two digits are read as 1930 to 2029."
  private static let dayNumber = "The number is read as a spreadsheet's date."

  let target: Target
  let cell: RecordCell
  let conventions: Conventions
  /// Takes a warning about the cell.
  let warn: (String) -> Void

  /// Whether a text stands for no value, in a column that is not free text.
  static func isMissing(_ text: String) -> Bool {
    guard text.utf8.count <= 18 else { return false }
    let bare = (text.hasPrefix("(") && text.hasSuffix(")") ? text.dropFirst().dropLast() : text[...]).lowercased()
    return missing.contains(bare) || placeholders.contains(bare)
  }

  /// - Returns: nil for an empty cell.
  func value() throws(Mismatch) -> JSON? {
    if case .unreadable(let what) = cell { throw Mismatch(message: "The cell has \(what).") }
    guard cell.shown != nil else { return nil }
    switch target.field {
    case .id, .trailer, .episodeOf, .listedAs: return .string(try identifier())
    case .title, .originalTitle: return .string(Self.oneLine(try text()))
    case .synopsis: return .string(Self.prose(try text()))
    case .rating: return .string(try rating())
    case .ratings where !target.path.isEmpty: return .string(try rating())
    case .translations where !target.path.isEmpty: return .string(Self.prose(try text()))
    default: break
    }
    if let word, Self.isMissing(word) { return nil }
    switch target.field {
    case .type: return try keyword(Self.types)
    case .state: return try keyword(Self.states)
    case .year: return try year()
    case .milliseconds: return try duration(unit: 1)
    case .seconds: return try duration(unit: 1000)
    case .minutes: return try duration(unit: 60_000)
    case .popularity: return try popularity()
    case .licensor: return .string(Self.oneLine(try text()).withoutPadding)
    case .adult, .isAnnounced: return .bool(try flag())
    case .liveFrom: return try time()
    case .genres, .cast, .directors: return try list()
    case .aliases: return try aliases()
    case .artwork where !target.path.isEmpty: return .string(try address())
    default: return target.path.isEmpty ? try structure() : .string(try text().withoutPadding)
    }
  }

  private var json: JSON? {
    guard case .value(let json) = cell else { return nil }
    return json
  }

  private var word: String? { json?.string?.withoutPadding }
  private var number: Double? { json?.number ?? word.flatMap(TypedNumber.value) }

  /// Nil also for a number such as 1.000, unless its column shows which mark is the decimal one.
  private var certainNumber: Double? {
    guard let word, TypedNumber.isAmbiguous(word) else { return number }
    return conventions.formats?[target.field].decimalMark.flatMap { TypedNumber.value(word, decimalMark: $0) }
  }

  /// The user's, or else the column's if this date needs one.
  private var dateOrder: TypedDate.Order? {
    guard conventions.dateOrder == nil, let word else { return conventions.dateOrder }
    let isAmbiguous = TypedDate(word, order: .dayFirst) != TypedDate(word, order: .monthFirst)
    return isAmbiguous ? conventions.formats?[target.field].dateOrder : nil
  }

  private func flag() throws(Mismatch) -> Bool {
    if let flag = json?.bool { return flag }
    if let number { return number != 0 }
    return try keyword(Self.flags) == "yes"
  }

  private func popularity() throws(Mismatch) -> JSON {
    let certain = certainNumber
    guard let value = (certain ?? number)?.rounded(), value >= 0, certain != nil || value == Self.maxPopularity else {
      throw Mismatch(message: "Expected a number from 0 to 1000.")
    }
    if certain == nil { warn("The column does not show whether this has decimals. It is read as 1000.") }
    if value > Self.maxPopularity { warn("A popularity above 1000 is read as 1000.") }
    return .integer(Int64(min(value, Self.maxPopularity)))
  }

  private func text() throws(Mismatch) -> String {
    switch json {
    case .string(let text)?: return text
    case .integer(let number)?: return String(number)
    case .number(let number)?: return Int32(exactly: number).map { String($0) } ?? String(number)
    case nil: throw Mismatch(message: "The spreadsheet made it a date or a time. Format the column as text.")
    default: throw Mismatch(message: "Expected text.")
    }
  }

  /// Line breaks and tabs become spaces, and the NUL padding of fixed-width exports is removed.
  private static func oneLine(_ text: String) -> String {
    guard !text.allBytes({ $0 >= 0x20 }) else { return text }
    return text.withoutPadding.split { $0.isNewline || $0 == "\t" }.map(\.withoutPadding).joined(separator: " ")
  }

  private static func prose(_ text: String) -> String {
    guard !text.allBytes({ $0 >= 0x20 || $0 == 0x0A || $0 == 0x09 }) else { return text }
    return String(text.withoutPadding.map { $0.isNewline ? "\n" : $0 })
  }

  private func identifier() throws(Mismatch) -> String {
    let id = try text().withoutPadding
    // ="007" makes a spreadsheet keep the zeros.
    if id.count > 3, id.hasPrefix("=\""), id.hasSuffix("\"") { return String(id.dropFirst(2).dropLast()) }
    guard Int64(id) == nil, id.first?.isNumber == true, TypedNumber.value(id) != nil else { return id }
    guard !id.lowercased().contains("e+") else {
      throw Mismatch(message: "A spreadsheet has rounded the ID. Format the column as text and enter it again.")
    }
    if id.hasSuffix(".0") { warn("The ID looks like a reformatted number, and is used as it is written.") }
    return id
  }

  private func address() throws(Mismatch) -> String {
    let text = try text().withoutPadding
    if !text.contains(where: "/.:".contains) { warn("The value is no URL or path. Of a link, only its text is read.") }
    return text
  }

  /// A score of 8 must not be read as the age 8, which would show the title to children.
  private func rating() throws(Mismatch) -> String {
    let text = Self.oneLine(try text())
    let score = json?.number ?? TypedNumber.value(text.prefix { $0 != "/" && $0 != "%" }.withoutPadding)
    guard target.isVague, let score else { return text }
    // France writes "under 16" as -16.
    guard (11...21).contains(abs(score)) || score == -10, score == score.rounded(), !text.contains("%") else {
      throw Mismatch(message: "The value may be a score. If it is an age, map the column to maturity_rating.")
    }
    return text
  }

  private func keyword(_ spellings: [String: String]) throws(Mismatch) -> JSON {
    let key = Field.key(try text().shortened.withoutFullWidthForms)[...]
    guard let found = spellings.first(where: { $0.value.split(separator: " ").contains(key) }) else {
      throw Mismatch(message: "Expected one of: \(spellings.keys.sorted().joined(separator: ", ")).")
    }
    return .string(found.key)
  }

  private func wholeNumber(_ number: Double?, _ expectation: String) throws(Mismatch) -> JSON {
    guard let whole = number.flatMap({ Int64(exactly: $0) }) else { throw Mismatch(message: expectation) }
    return .integer(whole)
  }

  /// A date in any order, or a span such as 2008–2013, gives its first four-digit number.
  private func year() throws(Mismatch) -> JSON? {
    if case .date(let milliseconds) = cell {
      let year = Self.year(atMilliseconds: milliseconds)
      // A year that was typed into a cell formatted as a date is a day of 1904 to 1906.
      let days = milliseconds / CivilTime.millisecondsPerDay
      if (-23_769...(-23_369)).contains(days) { warn("The date may be a year in a cell that is formatted as a date.") }
      return .integer(year)
    }
    if number == 0 { return nil }
    let runs = (word?.shortened ?? "").withoutFullWidthForms.split { !$0.isNumber }
    if number == nil, let year = runs.first(where: { $0.count == 4 }).flatMap({ Int64($0) }) { return .integer(year) }
    if let word, let date = TypedDate(word, order: .dayFirst) ?? TypedDate(word, order: .monthFirst) {
      warn(Self.shortYear)
      return .integer(date.year)
    }
    if target.isDate, let number, number > 2200, let milliseconds = TypedTime.milliseconds(spreadsheetDays: number) {
      warn(Self.dayNumber)
      return .integer(Self.year(atMilliseconds: milliseconds))
    }
    if let number, (18_000_101...22_001_231).contains(number) { return .integer(Int64(number) / 10_000) }
    return try wholeNumber(number, "Expected a year of four digits.")
  }

  private static func year(atMilliseconds milliseconds: Int64) -> Int64 {
    CivilTime.date(days: CivilTime.floorDivide(milliseconds, by: CivilTime.millisecondsPerDay).quotient).year
  }

  private func duration(unit: Double) throws(Mismatch) -> JSON? {
    if case .duration(let milliseconds) = cell { return milliseconds == 0 ? nil : .integer(milliseconds) }
    var milliseconds = word.flatMap(TypedNumber.milliseconds)
    if milliseconds == nil, number != nil {
      guard let number = certainNumber ?? (unit == 1 ? number : nil) else {
        throw Mismatch(message: "The number may have decimals or thousands. Write it without a thousands separator.")
      }
      if let stated = conventions.durationUnit {
        guard target.isVague || stated == unit else {
          throw Mismatch(message: "The row of units and the column's name give different units. Correct one.")
        }
      } else if target.isVague {
        guard number <= Self.maxVagueMinutes else {
          throw Mismatch(message: "The unit is not clear. Map the column to duration_minutes, _seconds or _ms.")
        }
        warn("Numbers without a unit are read as minutes.")
      }
      milliseconds = number * (conventions.durationUnit ?? unit)
    }
    guard let whole = milliseconds.flatMap({ Int64(exactly: $0.rounded()) }) else {
      throw Mismatch(message: "Expected a number, or a running time such as 90 min or 1:30:00.")
    }
    return whole == 0 ? nil : .integer(whole)
  }

  private func time() throws(Mismatch) -> JSON {
    if case .date(let milliseconds) = cell { return .integer(milliseconds) }
    let expectation = "Expected milliseconds since 1970, or a time such as 2026-12-24T18:00Z."
    guard let number else {
      let date = TypedDate(word ?? "", order: dateOrder)
      if date == nil, conventions.dateOrder == nil, TypedDate(word ?? "", order: .dayFirst) != nil {
        throw Mismatch(message: "Day and month could be either way round. Pass --date-order dmy or mdy.")
      }
      guard let date, let milliseconds = TypedTime.milliseconds(date) else {
        let isDate = TypedDate.Order.allCases.contains { TypedDate(word ?? "", order: $0) != nil }
        throw Mismatch(message: isDate ? "There is no such date or time from 1970 on, in this order." : expectation)
      }
      // 27-01-15 may have its year first, and reading it wrongly would lift an embargo.
      if date.hasShortYear, conventions.dateOrder == nil, word?.prefix(6).contains(where: \.isLetter) != true {
        throw Mismatch(message: "The year could be first or last. Write four digits, or pass --date-order dmy or mdy.")
      }
      if date.hasShortYear { warn(Self.shortYear) }
      return .integer(milliseconds)
    }
    guard word?.lowercased().contains("e") != true else {
      throw Mismatch(message: "A spreadsheet has rounded the time. Write it as in 2026-12-24T18:00Z.")
    }
    if target.rank != 1, number > 25_569, let milliseconds = TypedTime.milliseconds(spreadsheetDays: number) {
      warn(Self.dayNumber)
      return .integer(milliseconds)
    }
    if number > 0, number < 1e11 {
      // Seconds, or a spreadsheet's days, would lift an embargo. But the API takes any integer, and an export has it.
      guard word == nil, target.rank == 1 else { throw Mismatch(message: expectation) }
      warn("As milliseconds, the time is before 1974, so the title is live at once.")
    }
    return try wholeNumber(number, expectation)
  }

  /// Only `[]` and `{}` are an empty list. Other cells without a name, such as `;`, count as empty cells.
  private func list() throws(Mismatch) -> JSON? {
    var names: [JSON] = []
    let items = if let items = json?.array { items } else { TypedList.items(try text().withoutPadding) }
    for item in items {
      // TMDB and Jellyfin list objects that have a name.
      let name = item["name"] ?? item["Name"] ?? item
      guard RecordCell.value(name).shown != nil else { continue }
      let reader = CellReader(target: target, cell: .value(name), conventions: conventions, warn: warn)
      names.append(.string(Self.oneLine(try reader.text()).withoutPadding))
    }
    let isNoValue = names.isEmpty && !conventions.clearsEmpty && word != "[]" && word != "{}"
    return isNoValue ? nil : .array(names)
  }

  /// A name may have a comma, so only a JSON list, a bar, a semicolon or a line's end separates two.
  private func aliases() throws(Mismatch) -> JSON? {
    guard let word, TypedList.json(word) == nil else { return try list() }
    let names = word.split { "|;".contains($0) || $0.isNewline }.map(\.withoutPadding).filter { !$0.isEmpty }
    return .array(names.map { .string(Self.oneLine($0)) })
  }

  private func structure() throws(Mismatch) -> JSON {
    let isList = [.episodes, .markers, .otherLicensors].contains(target.field)
    let found = word.flatMap(TypedList.json) ?? json
    guard let found, isList ? found.array != nil : found.members != nil else {
      throw Mismatch(message: "Expected a JSON \(isList ? "array" : "object"), as `marquee export` writes it.")
    }
    return found
  }
}
