// One search: from near to far (`Reach`) until there are as many results as were asked for. How far it goes never
// changes what comes first, so the second page goes on where the first one ended.

struct SearchRun {
  private let query: SearchQuery
  private let words: QueryWords
  private let segments: [LiveSegment]
  private let filters: [SegmentFilter]
  private var titleStarts: [TitleStarts]
  private(set) var matches: Matches
  private(set) var found: [Found] = []
  private(set) var facets: SearchFacets?
  /// What was probably meant, where the search went as far as to ask.
  private(set) var correction: Correction?
  /// The nearest reach that has found anything.
  private(set) var nearest: Reach?
  /// The series that match by an episode.
  private var episodeHits: [Found] = []

  init(_ query: SearchQuery, words: QueryWords, segments: [LiveSegment], matches: consuming Matches) {
    self.query = query
    self.words = words
    self.segments = segments
    self.matches = matches
    self.matches.work = 0
    filters = segments.map { SegmentFilter(query.filter, $0) }
    titleStarts = segments.map { TitleStarts(words.key, in: $0.segment) }
  }

  /// How many are to be found, with those of earlier pages.
  private var wanted: Int {
    let limit = min(max(query.limit, 0), SearchLimits.maxResults)
    return min(min(max(query.offset, 0), SearchLimits.maxResults) + limit, SearchLimits.maxResults)
  }

  mutating func run() {
    guard !words.words.isEmpty else { return }
    // What stands in quotes is meant as it is.
    let isExact = words.words.allSatisfy(\.isQuoted)
    for reach in Reach.allCases where !(isExact && reach.allowsEdits) {
      if reach == .alike, !found.isEmpty || words.words.count == 1 { continue }
      if reach == .similar {
        guard mayBeMisspelt else { continue }
        correct()
      }
      if reach == .some, !found.isEmpty || words.words.count == 1 { break }
      if reach == .leadingEpisodes || reach == .episodes { takeEpisodes(reach) } else { search(reach) }
      if nearest == nil, !found.isEmpty { nearest = reach }
      if found.count >= wanted, facets != nil || !query.countsFacets { break }
      if matches.isCut { break }
    }
  }

  /// Words that stand together in some title are hardly misspelt. A single one may be, or words that do not.
  private var mayBeMisspelt: Bool {
    found.count < Self.fewResults && (nearest != .names || words.words.count == 1)
  }
  private static let fewResults = 10

  /// The query as it was probably meant, where as it is typed it found nothing.
  var meant: [UInt8]? {
    switch nearest {
    case .alike: found.first.map { Tokenizer.key(segments[$0.segment].segment.titles.string(Int($0.document))) }
    case .similar: correction.flatMap { $0.isChanged ? $0.key : nil }
    default: nil
    }
  }

  /// From here on titles are held against what was meant.
  private mutating func correct() {
    let correction = Correction(words, in: segments, work: &matches.work)
    self.correction = correction
    guard correction.isChanged else { return }
    titleStarts = segments.map { TitleStarts(correction.key, in: $0.segment, isGuess: true) }
  }

  private mutating func search(_ reach: Reach) {
    let alternatives = segments.enumerated().map { place, live in
      words.words.enumerated().map { word, text in
        live.segment.alternatives(for: text, reach: reach, similar: correction?.similar[place][word] ?? [])
      }
    }
    let total = segments.reduce(0) { $0 + $1.segment.count }
    let worths = words.words.indices.map { word in
      Ranking.worth(alternatives.reduce(0) { $0 + $1[word].count }, of: total)
    }
    let most = worths.reduce(0) { $0 + Int($1) }  // times 255 is what all words give at most
    let before = foundKeys
    var selection = Selection(limit: wanted - found.count, segments: segments)
    var counted = SearchFacets()
    for index in segments.indices {
      match(alternatives[index], worths: worths, in: index, reach: reach)
      if query.countsFacets, facets == nil, reach != .names, reach != .alike {
        counted.add(matches.documents, of: segments[index].segment)
      }
      select(in: index, reach: reach, most: most, before: before, into: &selection)
      if query.countsFacets, reach == .anywhere { countEpisodes(in: index, into: &counted) }
    }
    found += selection.finish()
    if query.countsFacets, facets == nil, counted.total > 0 { facets = counted }
  }

  private var foundKeys: Set<Int> { Set(found.map { $0.segment << 16 | Int($0.document) }) }

  private mutating func takeEpisodes(_ reach: Reach) {
    var limit = wanted - found.count
    guard limit > 0 else { return }
    if reach == .leadingEpisodes {
      limit = min(limit, Ranking.leadingEpisodes)
      for place in segments.indices { findEpisodes(in: place) }
    }
    guard !episodeHits.isEmpty else { return }
    let before = foundKeys
    var selection = Selection(limit: limit, segments: segments)
    for hit in episodeHits where !before.contains(hit.segment << 16 | Int(hit.document)) {
      if reach == .episodes || mayLead(hit) { selection.offer(hit) }
    }
    found += selection.finish()
  }

  /// One word of a longer name says no more than a genre or a synopsis does.
  private func mayLead(_ hit: Found) -> Bool {
    words.words.count > 1 || hit.episode.map(segments[hit.segment].segment.episodes.keys.length) == words.key.count
  }

