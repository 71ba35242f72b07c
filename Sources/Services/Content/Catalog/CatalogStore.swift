// Titles in the store, and what they were before.

import Base
import Sessions
import Titles
import Web

/// Loop-bound.
struct CatalogStore {
  /// Titles that are read side by side.
  private static let batchTitles = 64
  private static let pageSeries = 4
  private static let maxVersions = 1000

  private(set) var session: AvailableSession
  let changes: ChangeList
  let shelf: Shelf
  let featureLevel: () -> FeatureLevel

  /// For rows that all nodes may want at once.
  var shared: CatalogStore {
    var store = self
    store.session = session.sharing(maxAge: .zero)
    return store
  }

  // MARK: Reading

  /// - Returns: nil where there is none.
  func title(_ id: String) async throws -> Title? { try await titles([id]).first }

  /// Those that are there, in order.
  func titles(_ ids: [String]) async throws -> [Title] {
    try await completing(read(each: ids, TitleTable.title).compactMap(\.self))
  }

  /// A page of all titles, in the order of their tokens, and the id behind which the next one begins.
  func page(after last: String?) async throws -> (titles: [Title], next: String?) {
    let read = TitleTable.titles(after: last)
    let rows = try await session.execute(read.statement.text, read.statement.values, pageSize: Self.batchTitles)
    var titles = try read.decode(rows)
    // A series may weigh a megabyte.
    if let end = titles.indices.filter({ titles[$0].isSeries }).dropFirst(Self.pageSeries).first { titles[end...] = [] }
    return (try await completing(titles), rows.pagingState == nil && titles.count == rows.count ? nil : titles.last?.id)
  }

  /// Adds what stands beside `videos`. That is written first and read last, so that no draft is seen without its state.
  func completing(_ titles: [Title]) async throws -> [Title] {
    var titles = titles
    for (index, details) in try await read(each: titles.map(\.id), Self.publication).enumerated() {
      titles[index].take(publication: details)
    }
    for index in titles.indices where titles[index].isSeries {
      titles[index].episodes = try await session.read(
        TitleTable.episodes(of: titles[index].id, limit: Title.maxEpisodes))
    }
    return titles
  }

  /// - Returns: those of the titles that are encoded, and so can be played.
  func encoded(_ ids: [String]) async throws -> [String: EncodeSummary] {
    var summaries: [String: EncodeSummary] = [:]
    for case let encode? in try await read(each: ids, { EncodeTable.read(.summary, of: $0) }) {
      summaries[try encode.videoID] = try EncodeSummary(encode)
    }
    return summaries
  }

  /// Each episode's own entry as it is stored, or one without settings.
  func entries(of episodes: [Title.Episode]) async throws -> [Title] {
    let stored = Dictionary(try await titles(episodes.map(\.id).filter { !$0.isEmpty }).map { ($0.id, $0) }) { $1 }
    return episodes.map { stored[$0.id] ?? Title($0) }
  }

  /// For each ID its `Title.seriesID`, which an episode without an entry has too.
  func markedSeries(of ids: [String]) async throws -> [String?] {
    try await completing(ids.map { Title(id: $0, title: "") }).map(\.seriesID)
  }

  /// For each of the titles, in order.
  func rights(_ ids: [String]) async throws -> [TitleRights] {
    try await read(each: ids, LicenceTable.rights)
  }

  private func read<Value>(each ids: [String], _ read: (String) -> TableRead<Value>) async throws -> [Value] {
    var found: [Value] = []
    for start in stride(from: 0, to: ids.count, by: Self.batchTitles) {
      found += try await session.read(ids[start...].prefix(Self.batchTitles).map(read))
    }
    return found
  }

  private static func publication(of id: String) -> TableRead<String?> {
    TableRead("SELECT details FROM marquee.publications WHERE video_id = ?", [.text(id)]) { rows throws(QueryFailure) in
      try rows.first?.optional("details")
    }
  }

