// The editors' list of all titles. The search index has only what viewers may find, so this looks through the node's
// copy of the catalogue, on a worker thread.

import Base
import Search
import Titles
import Web
import World

struct TitleListPage: APIObject, Sendable {
  struct Entry: APIObject, Sendable {
    static let blank = Self()
    var videoID = ""
    var title = ""
    var type = "movie"
    var year: Int64?
    var status = TitleStatus.live
    var isTakenDown = false
    var isClosed = false
    var isAvailable = false
    var endingWindows: [RightsWindow]?
    var rating: String?
    var subtitles: [String] = []

    mutating func list(_ field: inout APIFields) {
      field("video_id", &videoID)
      field("title", &title, "Empty for an encode that the catalogue does not list.")
      field("type", &type, kind: .oneOf(Title.types))
      field("release_year", &year)
      field("status", &status)
      field("is_taken_down", &isTakenDown, "Itself, or with its series. It then plays nowhere, whatever its status.")
      field("is_closed", &isClosed, "Its last licence window was removed. It then plays nowhere.")
      field("is_available", &isAvailable, "Whether it has a published encode.")
      field("ending_windows", &endingWindows, "With ending_within_days: those that no other window continues.")
      field("maturity_rating", &rating)
      field("subtitle_languages", &subtitles, "In a series, those that all its videos have.")
    }
  }

  static let blank = Self()
  var total = 0
  var titles: [Entry] = []

  mutating func list(_ field: inout APIFields) {
    field("total", &total, "How many titles match.")
    field("titles", &titles)
  }
}

struct TitleListQuery: Sendable {
  private struct Match {
    var number: Int
    /// The lower comes first.
    var rank: Int64
    var name: [UInt8]
  }

  private static let pageTitles = 50
  private static let maxPageTitles = 500
  static let fields =
    [
      RouteField("q", .string, isRequired: false, "Parts of the name or the ID. Case and accents do not matter."),
      RouteField("status", TitleStatus.apiKind(isRequest: true), isRequired: false, "Default: all but deleted."),
      RouteField(
        "ending_within_days", .integer, isRequired: false,
        "Only titles and episodes with a licence that ends this soon, the first to end first. Not withdrawn ones."),
      RouteField("offset", .integer, isRequired: false, "How many titles to skip."),
      RouteField("limit", .integer, isRequired: false, "From 1 to \(maxPageTitles). Default: \(pageTitles)."),
    ] + TitleFilter.fields

  private let text: String
  private let status: TitleStatus?
  private let ending: Range<Int64>?
  private let filter: TitleFilter
  private let offset: Int
  private let limit: Int
  private let nowMilliseconds: Int64

  init(_ query: RequestValue, nowMilliseconds: Int64) throws(Problem) {
    self.nowMilliseconds = nowMilliseconds
    text = try query.optional("q")?.text(maxBytes: 512) ?? ""
    status = try query.optional("status").map { value throws(Problem) in try TitleStatus(request: value) }
    let days = try query.optional("ending_within_days")?.integer(in: 1...366)
    ending = days.map { nowMilliseconds..<nowMilliseconds + $0 * 86_400_000 }
    offset = try query.optional("offset")?.int(in: 0...1_000_000) ?? 0
    limit = try query.optional("limit")?.int(in: 1...Self.maxPageTitles) ?? Self.pageTitles
    filter = try TitleFilter(query)
  }

  /// - Returns: the numbers of the slots that match, in order.
  func matches(in slots: Shelf.Snapshot) -> [Int] {
    let whole = foldedForSearch(text)
    let words = whole.split(separator: UInt8(ascii: " "))
    var found: [Match] = []
    for (number, slot) in slots.enumerated() where isCandidate(slot) && filter.admits(slot, in: slots) {
      let name = foldedForSearch(slot.card?.title.title ?? slot.id)
      let id = words.isEmpty ? [] : foldedForSearch(slot.id)
      guard words.allSatisfy({ name.hasRun($0) || id.hasRun($0) }) else { continue }
      var rank: Int64 = name.starts(with: whole) ? 1 : 2
      if !words.isEmpty, id == whole || name == whole { rank = 0 }
      if let end = endingWindows(of: slot)?.compactMap(\.endsAt).min() { rank = end }
      found.append(Match(number: number, rank: rank, name: name))
    }
    found.sort { first, second in
      if first.rank != second.rank { return first.rank < second.rank }
      if first.name != second.name { return first.name.lexicographicallyPrecedes(second.name) }
      return slots[first.number].id < slots[second.number].id
    }
    return found.map(\.number)
  }

  func page(of numbers: [Int], in slots: Shelf.Snapshot) -> TitleListPage {
    let entries = numbers.dropFirst(offset).prefix(limit).map { number in
      let slot = slots[number]
      let videos = slots.videos(of: slot)
      let title = slot.card?.title
      return TitleListPage.Entry(
        videoID: slot.id, title: title?.title ?? "", type: title?.isSeries == true ? "series" : "movie",
        year: title?.year, status: status(of: slot),
        isTakenDown: slot.rights?.takeDown != nil || slot.series.flatMap { slots[$0].rights?.takeDown } != nil,
        isClosed: slot.rights?.isClosed == true, isAvailable: videos.contains(where: \.isEncoded),
        endingWindows: endingWindows(of: slot), rating: title?.rating,
        subtitles: videos.compactMap(\.languages).commonSubtitles)
    }
    return TitleListPage(total: numbers.count, titles: entries)
  }

  private func isCandidate(_ slot: Shelf.Slot) -> Bool {
    guard slot.card != nil || slot.isEncoded, status == nil || status == status(of: slot) else { return false }
    if status(of: slot) == .deleted { return status == .deleted }
    guard let windows = endingWindows(of: slot) else { return !slot.isEpisode }
    return !windows.isEmpty && status(of: slot) != .withdrawn
  }

  private func endingWindows(of slot: Shelf.Slot) -> [RightsWindow]? {
    ending.map { slot.rights?.windows(endingIn: $0) ?? [] }
  }

  private func status(of slot: Shelf.Slot) -> TitleStatus {
    guard let title = slot.card?.title else { return .live }
    return TitleStatus(slot.isEpisode ? title.asEpisode : title, nowMilliseconds: nowMilliseconds)
  }
}

extension [UInt8] {
  /// - Parameter run: not empty.
  fileprivate func hasRun(_ run: ArraySlice<UInt8>) -> Bool {
    indices.contains { self[$0] == run.first && self[$0...].starts(with: run) }
  }
}

extension CatalogService {
  var listRoute: Route {
    Route(
      .get, "/api/v1/catalog-entries", access: .content, priority: .browsing, operation: "listTitles",
      summary: "Finds titles in any state. It may be two seconds behind.",
      query: TitleListQuery.fields,
      answers: [(200, "The titles, best match first."), (503, "The catalogue is still loading, or the node is busy.")],
      result: .response(TitleListPage.self)
    ) { [self] request in
      guard shelf.isWhole else { throw Shelf.notReady }
      let query = try TitleListQuery(request.query, nowMilliseconds: world.clock.wallMilliseconds)
      guard listsRunning < Self.maxListsRunning else { throw Problem.busy("Other searches are running.") }
      listsRunning += 1
      defer { listsRunning -= 1 }
      return WebResponse(try await shelf.read(on: world.workers) { query.page(of: query.matches(in: $0), in: $0) })
    }
  }
}
