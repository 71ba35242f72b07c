// The limits of a metered stream: one that its media requests keep alive. They make a leaked URL of little use.

import Web

public struct StreamBudget: Equatable, Sendable, APIObject {
  public static let blank = StreamBudget(endsAtMilliseconds: 0, bytes: 0)
  /// Every stream has this limit, because it keeps the renditions of the plan that it began with.
  public static let maxLifetimeSeconds: Int64 = 24 * 3600
  /// Leaves room for seeking back and for switching renditions.
  private static let viewings: Int64 = 3
  private static let pauseSeconds: Int64 = 2 * 3600
  /// For playlists, subtitles, thumbnails and a player's probing.
  private static let extraBytes: Int64 = 64 << 20

  /// Since 1970.
  public var endsAtMilliseconds: Int64
  /// Those that no server has reserved yet.
  public var bytes: Int64

  init(endsAtMilliseconds: Int64, bytes: Int64) {
    self.endsAtMilliseconds = endsAtMilliseconds
    self.bytes = bytes
  }

  /// - Parameter kilobitsPerSecond: of the best video and the best audio that the stream may play, together.
  public init(titleSeconds: Int64, kilobitsPerSecond: Int64, nowSeconds: Int64) {
    let lifetime = min(Self.viewings * titleSeconds + Self.pauseSeconds, Self.maxLifetimeSeconds)
    endsAtMilliseconds = (nowSeconds + lifetime) * 1000
    bytes = Self.viewings * titleSeconds * kilobitsPerSecond * 1000 / 8 + Self.extraBytes
  }

  public mutating func list(_ field: inout APIFields) {
    field("expires_at_ms", &endsAtMilliseconds, "When the stream ends, at the latest.")
    field("max_bytes", &bytes, "How much all nodes and edges together will serve.")
  }
}
