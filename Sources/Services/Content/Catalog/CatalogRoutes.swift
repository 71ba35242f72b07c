// The catalogue over HTTP: what viewers look through, and what content teams change.

import Base
import HTTP
import Search
import Sessions
import Titles
import Viewers
import Web
import World

extension SearchQuery {
  private static let orders = Order.allCases.map(\.rawValue)
  static let fields = [
    RouteField("q", .string, isRequired: false, "Words, and phrases in double quotes. Omit it to list all titles."),
    RouteField("genre", .string, isRequired: false), RouteField("type", .oneOf(Title.types), isRequired: false),
    RouteField("language", .string, isRequired: false, "Only titles translated into this language, such as de."),
    RouteField("from_year", .integer, isRequired: false), RouteField("to_year", .integer, isRequired: false),
    RouteField("person", .string, isRequired: false, "Only titles with this cast member or director (full name)."),
    RouteField(
      "available", .boolean, isRequired: false, "true: only playable titles. false: only titles not yet playable."),
    RouteField(
      "sort", .oneOf(orders), isRequired: false, "Without q: the order. newest is by release year. Default: popular."),
    Cursors.field,
    RouteField("limit", .integer, isRequired: false, "Page size, 1 to 100. Default: 20."),
    RouteField("facets", .boolean, isRequired: false, "Whether to count the results by genre, decade and type."),
  ]

  init(_ query: RequestValue, filter shown: SearchFilter) throws(Problem) {
    self.init(
      try query.optional("q")?.text(maxBytes: 1024) ?? "",
      filter: shown,
      limit: Int(try query.optional("limit")?.integer(in: 1...100) ?? 20),
      countsFacets: try query.optional("facets")?.boolean() ?? false)
    order = Order(rawValue: try query.optional("sort")?.oneOf(Self.orders) ?? "") ?? .popular
    filter.genre = try query.optional("genre")?.text()
    filter.language = try query.optional("language")?.text()
    if let type = try query.optional("type")?.oneOf(Title.types) { filter.kind = type == "series" ? .series : .movie }
    let from = try query.optional("from_year")?.integer(in: 0...9999)
    let to = try query.optional("to_year")?.integer(in: 0...9999)
    guard from != nil || to != nil else { return }
    guard from ?? 0 <= to ?? 9999 else { throw query["to_year"].refused("to_year must not be earlier than from_year.") }
    filter.years = Int(from ?? 0)...Int(to ?? 9999)
  }
}

extension CatalogService: Service {
  public var isReady: Bool { shelf.isWhole }

  private static let notModified = (304, "Not modified: If-None-Match matches.")

  public var routes: [Route] {
    let episodes = EpisodeRoutes(store: store, edits: edits, clock: world.clock)
    return viewerRoutes + editorRoutes + bulkRoutes + [listRoute, checklistRoute, BulkEditRoute(edits: edits).route]
      + episodes.routes
  }

  public var gauges: [ServiceGauge] {
    [
      ServiceGauge(
        "search_titles", "Titles in this node's search index; 0 until the whole catalogue is loaded.",
        shelf.isWhole ? index.search.index.count : 0),
      ServiceGauge(
        "search_lag_seconds", "Seconds since the search index last caught up with the database.",
        Int((world.clock.now - index.caughtUpAt).wholeMilliseconds / 1000)),
      ServiceGauge("search_bytes", "Memory used by the search index, in bytes.", index.search.index.byteCount),
    ]
  }

