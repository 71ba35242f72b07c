// A look at everything, table by table. Changes are followed meanwhile.

import Base
import Query
import Titles
import World

/// Whether the shelf knows which ids are episodes.
enum EpisodeKnowledge { case none, coming, whole }

extension CatalogIndex {
  private static let pageRows = 100

  func sweep() async throws {
    followed = []
    defer { followed = nil }
    try await knowEpisodes()
    try await sweepTerms()
    var missed = Set(shelf.slots.lazy.filter { $0.card != nil }.map(\.id))
    var publications: [String: String] = [:]
    try await scan("SELECT video_id, details FROM marquee.publications") { rows in
      for row in rows { publications[try row.required("video_id")] = try row.optional("details") }
    }
    try await scan("SELECT \(CatalogStore.columns) FROM marquee.videos") { rows in
      var unsure: [Title] = []
      for var title in try rows.map(Title.init) {
        missed.remove(title.id)
        let publication = publications.removeValue(forKey: title.id)
        title.take(publication: publication)
        let known = shelf[title.id]?.card
        if known?.digest == title.hashValue, !title.isSeries { continue }
        // Its publication was read a while ago.
        if known == nil, publication != nil, !title.isSeries { set(title, as: title.id) } else { unsure.append(title) }
      }
      for title in try await store.completing(unsure) { set(title, as: title.id) }
    }
    try await reread(missed.sorted())
    try await search.commit()
    shelf.isWhole = true
  }

  private func sweepTerms() async throws {
    var encoded: [String: Int64?] = [:]
    try await scan("SELECT video_id, duration_ms FROM marquee.encodes") { rows in
      for row in rows { encoded.updateValue(try row.optional("duration_ms"), forKey: try row.required("video_id")) }
    }
    var licences: [String: [ResultRow]] = [:]
    try await scan("SELECT * FROM marquee_strong.licences") { rows in
      for row in rows { licences[try row.required("video_id"), default: []].append(row) }
    }
    let known = shelf.slots.lazy.filter { $0.isEncoded || $0.rights != nil }.map(\.id)
    for id in Set(encoded.keys).union(licences.keys).union(known).subtracting(followed ?? []).sorted() {
      shelf.set(
        rights: try licences[id].map { try TitleRights($0) }, isEncoded: encoded[id] != nil,
        durationMilliseconds: encoded[id] ?? nil, of: id)
    }
  }

  /// An episode has its series' rating and rights, so nothing is played before this is known.
  func knowEpisodes() async throws {
    while episodes == .coming { try await world.spawner.sleep(.milliseconds(20)) }
    guard episodes == .none else { return }
    episodes = .coming
    defer { if episodes == .coming { episodes = .none } }
    try await store.session.scan(
      "SELECT series_id, episode_id FROM marquee.episodes", pageRows: 10 * Self.pageRows, spawner: world.spawner
    ) { rows in
      for row in rows {
        if let id: String = try row.optional("episode_id") {
          shelf.link(id, to: try row.required("series_id") as String)
        }
      }
      return true
    }
    episodes = .whole
  }

  private func scan(_ text: String, take: (Rows) async throws -> Void) async throws {
    // Until the first one has ended this node finds nothing, and on a busy cluster round trips are what takes long.
    let pageRows = shelf.isWhole ? Self.pageRows : 5 * Self.pageRows
    try await store.session.scan(text, pageRows: pageRows, spawner: world.spawner) { rows in
      let began = world.clock.exactNow
      try await take(rows)
      // All nodes sweep at once, and only the first time does anybody wait for it.
      let pause = min((world.clock.exactNow - began) * 10, .milliseconds(25))
      if shelf.isWhole, pause > .zero { try await world.spawner.sleep(pause) }
      try await keepUpIfDue()
      return true
    }
  }
}
