/// What is searched for.
public struct SearchQuery {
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
  public var genreTranslations = GenreTranslations()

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
  public typealias EpisodeCheck = (_ episodeID: String, _ seriesID: String) -> Bool

  /// The most grown up that may be shown.
  public var maxMaturity: UInt8 = .max
  public var genre: String?
  public var language: String?
  public var kind: SearchDocument.Kind?
  public var years: ClosedRange<Int>?
  /// What may be shown in a territory now, say.
  public var availability: Availability?

  /// These documents alone, such as a person's films.
  public var ids: [String]?
  /// Whether an episode's name may match. Unlike the other conditions, nil admits none.
  public var admitsEpisode: EpisodeCheck?

  public init() {}
}

/// A question about ids whose answers are kept, a bit a document. Whoever asks it keeps one for each territory and
/// makes a new one when the answers change.
public final class Availability {
  private struct Known {
    weak var segment: SearchSegment?
    var mask: BitSet
  }
  private let admits: (String) -> Bool
  private var known: [Known] = []

  public init(_ admits: @escaping (String) -> Bool) { self.admits = admits }

  /// The documents of a segment that it admits; all of them are asked about once.
  func mask(of segment: SearchSegment) -> BitSet {
    if let found = known.first(where: { $0.segment === segment }) { return found.mask }
    known.removeAll { $0.segment == nil }
    var mask = BitSet(count: segment.count)
    for document in 0..<segment.count where admits(segment.ids.string(document)) { mask.insert(document) }
    known.append(Known(segment: segment, mask: mask))
    return mask
  }
}
