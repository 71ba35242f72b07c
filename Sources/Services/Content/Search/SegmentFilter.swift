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
    let wanted = filter.namedGenres + (filter.genre.map { [[$0]] } ?? [])
    genres = wanted.isEmpty ? nil : live.segment.genres.sets(holdingOneOfEach: wanted)
    languages = filter.language.map { live.segment.languages.sets(holdingOneOfEach: [[$0]]) }
    admitsAll =
      removed.population == 0 && filter.maxMaturity == .max && genres == nil && filter.language == nil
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
