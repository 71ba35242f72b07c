// Titles in the store, and what they were before.

import Base
import Query
import Titles
import Web

/// Loop-bound.
struct CatalogStore {
  static let columns =
    "video_id, title, type, release_year, maturity_rating, genres, cast, synopsis, duration_ms, artwork"
  /// Titles that are read side by side.
  private static let batchTitles = 64
  private static let pageSeries = 4
  private static let maxVersions = 1000

  let session: AvailableSession
  let changes: ChangeList
  let shelf: Shelf

  // MARK: Reading

  /// - Returns: nil where there is none.
  func title(_ id: String) async throws -> Title? { try await titles([id]).first }

  /// Those that are there, in order.
  func titles(_ ids: [String]) async throws -> [Title] {
    let found = try await read("SELECT \(Self.columns) FROM marquee.videos WHERE video_id = ?", each: ids)
    return try await completing(found.compactMap(\.first).map(Title.init))
  }

  /// A page of all titles, in the order of their tokens, and the id behind which the next one begins.
  func page(after last: String?) async throws -> (titles: [Title], next: String?) {
    let rows = try await session.execute(
      "SELECT \(Self.columns) FROM marquee.videos" + (last == nil ? "" : " WHERE token(video_id) > token(?)"),
      last.map { [.text($0)] } ?? [], pageSize: Self.batchTitles)
    var titles = try rows.map(Title.init)
    // A series may weigh a megabyte.
    if let end = titles.indices.filter({ titles[$0].isSeries }).dropFirst(Self.pageSeries).first { titles[end...] = [] }
    return (try await completing(titles), rows.pagingState == nil && titles.count == rows.count ? nil : titles.last?.id)
  }

  /// Adds what stands beside `videos`. That is written first and read last, so that no draft is seen without its state.
  func completing(_ titles: [Title]) async throws -> [Title] {
    var titles = titles
    let publications = try await read(
      "SELECT details FROM marquee.publications WHERE video_id = ?", each: titles.map(\.id))
    for (index, rows) in publications.enumerated() {
      titles[index].take(publication: try rows.first?.optional("details"))
    }
    for index in titles.indices where titles[index].isSeries {
      let text = "SELECT * FROM marquee.episodes WHERE series_id = ? LIMIT \(Title.maxEpisodes)"
      titles[index].episodes = try await session.execute(text, [.text(titles[index].id)]).map(Title.Episode.init)
    }
    return titles
  }

  /// - Returns: those of the titles that are encoded, and so can be played, with their lengths in milliseconds.
  func encoded(_ ids: [String]) async throws -> [String: Int64?] {
    var lengths: [String: Int64?] = [:]
    for row in try await read("SELECT video_id, duration_ms FROM marquee.encodes WHERE video_id = ?", each: ids)
      .joined()
    {
      lengths.updateValue(try row.optional("duration_ms"), forKey: try row.required("video_id"))
    }
    return lengths
  }

  /// For each of the titles, in order.
  func rights(_ ids: [String]) async throws -> [TitleRights] {
    try await read("SELECT * FROM marquee_strong.licences WHERE video_id = ?", each: ids).map { try TitleRights($0) }
  }

  private func read(_ text: String, each ids: [String]) async throws -> [Rows] {
    var found: [Rows] = []
    for start in stride(from: 0, to: ids.count, by: Self.batchTitles) {
      let some = ids[start...].prefix(Self.batchTitles)
      found += try await session.execute(some.map { SimpleStatement(text, [.text($0)]) })
    }
    return found
  }

  // MARK: Writing

  /// - Throws: a problem where it would not work as it is meant, or series would hold one another or share an episode.
  func check(_ title: Title) async throws {
    try title.checkNames()
    let ids = title.episodes.map(\.id)
    for id in ids {
      guard let other = shelf.series(of: id), other != title.id, try await self.title(other)?.episode(id) != nil
      else { continue }
      throw Problem.badRequest(
        "\(id) is an episode of \(other). Remove it from that series first.", pointer: "/episodes")
    }
    let found = try await read("SELECT type FROM marquee.videos WHERE video_id = ?", each: ids)
    for (id, rows) in zip(ids, found) where try rows.first?.optional("type") == "series" {
      throw Problem.badRequest(
        "\(id) is a series and cannot be an episode. List its episodes instead.", pointer: "/episodes")
    }
  }

  /// Writes titles, and then that they have changed; all of it may be done again.
  /// - Parameter members: which have changed, where that is known.
  func put(_ titles: [Title], _ kind: TitleChange.Kind, members: [String] = [], by editor: String) async throws {
    let timestamp = session.nextTimestamp()
    var isTold = false
    defer { if !isTold { for title in titles { changes.owe(title.id) } } }
    let series = titles.filter { $0.isSeries || shelf[$0.id]?.card?.title.isSeries == true }
    try await write(try await leavingEpisodes(of: series).flatMap(Self.details), at: timestamp - 1)
    try await write(titles.flatMap(Self.details), at: timestamp)
    try await write(titles.map(Self.core), at: timestamp)
    try await write(
      series.map { SimpleStatement("DELETE FROM marquee.episodes WHERE series_id = ?", [.text($0.id)]) },
      at: timestamp - 1)
    for one in series { for episode in one.episodes { shelf.link(episode.id, to: one.id) } }
    let records = titles.flatMap { title in
      let text = title.json.text
      let version = SimpleStatement(
        "INSERT INTO marquee.title_versions (video_id, version, at, editor, title) VALUES (?, ?, ?, ?, ?)",
        [.text(title.id), .text(Title.version(text)), .timestamp(timestamp / 1000), .text(editor), .text(text)])
      return [version, changes.statement(title.id, kind, members: members, text: title.isSeries ? nil : text)]
    }
    try await write(records, at: timestamp)
    isTold = !RequestContext.hasLackedQuorum
  }

