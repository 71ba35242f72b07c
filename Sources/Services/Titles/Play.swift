import Base
import Web

/// Somebody has begun to watch.
public struct Play: Equatable, Sendable {
  public var profile: Profile
  /// A film's or a series'.
  public var videoID: String
  /// `Viewer.region`.
  public var region: String
  /// Since 1970.
  public var atMilliseconds: Int64

  public init(_ profile: Profile, videoID: String, region: String, atMilliseconds: Int64) {
    (self.profile, self.videoID, self.region, self.atMilliseconds) = (profile, videoID, region, atMilliseconds)
  }
}
