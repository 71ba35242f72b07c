// One search: from near to far (`Reach`) until there are as many results as were asked for. How far it goes never
// changes what comes first, so the second page goes on where the first one ended.

struct SearchRun {
  private static let fewResults = 10
  private static let checkedNames = 3
  private static let promotedNames = 2
  /// In postings.
  private static let workOfTitleKey = 100

  private let query: SearchQuery
  private let segments: [LiveSegment]
  private let stemmers: [Stemmer]
  /// The reading of the query that is searched for now.
  private var words: QueryWords
  private var filters: [SegmentFilter]
  private var titleStarts: [TitleStarts] = []
  private var hasLooseName = false
  private var hasSearchedForms = false
  private var counter: FacetCounter
  private(set) var matches: Matches
  private(set) var found: [Found] = []
  /// What was probably meant, where the search went as far as to ask.
  private(set) var correction: Correction?
  /// The nearest reach that has found anything.
  private(set) var nearest: Reach?
  private(set) var isDescription = false
  /// The series that match by an episode.
  private var episodeHits: [Found] = []

  init(
    _ query: SearchQuery, words: QueryWords, segments: [LiveSegment], stemmers: [Stemmer], matches: consuming Matches
  ) {
    self.query = query
    self.words = words
    self.segments = segments
    self.stemmers = stemmers
    self.matches = matches
    self.matches.work = 0
    counter = FacetCounter(segmentCount: segments.count)
    filters = segments.map { SegmentFilter(query.filter, $0) }
  }

  var facets: SearchFacets { counter.facets }

  /// How many are to be found, with those of earlier pages. A small limit must not change the order or the facets.
  private var wanted: Int {
    let limit = min(max(query.limit, query.countsFacets ? Self.fewResults : Self.checkedNames), SearchLimits.maxResults)
    return min(min(max(query.offset, 0), SearchLimits.maxResults) + limit, SearchLimits.maxResults)
  }

  private var isFull: Bool { found.count >= wanted }

  /// The query as it was probably meant, where as it is typed it found nothing.
  var meant: [UInt8]? {
    switch nearest {
    case .alike: found.first.map { Tokenizer.key(segments[$0.segment].segment.titles.string(Int($0.document))) }
    case .similar: correction.flatMap { $0.isChanged ? $0.key : nil }
    default: nil
    }
  }

  // MARK: Readings

  mutating func run() {
    let typed = words
    guard !typed.words.isEmpty else {
      let signs = query.text.utf8.prefix(SearchLimits.maxQueryBytes).filter { $0 != UInt8(ascii: " ") }
      return browse(beginningWith: signs)
    }
    read(typed)
    go(through: [.names, .alike])
    guard !isFull || query.countsFacets else { return }
    var wishes: Wishes?
    if typed.phrases.isEmpty, nearest != .alike {
      wishes = Wishes(typed, local: query.localWords, genres: GenreNames(segments: segments), stemmers: stemmers)
    }
    if let wishes, wishes.rest.isEmpty || !isName {
      // `anywhere` may not follow, and count them.
      if query.countsFacets { search(.names, isLast: true) }
      if grant(wishes), typed.words.count > 1 { return }
      filters = segments.map { SegmentFilter(query.filter, $0) }
      read(typed)
    }
    go(through: [.leadingEpisodes, .forms, .anywhere, .episodes, .similar])
    describe(in: wishes?.years)
  }

  private mutating func read(_ reading: QueryWords) {
    words = reading
    episodeHits = []
    titleStarts = segments.map { TitleStarts(reading.key, in: $0.segment, language: query.language) }
  }

  /// Whether one of the first results has the words in one name, in their order or loosely.
  private var isName: Bool {
    hasLooseName
      || found.prefix(Self.checkedNames).contains { one in
        let segment = segments[one.segment].segment
        let names = [segment.titles.string(Int(one.document))] + segment.otherNames.given(of: Int(one.document))
        return names.contains { Tokenizer.key($0).holds(words.key) }
      }
  }

  /// By segment, the documents with a name that is loosely the words.
  private var looseMatches: [[UInt16]] {
    let hashes = words.hasQuotes ? [] : LooseNames.hashes(of: words.key[...], stemmers[0])
    return segments.map { $0.segment.looseNames.documents(withAnyOf: hashes) }
  }