  /// The titles, with the state and the schedule that the store has: who says nothing of these publishes nothing.
  func keepingState(_ titles: [Title]) async throws -> [Title] {
    zip(titles, try await completing(titles.map { Title(id: $0.id, title: "") })).map { title, known in
      var title = title
      (title.state, title.liveFromMilliseconds) = (
        known.state, title.liveFromMilliseconds ?? known.liveFromMilliseconds
      )
      return title
    }
  }

  /// What series have no more becomes a draft: it would be a film without their ratings and rights.
  private func leavingEpisodes(of series: [Title]) async throws -> [Title] {
    let kept = Set(series.flatMap(\.episodes).map(\.id) + [""])
    return try await titles(series.map(\.id)).flatMap(\.episodes).filter { !kept.contains($0.id) }.map { episode in
      var draft = Title(id: episode.id, title: episode.title)
      draft.state = .draft
      return draft
    }
  }

  private func write(_ statements: [SimpleStatement], at timestamp: Int64) async throws {
    for start in stride(from: 0, to: statements.count, by: 2 * Self.batchTitles) {
      let some = Array(statements[start...].prefix(2 * Self.batchTitles))
      _ = try await session.execute(some, timestampMicroseconds: timestamp)
    }
  }

  private static func core(_ title: Title) -> SimpleStatement {
    SimpleStatement(
      "INSERT INTO marquee.videos (\(columns)) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
      [
        .text(title.id), .text(title.title), .text(title.type), .int(title.year), .text(title.rating),
        .texts(set: title.genres), .texts(list: title.cast), .text(title.synopsis), .int(title.durationMilliseconds),
        .texts(map: title.artwork),
      ])
  }

  private static func details(_ title: Title) -> [SimpleStatement] {
    [
      SimpleStatement(
        "INSERT INTO marquee.publications (video_id, details) VALUES (?, ?)",
        [.text(title.id), .text(title.publicationText)])
    ]
      + title.episodes.map { episode in
        SimpleStatement(
          "INSERT INTO marquee.episodes (series_id, season_number, episode_number, episode_id, title, synopsis,"
            + " duration_ms) VALUES (?, ?, ?, ?, ?, ?, ?)",
          [
            .text(title.id), .int(episode.season), .int(episode.number), .text(episode.id), .text(episode.title),
            .text(episode.synopsis), .int(episode.durationMilliseconds),
          ])
      }
  }

  // MARK: Versions

  /// What a title has been, the newest first.
  func versions(of id: String) async throws -> [JSON] {
    let rows = try await session.execute(
      "SELECT version, at, editor FROM marquee.title_versions WHERE video_id = ? LIMIT \(Self.maxVersions)", [.text(id)]
    )
    let versions = try rows.map { row in
      JSON.object([
        "version": .string(try row.required("version")), "at_ms": .integer(try row.required("at")),
        "editor": .string(try row.required("editor")),
      ])
    }
    return versions.sorted { $0["at_ms"]?.integer ?? 0 > $1["at_ms"]?.integer ?? 0 }
  }

  /// As `Title.json` was.
  func title(_ id: String, version: String) async throws -> JSON? {
    let rows = try await session.execute(
      "SELECT title FROM marquee.title_versions WHERE video_id = ? AND version = ?", [.text(id), .text(version)])
    return try rows.first.map { try JSON(parsing: $0.required("title") as String) }
  }
}

extension Title {
  /// - Parameter row: `CatalogStore.columns`.
  init(_ row: ResultRow) throws(QueryFailure) {
    self.init(id: try row.required("video_id"), title: try row.optional("title") ?? "")
    type = try row.optional("type") == "series" ? "series" : "movie"
    year = try row.optional("release_year")
    rating = try row.optional("maturity_rating")
    genres = (try row.required("genres") as [String]).sorted()
    cast = try row.optional("cast") ?? []
    synopsis = try row.optional("synopsis")
    durationMilliseconds = try row.optional("duration_ms")
    artwork = try row.optional("artwork") ?? [:]
  }
}

extension Title.Episode {
  fileprivate init(_ row: ResultRow) throws(QueryFailure) {
    self.init(
      season: try row.optional("season_number") ?? 0, number: try row.optional("episode_number") ?? 0,
      id: try row.optional("episode_id") ?? "", title: try row.optional("title") ?? "")
    synopsis = try row.optional("synopsis")
    durationMilliseconds = try row.optional("duration_ms")
  }
}
