// Reads a catalogue file for a client that cannot, such as the desk. It changes nothing: the client shows the report,
// and sends the titles to the import route as the command line does.

import Base
import Records
import Text
import Titles
import Web
import World

/// Loop-bound.
public final class CatalogFileService: Service {
  private static let maxFileBytes = 32 << 20
  /// Each holds a worker thread, and a file's titles in memory.
  private static let maxRequests = 1

  private let world: World
  private let shelf: Shelf
  private let work: String
  private var requests = 0

  /// - Parameter work: a directory that is emptied when the node starts.
  public init(world: World, shelf: Shelf, work: String) {
    self.shelf = shelf
    self.world = world
    self.work = work
  }

  public var routes: [Route] {
    [
      Route(
        .post, "/api/v1/catalog-conversions", access: .content, maxBodyBytes: UInt64(Self.maxFileBytes),
        operation: "convertCatalogFile",
        summary: "Converts a CSV, xlsx or JSON catalogue to the import format, without importing it.", body: .binary,
        query: FileConversion.fields,
        answers: [
          (200, "The titles, and the report of marquee import --dry-run --json."),
          (413, "The file is larger than 32 MiB."), (422, "The file cannot be read."),
          (503, "Another file is being read."),
        ],
        result: .response(ConvertedFile.self)
      ) { try await self.convert($0) }
    ]
  }

  private func convert(_ request: WebRequest) async throws -> WebResponse {
    let conversion = try FileConversion(request.query)
    guard requests < Self.maxRequests else { throw Problem.busy("Another catalogue file is being read.") }
    requests += 1
    defer { requests -= 1 }
    let path = "\(work)/\(world.entropy.uuid())"
    defer { world.disk.remove(path) { _ in } }
    try await world.disk.makeDirectories(work)
    try await world.disk.replace(path, with: request.body.collect(maxBytes: Self.maxFileBytes))
    let absolutePath = try world.disk.absolutePath(path)
    switch try await world.workers.run({ conversion.json(ofFileAt: absolutePath) }) {
    case .success(let converted):
      let existing = try await shelf.read(on: world.workers) { slots in converted.ids.filter { slots[$0]?.card != nil }
      }
      var writer = ByteWriter()
      writer.append(converted.unclosedTitles)
      var rest = ConvertedFile(report: converted.report, existing: existing)
      writer.close(with: APIFields.members { rest.listAfterTitles(&$0) })
      return WebResponse(200, json: writer.take())
    case .failure(let failure):
      let place = failure.line.map { "Line \($0): " } ?? ""
      throw Problem(422, "catalog-file", "The file cannot be read", place + failure.message)
    }
  }
}

private struct ConvertedFile: APIObject {
  static var blank: Self { Self() }
  /// Written by `FileConversion` as it reads them.
  var titles: [JSON] = []
  var report = CatalogFileReport.blank
  var fieldNames = Field.allCases.map(\.rawValue)
  var existing: Set<String> = []

  mutating func list(_ field: inout APIFields) {
    field("titles", &titles, "Each has line and title.")
    listAfterTitles(&field)
  }

  mutating func listAfterTitles(_ field: inout APIFields) {
    report.list(&field)
    field("fields", &fieldNames)
    field("existing", &existing, "The IDs of the titles that an import would change.")
  }
}

/// The options of `marquee import`.
private struct FileConversion: Sendable {
  struct Converted: Sendable {
    /// A JSON object with the member `titles`, and without its closing brace.
    var unclosedTitles: [UInt8]
    var report: CatalogFileReport
    var ids: Set<String>
  }

  static let fields = [
    RouteField("columns", .string, isRequired: false, "Maps columns to fields, as in Nr=video_id,Score=ignore."),
    RouteField("sheet", .string, isRequired: false, "A workbook's sheet. Default: the first that has titles."),
    RouteField("encoding", .string, isRequired: false, "Such as WINDOWS-1252. Default: detected."),
    RouteField("date_order", .oneOf(["dmy", "mdy"]), isRequired: false, "How dates such as 03/04/2027 are written."),
    RouteField("make_ids", .boolean, isRequired: false, "Gives titles without an ID one from their name and year."),
    RouteField("clear_empty", .boolean, isRequired: false, "Makes an empty cell clear its field."),
  ]

  private static let maxTitlesBytes = 64 << 20

  private let columns: String
  private let sheet: String?
  private let encoding: String?
  private let dateOrder: String
  private let makesIDs: Bool
  private let clearsEmpty: Bool

  init(_ query: RequestValue) throws(Problem) {
    columns = try query.optional("columns")?.text(maxBytes: 4096) ?? ""
    sheet = try query.optional("sheet")?.text()
    encoding = try query.optional("encoding")?.text(maxBytes: 40)
    dateOrder = try query.optional("date_order")?.oneOf(["dmy", "mdy"]) ?? ""
    makesIDs = try query.optional("make_ids")?.boolean() ?? false
    clearsEmpty = try query.optional("clear_empty")?.boolean() ?? false
  }

  /// It blocks while it reads.
  func json(ofFileAt path: String) -> Result<Converted, RecordFailure> {
    var writer = ByteWriter()
    writer.append(#"{"titles":["# as StaticString)
    do {
      let reader = CatalogReader(
        try ColumnMapping(columns), dateOrder: TypedDate.Order(rawValue: dateOrder), makesIDs: makesIDs,
        clearsEmpty: clearsEmpty)
      let format = try reader.read(RecordFile(path, encoding: encoding, sheet: sheet)) { entry in
        let comma = writer.bytes.last == UInt8(ascii: "[") ? "" : ","
        writer.append(Array(#"\#(comma){"line":\#(entry.line),"title":"#.utf8) + entry.utf8 + [UInt8(ascii: "}")])
        guard writer.bytes.count <= Self.maxTitlesBytes else {
          throw RecordFailure(
            "As JSON, the titles are over the limit of 64 MiB. Split the file, or use marquee import.")
        }
      }
      writer.uint8(UInt8(ascii: "]"))
      let report = reader.report(format: format)
      return .success(Converted(unclosedTitles: writer.take(), report: report, ids: reader.ids))
    } catch {
      return .failure(error as? RecordFailure ?? RecordFailure("\(error)"))
    }
  }
}
