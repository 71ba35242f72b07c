// What viewers find, and what editors change. Viewers see titles that are live, and of them those that their profile
// may.

import Access
import Base
import Branding
import Search
import Sessions
import Titles
import Viewers
import Web
import World

/// Loop-bound.
public final class CatalogService: TitleSource {
  /// What the shelf is made of. Whoever writes to these, besides `principal`, is to be told to `touched`.
  public static let watchedTables =
    TitleTable.tables + [CatalogStore.publications, EncodeTable.table, LicenceTable.table, ImageStamps.table]
  public static let principal = "catalog"
  public static var tables: [ServiceTable] {
    let titles = TitleTable.tables + [CatalogStore.publications] + TitleVersions.tables
    return titles + ChangeList.tables + [CatalogDigest.table, CatalogVersion.table] + EditJournalTables.all
  }

  /// Each takes a worker thread.
  static let maxListsRunning = 4

  var listsRunning = 0
  let store: CatalogStore
  let index: CatalogIndex
  let edits: CatalogEdits
  let shelf: Shelf
  let world: World
  private let marks: MarkLookup
  private var genres: GenreLanguages

  /// - Parameters:
  ///   - upheavals: a number that changes whenever rows may have come or gone without a write that this node was told
  ///     of: it has handed over hints, or the schema has changed.
  ///   - sweepSharers: how many nodes share their sweeps (`SweepSchedule`); 1 if this node cannot.
  public init(
    session: AvailableSession, shelf: Shelf, world: World, brand: Brand, version: CatalogVersion,
    featureLevel: @escaping () -> FeatureLevel, upheavals: @escaping () -> UInt64,
    sweepSharers: @escaping () -> Int = { 1 },
    nodeCount: @escaping () -> Int = { 1 }
  ) {
    let session = session.acting(for: .service(Self.principal))
    store = CatalogStore(
      session: session, changes: ChangeList(session: session, world: world), shelf: shelf, featureLevel: featureLevel)
    index = CatalogIndex(
      store: store, shelf: shelf, world: world, upheavals: upheavals, sweepSharers: sweepSharers, nodeCount: nodeCount)
    edits = CatalogEdits(store: store, index: index, version: version, world: world)
    self.shelf = shelf
    self.world = world
    marks = MarkLookup(session: session)
    genres = GenreLanguages(brand: brand)
  }

  public var jobs: [BackgroundJob] {
    [
      BackgroundJob("follow_catalog", every: CatalogIndex.followInterval) { _ in try await self.index.update() },
      edits.journal.job(named: "finish_title_edits"),
    ] + edits.version.jobs
  }

  public var findings: [ServiceFinding] {
    let size = "\(shelf.entryCount) of at most \(shelf.maxEntries) titles and episodes"
    if shelf.hasOverflowed {
      return [
        ServiceFinding(
          "catalogue", "the catalogue has \(size), and more that search and the desk do not show",
          remedy: "Delete titles, then restart the node.", severity: .failure)
      ]
    }
    guard shelf.entryCount * 10 >= shelf.maxEntries * 9 else { return [] }
    return [
      ServiceFinding(
        "catalogue", "the catalogue has \(size); at the limit, new ones are refused",
        remedy: "Delete titles that you no longer offer, with marquee title delete.")
    ]
  }

  /// `Shelf.slotVisits`, for the simulator.
  public var slotVisits: Int { shelf.slotVisits }

  /// Has every node read a title again.
  public func touched(_ videoID: String) {
    store.changes.owe(videoID)
    edits.version.owe([videoID])
  }

  public func title(holding id: String) async throws -> Title? { try await lookup.title(holding: id) }
  public func entry(_ id: String) async throws -> Title? { try await store.shared.title(id) }

  public func stored(_ id: String, through session: AvailableSession) async throws -> StoredTitle {
    try await index.knowEpisodes()
    return try await store.through(session).stored(id, spawner: world.spawner)
  }

  /// Changes or adds a film or an episode in the name of the request's editor.
  /// - Parameter patch: gets the entry as editors see it, or nil for an unknown ID. It returns nil to change nothing.
  public func editTitle(
    _ id: String, for request: WebRequest, patch: @escaping (Title?) throws -> JSON?
  ) async throws {
    try await edits.perform(for: request) { transaction in
      guard let json = try patch(await transaction.entry(id)?.shown) else { return }
      try await TitleEditor(transaction: transaction).apply(TitleRequest(patch: json, of: id, for: request))
    }
  }

