/// What is played most in a region.
public struct Chart: Equatable, Sendable {
  public struct Place: Equatable, Sendable {
    public var videoID: String
    /// Older ones count less.
    public var plays: Double

    public init(videoID: String, plays: Double) {
      self.videoID = videoID
      self.plays = plays
    }
  }

  /// The region of viewers whose country nobody knows (ISO 3166 leaves ZZ to its users).
  public static let nowhere = "ZZ"
  /// All regions together.
  public static let world = "world"

  /// By the last days, the most played first.
  public var top: [Place]
  /// By how far the last hours are above that.
  public var trending: [Place]

  public init(top: [Place], trending: [Place]) {
    self.top = top
    self.trending = trending
  }
}