  /// The best of them come first, or right behind a title that begins with the words as they are.
  private mutating func promoteLooseNames() {
    func begins(_ one: Found) -> Bool { titleStarts[one.segment].bonus(of: one.document) > 0 }
    var selection = Selection(limit: Self.promotedNames, segments: segments)
    for (place, documents) in looseMatches.enumerated() {
      for document in documents {
        let score = Int32(segments[place].popularity[Int(document)])
        let one = Found(score: score, segment: place, document: document, reach: .names)
        if !begins(one), filters[place].admits(Int(document)) { selection.offer(one) }
      }
    }
    let promoted = selection.finish()
    guard !promoted.isEmpty else { return }
    hasLooseName = true
    found.removeAll { one in promoted.contains { $0.key == one.key } }
    found.insert(contentsOf: promoted, at: found.first.map(begins) == true ? 1 : 0)
  }

  /// Searches for the other words among the titles that are wished for.
  /// - Returns: whether there are any.
  private mutating func grant(_ wishes: Wishes) -> Bool {
    filters = segments.map { SegmentFilter(wishes.narrowing(query.filter), $0) }
    if wishes.rest.isEmpty {
      browse()
    } else {
      read(QueryWords(wishes.rest))
      go(through: [.names, .forms, .anywhere], promotes: false)
      // "Space documentary" asks for a genre, but a long description only mentions one.
      if wishes.rest.count > 2, found.count < Self.fewResults, nearest?.isOfNames != true { return false }
    }
    return !found.isEmpty
  }

  // MARK: Stages

  private mutating func go(through reaches: [Reach], promotes: Bool = true) {
    // What stands in quotes is meant as it is.
    let isExact = words.words.allSatisfy(\.isQuoted)
    for reach in reaches where !matches.isCut {
      if isFull, !query.countsFacets || reach == .similar { break }
      switch reach {
      case .names:
        search(reach)
        if promotes, words.words.count > 1 { promoteLooseNames() }
      case .anywhere: search(reach)
      case .alike: if !isExact, found.isEmpty, words.words.count > 1 { search(reach) }
      case .forms: if !isExact, found.isEmpty || nearest == .leadingEpisodes || hasLooseName { searchForms() }
      case .leadingEpisodes, .episodes: takeEpisodes(reach)
      case .similar: if !isExact, mayBeMisspelt { searchSimilar() }
      case .described: break
      }
      note(reach)
    }
  }

  private mutating func note(_ reach: Reach) { if nearest == nil, !found.isEmpty { nearest = reach } }

  /// Words that stand together in some title are hardly misspelt. A single one may be, or words that do not.
  private var mayBeMisspelt: Bool {
    found.count < Self.fewResults && (nearest != .names || words.words.count == 1)
  }

  private mutating func searchSimilar() {
    if !hasSearchedForms, words.words.count == 1 { searchForms() }
    let correction = Correction(words, in: segments, work: &matches.work)
    self.correction = correction
    if correction.isChanged {
      titleStarts = segments.map {
        TitleStarts(correction.key, in: $0.segment, language: query.language, isGuess: true)
      }
    }
    search(.similar)
  }

  private mutating func searchForms() {
    let typed = words
    hasSearchedForms = true
    search(.forms)
    let readings = Readings(segments: segments).others(of: typed)
    for reading in readings {
      read(reading)
      search(.forms)
    }
    if !readings.isEmpty { read(typed) }
  }

  /// Without words: the most watched first, and of those that are watched alike the newest.
  /// - Parameter signs: a query such as "?!", which only the start of a title can match.
  private mutating func browse(beginningWith signs: [UInt8] = []) {
    let before = foundKeys
    var selection = Selection(limit: wanted - found.count, segments: segments)
    let order = query.text.isEmpty ? query.order : .popular
    var alphabet = Alphabet(limit: wanted, localName: query.localName)
    for (place, live) in segments.enumerated() {
      let filter = filters[place]
      func admits(_ document: Int) -> Bool {
        (signs.isEmpty || live.segment.titles[document].starts(with: signs)) && filter.admits(document)
      }
      matches.work += live.segment.count
      if query.countsFacets {
        counter.add((0..<live.segment.count).filter(admits).map { UInt16($0) }[...], of: live.segment, at: place)
      }
      guard order != .name else {
        alphabet.add(live.segment, at: place, where: admits)
        continue
      }
      // Ties go by ID, as the documents do. So after a score has lost once, it cannot win in this segment.
      var lost = Int32.min
      for document in 0..<live.segment.count {
        let popularity = Int32(live.popularity[document])
        let year = Int32(live.segment.facts[document].year)
        let score = order == .newest ? year << 8 | popularity : popularity << 16 | year
        guard score > lost else { continue }
        let found = Found(score: score, segment: place, document: UInt16(document), reach: .names)
        if !selection.wouldTake(found) {
          lost = score
        } else if admits(document), !before.contains(found.key) {
          selection.offer(found)
        }
      }
    }
    found += selection.finish() + alphabet.first
    note(.names)
  }

