// Files go between nodes over HTTP, each request with a token that permits it alone: it travels in the open.

import Base
import Crypto
import Media
import World

/// Loop-bound.
public struct OtherNodes {
  /// A request begins within a minute, and clocks may be a minute apart.
  private static let tokenSeconds: Int64 = 120

  private let world: World
  private let directory: any MediaDirectory
  private let localHostID: String
  private let bearerTokens: BearerTokens?

  /// - Parameter bearerTokens: nil where the cluster has no secret.
  public init(world: World, directory: any MediaDirectory, localHostID: String, bearerTokens: BearerTokens?) {
    (self.world, self.directory, self.localHostID, self.bearerTokens) = (world, directory, localHostID, bearerTokens)
  }

  /// In an order by lot, so that none is asked for everything.
  public func live() -> [MediaNode] {
    var rest = directory.members().filter { $0.isLive && $0.hostID != localHostID }
    return rest.indices.map { _ in rest.remove(at: Int(world.entropy.below(UInt64(rest.count)))) }
  }

  /// Takes as long as bytes move. Who is sent a file may pause to sync it; who sends one has no reason to.
  /// - Parameter address: `host:port`.
  public func ask(
    _ method: FetchMethod, _ path: MediaPath, at address: String, body: FetchBody = .none, sink: FetchSink = .bytes,
    maxBytes: Int64 = 1 << 16
  ) async throws(FetchFailure) -> FetchResponse {
    let now = world.clock.wallSeconds
    let claims = BearerClaims(
      subject: localHostID, audience: BearerTokens.audience(of: method.rawValue, path.text), issuedAt: now,
      expiresAt: now + Self.tokenSeconds)
    let headers = bearerTokens.map { [FetchHeader("Authorization", "Bearer \($0.mint(claims))")] } ?? []
    return try await world.fetch.send(
      FetchRequest(
        method, path.url(at: address), headers: headers, body: body, sink: sink, maxBodyBytes: maxBytes,
        timeout: method == .head ? .seconds(5) : nil, idleTimeout: .seconds(method == .get ? 5 : 30)))
  }
}
