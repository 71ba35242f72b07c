// What the recommender knows of a title before anybody has watched it.

public struct TitleMetadata: Sendable {
  /// The caller's number for it.
  public var slot: Int
  public var id: String
  public var name = ""
  public var isFilm = true
  public var year: Int64?
  public var genres: [String] = []
  /// The most important first.
  public var people: [String] = []
  /// `Keywords.hashes` of the synopsis.
  public var keywords: [UInt32] = []
  /// As editors rate it.
  public var popularity: Int64 = 0
  /// When it came to the service, in milliseconds since 1970; nil if it cannot be played yet.
  public var newSince: Int64?

  public init(slot: Int, id: String) {
    self.slot = slot
    self.id = id
  }
}