  private mutating func findEpisodes(in place: Int) {
    let segment = segments[place].segment
    guard let search = EpisodeSearch(words, filter: query.filter, in: segment) else { return }
    let filter = filters[place]
    for match in search.find(using: &matches, among: filter.admits) {
      let score = Ranking.episodeScore(
        nameBytes: segment.episodes.keys.length(match.episode),
        popularity: segments[place].popularity[Int(match.document)])
      episodeHits.append(
        Found(score: score, segment: place, document: match.document, reach: .episodes, episode: match.episode))
    }
  }

  /// Counts the series that match by an episode and are not in `matches`.
  private mutating func countEpisodes(in place: Int, into counts: inout SearchFacets) {
    let segment = segments[place].segment
    guard let search = EpisodeSearch(words, filter: query.filter, in: segment) else { return }
    let isCounted = matches.flags(below: segment.count)
    let filter = filters[place]
    let series = search.find(using: &matches) { !isCounted[$0] && filter.admits($0) }.map(\.document)
    if !series.isEmpty { counts.add(series[...], of: segment) }
  }

  /// Whether the filter is asked about all documents that match, not only those that may be among the best.
  private var filtersAll: Bool { query.countsFacets || !words.phrases.isEmpty }

  /// Finds the documents of a segment that match, hold the phrases and pass the filter, as far as it is asked now.
  private mutating func match(_ words: [Alternatives], worths: [Int32], in index: Int, reach: Reach) {
    let segment = segments[index].segment
    switch reach {
    case .alike:
      matches.take(segment.order.documents(alike: self.words.key, work: &matches.work).sorted(), of: segment)
    case .some: matches.findSome(words, worths: worths, in: segment)
    default: matches.find(words, worths: worths, in: segment, inOrder: !self.words.phrases.isEmpty)
    }
    let filter = filters[index]
    if filtersAll, !filter.admitsAll { matches.filter { filter.admits($0) } }
    for phrase in self.words.phrases where !matches.documents.isEmpty {
      var check = PhraseCheck(phrase.map { self.words.words[$0] }, in: segment)
      var work = matches.work
      matches.filter { document in
        work < SearchLimits.maxWork && check.holds(UInt16(document), work: &work)
      }
      matches.work = work
    }
  }

  private func select(in place: Int, reach: Reach, most: Int, before: Set<Int>, into selection: inout Selection) {
    let (documents, scores, shares) = (matches.documents, matches.scores, segments[place].popularity)
    let bonuses = reach == .names || reach == .similar ? titleStarts[place].bonuses : []
    let popularity = Int32(most) * Int32(Ranking.popularity)
    let wordsOfStart = Int32(most) * Int32(Ranking.wordsOfTitleStart)
    let filter = filters[place]
    let isFiltered = filtersAll || filter.admitsAll
    var (least, lastTie) = (selection.least, selection.lastTie(in: place))
    for index in documents.indices {
      let document = Int(documents[index])
      let bonus = bonuses.isEmpty ? 0 : bonuses[document]
      let isStart = bonus > 0 && bonus <= Ranking.titleStart
      var score = (isStart ? wordsOfStart : scores[index]) + Int32(bonus) * Int32(most)
      score += (Int32(shares[document]) * popularity) >> 8
      guard score > least || score == least && document < lastTie else { continue }
      let found = Found(score: score, segment: place, document: documents[index], reach: reach)
      guard selection.wouldTake(found) else {
        lastTie = document
        continue
      }
      guard isFiltered || filter.admits(document), before.isEmpty || !before.contains(place << 16 | document)
      else { continue }
      selection.offer(found)
      (least, lastTie) = (selection.least, selection.lastTie(in: place))
    }
  }
}

/// Which documents of a segment are there and pass the query's filter.
struct SegmentFilter {
  private let segment: SearchSegment
  private let removed: BitSet
  private let filter: SearchFilter
  /// For each set of labels whether it is right; nil when any will do.
  private let genres: [Bool]?
  private let languages: [Bool]?
  let admitsAll: Bool

  init(_ filter: SearchFilter, _ live: LiveSegment) {
    segment = live.segment
    removed = live.removed
    self.filter = filter
    genres = filter.genre.map(live.segment.genres.setsHolding)
    languages = filter.language.map(live.segment.languages.setsHolding)
    admitsAll =
      removed.population == 0 && filter.maxMaturity == .max && filter.genre == nil && filter.language == nil
      && filter.kind == nil && filter.years == nil && filter.admits == nil && filter.numbers == nil
  }

  func admits(_ document: Int) -> Bool {
    if removed.contains(document) { return false }
    let facts = segment.facts[document]
    guard facts.maturity <= filter.maxMaturity else { return false }
    if let kind = filter.kind, facts.kind != kind { return false }
    if let years = filter.years, !years.contains(Int(facts.year)) { return false }
    if let genres, !genres[Int(segment.genres.sets[document])] { return false }
    if let languages, !languages[Int(segment.languages.sets[document])] { return false }
    if let numbers = filter.numbers, !numbers.contains(Int(facts.number)) { return false }
    return filter.admits?(Int(facts.number)) ?? true
  }
}