  private var viewerRoutes: [Route] {
    [
      Route(
        .get, "/api/v1/titles", access: .profile, lookup: .withAccount, priority: .browsing,
        operation: "searchTitles",
        summary: "Searches by name, person, genre, decade, episode or plot. Without q, lists titles by popularity.",
        query: [Profile.field] + SearchQuery.fields,
        answers: [(200, "A page of titles, best match first."), Self.notModified] + Profile.refusals,
        result: .response(SearchPage.self)
      ) { request in WebResponse(tagged: try await self.searches.page(for: request), for: request) },
      Route(
        .get, "/api/v1/suggestions", access: .profile, lookup: .withAccount, priority: .browsing,
        operation: "suggestions",
        summary: "Returns autocomplete suggestions for a partly typed query.",
        query: [Profile.field, RouteField("q", .string)],
        answers: [(200, "Matching title names, without duplicates.")] + Profile.refusals,
        result: .response(Suggestions.self)
      ) { request in WebResponse(Suggestions(suggestions: try await self.searches.suggestions(for: request))) },
      Route(
        .get, "/api/v1/titles/{video_id}", access: .profile, lookup: .withAccount, priority: .browsing,
        operation: "title",
        summary: "Returns a title's details, with the episodes that the profile may see and its progress in each.",
        query: [
          Profile.field,
          RouteField("language", .string, isRequired: false, "For example de. Default: the request's language."),
          RouteField(
            "fields", .array(of: .oneOf(TitlePage.fieldNames)), isRequired: false, "The fields to return."),
          RouteField(
            "season", .string, isRequired: false,
            "Return only this season's episodes: a number, or current for the season to open. Default: all."),
        ],
        answers: [
          (200, "The title."), Self.notModified,
          (403, "The profile is locked, or the title is not available in this country, on this plan or at this time."),
          (404, "No such title or season, or this profile may not see it."),
        ],
        result: .response(TitlePage.self)
      ) { request in WebResponse(tagged: try await self.page(request).utf8, for: request) },
    ]
  }

  /// The title, or an episode's series.
  /// - Throws: 404 for a title or an episode that nobody may watch.
  public func releasedTitle(holding id: String) async throws -> Title { try await facts.pictured(id) }

  private func page(_ request: WebRequest) async throws -> JSON {
    let language = try request.query.optional("language")?.text() ?? request.language
    let wanted = try request.query.optional("fields")?.items().map { try $0.oneOf(TitlePage.fieldNames) }
    let page = try await pages.page(
      for: TitlePageRequest(
        id: request.parameters["video_id"] ?? "", viewer: shelf.viewer(of: request), profileID: request.profile.id,
        language: language, translator: brand.translator(for: language),
        season: SeasonChoice(request.query.optional("season")), fields: wanted))
    return .object(page.apiMembers.filter { $0.key == "video_id" || wanted?.contains($0.key) ?? true })
  }

  private var editorRoutes: [Route] {
    [
      Self.catalogTitle.rawRoute { request in
        let id = request.parameters["video_id"] ?? ""
        let version = try request.query.optional("version")?.text()
        let json =
          if let version { try await self.store.versions.title(id, version: version) } else {
            try await self.edits.journal.read { try await self.lookup.entry(id) }?.shown.json
          }
        guard let json else { throw version == nil ? Shelf.noTitle : .notFound("The title has no such version.") }
        return WebResponse(tagged: json.utf8, for: request)
      },
      Self.titleVersions.route { request, _ in
        APIList(try await self.store.versions.list(of: request.parameters["video_id"] ?? ""))
      },
      Self.putTitle.rawRoute { try await self.edit($0, replaces: true) },
      Self.patchTitle.rawRoute { try await self.edit($0, replaces: false) },
    ]
  }

  private func edit(_ request: WebRequest, replaces: Bool) async throws -> WebResponse {
    let change = try TitleRequest(request, replaces: replaces)
    try await edits.perform(for: request) { try await TitleEditor(transaction: $0).apply(change) }
    return WebResponse(204)
  }

  private var bulkRoutes: [Route] {
    [
      Self.exportTitles.route { request, _ in
        try await self.index.knowEpisodes()
        let cursors = Cursors(of: "catalog")
        let last = try cursors.place(request.query)
        let page = try await self.edits.journal.read { try await TitleExport(store: self.store).page(after: last) }
        return ExportPage(titles: page.titles.map { APIVerbatim($0) }, nextCursor: cursors.cursor(at: page.next))
      },
      Self.importTitles.route { request, _ in
        let replaces = try request.query.optional("replace")?.boolean() ?? false
        let titles = TitleImport(
          edits: self.edits, editor: request.bearer?.subject ?? "", replaces: replaces,
          waitsForNodes: request.waitsForNodes)
        return try await titles.run(request.body)
      },
      Route(
        .get, "/api/v1/catalog/changes", access: .content, priority: .browsing, operation: "titleChanges",
        summary: "Lists title changes in order, up to a week back. To continue, pass next as after.",
        query: [
          RouteField("after", .string, format: "uuid", isRequired: false, "The next field of the previous response.")
        ],
        answers: [(200, "The changes."), (400, "after is not a valid cursor.")],
        result: .response(ChangePage.self)
      ) { request in try await self.changes(after: request.query.optional("after")?.uuid()) },
    ]
  }

