/// What a search has found, the best first.
public struct SearchResults: Equatable, Sendable {
  public var hits: [SearchHit] = []
  /// Counts over all that match, not only this page; nil unless asked for.
  public var facets: SearchFacets?
  /// What was probably meant, where the words as typed find nothing.
  public var correction: String?
  /// Whether the query was so dear that it ended early (`SearchLimits.maxWork`): there may be better results.
  public var isPartial = false
  /// Whether no title has all words of the query, in any form or spelling.
  public var isUnmatched = false
  /// Whether the query was read as a description of a plot, so that `SearchQuery.meanings` would improve the results.
  public var isDescription = false
  /// What it cost, in postings visited.
  public var work = 0
}

public struct SearchHit: Equatable, Sendable {
  public var id: String
  public var title: String
  /// Where words of the query stand in the title, in bytes of its UTF-8.
  public var highlights: [Range<Int>]
  /// Set if the title was found by this episode's name.
  public var episodeID: String?
}

/// How many of the matching titles have what. A title counts for each of its genres.
public struct SearchFacets: Equatable, Sendable {
  public var total = 0
  public var genres: [String: Int] = [:]
  /// By first year; 0 where the year is not known.
  public var decades: [Int: Int] = [:]
  public var kinds: [SearchDocument.Kind: Int] = [:]

  mutating func add(_ documents: ArraySlice<UInt16>, of segment: SearchSegment) {
    total += documents.count
    var sets = [Int](repeating: 0, count: segment.genres.setCount)
    var years = [Int](repeating: 0, count: Self.countedYears)
    var series = 0
    var late: [Int] = []
    count(documents, of: segment, sets: &sets, years: &years, series: &series, late: &late)
    segment.genres.add(sets, to: &genres)
    for (year, count) in years.enumerated() where count > 0 { decades[year / 10 * 10, default: 0] += count }
    for year in late { decades[year / 10 * 10, default: 0] += 1 }
    if series > 0 { kinds[.series, default: 0] += series }
    if series < documents.count { kinds[.movie, default: 0] += documents.count - series }
  }

  /// Years from here on are rare.
  private static let countedYears = 2_100

  private func count(
    _ documents: ArraySlice<UInt16>, of segment: SearchSegment, sets: inout [Int], years: inout [Int],
    series: inout Int, late: inout [Int]
  ) {
    let (facts, numbers) = (segment.facts, segment.genres.sets)
    var sets = sets.mutableSpan
    var years = years.mutableSpan
    for document in documents {
      let one = facts[Int(document)]
      let year = Int(one.year)
      if year < Self.countedYears { years[year] += 1 } else { late.append(year) }
      series += Int(one.kind.rawValue)
      sets[Int(numbers[Int(document)])] += 1
    }
  }
}