  /// By video ID.
  static var allPublications: TableRead<[String: String]> {
    TableRead("SELECT video_id, details FROM marquee.publications") { rows throws(QueryFailure) in
      var publications: [String: String] = [:]
      for row in rows { publications[try row.required("video_id")] = try row.optional("details") }
      return publications
    }
  }

  // MARK: Writing

  /// - Throws: a problem where it would not work as it is meant, or series would hold one another or share an episode.
  func check(_ title: Title) async throws {
    try title.checkNames()
    // An older node would drop them when it saves the title. Directors pass, so that files with them still import.
    if title.trailerID != nil || title.hasLicensor {
      try FeatureGate.trailersAndLicensors.require(for: "A trailer or a licensor", at: featureLevel())
    }
    if title.isAnnounced {
      try FeatureGate.announcementsAndDeletions.require(for: "An announcement", at: featureLevel())
    }
    let ids = title.episodes.map(\.id)
    for (id, marked) in zip(ids, try await markedSeries(of: ids)) {
      guard let other = marked ?? shelf.series(of: id), other != title.id,
        try await self.title(other)?.episode(id) != nil
      else { continue }
      throw Problem.badRequest(
        "\(id) is an episode of \(other). Remove it from that series first.", pointer: "/episodes")
    }
    for (id, isSeries) in zip(ids, try await read(each: ids, TitleTable.isSeries)) where isSeries {
      throw Problem.badRequest(
        "\(id) is a series and cannot be an episode. List its episodes instead.", pointer: "/episodes")
    }
  }

  /// Writes titles, and then that they have changed; all of it may be done again.
  /// - Parameters:
  ///   - members: which have changed, where that is known.
  ///   - keepsEpisodes: leaves a series' stored list as it is.
  func put(
    _ titles: [Title], _ kind: TitleChange.Kind, members: [String] = [], keepsEpisodes: Bool = false, by editor: String
  ) async throws {
    let timestamp = session.nextTimestamp()
    try await telling(of: titles, kind, members: members, by: editor, at: timestamp) {
      let series = keepsEpisodes ? [] : titles.filter { $0.isSeries || shelf[$0.id]?.card?.title.isSeries == true }
      for one in series { try await markMovingEpisodes(of: one, at: timestamp - 1) }
      try await write(titles.map(Self.details), at: timestamp)
      try await write(series.flatMap { one in one.episodes.map { TitleTable.insert($0, of: one.id) } }, at: timestamp)
      try await write(titles.map(TitleTable.insert), at: timestamp)
      try await write(series.map { TitleTable.deleteEpisodes(of: $0.id) }, at: timestamp - 1)
      for one in series { for episode in one.episodes { shelf.link(episode.id, to: one.id) } }
      return titles
    }
  }

  /// Writes only these episodes, so that it undoes no other editor's change to the series.
  func put(_ episodes: [Title.Episode], into old: Title, by editor: String) async throws {
    let known = Set(old.episodes)
    let changed = episodes.filter { !known.contains($0) }
    guard !changed.isEmpty else { return }
    let ids = Set(changed.map(\.id))
    let timestamp = session.nextTimestamp()
    try await telling(of: [old], .edited, members: ["episodes"], by: editor, at: timestamp) {
      let replaced = old.episodes.filter { ids.contains($0.id) }
      // The new rows come first, so that no reader misses an episode that keeps its numbers.
      try await write(changed.map { TitleTable.insert($0, of: old.id) }, at: timestamp)
      try await write(replaced.map { TitleTable.delete($0, of: old.id) }, at: timestamp - 1)
      for id in ids.sorted() { shelf.link(id, to: old.id) }
      return try await titles([old.id])
    }
  }

