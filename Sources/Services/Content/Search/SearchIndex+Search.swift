// What a search gives back: its results with their highlights, and what was probably meant where it found nothing.

extension SearchIndex {
  /// The best titles for a query, by all its words; without any, all that the filter admits.
  public func search(_ query: SearchQuery) -> SearchResults {
    let words = QueryWords(query)
    // Taken out of the class, and not kept here besides: a second reference would have them copied.
    var tables = Matches()
    swap(&tables, &matches)
    var run = SearchRun(
      query, words: words, segments: segments, stemmers: stemmers.all(for: query.language), matches: consume tables)
    run.run()
    var results = SearchResults()
    results.hits = run.found.dropFirst(max(query.offset, 0)).prefix(max(query.limit, 0)).map {
      hit($0, words.words, localName: query.localName)
    }
    results.facets = query.countsFacets ? run.facets : nil
    results.isDescription = run.isDescription
    results.isUnmatched = run.nearest == nil || run.nearest == .described
    results.isPartial = run.matches.isCut
    results.work = run.matches.work
    results.correction = run.meant.map { spelling(of: $0, best: run.found.first, words.words) }
    matches = run.matches
    return results
  }

  /// Beyond the Latin script, folded words are not how anybody writes. The title that they found is offered instead.
  private func spelling(of key: [UInt8], best: Found?, _ words: [QueryWord]) -> String {
    if key.contains(where: { $0 >= 0x80 }), let hit = best.map({ hit($0, words) }), !hit.highlights.isEmpty {
      return hit.title
    }
    return String(decoding: key, as: UTF8.self)
  }

  private func hit(_ found: Found, _ words: [QueryWord], localName: ((String) -> String?)? = nil) -> SearchHit {
    let segment = segments[found.segment].segment
    let id = segment.ids.string(Int(found.document))
    let title = localName?(id) ?? segment.titles.string(Int(found.document))
    let isMarked = !words.isEmpty && found.reach != .described
    return SearchHit(
      id: id, title: title,
      highlights: isMarked ? Highlights.ranges(of: words, in: title, allowsEdits: found.reach.allowsEdits) : [],
      episodeID: found.episode.map(segment.episodes.ids.string))
  }
}

/// Marks what a title has of a query.
enum Highlights {
  /// Ranges in bytes, ascending; pairs of an unspaced script that overlap are one.
  static func ranges(of words: [QueryWord], in title: String, allowsEdits: Bool) -> [Range<Int>] {
    let distances = allowsEdits ? words.map { EditDistance($0.text, isPrefix: $0.isPrefix) } : []
    var tokens = Tokenizer(title)
    var found: [Range<Int>] = []
    while tokens.next() {
      let isMarked = words.indices.contains { index in
        let word = words[index]
        if word.isPrefix ? tokens.word.starts(with: word.text) : tokens.word == word.text { return true }
        if tokens.word == word.numeral { return true }
        if let short = tokens.shortName, short.elementsEqual(word.text) { return true }
        let edits = Spelling.maxEdits(word.text.count)
        guard allowsEdits, edits > 0, !word.isQuoted else { return false }
        return distances[index].measure(tokens.word, 0..<tokens.word.count, max: edits) <= edits
      }
      guard isMarked else { continue }
      let source = tokens.source
      if let last = found.last, last.upperBound > source.lowerBound {
        found[found.count - 1] = last.lowerBound..<source.upperBound
      } else {
        found.append(source)
      }
    }
    return found
  }
}
