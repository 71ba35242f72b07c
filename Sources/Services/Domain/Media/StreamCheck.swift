// What a media server asks about a stream when a URL's own pass does not settle a request, and what it is told.

import Base

public struct StreamCheck: Equatable, Sendable {
  public var streamID: UUID
  /// The account of a metered stream, which is one that its media requests keep alive. The check then renews it.
  public var meteredUserID: UUID?
  /// How much to reserve from a metered stream's budget, at least.
  public var bytes: Int64

  public init(streamID: UUID, meteredUserID: UUID? = nil, bytes: Int64 = 0) {
    self.streamID = streamID
    self.meteredUserID = meteredUserID
    self.bytes = bytes
  }
}

/// Times are seconds since 1970. All but `endsAt` concern metered streams only.
public struct StreamAllowance: Equatable, Sendable {
  /// When the stream's URLs expire unless it is renewed again.
  public var endsAt: Int64
  /// When the next check is due.
  public var checkAt: Int64 = 0
  /// Taken from the budget for the server that asked.
  public var reservedBytes: Int64 = 0
  /// What remains of the budget after that.
  public var unreservedBytes: Int64 = 0

  public init(endsAt: Int64) { self.endsAt = endsAt }
}

/// The store for a node, and the nodes for an edge.
public protocol StreamAuthority {
  /// The cluster's time, since 1970.
  var nowSeconds: Int64 { get }
  /// `limits.media_pass_s`.
  var passSeconds: Int64 { get }
  /// Whether URLs that expire at this time are served now. An edge serves them for longer during an outage.
  func honours(_ endsAt: Int64) -> Bool
  /// - Throws: a problem with status 403 to refuse the stream. Any other error means that there is no answer.
  func check(_ check: StreamCheck) async throws -> StreamAllowance
}
