// Answers viewers' searches and suggestions, in their language and with only what they may see.

import Base
import Branding
import Search
import Titles
import Viewers
import Web
import World

/// Loop-bound.
final class SearchRequests {
  /// Is told of a query for which no title has all the words.
  var onMiss: (_ text: String, Profile) -> Void = { _, _ in }

  private let search: TitleSearch
  private let shelf: Shelf
  private let brand: Brand
  private let world: World
  private let meanings: (String) async -> [Float]?
  /// By the service's languages.
  private var localWords: [String: LocalWords] = [:]
  private var localWordsVersions: (brand: Int64, search: Int) = (0, 0)

  init(search: TitleSearch, shelf: Shelf, brand: Brand, world: World, meanings: @escaping (String) async -> [Float]?) {
    self.search = search
    self.shelf = shelf
    self.brand = brand
    self.world = world
    self.meanings = meanings
  }

  /// A page of what a request's query finds, as JSON.
  func page(for request: WebRequest) async throws -> [UInt8] {
    let asked = request.head.target.parameters.filter { !["cursor", "limit", "facets"].contains($0.name) }
    let cursors = Cursors(of: asked.map { $0.name + "=" + $0.value }.sorted().joined(separator: "&"))
    let language = request.language
    let t = brand.translator(for: language)
    func answer(with meanings: [Float]) async throws -> (query: SearchQuery, found: SearchResults, json: [UInt8]) {
      try await withAudience(of: request) { audience in
        var query = try SearchQuery(request.query, filter: filter(of: request, for: audience))
        query.offset = try cursors.offset(request.query)
        query.meanings = meanings
        localise(&query, for: language, t)
        let limit = query.limit
        // One more tells whether there is another page.
        query.limit += 1
        let found = search.index.search(query)
        var writer = ByteWriter(reserving: 320 * query.limit)
        writer.append(#"{"titles":["# as StaticString)
        for hit in found.hits.prefix(limit) { write(hit, for: audience, in: language, to: &writer) }
        writer.uint8(UInt8(ascii: "]"))
        var rest = SearchPage(
          facets: found.facets.map { Facets($0, t) }, correction: found.correction,
          isPartial: found.isPartial ? true : nil,
          nextCursor: cursors.cursor(at: found.hits.count > limit ? "\(query.offset + limit)" : nil))
        writer.close(with: APIFields.members { rest.listAfterTitles(&$0) })
        return (query, found, writer.take())
      }
    }
    let (query, found, json) = try await answer(with: [])
    if found.isUnmatched, asked.allSatisfy({ ["q", "profile_id"].contains($0.name) }), query.offset == 0 {
      onMiss(query.text, try request.profile)
    }
    guard found.isDescription, let meanings = await meanings(query.text)
    else { return json }
    return try await answer(with: meanings).json
  }

  func suggestions(for request: WebRequest) async throws -> [String] {
    try await withAudience(of: request) { audience in
      var query = SearchQuery(try request.query["q"].text(), filter: try filter(of: request, for: audience))
      localise(&query, for: request.language, brand.translator(for: request.language))
      return search.index.suggestions(for: query)
    }
  }

  /// Whether any live title has all words of a text, whoever may see it.
  func matches(_ text: String) -> Bool {
    var query = SearchQuery(text, limit: 1)
    query.filter.admitsEpisode = { _, _ in true }
    return !search.index.search(query).isUnmatched
  }

  private func withAudience<Found>(of request: WebRequest, _ search: (SearchAudience) throws -> Found) async throws
    -> Found
  {
    guard shelf.isWhole else { throw Shelf.notReady }
    return try await SearchAudience.of(shelf.viewer(of: request), shelf: shelf, world: world, search)
  }

  private func localise(_ query: inout SearchQuery, for language: String?, _ t: Translator) {
    guard let language else { return }
    query.language = language
    query.localName = { [shelf] in shelf[$0]?.card?.title.translations[language: language]?.title }
    if localWordsVersions != (brand.version, search.version) {
      localWordsVersions = (brand.version, search.version)
      localWords = [:]
    }
    if localWords[t.language] == nil {
      let genres = Dictionary(uniqueKeysWithValues: search.index.genres.map { ($0, t.genre($0)) })
      localWords[t.language] = LocalWords(genres: genres, films: t("Films"), series: t("Series"))
    }
    query.localWords = localWords[t.language] ?? LocalWords()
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
    add(#","id":"#, .string(hit.id))
    add(#","title":"#, .string(hit.title))
    if language != nil, hit.title != card.title.title { add(#","local_title":"#, .string(hit.title)) }
    writer.append(card.facts)
    let poster = JSON.string(shelf.posterURL(of: card.title, in: language))
    add(#","poster":"#, poster)
    add(#","artwork":"#, poster)
    add(#","is_available":"#, .bool(audience.isPlayable(number)))
    if shelf.newEpisode(of: number, for: audience.viewer) != nil { add(#","has_new_episode":"#, .bool(true)) }
    if let episode = hit.episodeID.flatMap(card.title.episode).map({ shelf.translated($0, into: language) }) {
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
