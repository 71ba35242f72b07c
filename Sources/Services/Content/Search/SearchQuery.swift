/// What is searched for.
public struct SearchQuery {
  public enum Order: String, CaseIterable, Sendable { case popular, newest, name }

  /// Only for a query without words.
  public var order = Order.popular
  /// Words, and phrases in double quotes.
  public var text: String
  /// Whether the last word is typed to its end; if not, it may go on. A space behind it says the same.
  public var isComplete: Bool
  public var filter: SearchFilter
  /// How many results to leave out, and how many to give then. Together at most `SearchLimits.maxResults`.
  public var offset: Int
  public var limit: Int
  /// Whether to count all that match, by genre, decade and kind.
  public var countsFacets: Bool
  /// The viewer's, for the forms of words (BCP 47).
  public var language: String?
  public var localWords = LocalWords()
  /// The name that the viewer is shown for an ID, if it is not the title.
  public var localName: ((String) -> String?)?
  /// By `SearchDocument.number`, the cosine between the text and the nearest sentence of the synopsis. It is used only
  /// for a description (`SearchResults.isDescription`).
  public var meanings: [Float] = []

  public init(
    _ text: String, isComplete: Bool = false, filter: SearchFilter = SearchFilter(), offset: Int = 0, limit: Int = 10,
    countsFacets: Bool = false
  ) {
    self.text = text
    self.isComplete = isComplete
    self.filter = filter
    self.offset = offset
    self.limit = limit
    self.countsFacets = countsFacets
  }
}

/// What a result must be besides. What is not set admits all.
public struct SearchFilter {
  public typealias EpisodeCheck = (_ episodeNumber: Int, _ seriesNumber: Int) -> Bool

  /// The most grown up that may be shown.
  public var maxMaturity: UInt8 = .max
  public var genre: String?
  public var language: String?
  public var kind: SearchDocument.Kind?
  public var years: ClosedRange<Int>?
  /// Says of a `SearchDocument.number` whether it may be shown. Unless facets are counted or words are quoted, it is
  /// asked only about documents that may be among the best.
  public var admits: ((Int) -> Bool)?
  /// Whether an episode's name may match. Unlike the other conditions, nil admits none.
  public var admitsEpisode: EpisodeCheck?
  private(set) var numbers: BitSet?
  /// Genres that the query's words name. A title needs one of each list.
  var namedGenres: [[String]] = []

  public init() {}

  /// Admits these documents alone, such as a person's films.
  public mutating func restrict(toNumbers list: [Int]) {
    numbers = list.reduce(into: BitSet(count: (list.max() ?? 0) + 1)) { $0.insert($1) }
  }
}
