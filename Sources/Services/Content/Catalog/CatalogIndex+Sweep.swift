// A look at everything, table by table. Changes are followed meanwhile.

import Base
import Sessions
import Titles
import Web
import World

/// Whether the shelf knows which ids are episodes.
enum EpisodeKnowledge { case none, coming, whole }

extension CatalogIndex {
  /// Null columns are tombstones, and Cassandra warns of a page with 1,000.
  private static let pageRows = 100

  func sweep() async throws {
    followed = []
    defer { followed = nil }
    try await knowEpisodes()
    // Shared pages may be old, so titles that have changed lately are read directly, and passed over in the pages.
    if sharesScans { try await replayChanges(since: oldestSharedPage) }
    try await sweepTerms()
    try await sweepTitles()
    try await search.commit()
    shelf.isWhole = true
  }

  private var scanSession: AvailableSession { sharesScans ? store.session.sharingScans : store.session }

  /// In milliseconds since 1970.
  private var oldestSharedPage: Int64 { world.clock.wallMilliseconds - Sharing.maxPageAge.wholeMilliseconds }

  private func sweepTitles() async throws {
    var missed = Set(shelf.slots.lazy.filter { $0.card != nil }.map(\.id))
    var publications: [String: String] = [:]
    try await scan(CatalogStore.allPublications) { page in publications.merge(page) { $1 } }
    try await scan(TitleTable.titles()) { titles in
      var unsure: [Title] = []
      for var title in titles {
        missed.remove(title.id)
        if followed?.contains(title.id) == true, sharesScans { continue }
        let publication = publications.removeValue(forKey: title.id)
        title.take(publication: publication)
        let known = shelf[title.id]?.card
        if known?.digest == title.hashValue, !title.isSeries { continue }
        // Its publication was read a while ago.
        if known == nil, publication != nil, !title.isSeries { set(title, as: title.id) } else { unsure.append(title) }
      }
      for title in try await (sharesScans ? store.shared : store).completing(unsure) { set(title, as: title.id) }
    }
    try await reread(missed.sorted())
  }

  private func sweepTerms() async throws {
    var encoded: [String: EncodeSummary] = [:]
    try await scan(EncodeTable.page(.summary)) { encodes in
      for encode in encodes { encoded[try encode.videoID] = try EncodeSummary(encode) }
    }
    var licences: [String: TitleRights] = [:]
    try await scan(LicenceTable.all) { page in licences.merge(page) { $0.continued(by: $1) } }
    let known = shelf.slots.lazy.filter { $0.isEncoded || $0.rights != nil }.map(\.id)
    for id in Set(encoded.keys).union(licences.keys).union(known).subtracting(followed ?? []).sorted() {
      shelf.set(rights: licences[id], encode: encoded[id], of: id)
    }
  }

  /// An episode has its series' rating and rights, so nothing is played before this is known.
  func knowEpisodes() async throws {
    while episodes == .coming { try await world.spawner.sleep(.milliseconds(20)) }
    guard episodes == .none else { return }
    episodes = .coming
    defer { if episodes == .coming { episodes = .none } }
    let oldestPage = sharesScans ? oldestSharedPage : nil
    try await scanSession.scan(TitleTable.allEpisodeIDs, pageRows: 4 * Self.pageRows, spawner: world.spawner) { page in
      for (episode, series) in page { shelf.link(episode, to: series) }
      return true
    }
    if let oldestPage { try await replayChanges(since: oldestPage) }
    episodes = .whole
  }

  private func scan<Page>(_ read: TableRead<Page>, take: (Page) async throws -> Void) async throws {
    // Until the first one has ended this node finds nothing, and on a busy cluster round trips are what takes long.
    let pageRows = shelf.isWhole ? Self.pageRows : 2 * Self.pageRows
    try await scanSession.scan(read, pageRows: pageRows, spawner: world.spawner) { page in
      let began = world.clock.exactNow
      try await take(page)
      // All nodes sweep at once, and only the first time does anybody wait for it.
      let pause = min((world.clock.exactNow - began) * 10, .milliseconds(25))
      if shelf.isWhole, pause > .zero { try await world.spawner.sleep(pause) }
      try await keepUpIfDue()
      return true
    }
  }
}
