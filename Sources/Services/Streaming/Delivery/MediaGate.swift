// Decides whether a correctly signed media URL is served now, on nodes and on edges alike.

import Base
import HTTP
import Media
import Web
import World

/// Loop-bound.
public final class MediaGate {
  private let streams: any StreamAdmission

  public init(streams: any StreamAdmission) { self.streams = streams }

  public convenience init(authority: any StreamAuthority, world: World) {
    self.init(streams: KnownStreams(authority: authority, world: world))
  }

  /// When the URL expires, as far as is known without waiting; seconds since 1970. 0 for a metered stream.
  public func knownEnd(of grant: MediaAddresses.Grant, passEndsAt: Int64) -> Int64 {
    grant.meteredUserID == nil ? streams.knownEnd(of: grant.playback, passEndsAt: passEndsAt) : 0
  }

  /// - Returns: when the URL expires. That is in the past if it is served only because of an outage.
  /// - Throws: 403; or 503 if the stream cannot be checked.
  public func admit(_ grant: MediaAddresses.Grant, passEndsAt: Int64) async throws(Problem) -> Int64 {
    guard let userID = grant.meteredUserID else {
      return try await streams.admit(grant.playback, passEndsAt: passEndsAt)
    }
    return try await streams.spend(StreamCheck(streamID: grant.playback, meteredUserID: userID))
  }

  /// Charges a response to its stream, if that is metered.
  /// - Throws: as `admit`.
  public func charge(
    _ response: WebResponse, to grant: MediaAddresses.Grant, for head: RequestHead
  ) async throws(Problem) -> WebResponse {
    guard grant.meteredUserID != nil, head.method != .head else { return response }
    return WebResponse(head: response.head, parts: try await charge(response.parts, to: grant))
  }

  /// A long body is charged piece by piece. So a player that hangs up does not pay for the rest, and the response is
  /// cut off when the stream ends.
  private func charge(_ parts: [WebBodyPart], to grant: MediaAddresses.Grant) async throws(Problem) -> [WebBodyPart] {
    var cost = StreamCheck(streamID: grant.playback, meteredUserID: grant.meteredUserID)
    var charged: [WebBodyPart] = []
    for part in parts {
      if case .later(let count, let make) = part {
        charged.append(.later(count: count) { try await self.charge(make(), to: grant) })
      } else {
        cost.bytes += Int64(part.byteCount)
        charged.append(part)
      }
    }
    _ = try await streams.spend(cost)
    return charged
  }
}