  /// Runs `write`, and records the versions and the changes of the titles that it returns.
  private func telling(
    of titles: [Title], _ kind: TitleChange.Kind, members: [String], by editor: String, at timestamp: Int64,
    write: () async throws -> [Title]
  ) async throws {
    var isTold = false
    defer { if !isTold { for title in titles { changes.owe(title.id) } } }
    let records = try await write().flatMap { title in
      let text = title.shown(in: title.seriesID).json.text
      let version = SimpleStatement(
        "INSERT INTO marquee.title_versions (video_id, version, at, editor, title) VALUES (?, ?, ?, ?, ?)",
        [.text(title.id), .text(Title.version(text)), .timestamp(timestamp / 1000), .text(editor), .text(text)])
      let stored = title.isSeries ? nil : title.storedJSON.text
      return [version, changes.statement(title.id, kind, members: members, text: stored)]
    }
    try await self.write(records, at: timestamp)
    isTold = !RequestContext.hasLackedQuorum
  }

  /// Marks the episodes that are about to join or leave a series. They keep their settings, but cannot pass for films.
  private func markMovingEpisodes(of series: Title, at timestamp: Int64) async throws {
    let old = try await title(series.id)?.episodes ?? []
    let moving = Set(old.map(\.id)).symmetricDifference(series.episodes.map(\.id)).subtracting([""])
    let unmarked = try await entries(of: (old + series.episodes).filter { moving.contains($0.id) })
      .filter { $0.seriesID != series.id }
    try await write(unmarked.map { Self.details($0.stored(asEpisodeOf: series.id)) }, at: timestamp)
    try await write(
      unmarked.filter { shelf[$0.id]?.card != nil }.map { changes.statement($0.id, .touched) }, at: timestamp)
  }

  /// Deletes a title's rows. Its ID stays a draft, so that an encode that is published late does not play.
  func remove(_ id: String) async throws {
    var draft = Title(id: id, title: "")
    draft.state = .draft
    let versions = SimpleStatement("DELETE FROM marquee.title_versions WHERE video_id = ?", [.text(id)])
    defer { changes.owe(id) }
    _ = try await session.execute([TitleTable.deleteEpisodes(of: id), versions])
    _ = try await session.execute([TitleTable.delete(id), Self.details(draft)])
  }

  private func write(_ statements: [SimpleStatement], at timestamp: Int64) async throws {
    for start in stride(from: 0, to: statements.count, by: 2 * Self.batchTitles) {
      let some = Array(statements[start...].prefix(2 * Self.batchTitles))
      _ = try await session.execute(some, timestampMicroseconds: timestamp)
    }
  }

  private static func details(_ title: Title) -> SimpleStatement {
    SimpleStatement(
      "INSERT INTO marquee.publications (video_id, details) VALUES (?, ?)",
      [.text(title.id), .text(title.publicationText)])
  }

  // MARK: Versions

  /// What a title has been, the newest first.
  func versions(of id: String) async throws -> [TitleVersion] {
    let rows = try await session.execute(
      "SELECT version, at, editor FROM marquee.title_versions WHERE video_id = ? LIMIT \(Self.maxVersions)", [.text(id)]
    )
    let versions = try rows.map { row in
      TitleVersion(
        version: try row.required("version"), atMilliseconds: try row.required("at"), editor: try row.required("editor")
      )
    }
    return versions.sorted { $0.atMilliseconds > $1.atMilliseconds }
  }

  /// As `Title.json` was.
  func title(_ id: String, version: String) async throws -> JSON? {
    let rows = try await session.execute(
      "SELECT title FROM marquee.title_versions WHERE video_id = ? AND version = ?", [.text(id), .text(version)])
    return try rows.first.map { try JSON(parsing: $0.required("title") as String) }
  }
}

extension CatalogStore {
  static let publications = ServiceTable(
    "marquee.publications",
    "What editors know of a title besides the core, as JSON: its state and start, translations and markers.",
    """
    (video_id TEXT PRIMARY KEY, details TEXT)
    """)
  static let versions = ServiceTable(
    "marquee.title_versions",
    "A title's earlier versions as JSON, by their digest, for 400 days.",
    """
    (video_id TEXT, version TEXT, at TIMESTAMP, editor TEXT, title TEXT, PRIMARY KEY ((video_id), version)) WITH
    default_time_to_live = 34560000
    """)
}