  private mutating func describe(in years: ClosedRange<Int>?) {
    var telling = words.words.filter { !$0.isLocalStopWord && !Vocabulary.stopWords.contains($0.text) }
    let isOpen = found.isEmpty || (nearest == .anywhere && found.count < Self.fewResults && telling.count > 2)
    guard isOpen, !isFull, !matches.isCut, !words.hasQuotes, words.words.count > 1, !telling.isEmpty else { return }
    isDescription = true
    // A description's last word is complete, unless no word is spelt so.
    for index in telling.indices where telling[index].isPrefix {
      telling[index].isPrefix = !segments.contains { $0.segment.synopses.words.index(of: telling[index].text) != nil }
    }
    var filter = query.filter
    filter.years = filter.years ?? years
    let filters = segments.map { SegmentFilter(filter, $0) }
    // A single word that may be misspelt describes nothing.
    let correction = telling.count > 1 ? correction : nil
    let similar = { [words] (place: Int, word: QueryWord) -> [SimilarWord] in
      words.words.firstIndex { $0.text == word.text }.flatMap { correction?.similar[place][$0] } ?? []
    }
    let scores = Description(telling, meanings: query.meanings)
      .scores(in: segments, filters: filters, stemmers: stemmers, similar: similar, work: &matches.work)
    let before = foundKeys
    var selection = Selection(limit: Description.maxResults, segments: segments)
    for (place, scores) in scores.enumerated() {
      for score in scores {
        let one = Found(score: score.value, segment: place, document: score.document, reach: .described)
        if selection.wouldTake(one), !before.contains(one.key), filters[place].admits(Int(one.document)) {
          selection.offer(one)
        }
      }
    }
    let best = selection.finish()
    for (place, live) in segments.enumerated() where query.countsFacets {
      counter.add(best.filter { $0.segment == place }.map(\.document)[...], of: live.segment, at: place)
    }
    found += best
    note(.described)
  }

  // MARK: Words

  private var foundKeys: Set<Int> { Set(found.map(\.key)) }

  /// - Parameter isLast: whether `anywhere` may not follow.
  private mutating func search(_ reach: Reach, isLast: Bool = false) {
    let loose = reach == .forms ? looseMatches : []
    guard let alternatives = alternatives(for: reach, isNeeded: loose.contains { !$0.isEmpty }) else { return }
    let total = segments.reduce(0) { $0 + $1.segment.count }
    let worths = words.words.indices.map { word in
      Ranking.worth(alternatives.reduce(0) { $0 + $1[word].count }, of: total)
    }
    let most = worths.reduce(0) { $0 + Int($1) }  // times 255 is what all words give at most
    let before = foundKeys
    var selection = Selection(limit: max(0, wanted - found.count), segments: segments)
    for (place, live) in segments.enumerated() {
      if reach == .forms { titleStarts[place].add(loose: loose[place], in: live.segment) }
      match(alternatives[place], worths: worths, and: loose.isEmpty ? [] : loose[place], in: place, reach: reach)
      if query.countsFacets {
        // `anywhere` has the other matches of `names` too.
        let isPartOfNext = reach == .names && !isLast
        if !isPartOfNext { counter.add(matches.documents, of: live.segment, at: place) }
      }
      if !isFull { select(in: place, reach: reach, most: most, before: before, into: &selection) }
    }
    found += selection.finish()
  }

  /// For each segment and word. Nil if they are only those of `names` again.
  private mutating func alternatives(for reach: Reach, isNeeded: Bool) -> [[Alternatives]]? {
    let forms = reach == .forms ? words.words.map { WordForms($0, stemmers) } : []
    var hasForms = isNeeded
    var all: [[Alternatives]] = []
    for (place, live) in segments.enumerated() {
      var own: [Alternatives] = []
      for (index, word) in words.words.enumerated() {
        let similar = reach == .similar ? correction?.similar[place][index] : nil
        var found = live.segment.alternatives(for: word, reach: reach, similar: similar ?? [])
        let count = found.count
        if reach == .forms { live.segment.add(forms[index], in: .names, to: &found, work: &matches.work) }
        if found.count > count { hasForms = true }
        own.append(found)
      }
      all.append(own)
    }
    return reach == .forms && !hasForms && !words.isOtherReading ? nil : all
  }

