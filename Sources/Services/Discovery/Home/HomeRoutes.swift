// The home page over HTTP.

import Base
import Recommend
import Sessions
import Titles
import Viewers
import Web

extension HomeService: Service {
  public static var settings: [any SettingsGroup.Type] { [HomeSettings.self] }

  private static let maxRows: Int64 = 50
  /// An overloaded node sends about one screen, and a cursor for the rest.
  private static let degradedRows = 3
  private static let listedTitles = 24

  public var routes: [Route] {
    [
      Route(
        .get, "/api/v1/home", access: .profile, lookup: .withEpoch, priority: .browsing, operation: "home",
        summary: "Returns a profile's home page: its personal and editors' rows, without empty ones.",
        query: [
          Profile.field, RouteField("limit", .integer, isRequired: false, "Maximum number of rows. Default: all."),
          Cursors.field,
          RouteField("whole", .boolean, isRequired: false, "Let top_10 repeat titles that other rows show."),
        ],
        answers: [(200, "The page.")] + Profile.refusals,
        result: .response(HomePage.self)
      ) { request in try await self.home(request) },
      Route(
        .get, "/api/v1/home/rows/{row_id}", access: .profile, lookup: .withEpoch, priority: .browsing,
        operation: "homeRow", summary: "Returns more titles of a row, starting at its next_cursor.",
        query: [
          Profile.field, Cursors.field,
          RouteField("whole", .boolean, isRequired: false, "Include titles that the page shows in other rows."),
        ], answers: [(200, "Up to \(Page.rowTitles) titles.")] + Profile.refusals, result: .response(HomeRow.self)
      ) { request in try await self.row(request) },
      Route(
        .get, "/api/v1/home/why/{video_id}", access: .profile, lookup: .withEpoch, priority: .browsing,
        operation: "whyOffered", summary: "Explains why a title is on a profile's home page.", query: [Profile.field],
        answers: [(200, "One reason for each row that has the title. Empty if no row has it.")] + Profile.refusals,
        result: .response(APIList<OfferReason>.self)
      ) { request in WebResponse(APIList(try await self.reasons(request))) },
      Route(
        .post, "/api/v1/home/impressions", access: .profile, priority: .browsing, operation: "reportImpressions",
        summary: "Reports the home page's cards that were on screen, and those that the viewer opened.",
        body: .request(ImpressionReport.self),
        answers: [(204, "They are stored."), (429, "The account sends more than one report a second.")]
          + Profile.refusals
      ) { request in
        let report = try ImpressionReport(request: request.json)
        try await self.feedback.save(report, id: request.ids.time, of: request.profile)
        self.note(report, of: try request.profile.id)
        return WebResponse(204)
      },
      Route(
        .get, "/api/v1/home/first-picks", access: .profile, lookup: .withAccount, priority: .browsing,
        operation: "firstPicks",
        summary: "Lists titles for a new profile to rate. Three thumbs up personalise its home page.",
        query: [Profile.field], answers: [(200, "A varied set of popular titles.")] + Profile.refusals,
        result: .response(APIList<ListedTitle<EmptyObject>>.self)
      ) { request in try await self.firstPicks(request) },
      Route(
        .get, "/api/v1/titles/{video_id}/similar", access: .profile, lookup: .withEpoch, priority: .browsing,
        operation: "similarTitles",
        summary: "Lists titles that viewers of this title also watched, or that are similar to it.",
        query: [Profile.field],
        answers: [(200, "The similar titles. Empty if the title is not available to the profile.")] + Profile.refusals,
        result: .response(APIList<ListedTitle<EmptyObject>>.self)
      ) { request in
        let videoID = request.parameters["video_id"] ?? ""
        return try self.videos(await self.titles(like: videoID, count: Self.listedTitles, request), request)
      },
      feedback.takeRates.route,
    ] + experiments.routes + collections.routes
  }

