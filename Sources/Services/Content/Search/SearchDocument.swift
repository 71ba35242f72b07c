/// What search knows of a title. A later one of the same id replaces it.
public struct SearchDocument: Equatable, Sendable {
  public enum Kind: UInt8, Hashable, Sendable { case movie, series }

  public struct Episode: Equatable, Sendable {
    public var id: String
    /// As a document's.
    public var number: Int
    public var title: String

    public init(id: String, number: Int = 0, title: String) {
      self.id = id
      self.number = number
      self.title = title
    }
  }

  public var id: String
  /// The caller's own, by which a filter is asked about it. It has 32 bits.
  public var number: Int
  public var title: String
  /// Its original title, aliases and translations. Latin forms of all its names are added.
  public var otherNames: [String] = []
  /// Names of cast and crew.
  public var people: [String]
  public var synopsis: String
  public var translatedSynopses: [String] = []
  public var genres: [String]
  /// Codes of what it can be heard or read in; a filter compares them.
  public var languages: [String]
  /// 0 where it is not known.
  public var year: Int
  public var kind: Kind
  /// How grown up its viewers must be, on the caller's scale: less is milder.
  public var maturity: UInt8
  /// 0...1, where 1 is the most watched title. It breaks ties and a little more.
  public var popularity: Double
  /// In any state: `SearchFilter.admitsEpisode` decides which are found. One may be listed once for each name.
  public var episodes: [Episode]

  public init(
    id: String, number: Int = 0, title: String, people: [String] = [], synopsis: String = "", genres: [String] = [],
    languages: [String] = [], year: Int = 0, kind: Kind = .movie, maturity: UInt8 = 0, popularity: Double = 0,
    episodes: [Episode] = []
  ) {
    self.id = id
    self.number = number
    self.title = title
    self.people = people
    self.synopsis = synopsis
    self.genres = genres
    self.languages = languages
    self.year = year
    self.kind = kind
    self.maturity = maturity
    self.popularity = popularity
    self.episodes = episodes
  }

  /// Whether indexing it needs ICU's transliterator, which is too slow for an event loop.
  public var needsLatinForms: Bool { ([title] + otherNames).contains(where: LatinForms.isNeeded) }
}

/// The numbers of a document that filters, facets and ranking look at.
struct Facts: Equatable, Sendable {
  var number: UInt32
  var year: UInt16
  /// In 255ths, when the document was indexed. `LiveSegment` has the current one.
  var popularity: UInt8
  var maturity: UInt8
  var kind: SearchDocument.Kind

  static func popularity(_ share: Double) -> UInt8 { share.isNaN ? 0 : UInt8((min(max(share, 0), 1) * 255).rounded()) }

  init(_ document: SearchDocument) {
    number = UInt32(document.number)
    year = UInt16(clamping: document.year)
    popularity = Self.popularity(document.popularity)
    maturity = document.maturity
    kind = document.kind
  }
}