  var lookup: TitleLookup { TitleLookup(store: store, index: index) }
  var facts: BrowsingFacts { BrowsingFacts(lookup: lookup, clock: world.clock) }

  var pages: TitlePages {
    let positions = EpisodePositions(session: store.session, shelf: shelf, spawner: world.spawner)
    return TitlePages(facts: facts, positions: positions, marks: marks, session: store.session, shelf: shelf)
  }

  // MARK: Searching

  /// A page of what a request's query finds, as JSON.
  func search(_ request: WebRequest) async throws -> [UInt8] {
    try await withAudience(of: request) { try page(of: request, for: $0) }
  }

  func suggestions(_ request: WebRequest) async throws -> [String] {
    try await withAudience(of: request) {
      try index.search.index.suggestions(for: request.query["q"].text(), filter: filter(of: request, for: $0))
    }
  }

  private func withAudience<Found>(of request: WebRequest, _ search: (SearchAudience) throws -> Found) async throws
    -> Found
  {
    guard shelf.isWhole else { throw Shelf.notReady }
    return try await SearchAudience.of(shelf.viewer(of: request), shelf: shelf, world: world, search)
  }

  private func page(of request: WebRequest, for audience: SearchAudience) throws -> [UInt8] {
    var query = try SearchQuery(request.query, filter: filter(of: request, for: audience))
    let asked = request.head.target.parameters.filter { !["cursor", "limit", "facets"].contains($0.name) }
    let cursors = Cursors(of: asked.map { $0.name + "=" + $0.value }.sorted().joined(separator: "&"))
    query.offset = try cursors.offset(request.query)
    let limit = query.limit
    // One more tells whether there is another page.
    query.limit += 1
    let language = try request.profile.language
    query.genreTranslations = genres.translations(in: language, for: request.head)
    let found = index.search.index.search(query)
    var writer = ByteWriter(reserving: 256 * query.limit)
    writer.append(#"{"titles":["# as StaticString)
    for hit in found.hits.prefix(limit) { write(hit, for: audience, in: language, to: &writer) }
    writer.uint8(UInt8(ascii: "]"))
    var rest = SearchPage(
      facets: found.facets.map { Facets($0) }, correction: found.correction, isPartial: found.isPartial ? true : nil,
      nextCursor: cursors.cursor(at: found.hits.count > limit ? "\(query.offset + limit)" : nil))
    writer.close(with: APIFields.members { rest.listAfterTitles(&$0) })
    return writer.take()
  }

  private func filter(of request: WebRequest, for audience: SearchAudience) throws -> SearchFilter {
    var filter = audience.filter(isAvailable: try request.query.optional("available")?.boolean())
    let maturity = Maturity(level: try request.profile.maturityLevel)
    if maturity < .adult { filter.maxMaturity = UInt8(maturity.rawValue) }
    if let person = try request.query.optional("person")?.text() {
      filter.restrict(toNumbers: shelf.titles(with: person))
    }
    return filter
  }

  /// Writes the next `SearchPage.Hit`.
  private func write(_ hit: SearchHit, for audience: SearchAudience, in language: String?, to writer: inout ByteWriter)
  {
    guard let number = shelf.number(of: hit.id), let card = shelf.slots[number].card else { return }
    func add(_ lead: StaticString, _ value: JSON) {
      writer.append(lead)
      value.write(to: &writer)
    }
    add(writer.bytes.last == UInt8(ascii: "[") ? #"{"video_id":"# : #",{"video_id":"#, .string(hit.id))
    add(#","title":"#, .string(hit.title))
    if language != nil, case let local = card.title.text(in: language).title, local != hit.title {
      add(#","local_title":"#, .string(local))
    }
    writer.append(card.facts)
    add(#","poster":"#, .string(shelf.posterURL(of: card.title)))
    add(#","is_available":"#, .bool(audience.isPlayable(number)))
    if let episode = hit.episodeID.flatMap(card.title.episode) {
      let isAvailable = shelf.decision(on: episode.id, for: audience.viewer).isPlayable
      add(#","matched_episode":"#, SearchPage.MatchedEpisode(episode: episode, isAvailable: isAvailable).json)
    }
    writer.append(#","highlights":["# as StaticString)
    for (index, range) in hit.highlights.enumerated() {
      add(index == 0 ? #"{"start":"# : #",{"start":"#, .integer(Int64(range.lowerBound)))
      add(#","end":"#, .integer(Int64(range.upperBound)))
      writer.uint8(UInt8(ascii: "}"))
    }
    writer.append("]}" as StaticString)
  }
}
