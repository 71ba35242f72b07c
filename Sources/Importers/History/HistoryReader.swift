// Reads a whole file of viewings and ratings before any is imported: its date order and scales show only then.

import Records
import Text

public struct HistoryFile {
  public var format = ""
  /// Each column that is used, and its field.
  public var columns: [(name: String, field: String)] = []
  /// Nil unless it has ratings in numbers.
  public var ratingScale: Int?
  /// By account, and then by time, so that a later rating of a title replaces an earlier one.
  public var rows: [ImportedViewing] = []
}

public struct HistoryReader {
  private static let maxRows = 2_000_000
  private static let maxTextBytes = 256 << 20

  /// As in `Mail=account,Notes=ignore`.
  public var columns = ""
  public var sheet: String?
  public var encoding: String?
  public var dateOrder: TypedDate.Order?
  public var ratingScale: Int?
  /// For rows without one.
  public var account: String?
  public var date: String?
  public var isOnlyRatings = false

  public init() {}

  /// It blocks while it reads.
  /// - Throws: `RecordFailure`.
  public func read(_ path: String, problems: Findings, warnings: Findings) throws -> HistoryFile {
    var file = HistoryFile()
    let fallbackTime: Int64?
    do throws(HistoryRow.Refusal) {
      fallbackTime = try date.map { text throws(HistoryRow.Refusal) in
        try HistoryRow.milliseconds(of: text, order: dateOrder)
      }
    } catch { throw RecordFailure("--date: \(error.message)") }
    let rows = try rows(at: path, describing: &file, problems: problems, warnings: warnings)
    let conventions = try conventions(of: rows.lazy.map(\.row))
    if rows.contains(where: { $0.row.rating != nil }) { file.ratingScale = Int(conventions.ratingScale) }
    for (line, row) in rows {
      do throws(HistoryRow.Refusal) {
        var viewing = try row.viewing(by: conventions)
        if viewing.account.isEmpty { viewing.account = account ?? "" }
        viewing.watchedAtMilliseconds = viewing.watchedAtMilliseconds ?? fallbackTime
        try check(viewing, isRated: row.rating != nil)
        file.rows.append(viewing)
      } catch { problems.add(error.message, line: line, example: error.example) }
    }
    file.rows.sort { ($0.account, $0.watchedAtMilliseconds ?? 0) < ($1.account, $1.watchedAtMilliseconds ?? 0) }
    if isOnlyRatings { for index in file.rows.indices { file.rows[index].watchedAtMilliseconds = nil } }
    return file
  }

  private func check(_ viewing: ImportedViewing, isRated: Bool) throws(HistoryRow.Refusal) {
    guard !viewing.account.isEmpty else { throw .init(message: "The row has no account.") }
    guard !viewing.account.contains(where: { $0.isWhitespace || $0.asciiValue ?? 0x20 < 0x20 }) else {
      throw .init(message: "The account must be an email address or a user_id.", example: viewing.account)
    }
    guard viewing.videoID != nil || viewing.title?.isEmpty == false else {
      throw .init(message: "The row has no title.")
    }
    guard viewing.watchedAtMilliseconds != nil || viewing.thumb != nil || isRated || isOnlyRatings else {
      throw .init(message: "The row has neither a date nor a rating. To give such rows a date, pass --date.")
    }
  }

  private func conventions(of rows: some Sequence<HistoryRow>) throws(RecordFailure) -> HistoryRow.Conventions {
    var conventions = HistoryRow.Conventions()
    let proven = Set(rows.compactMap(\.provenDateOrder))
    conventions.dateOrder = dateOrder ?? (proven.count == 1 ? proven.first : nil)
    if rows.compactMap(\.percent).max() ?? 0 <= 1 { conventions.percentScale = 1 }
    let best = rows.compactMap(\.rating).max() ?? 0
    if let ratingScale {
      conventions.ratingScale = Double(ratingScale)
    } else if best > 1, best <= 3 {
      throw RecordFailure(
        "No rating is above 3, so their scale is unclear. Pass --rating-scale with the best possible.")
    } else {
      conventions.ratingScale = [1, 5, 10].first { best <= $0 } ?? 100
      try Self.checkScale(conventions.ratingScale, of: rows.compactMap(\.rating))
    }
    return conventions
  }

  /// One mistyped 44 among ratings out of 5 must not turn all the others into thumbs down.
  private static func checkScale(_ scale: Double, of ratings: [Double]) throws(RecordFailure) {
    guard let smaller = [10.0, 5, 1].first(where: { $0 < scale }) else { return }
    let above = ratings.count { $0 > smaller }
    guard above * (scale == 100 ? 2 : 4) < ratings.count(where: { $0 > 0 }) else { return }
    throw RecordFailure(
      "Only \(above) of the ratings are above \(Int(smaller)), so their scale is unclear."
        + " Pass --rating-scale with the best possible.")
  }

  private func rows(at path: String, describing file: inout HistoryFile, problems: Findings, warnings: Findings) throws
    -> [(line: Int, row: HistoryRow)]
  {
    let mapping = try HistoryColumns(columns)
    let layout = RecordLayout(
      headerAdvice: "Name one column title or video_id, or pass --columns NAME=title.",
      listNames: ["history", "viewings", "ratings", "data"]
    ) { !Set(mapping.places(among: $0).keys).isDisjoint(with: [.title, .series, .videoID]) }
    var rows: [(line: Int, row: HistoryRow)] = []
    var names: [String] = []
    var places: [HistoryField: Int] = [:]
    var used: [(name: String, field: String)] = []
    var bytes = 0
    file.format = try RecordFile(path, encoding: encoding, sheet: sheet).read(layout, warnings: warnings) { record in
      if let problem = record.problem { return problems.add(problem, line: record.line) }
      if record.names != names {
        let isFirst = names.isEmpty
        names = record.names
        places = mapping.places(among: names)
        if isFirst {
          used = places.sorted { $0.value < $1.value }.map { (names[$0.value].shortened, $0.key.rawValue) }
          try checkColumns(names, places, warnings: warnings)
        }
      }
      if let place = places[.extra], record.cells[place].shown != nil {
        return warnings.add("The row is a trailer or another extra, and is skipped.", line: record.line)
      }
      do throws(HistoryRow.Refusal) {
        rows.append((record.line, try HistoryRow(record, places)))
      } catch { return problems.add(error.message, line: record.line, example: error.example) }
      bytes += places.values.reduce(0) { $0 + (record.cells[$1].shown?.utf8.count ?? 0) }
      guard rows.count <= Self.maxRows, bytes <= Self.maxTextBytes else {
        throw RecordFailure("The file has more than 2,000,000 rows, or 256 MiB of their data. Split it.")
      }
    }
    file.columns = used
    return rows
  }

  private func checkColumns(_ names: [String], _ places: [HistoryField: Int], warnings: Findings) throws {
    guard places[.account] != nil || account != nil else {
      throw RecordFailure("No column names the account. Pass --columns NAME=account, or --account for the whole file.")
    }
    let ignored = names.indices.filter { !places.values.contains($0) && !names[$0].isEmpty }.map { names[$0].shortened }
    guard !ignored.isEmpty else { return }
    warnings.add("Ignored columns: \(ignored.prefix(20).joined(separator: ", ")). To use one, pass --columns.")
  }
}
