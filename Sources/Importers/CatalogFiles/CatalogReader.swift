// Reads a catalogue file into titles in the form that `POST /api/v1/catalog/import` takes. It applies a node's own
// checks, so a dry run needs no cluster.

import Base
import Catalog
import Records
import Text
import Titles
import Viewers

public final class CatalogReader {
  public struct Entry {
    public var line: Int
    /// One line of JSON, without its end.
    public var utf8: [UInt8]
  }

  private static let maxRecords = Shelf.maxEntries
  private static let maxProblems = 1000
  private static let maxRenameBytes = 64 << 20
  private static let listNames: Set = [
    "titles", "movies", "films", "shows", "series", "items", "data", "results", "records", "rows", "catalog",
    "catalogue", "videos",
  ]

  public let warnings = Findings()
  public let refusals = Findings()
  /// The first refusals, one by one.
  public private(set) var problems: [(line: Int, why: String)] = []
  private let mapping: ColumnMapping
  private let columns: Columns
  private var conventions: CellReader.Conventions
  private var genres: GenreSpellings
  private(set) var ids: Set<String> = []
  private var recordCount = 0
  private let renames = EpisodeRenames()

  /// - Parameters:
  ///   - makesIDs: whether a title without an ID gets one from its name and year.
  ///   - clearsEmpty: whether an empty cell clears its field.
  public init(
    _ mapping: ColumnMapping, dateOrder: TypedDate.Order? = nil, makesIDs: Bool = false, clearsEmpty: Bool = false
  ) {
    self.mapping = mapping
    conventions = CellReader.Conventions(dateOrder: dateOrder, makesIDs: makesIDs, clearsEmpty: clearsEmpty)
    columns = Columns(mapping, warnings: warnings)
    genres = GenreSpellings(warnings: warnings)
  }

  public var columnUses: [ColumnUse] { columns.uses }

  /// - Returns: how the file was read.
  /// - Throws: `RecordFailure`, or what `each` throws.
  public func read(_ file: RecordFile, each: (Entry) throws -> Void) throws -> String {
    var hasTitleColumn = false
    var layout = RecordLayout(
      headerAdvice: "The header needs a column video_id (or id) and one for another field, such as title. For other"
        + " names, pass --columns NAME=video_id,NAME=title.", listNames: Self.listNames
    ) { [mapping, makesIDs = conventions.makesIDs] names in
      let fields = mapping.fields(of: names)
      // A JSON object with a name or an ID, and a list of titles, is not a title.
      let hasList = names.contains { Self.listNames.contains($0.lowercased()) }
      guard fields.contains(.title) else { return fields.contains(.id) && fields.contains { $0 != .id } && !hasList }
      hasTitleColumn = true
      return fields.contains(.id) || (makesIDs && !(hasList && fields.count == 1))
    }
    layout.maxObjectBytes = TitleLimits.maxTextBytes
    do {
      return try read(file.rereadable(), layout, each: each)
    } catch let failure as RecordFailure where failure.isMissingHeader && hasTitleColumn && !conventions.makesIDs {
      throw RecordFailure(
        "The table has no ID column. \(TitleBuilder.idOffer) If a column has IDs, pass --columns NAME=video_id.",
        line: failure.line)
    }
  }

  private func read(_ file: RecordFile, _ layout: RecordLayout, each: (Entry) throws -> Void) throws -> String {
    conventions.formats = ColumnFormats(mapping) { take in
      var count = 0
      _ = try file.read(layout, warnings: Findings()) { record in
        try Self.count(record, in: &count)
        try take(record)
      }
    }
    defer { conventions.formats = nil }
    let format = try file.read(layout, warnings: warnings) { record in
      try Self.count(record, in: &recordCount)
      if let entry = entry(record) { try each(entry) }
    }
    if recordCount == 0 { warnings.add("The file has no titles.") } else { columns.finish() }
    return format
  }

  private static func count(_ record: Record, in count: inout Int) throws(RecordFailure) {
    count += 1
    guard count <= maxRecords else {
      throw RecordFailure("The file has more than the limit of \(maxRecords) titles.", line: record.line)
    }
  }