  private func changes(after last: UUID?) async throws -> WebResponse {
    let until = world.clock.wallMilliseconds - Self.settledMilliseconds
    if let last {
      guard let at = TimeUUIDs.milliseconds(of: last), at <= world.clock.wallMilliseconds else {
        throw Problem.badRequest("after is not a valid cursor. Use the next field of the previous response.")
      }
      if at < until - Self.keptMilliseconds {
        throw Problem(
          410, "changes-gone", "The cursor is older than 7 days",
          "Omit after to get a new cursor, then export the whole catalogue.")
      }
    }
    let changes = try await store.changes.read(after: last, until: until, limit: 1000)
    let shown = changes.found.filter { $0.videoID != TitleChange.all }.map {
      ChangePage.Change(
        atMilliseconds: TimeUUIDs.milliseconds(of: $0.id) ?? 0, videoID: $0.videoID, kind: $0.kind, members: $0.members)
    }
    return WebResponse(ChangePage(changes: shown, next: "\(changes.next)"))
  }

  /// What another node's clock writes may come so late.
  private static let settledMilliseconds: Int64 = 2_000
  private static let keptMilliseconds: Int64 = 7 * 86_400_000
}

extension CatalogService {
  private static let titlePath = "/api/v1/catalog/{video_id}"
  private static let editAnswers = [
    (204, "The title was saved."), (409, "The title was deleted, or the catalogue is full."),
    (412, "If-Match does not match the current version."), (413, "The title would be larger than 1 MiB."),
    (503, "Too few nodes are up for a quorum, or other edits keep the catalogue busy."),
  ]

  public static let catalogTitle = Operation<NoContent, Title>(
    .get, titlePath, access: .content, name: "catalogTitle",
    summary: "Returns a title or an episode with all its editable fields, even if it is not live.",
    command: ["title", "show"],
    query: [
      RouteField(
        "version", .string, isRequired: false, "The version to return. Default: the current one.", option: .omitted)
    ], answers: [(200, "The title; its ETag is its version."), notModified, (404, "No such title.")])
  public static let titleVersions = Operation<NoContent, APIList<TitleVersion>>(
    .get, titlePath + "/versions", access: .content, name: "titleVersions",
    summary: "Lists a title's versions from the last 400 days.", command: ["title", "versions"],
    answers: [(200, "The versions, newest first.")])
  public static let putTitle = Operation<Title, NoContent>(
    .put, titlePath, access: .content, name: "putTitle",
    summary: "Creates or replaces a title. The change appears in search within two seconds.", answers: editAnswers,
    maxBodyBytes: UInt64(TitleLimits.maxTextBytes))
  public static let patchTitle = Operation<TitlePatch, NoContent>(
    .patch, titlePath, access: .content, name: "patchTitle",
    summary: "Changes the named fields, as a JSON merge patch: null clears one. With title, it can create a title.",
    answers: editAnswers + [(404, "No such title.")], maxBodyBytes: UInt64(TitleLimits.maxTextBytes))
  public static let exportTitles = Operation<NoContent, ExportPage>(
    .get, "/api/v1/catalog", access: .content, name: "exportTitles",
    summary: "Exports all titles, live or not, in the import format.", query: [Cursors.field],
    answers: [(200, "A page of titles, in no particular order.")], priority: .browsing)
  public static let importTitles = Operation<NoContent, ImportReport>(
    .post, "/api/v1/catalog/import", access: .content, name: "importTitles",
    summary: "Adds titles, or changes the fields that each line of NDJSON names: null clears one. Safe to retry.",
    query: [RouteField("replace", .boolean, isRequired: false, "Clears the fields that a line lacks, as PUT does.")],
    answers: [(200, "The number of imported titles, and the rejected lines.")], maxBodyBytes: 64 << 20, body: .binary)
}
