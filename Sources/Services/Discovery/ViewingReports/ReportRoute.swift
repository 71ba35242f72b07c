// A month's viewing over HTTP, as pages of JSON or as one CSV file.

import Base
import Web

/// Loop-bound.
public struct ReportRoute {
  private static let maxCSVBytes = 16 << 20

  /// Which rows of which count are asked for.
  private struct Selection {
    let header: ReportHeader
    let grouping: ViewingGrouping
    let licensor: String?

    var pages: Range<Int> { 0..<(header.pageCounts[grouping.rawValue] ?? 0) }
  }

  public static let viewingReport = Operation<NoContent, ViewingReport>(
    .get, "/reports/viewing", access: .operations, listener: .admin, name: "viewingReport",
    summary: "Returns a month's played time, viewers, plays and completions.",
    query: [
      RouteField("month", .string, isRequired: false, "Such as 2026-11, in UTC. Default: the current month."),
      RouteField(
        "by", ViewingGrouping.apiKind(isRequest: true), isRequired: false,
        "Default: title. A statement is by licensor, title and country."),
      RouteField("licensor", .string, isRequired: false, "Only this licensor's rows. Needs by=statement."),
      .reportFormat, Cursors.field,
    ],
    answers: [
      (200, "Up to 500 rows, or all of them as CSV."), (202, "The month is being counted. Ask again in a second."),
      (404, "Nothing is recorded for the month."), (422, "The CSV file would be too large."),
    ])

  let queue: CountQueue
  let store: ReportStore

  var route: Route { Self.viewingReport.rawRoute { try await answer($0.query) } }

  private func answer(_ query: RequestValue) async throws -> WebResponse {
    guard let month = Month(try query.optional("month")?.text() ?? "\(queue.currentMonth)") else {
      throw query["month"].refused("Expected a month such as \(queue.currentMonth).")
    }
    let grouping = try query.optional("by").map { try ViewingGrouping(request: $0) } ?? .title
    let licensor = try query.optional("licensor")?.text()
    guard licensor == nil || grouping == .statement else { throw query["licensor"].refused("Add by=statement.") }
    let isCSV = try query.wantsCSV()
    let cursors = Cursors(of: "\(month) \(grouping.rawValue) \(licensor ?? "")")
    var report = ViewingReport(month: "\(month)", finalOn: CivilTime.dateText(days: month.closingDay))
    guard let (header, page) = try await find(cursors.place(query), in: month) else {
      var response = WebResponse(report, status: 202)
      response.head.add("Retry-After", "1")
      return response
    }
    report.asOfMilliseconds = header.asOfMilliseconds
    report.isFinal = header.isFinal
    report.total = header.total
    let selection = Selection(header: header, grouping: grouping, licensor: licensor)
    if isCSV { return try await csv(of: selection, report) }
    guard selection.pages.contains(page) else { return WebResponse(report) }
    report.rows = try await rows(of: selection, page: page)
    if selection.pages.contains(page + 1) {
      report.nextCursor = cursors.cursor(at: "\(ReportStore.rank(of: header)) \(page + 1)")
    }
    return WebResponse(report)
  }

  /// A cursor stays with the count that its first page came from.
  private func find(_ place: String?, in month: Month) async throws -> (ReportHeader, page: Int)? {
    guard let place else { return try await queue.report(of: month).map { ($0, 0) } }
    let numbers = place.split(separator: " ").compactMap { Int64($0) }
    guard numbers.count == 2, let header = try await store.header(of: month, rank: numbers[0]) else {
      throw Cursors.refusal
    }
    return (header, Int(numbers[1]))
  }

  private func rows(of selection: Selection, page: Int) async throws -> [ViewingReport.Row] {
    let rows = try await store.rows(of: selection.header, by: selection.grouping, page: page)
    return rows.filter { selection.licensor == nil || $0.licensor == selection.licensor }
  }

  private func csv(of selection: Selection, _ report: ViewingReport) async throws -> WebResponse {
    let csv = ViewingCSV(report, by: selection.grouping)
    var bytes = Array("\(csv.header)\n".utf8)
    for page in selection.pages {
      for row in try await rows(of: selection, page: page) { bytes += "\(csv.line(row))\n".utf8 }
      guard bytes.count <= Self.maxCSVBytes else {
        throw Problem(
          422, "report-size", "The file would be larger than 16 MiB",
          "Choose one licensor, or run marquee reports viewing --format csv.")
      }
    }
    return WebResponse(csv: bytes, name: "viewing-\(report.month)-\(selection.grouping.rawValue)")
  }
}
