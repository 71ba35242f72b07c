// One row of a file of viewings. Its date, rating and percentage stay as they were written until the whole file has
// shown what they mean.

import CatalogFiles
import Records
import Text
import Titles

struct HistoryRow {
  struct Refusal: Error {
    let message: String
    var example: String?
  }

  /// What holds for all rows of a file.
  struct Conventions {
    var dateOrder: TypedDate.Order?
    /// The best rating.
    var ratingScale = 5.0
    /// The percentage of a whole viewing: 100, or 1.
    var percentScale = 100.0
  }

  private static let yes: Set = ["true", "yes", "y", "1", "x"]
  private static let no: Set = ["false", "no", "n", "0"]
  private static let up: Set = ["up", "thumbs up", "thumbs_up", "like", "liked", "love", "true", "yes", "👍"]
  private static let down: Set = ["down", "thumbs down", "thumbs_down", "dislike", "disliked", "👎"]
  private static let missing: Set = ["null", "nan", "n/a", "none", "-", "\\n"]
  /// As shares of the best rating.
  private static let leastForUp = 0.7
  private static let mostForDown = 0.4

  private var viewing = ImportedViewing()
  private(set) var date: String?
  private(set) var rating: Double?
  private(set) var percent: Double?

  init(_ record: Record, _ places: [HistoryField: Int]) throws(Refusal) {
    viewing.line = record.line
    for field in HistoryField.allCases {
      guard let place = places[field] else { continue }
      let cell = record.cells[place]
      guard let text = cell.shown?.withoutPadding else { continue }
      if case .unreadable = cell { throw Refusal(message: "The \(field.rawValue) cannot be read.", example: text) }
      guard text.utf8.count <= ImportedViewing.maxTextBytes else {
        throw Refusal(message: "The \(field.rawValue) is longer than \(ImportedViewing.maxTextBytes) bytes.")
      }
      // "None" and "-" are titles too.
      if field != .title, field != .series, Self.missing.contains(text.lowercased()) { continue }
      try set(field, to: text, cell, header: record.names[place])
    }
  }

  private mutating func set(_ field: HistoryField, to text: String, _ cell: RecordCell, header: String) throws(Refusal)
  {
    func refusal(_ wanted: String) -> Refusal {
      Refusal(message: "The \(field.rawValue) must be \(wanted).", example: text)
    }
    func whole(upTo limit: Double) throws(Refusal) -> Int64 {
      guard let number = TypedNumber.value(text), (0...limit).contains(number), number == number.rounded() else {
        throw refusal("a whole number")
      }
      return Int64(number)
    }
    let word = text.lowercased()
    switch field {
    case .account: viewing.account = text
    case .profile: viewing.profile = Self.oneLine(text)
    case .videoID: viewing.videoID = Self.oneLine(text.hasSuffix(".0") ? String(text.dropLast(2)) : text)
    // A series' name comes later, and takes the place of its episode's.
    case .title, .series: viewing.title = Self.oneLine(text)
    case .year: viewing.year = try whole(upTo: 9999)
    case .season: viewing.season = try whole(upTo: 9999)
    case .episode: viewing.episode = try whole(upTo: 99_999)
    case .watchedAt: if case .date(let time) = cell { viewing.watchedAtMilliseconds = time } else { date = text }
    case .position:
      guard let time = Self.milliseconds(text, cell, header: HistoryColumns.key(header)),
        (0...Double(ImportedViewing.maxPositionMilliseconds)).contains(time)
      else { throw refusal("a time of up to a day, such as 1:23:45 or 5025 seconds") }
      viewing.positionMilliseconds = Int64(time)
    case .percent:
      guard let number = Self.decimal(text.filter { $0 != "%" }.withoutPadding), (0...100).contains(number) else {
        throw refusal("from 0 to 100")
      }
      if text.contains("%") { viewing.percent = Int64(number.rounded()) } else { percent = number }
    case .completed:
      guard Self.yes.contains(word) || Self.no.contains(word) else { throw refusal("true or false") }
      viewing.isCompleted = Self.yes.contains(word)
    case .rating:
      if Self.up.contains(word) || Self.down.contains(word) {
        viewing.thumb = Self.up.contains(word) ? .up : .down
      } else if let number = Self.decimal(text), (-1...100).contains(number) {
        rating = number
      } else if !Self.no.contains(word) {
        throw refusal("up, down or a number up to 100. For an age rating, pass --columns \(header.shortened)=ignore")
      }
    case .thumbsValue: viewing.thumb = [1: .down, 2: .up, 3: .up][try whole(upTo: 3)] ?? viewing.thumb
    case .extra, .ignore: break
    }
  }

  private static func oneLine(_ text: String) -> String {
    text.split { $0.isWhitespace || $0.asciiValue ?? 0x20 < 0x20 }.joined(separator: " ")
  }

  /// No figure of this kind has thousands.
  private static func decimal(_ text: String) -> Double? {
    TypedNumber.isAmbiguous(text) ? TypedNumber.value(text).map { $0 / 1000 } : TypedNumber.value(text)
  }

  private static func milliseconds(_ text: String, _ cell: RecordCell, header: String) -> Double? {
    if case .duration(let time) = cell { return Double(time) }
    if header.hasSuffix("ms") { return TypedNumber.value(text) }
    if let number = decimal(text) { return number * (header.contains("minute") ? 60_000 : 1000) }
    return TypedNumber.milliseconds(text)
  }

  /// The order that its date can only have.
  var provenDateOrder: TypedDate.Order? {
    let possible = TypedDate.Order.allCases.filter { order in date.flatMap { TypedDate($0, order: order) } != nil }
    return possible.count == 1 ? possible[0] : nil
  }

  func viewing(by conventions: Conventions) throws(Refusal) -> ImportedViewing {
    var viewing = viewing
    if let date { viewing.watchedAtMilliseconds = try Self.milliseconds(of: date, order: conventions.dateOrder) }
    guard viewing.watchedAtMilliseconds.map(ImportedViewing.times.contains) ?? true else {
      throw Refusal(message: "The date must be between 1970 and today.", example: date)
    }
    if let percent { viewing.percent = Int64((100 * percent / conventions.percentScale).rounded()) }
    if let rating {
      guard rating <= conventions.ratingScale else {
        throw Refusal(message: "The rating is above --rating-scale.", example: "\(rating)")
      }
      let share = rating / conventions.ratingScale
      if share >= Self.leastForUp { viewing.thumb = .up }
      // 0 stands for no rating.
      if share <= Self.mostForDown, rating != 0 { viewing.thumb = .down }
    }
    return viewing
  }

  static func milliseconds(of date: String, order: TypedDate.Order?) throws(Refusal) -> Int64 {
    // Seconds or milliseconds since 1970. A spreadsheet's 1.7E+09 has lost the day.
    if !date.uppercased().contains("E"), let number = Double(date), (1e8..<1e13).contains(number) {
      return Int64(number < 1e11 ? number * 1000 : number)
    }
    let text = date.uppercased().hasSuffix(" UTC") ? String(date.dropLast(4)) : date
    if let time = TypedDate(text, order: order).flatMap(TypedTime.milliseconds), time > 0 { return time }
    guard TypedDate(text, order: .dayFirst) == nil || TypedDate(text, order: order) != nil || order != nil else {
      throw Refusal(message: "The date may have its day or its month first. Pass --date-order.", example: date)
    }
    throw Refusal(message: "The date must be like 2026-11-03 20:15, or a Unix time.", example: date)
  }
}
