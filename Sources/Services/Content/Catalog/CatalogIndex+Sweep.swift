// A look at everything, table by table. Changes are followed meanwhile.

import Base
import Sessions
import Titles
import Web
import World

/// Whether the shelf knows which ids are episodes.
enum EpisodeKnowledge { case none, coming, whole }

/// The slots that had something when a scan began, less those that it has come across.
private struct SlotMarks {
  private var marks: [Bool]

  init(_ shelf: Shelf, _ world: World, where isMarked: @Sendable @escaping (Shelf.Slot) -> Bool) async throws {
    marks = try await shelf.read(on: world.workers) { $0.map(isMarked) }
  }

  var numbers: [Int] { marks.indices.filter { marks[$0] } }

  mutating func remove(_ number: Int?) { if let number, number < marks.count { marks[number] = false } }
}

extension CatalogIndex {
  /// Null columns are tombstones, and Cassandra warns of a page with 1,000.
  private static let pageRows = 100

  func sweep() async throws {
    followed = ShardedDictionary()
    defer { followed = nil }
    try await knowEpisodes()
    // Shared pages may be old, so titles that have changed lately are read directly, and passed over in the pages.
    if sharesScans { try await replayChanges(since: oldestSharedPage) }
    try await sweepLicences()
    try await sweepEncodes()
    try await scan(ImageStampRow.all) { page in
      for (id, row) in page where !isFollowed(id) { shelf.imageStamps.set(row, of: id) }
    }
    try await sweepTitles()
    try await search.commit()
    shelf.isWhole = true
  }

  private var scanSession: AvailableSession { sharesScans ? store.session.sharingScans : store.session }

  /// In milliseconds since 1970.
  private var oldestSharedPage: Int64 { world.clock.wallMilliseconds - Sharing.maxPageAge.wholeMilliseconds }

  private func sweepTitles() async throws {
    var missed = try await SlotMarks(shelf, world) { $0.card != nil }
    var publications = ShardedDictionary<String>()
    try await scan(CatalogStore.allPublications) { page in for (id, details) in page { publications[id] = details } }
    try await scan(TitleTable.titles()) { titles in
      var unsure: [Title] = []
      for var title in titles {
        missed.remove(shelf.number(of: title.id))
        if isFollowed(title.id), sharesScans { continue }
        let publication = publications[title.id].take()
        title.take(publication: publication)
        let known = shelf[title.id]?.card
        if known?.digest == title.hashValue, !title.isSeries { continue }
        // Its publication was read a while ago.
        if known == nil, publication != nil, !title.isSeries {
          try await set(title, as: title.id)
        } else {
          unsure.append(title)
        }
      }
      for title in try await (sharesScans ? store.shared : store).completing(unsure) {
        try await set(title, as: title.id)
      }
    }
    let numbers = missed.numbers
    for start in stride(from: 0, to: numbers.count, by: Self.pageRows) {
      try await reread(numbers[start...].prefix(Self.pageRows).map { shelf.slots[$0].id })
      try await keepUpIfDue()
    }
  }

  private func sweepLicences() async throws {
    var missed = try await SlotMarks(shelf, world) { $0.rights != nil }
    // The last page's, since a title's windows may continue on the next one.
    var held: [String: TitleRights] = [:]
    func advance(to page: [String: TitleRights]) {
      for (id, rights) in held.sorted(by: { $0.key < $1.key }) where page[id] == nil {
        missed.remove(shelf.number(of: id))
        if !isFollowed(id) { shelf.set(rights: rights, of: id) }
      }
      held = held.filter { page[$0.key] != nil }.merging(page) { $0.continued(by: $1) }
    }
    try await scan(LicenceTable.all) { page in if !page.isEmpty { advance(to: page) } }
    advance(to: [:])
    try await forEachUnfollowed(in: missed) { shelf.set(rights: nil, of: $0) }
  }

  private func sweepEncodes() async throws {
    var missed = try await SlotMarks(shelf, world) { $0.isEncoded }
    try await scan(EncodeTable.page(.summary)) { encodes in
      for encode in encodes {
        let id = try encode.videoID
        missed.remove(shelf.number(of: id))
        if !isFollowed(id) { shelf.set(encode: try EncodeSummary(encode), of: id) }
      }
    }
    try await forEachUnfollowed(in: missed) { shelf.set(encode: nil, of: $0) }
  }

  private func isFollowed(_ id: String) -> Bool { followed?[id] != nil }

  private func forEachUnfollowed(in marks: SlotMarks, _ body: (String) -> Void) async throws {
    for number in marks.numbers {
      let id = shelf.slots[number].id
      if !isFollowed(id) { body(id) }
      try await pace()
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