  public func refuse(line: Int, _ message: String, example: String? = nil) {
    refusals.add(message, line: line, example: example)
    if problems.count < Self.maxProblems { problems.append((line, message)) }
  }

  private func entry(_ record: Record) -> Entry? {
    let plan = columns.plan(for: record.names)
    let isTitleTable = plan.has(.title) && (plan.has(.id) || conventions.makesIDs)
    if isTitleTable, let row = SummaryRow(record, targets: plan.targets, isFirst: recordCount == 1) {
      if case .units(let unit) = row {
        conventions.durationUnit = unit
        warnings.add("The row is read as the columns' units, not as a title.", line: record.line)
      } else {
        warnings.add("The row is read as totals, and skipped.", line: record.line)
      }
      return nil
    }
    do throws(Refusal) {
      let builder = TitleBuilder(
        columns: columns, conventions: conventions, warnings: warnings,
        keepsNulls: record.hasExplicitNulls || conventions.clearsEmpty)
      let json = renames.applied(to: genres.unify(try builder.title(record, plan: plan), line: record.line))
      let title = try Self.checked(json)
      let utf8 = json.utf8
      guard utf8.count <= TitleLimits.maxTextBytes else {
        throw Refusal("As JSON, the title is over the limit of 1 MiB.")
      }
      if utf8.count > TitleLimits.maxBytes, TitleLimits.size(of: title) > TitleLimits.maxBytes {
        warnings.add(
          "As JSON, the title is over the limit of 1 MiB. It is refused unless the catalogue has it at that size.",
          line: record.line, example: title.id)
      }
      if let seriesID = title.seriesID, !ids.contains(seriesID) { try noteRename(in: json) }
      if !ids.insert(title.id).inserted {
        warnings.add(
          "An earlier title has the same ID. The later one changes it.", line: record.line, example: title.id)
      }
      if SummaryRow.isLabel(title.id) {
        warnings.add("The row may be totals, but is imported as a title.", line: record.line, example: title.id)
      }
      for warning in Self.ratingWarnings(of: title) { warnings.add(warning, line: record.line) }
      return Entry(line: record.line, utf8: utf8)
    } catch {
      refuse(line: record.line, error.message, example: error.example)
      return nil
    }
  }

  /// A node does the same, but the series may reach it in another request.
  private func noteRename(in row: JSON) throws(Refusal) {
    guard renames.byteCount <= Self.maxRenameBytes else {
      throw Refusal("Over 64 MiB of edited episodes come before their series. Move the series' rows to the top.")
    }
    renames.note(row)
  }

  /// Nil for a rating that is understood.
  public static func warning(aboutRating rating: String, country: String? = nil) -> String? {
    guard Maturity(understanding: rating, country: country) == nil else { return nil }
    return "The rating \"\(rating.shortened)\" is not understood, so only adult profiles see the title. Write an age,"
      + " such as 12+."
  }

  private static func ratingWarnings(of title: Title) -> [String] {
    var warnings = title.ratings.compactMap { warning(aboutRating: $0.value, country: $0.key) }
    if let warning = title.rating.flatMap({ warning(aboutRating: $0) }) { warnings.append(warning) }
    return Set(warnings).sorted()
  }

  private static func checked(_ json: JSON) throws(Refusal) -> Title {
    do {
      return try Title(checking: json)
    } catch {
      let steps = (error.pointer ?? "").split(separator: "/")
      let value = steps.reduce(json as JSON?) { value, step in Int(step).flatMap { value?[$0] } ?? value?[String(step)]
      }
      // Without positions and IDs, the message is the same for every title that has the fault.
      let field = steps.filter { Int($0) == nil }.joined(separator: ".").shortened
      let id = json["video_id"]?.string ?? ""
      let detail = error.detail.hasPrefix("\(id) is not") ? "It" + error.detail.dropFirst(id.count) : error.detail
      throw Refusal("\(field): \(detail)", example: value.flatMap { RecordCell.value($0).shown })
    }
  }
}