  private func home(_ request: WebRequest) async throws -> WebResponse {
    let cursors = Cursors(of: "home")
    let offset = try cursors.offset(request.query)
    let limit = try request.query.optional("limit")?.integer(in: 1...Self.maxRows) ?? Self.maxRows
    let isDegraded = RequestContext.current?.shouldDegrade == true
    let isWhole = try request.query.optional("whole")?.boolean() ?? false
    var (page, _, isPartial) = try await page(for: request, isDegraded: isDegraded, isNewVisit: offset == 0)
    if isWhole { page.completeTopTen() }
    let all = page.stretches.indices.filter { !page.stretches[$0].places.isEmpty }
    let wanted = all.dropFirst(offset).prefix(Int(limit))
    let shown = isDegraded ? wanted.prefix(Self.degradedRows) : wanted
    var writer = ByteWriter(reserving: 2048 * shown.count)
    writer.append(#"{"rows":["# as StaticString)
    for index in shown {
      if index != shown.first { writer.uint8(UInt8(ascii: ",")) }
      page.write(page.stretches[index], to: &writer)
    }
    writer.uint8(UInt8(ascii: "]"))
    let next = cursors.cursor(at: shown.endIndex < all.count ? "\(shown.endIndex)" : nil)
    var rest = HomePage(nextCursor: next, isPartial: isPartial || shown.count < wanted.count ? true : nil)
    rest.billboard = page.billboard
    writer.close(with: APIFields.members { rest.listAfterRows(&$0) })
    return WebResponse(200, json: writer.take())
  }

  private func row(_ request: WebRequest) async throws -> WebResponse {
    let (id, isWhole) = (request.parameters["row_id"] ?? "", try request.query.optional("whole")?.boolean() ?? false)
    let place = try Page.cursors(ofRow: id, isWhole: isWhole).offset(request.query)
    var page = try await page(for: request).page
    guard let stretch = page.stretch(of: id, from: place, isWhole: isWhole) else {
      throw Problem(
        404, "no-row", "The page has no such row", "Rows change with viewing activity. Request the home page again.")
    }
    var writer = ByteWriter()
    page.write(stretch, isWhole: isWhole, to: &writer)
    return WebResponse(200, json: writer.take())
  }

  private func reasons(_ request: WebRequest) async throws -> [OfferReason] {
    let (page, visitor, _) = try await page(for: request)
    let admits = shelf.filter(for: visitor.viewer)
    guard let number = shelf.number(of: request.parameters["video_id"] ?? ""), admits(number) else {
      throw Shelf.noTitle
    }
    let choices = Choices(visitor.taste, shelf, admits: admits)
    return page.rows(offering: number).map { row in
      let cause: Int? =
        switch row.kind {
        case .forYou, .genre: model.scorer.reason(for: number, among: choices.history)
        case .fromYourList: model.scorer.reason(for: number, among: choices.listed.map { SeenTitle(slot: $0) })
        default: row.cause
        }
      return OfferReason(
        row: row.id, text: page.words.reason(for: row, cause: cause), becauseOf: cause.map { shelf.slots[$0].id })
    }
  }

  private func firstPicks(_ request: WebRequest) async throws -> WebResponse {
    try await awaitShelf()
    let viewer = try shelf.viewer(of: request)
    let common = try await classes.rows(for: [viewer])
    let admits = shelf.filter(for: viewer)
    let telling = model.scorer.firstPicks(Self.listedTitles, where: admits)
    // A viewer may know, and rate, a title that cannot be played here yet.
    let rows = common.rows.filter { $0.kind == .popular || $0.kind == .comingSoon }
    let popular = rows.flatMap(\.picks).map(Int.init)
    return try videos((telling + popular).picks(Self.listedTitles, where: admits), request)
  }

  private func videos(_ picks: [Int32], _ request: WebRequest) throws -> WebResponse {
    var writer = ByteWriter()
    writer.append(utf8: "{")
    shelf.write(
      videos: picks.map { (Int($0), []) }, for: try shelf.viewer(of: request),
      in: request.language, to: &writer)
    writer.close(with: [])
    return WebResponse(200, json: writer.take())
  }
}
