// Titles for a field that is being typed into.

extension SearchIndex {
  /// How many titles are looked at for those that are suggested.
  private static let maxCandidates = 100

  /// How the text may go on: titles that begin with it, each once, the best first.
  public func suggestions(for text: String, filter: SearchFilter = SearchFilter(), limit: Int = 10) -> [String] {
    let key = QueryWords(SearchQuery(text)).key
    guard !key.isEmpty else { return [] }
    var seen: Set<[UInt8]> = []
    let titles = search(SearchQuery(text, filter: filter, limit: Self.maxCandidates)).hits.map(\.title).filter {
      title in
      let full = Tokenizer.key(title)
      return TitleStarts.articles.contains { full.starts(with: $0 + key) } && seen.insert(full).inserted
    }
    return Array(titles.prefix(max(limit, 0)))
  }
}
