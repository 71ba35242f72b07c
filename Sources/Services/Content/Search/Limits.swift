// What a search may cost, whoever asks: each limit stands here with its unit.

/// Limits of queries and of what is indexed.
public enum SearchLimits {
  /// How much of a query's text is read; what follows is not looked at.
  static let maxQueryBytes = 256
  /// Words of a query; what follows is not looked at.
  static let maxQueryWords = 24
  /// How many results can be reached, pages and all.
  public static let maxResults = 1_000
  /// Postings and positions that one query may visit. It ends with what it has found by then, and says so.
  public static let maxWork = 1_000_000
  /// Characters of a title that are kept, in scalars.
  static let maxTitleScalars = 500
  /// Words of a document; what follows is not found.
  static let maxDocumentWords = 20_000
  /// Other names of a title, before their Latin forms.
  static let maxOtherNames = 128
  /// Names of a series' episodes, in all languages; later ones are not found.
  static let maxEpisodes = 20_000
  /// Bytes of an episode's or a genre's name that are indexed.
  static let maxShortNameBytes = 128
  /// Bytes of a word; longer ones are cut, in queries as in documents.
  static let maxWordBytes = 48
  /// Documents of one segment: their numbers there have 16 bits.
  static let maxSegmentDocuments = 65_536
}