  /// Whether the filter is asked about all documents that match, not only those that may be among the best.
  private var filtersAll: Bool { query.countsFacets || !words.phrases.isEmpty }

  /// Finds the documents of a segment that match, hold the phrases and pass the filter, as far as it is asked now.
  private mutating func match(
    _ words: [Alternatives], worths: [Int32], and loose: [UInt16], in index: Int, reach: Reach
  ) {
    let segment = segments[index].segment
    if reach == .alike {
      matches.take(segment.order.documents(alike: self.words.key, work: &matches.work), of: segment)
    } else {
      matches.find(words, worths: worths, in: segment, inOrder: !self.words.phrases.isEmpty)
    }
    if self.words.isShortened { keepTitlesWithEachWord(in: segment) }
    if self.words.phrases.isEmpty { matches.add(loose) }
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

  private mutating func keepTitlesWithEachWord(in segment: SearchSegment) {
    let beginnings = words.words.map(\.text)
    var work = matches.work
    matches.filter { document in
      work += Self.workOfTitleKey
      return work < SearchLimits.maxWork && beginnings.allSatisfy(Tokenizer.key(segment.titles.string(document)).holds)
    }
    matches.work = work
  }

  private func select(in place: Int, reach: Reach, most: Int, before: Set<Int>, into selection: inout Selection) {
    let (documents, scores, shares) = (matches.documents, matches.scores, segments[place].popularity)
    let bonuses = reach.isOfNames || reach == .similar ? titleStarts[place].bonuses : []
    let popularity = Int32(most) * Int32(Ranking.popularity)
    let wordsOfStart = Int32(most) * Int32(Ranking.wordsOfTitleStart)
    let filter = filters[place]
    let isFiltered = filtersAll || filter.admitsAll
    var (least, lastTie) = (selection.least, selection.lastTie(in: place))
    for index in documents.indices {
      let document = Int(documents[index])
      let bonus = bonuses.isEmpty ? 0 : bonuses[document]
      let isStart = bonus > 0 && bonus <= Ranking.looseTitle
      var score = (isStart ? wordsOfStart : scores[index]) + Int32(bonus) * Int32(most)
      score += (Int32(shares[document]) * popularity) >> 8
      guard score > least || score == least && document < lastTie else { continue }
      let found = Found(score: score, segment: place, document: documents[index], reach: reach)
      guard selection.wouldTake(found) else {
        lastTie = document
        continue
      }
      guard isFiltered || filter.admits(document), before.isEmpty || !before.contains(found.key)
      else { continue }
      selection.offer(found)
      (least, lastTie) = (selection.least, selection.lastTie(in: place))
    }
  }

  // MARK: Episodes

  private mutating func takeEpisodes(_ reach: Reach) {
    if reach == .episodes, query.countsFacets { for place in segments.indices { countEpisodes(in: place) } }
    var limit = wanted - found.count
    guard limit > 0 else { return }
    if reach == .leadingEpisodes {
      limit = min(limit, Ranking.leadingEpisodes)
      for place in segments.indices { findEpisodes(in: place) }
    }
    guard !episodeHits.isEmpty else { return }
    let before = foundKeys
    var selection = Selection(limit: limit, segments: segments)
    for hit in episodeHits where !before.contains(hit.key) {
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

  private mutating func countEpisodes(in place: Int) {
    let segment = segments[place].segment
    guard let search = EpisodeSearch(words, filter: query.filter, in: segment) else { return }
    let isCounted = counter.flags(of: segment, at: place)
    let filter = filters[place]
    let series = search.find(using: &matches) { !isCounted[$0] && filter.admits($0) }.map(\.document)
    counter.add(series[...], of: segment, at: place)
  }
}

extension [UInt8] {
  /// Whether a key has another from the start of one of its words on.
  fileprivate func holds(_ other: [UInt8]) -> Bool {
    indices.contains { ($0 == 0 || self[$0 - 1] == UInt8(ascii: " ")) && self[$0...].starts(with: other) }
  }
}
