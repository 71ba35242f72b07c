// What a vendor's licence server is told about a challenge.

import Base
import Media
import World

public struct LicenceTerms {
  /// No rendition is larger.
  private static let topLines = 2160

  private let videoID: String
  private let keys: KeyName
  private let grant: MediaAddresses.Grant
  private let downloadEndSeconds: Int64?

  /// - Parameter downloadEndSeconds: since 1970; nil for a stream.
  public init(videoID: String, keys: KeyName, grant: MediaAddresses.Grant, downloadEndSeconds: Int64?) {
    self.videoID = videoID
    self.keys = keys
    self.grant = grant
    self.downloadEndSeconds = downloadEndSeconds
  }

  var headers: [FetchHeader] {
    var headers = [
      FetchHeader("X-Content-Id", videoID),
      FetchHeader("X-Playback-Session-Id", grant.playback.description),
      FetchHeader("X-Key-Id", keys.keys.map(\.uuid).joined(separator: ",")),
      FetchHeader("X-Max-Resolution", "\(grant.maxLines ?? Self.topLines)"),
      FetchHeader("X-Playback-Type", downloadEndSeconds == nil ? "stream" : "download"),
    ]
    if let downloadEndSeconds { headers.append(FetchHeader("X-Download-Expires", "\(downloadEndSeconds)")) }
    return headers
  }
}
