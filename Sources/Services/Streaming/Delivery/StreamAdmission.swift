// What a server knows of its streams, which decides whether their URLs are served.

import Base
import Media
import Web
import World

/// Times are in seconds since 1970. Loop-bound.
public protocol StreamAdmission: AnyObject {
  /// When a stream's URL expires, as far as is known without waiting.
  func knownEnd(of stream: UUID, passEndsAt: Int64) -> Int64
  /// - Returns: when the URL expires.
  func admit(_ stream: UUID, passEndsAt: Int64) async throws(Problem) -> Int64
  /// For a metered stream.
  /// - Returns: when its URLs expire.
  func spend(_ cost: StreamCheck) async throws(Problem) -> Int64
}

/// Asks an authority, and remembers the answers. A server has one, however many loops it runs.
public final class KnownStreams: StreamAdmission {
  private let expiries: URLExpiries
  private let meters: StreamMeters

  /// Whether a pass is good without a lookup of its stream.
  public static func isFresh(passEndsAt: Int64, nowSeconds: Int64, passSeconds: Int64) -> Bool {
    nowSeconds + passSeconds / 2 < passEndsAt
  }

  public init(authority: any StreamAuthority, world: World) {
    expiries = URLExpiries(authority: authority, world: world)
    meters = StreamMeters(authority: authority, world: world)
  }

  public func knownEnd(of stream: UUID, passEndsAt: Int64) -> Int64 {
    expiries.knownEnd(of: stream, passEndsAt: passEndsAt)
  }

  public func admit(_ stream: UUID, passEndsAt: Int64) async throws(Problem) -> Int64 {
    try await expiries.admit(stream, passEndsAt: passEndsAt)
  }

  public func spend(_ cost: StreamCheck) async throws(Problem) -> Int64 { try await meters.spend(cost) }
}
