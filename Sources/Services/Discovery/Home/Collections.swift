// Stores the editors' collections, and knows which are current.

import Base
import Branding
import HTTP
import Sessions
import Titles
import Web
import World

/// Loop-bound.
public final class Collections {
  private struct Stored: APIObject {
    static var blank: Self { Self() }
    /// By position, then by ID.
    var all: [TitleCollection] = []

    mutating func list(_ field: inout APIFields) { field("collections", &all) }
  }

  private static let maxCount = 50
  private static let path = "/api/v1/collections"

  public static let list = Operation<NoContent, APIList<CollectionReport>>(
    .get, path, access: .content, name: "collections", summary: "Lists the editors' rows and billboards.",
    command: ["collection", "list"], answers: [(200, "The collections, by position.")])
  public static let put = Operation<TitleCollection, CollectionReport>(
    .put, path + "/{collection_id}", access: .content, name: "putCollection",
    summary: "Creates or replaces an editors' row or billboard.",
    answers: [
      (200, "The collection."), (400, "The request is malformed, or names an unknown title."),
      (409, "There are too many collections."), (412, "If-Match does not match the current version."),
    ])
  public static let remove = Operation<NoContent, NoContent>(
    .delete, path + "/{collection_id}", access: .content, name: "removeCollection",
    summary: "Removes an editors' row or billboard. Its titles stay in the catalogue.",
    command: ["collection", "remove"],
    answers: [(204, "It was removed."), (400, "The ID is malformed."), (404, "No such collection.")])

  /// Those whose period includes now.
  private(set) var current: [TitleCollection] = []
  /// Grows when `current` changes.
  private(set) var epoch = 0
  private let document: SettingsDocument<Stored>
  private let session: AvailableSession
  private let shelf: Shelf
  private let clock: any Clock

  init(session: AvailableSession, shelf: Shelf, clock: any Clock) {
    document = SettingsDocument("collections", session: session)
    self.session = session
    self.shelf = shelf
    self.clock = clock
  }

  /// Periods start and end even if the read fails.
  func refresh() async throws {
    defer { selectCurrent() }
    try await document.refresh()
  }

  private func selectCurrent() {
    let selected = document.value.all.filter { $0.isCurrent(atMilliseconds: clock.wallMilliseconds) }
    guard selected != current else { return }
    current = selected
    epoch += 1
  }

  var routes: [Route] {
    [
      Self.list.route { _, _ in
        try await self.refresh()
        return APIList(self.document.value.all.map(self.report))
      },
      Self.put.route { request, given in
        var collection = given
        collection.id = try Self.id(in: request)
        try await self.check(collection.videoIDs, request.json["video_ids"])
        try await self.put(collection, if: request.head)
        return self.report(collection)
      },
      Self.remove.perform { request, _ in try await self.remove(Self.id(in: request)) },
    ]
  }

  private static func id(in request: WebRequest) throws(Problem) -> String {
    let id = request.parameters["collection_id"] ?? ""
    guard id.wholeMatch(of: /[a-z0-9_\-]{1,64}/) != nil else {
      throw .badRequest("A collection's ID has 1 to 64 lower-case letters, digits, hyphens and underscores.")
    }
    return id
  }

  /// The shelf may not have a new title yet, so the store is asked about those that it lacks.
  private func check(_ ids: [String], _ field: RequestValue) async throws {
    for id in ids {
      if let series = shelf.series(of: id) { throw field.refused("\(id) is an episode. Use its series, \(series).") }
    }
    let unknown = ids.filter { shelf[$0]?.card == nil }
    for (id, exists) in zip(unknown, try await session.read(unknown.map(TitleTable.exists))) where !exists {
      throw field.refused("No title has the ID \(id). Add it to the catalogue first. A draft is enough.")
    }
  }

  private func put(_ collection: TitleCollection, if head: RequestHead) async throws {
    try await document.update { stored in
      let old = stored.all.first { $0.id == collection.id }
      // This may run again after its own write.
      guard old == collection || Precondition(head, tag: old.map { "\"\($0.version)\"" }) == .holds else {
        throw Problem.preconditionFailed
      }
      let others = stored.all.filter { $0.id != collection.id }
      guard others.count < Self.maxCount else {
        throw Problem(409, "collections", "Too many collections", "The limit is \(Self.maxCount). Remove one first.")
      }
      stored.all = (others + [collection]).sorted { ($0.position, $0.id) < ($1.position, $1.id) }
    }
    selectCurrent()
  }

  private func remove(_ id: String) async throws {
    try await refresh()
    guard document.value.all.contains(where: { $0.id == id }) else {
      throw Problem(404, "no-collection", "No such collection", "List the collections to see their IDs.")
    }
    try await document.update { $0.all.removeAll { $0.id == id } }
    selectCurrent()
  }

  private func report(_ collection: TitleCollection) -> CollectionReport {
    var report = CollectionReport(collection: collection, version: collection.version)
    if !collection.isCurrent(atMilliseconds: clock.wallMilliseconds) {
      report.state = (collection.startsAt ?? .min) > clock.wallMilliseconds ? .scheduled : .ended
    }
    report.titles = collection.videoIDs.map {
      CollectionReport.Entry(videoID: $0, title: shelf[$0]?.card?.title.title ?? $0, hiddenBecause: obstacle(to: $0))
    }
    return report
  }

  private func obstacle(to id: String) -> String? {
    guard let number = shelf.number(of: id), shelf.slots[number].isListed else { return "not published" }
    if shelf.slots[number].rights?.takeDown != nil { return "taken down" }
    return shelf.isAvailable(number) ? nil : "no video"
  }
}
