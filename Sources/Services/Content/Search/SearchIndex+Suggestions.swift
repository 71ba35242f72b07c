// Titles for a field that is being typed into.

extension SearchIndex {
  /// How many titles are looked at for those that are suggested.
  private static let maxCandidates = 100

  /// How a query's text may go on: for each title one name that begins with it, the best first, and no name twice.
  public func suggestions(for query: SearchQuery) -> [String] {
    let key = QueryWords(query).key
    guard !key.isEmpty else { return [] }
    var wide = query
    wide.limit = Self.maxCandidates
    var seen: Set<[UInt8]> = []
    let names = search(wide).hits.lazy.compactMap { hit in
      ([hit.title] + self.names(of: hit.id)).first { name in
        let full = Tokenizer.key(name)
        return TitleStarts.articles(in: query.language).contains { full.starts(with: $0 + key) }
      }
    }
    var found: [String] = []
    for name in names where found.count < query.limit && seen.insert(Tokenizer.key(name)).inserted {
      found.append(name)
    }
    return found
  }

  private func names(of id: String) -> [String] {
    segments.flatMap { live -> [String] in
      guard let document = live.segment.ids.index(of: Array(id.utf8)), !live.removed.contains(document) else {
        return []
      }
      return [live.segment.titles.string(document)] + live.segment.otherNames.given(of: document)
    }
  }
}
