// A deleted title is hidden at once, and can be brought back for a week. Then its rows and its media are purged.

import Base
import Sessions
import Titles
import Web
import World

public struct TitleDeletion: APIObject {
  public static var blank: Self { Self() }

  public var undoUntilMilliseconds: Int64?

  public mutating func list(_ field: inout APIFields) {
    field("undo_until_ms", &undoUntilMilliseconds, "Until when it can be undone. Absent if the title is not deleted.")
  }
}

/// Loop-bound.
public final class TitleDeletions: Service {
  public static let tables = [
    ServiceTable(
      "marquee.deleted_titles",
      "The names and licensors of purged titles as JSON, for the viewing reports, for 500 days.",
      "(video_id TEXT PRIMARY KEY, series_id TEXT, title TEXT) WITH default_time_to_live = 43200000")
  ]

  private static let path = "/api/v1/catalog/{video_id}/deletion"
  private static let undoMilliseconds = 7 * CivilTime.millisecondsPerDay
  /// So that no undo is under way when the purge begins.
  private static let marginMilliseconds: Int64 = 3_600_000

  private let lookup: TitleLookup
  private let world: World
  private let removeMedia: (_ videoID: String) async throws -> Void

  /// - Parameter removeMedia: deletes other services' rows about an ID. It may be called again.
  public init(_ catalog: CatalogService, removeMedia: @escaping (String) async throws -> Void) {
    lookup = catalog.lookup
    world = catalog.world
    self.removeMedia = removeMedia
  }

  private var store: CatalogStore { lookup.store }

  public var jobs: [BackgroundJob] {
    [BackgroundJob("purge_titles", every: .seconds(600), isPausable: true, round: purgeDue)]
  }

  public var routes: [Route] {
    let refusals = [(404, "No such title."), (503, "Too few nodes are up.")]
    return [
      Route(
        .get, Self.path, access: .content, operation: "titleDeletion", summary: "Says whether a title is deleted.",
        answers: [(200, "The deletion, if any.")] + refusals, result: .response(TitleDeletion.self)
      ) { WebResponse(Self.deletion(of: try await self.entry($0).stored)) },
      Route(
        .put, Self.path, access: .content, operation: "deleteTitle",
        summary: "Deletes a film, an episode, or a series with its episodes. That can be undone for 7 days.",
        answers: [(200, "The title is deleted."), (409, "An upgrade is unfinished.")] + refusals,
        result: .response(TitleDeletion.self)
      ) { WebResponse(try await self.delete($0)) },
      Route(
        .delete, Self.path, access: .content, operation: "undeleteTitle",
        summary: "Undoes a deletion. The title has the state that it had before.",
        answers: [(204, "The title is not deleted."), (409, "It is too late, or its series is deleted.")] + refusals
      ) { request in
        try await self.undo(request)
        return WebResponse(204)
      },
    ]
  }

  /// By video ID.
  public func purgedTitles() async throws -> [String: DeletedTitle] {
    var titles: [String: DeletedTitle] = [:]
    let select = "SELECT series_id, title FROM marquee.deleted_titles"
    try await ifTableExists {
      try await store.session.scan(select, pageRows: 200, spawner: world.spawner) { rows in
        for row in rows {
          guard let title = Title(stored: try row.required("title")) else { continue }
          titles[title.id] = DeletedTitle(title, seriesID: try row.optional("series_id"))
        }
        return true
      }
    }
    return titles
  }

  private static func deletion(of title: Title) -> TitleDeletion {
    TitleDeletion(undoUntilMilliseconds: title.deletedAtMilliseconds.map { $0 &+ undoMilliseconds })
  }

  /// An encode without a catalogue entry gets one.
  private func entry(_ request: WebRequest) async throws -> CatalogEntry {
    let id = try request.parameter("video_id").identifier(maxBytes: Title.maxIDBytes)
    if let entry = try await lookup.entry(id) { return entry }
    guard try await !store.encoded([id]).isEmpty else { throw Shelf.noTitle }
    return CatalogEntry(stored: Title(id: id, title: id))
  }

  private func delete(_ request: WebRequest) async throws -> TitleDeletion {
    try FeatureGate.announcementsAndDeletions.require(for: "A deletion", at: store.featureLevel())
    let entry = try await entry(request)
    var title = entry.series.map { entry.stored.stored(asEpisodeOf: $0.id) } ?? entry.stored
    title.deletedAtMilliseconds = title.deletedAtMilliseconds ?? world.clock.wallMilliseconds
    try await save(title, .withdrawn, request)
    return Self.deletion(of: title)
  }

  private func undo(_ request: WebRequest) async throws {
    let entry = try await entry(request)
    if let series = entry.series, series.deletedAtMilliseconds != nil {
      throw Problem(409, "title-deleted", "Its series was deleted", "Undo the deletion of \(series.id) first.")
    }
    var title = entry.stored
    guard let deadline = Self.deletion(of: title).undoUntilMilliseconds else { return }
    guard world.clock.wallMilliseconds < deadline else {
      throw Problem(
        409, "title-deleted", "The deletion can no longer be undone", "Its ID is free again within 2 hours.")
    }
    title.deletedAtMilliseconds = nil
    try await save(title, .edited, request)
  }

  /// The purge reads a quorum, so it sees every undo that was acknowledged.
  private func save(_ title: Title, _ kind: TitleChange.Kind, _ request: WebRequest) async throws {
    try RequestContext.requireQuorum()
    try await store.put([title], kind, keepsEpisodes: true, by: request.bearer?.subject ?? "")
    try RequestContext.requireQuorum()
  }

  // MARK: Purging

  private func isDue(_ title: Title) -> Bool {
    (Self.deletion(of: title).undoUntilMilliseconds ?? .max) < world.clock.wallMilliseconds - Self.marginMilliseconds
  }

  private func purgeDue(_ round: JobRound) async throws {
    guard store.shelf.isWhole, round.owns("purge_titles") else { return }
    await round.each(store.shelf.slots.filter { $0.card.map { isDue($0.title) } == true }.map(\.id), purge)
  }

  /// The row that says "deleted" goes last, so an interrupted purge is repeated.
  func purge(_ id: String) async throws {
    guard let entry = try await lookup.entry(id), isDue(entry.stored) else { return }
    for episode in try await store.entries(of: entry.stored.episodes) where !episode.id.isEmpty {
      try await archiveAndRemoveMedia(of: episode, seriesID: id)
      try await store.remove(episode.id)
    }
    try await archiveAndRemoveMedia(of: entry.stored, seriesID: entry.series?.id)
    if var series = entry.series {
      series.episodes.removeAll { $0.id == id }
      series.markers.removeAll { $0.episodeID == id }
      try await store.put([series], .edited, members: ["episodes"], by: CatalogService.principal)
    }
    try await store.remove(id)
  }

  private func archiveAndRemoveMedia(of title: Title, seriesID: String?) async throws {
    try RequestContext.requireQuorum()
    // Viewing is recorded under an episode's own ID only if it has a licensor.
    if seriesID == nil || title.hasLicensor {
      var kept = Title(id: title.id, title: title.title.isEmpty ? title.id : title.title)
      kept.licensor = title.licensor
      kept.otherLicensors = title.otherLicensors
      _ = try await store.session.execute(
        "INSERT INTO marquee.deleted_titles (video_id, series_id, title) VALUES (?, ?, ?)",
        [.text(title.id), seriesID.map { .text($0) } ?? .unset, .text(kept.json.text)])
    }
    try await removeMedia(title.id)
    try RequestContext.requireQuorum()
  }
}
