// Files go between nodes over HTTP or HTTPS. Each request has a token that permits it alone, since it may be seen.

import Base
import Crypto
import Media
import World

/// Loop-bound.
public struct OtherNodes {
  public struct Holder {
    public let node: MediaNode
    public let sizeBytes: Int64
  }

  /// A request begins within a minute, and clocks may be a minute apart.
  private static let tokenSeconds: Int64 = 120

  private let world: World
  private let fetch: any Fetch
  private let directory: any MediaDirectory
  private let localHostID: String
  private let bearerTokens: BearerTokens?

  /// - Parameter bearerTokens: nil where the cluster has no secret.
  public init(
    world: World, directory: any MediaDirectory, localHostID: String, bearerTokens: BearerTokens?,
    fetch: (any Fetch)? = nil
  ) {
    self.fetch = fetch ?? world.fetch
    (self.world, self.directory, self.localHostID, self.bearerTokens) = (world, directory, localHostID, bearerTokens)
  }

  /// In an order by lot, so that none is asked for everything.
  public func live() -> [MediaNode] {
    var rest = directory.members().filter { $0.isLive && $0.hostID != localHostID }
    return rest.indices.map { _ in rest.remove(at: Int(world.entropy.below(UInt64(rest.count)))) }
  }

  public func isLive(_ node: MediaNode) -> Bool { directory.liveAddress(ofNode: node.hostID) != nil }

  /// Nil if the node lacks the file or does not answer.
  public func size(of path: MediaPath, on node: MediaNode) async -> Int64? {
    guard let answer = try? await ask(.head, path, at: node.httpAddress), answer.isSuccess else { return nil }
    return answer.header("Content-Length").flatMap { Int64($0) }
  }

  /// Any other node that has a file.
  public func holder(of path: MediaPath, besides tried: [MediaNode] = []) async -> Holder? {
    for node in live() where !tried.contains(node) {
      if let size = await size(of: path, on: node) { return Holder(node: node, sizeBytes: size) }
    }
    return nil
  }

  /// Takes as long as bytes move. Who is sent a file may pause to sync it; who sends one has no reason to.
  /// - Parameter address: `host:port`.
  public func ask(
    _ method: FetchMethod, _ path: MediaPath, at address: String, query: String = "", headers: [FetchHeader] = [],
    body: FetchBody = .none, sink: FetchSink = .bytes,
    maxBytes: Int64 = 1 << 16, idleTimeout: Duration? = nil
  ) async throws(FetchFailure) -> FetchResponse {
    guard let origin = directory.origin(at: address) else { throw .unreachable("\(address) is not a member") }
    let now = world.clock.wallSeconds
    let claims = BearerClaims(
      subject: localHostID, audience: BearerTokens.audience(of: method.rawValue, path.text), issuedAt: now,
      expiresAt: now + Self.tokenSeconds)
    let authorization = bearerTokens.map { [FetchHeader("Authorization", "Bearer \($0.mint(claims))")] } ?? []
    return try await fetch.send(
      FetchRequest(
        method, origin + path.text + query, headers: authorization + headers, body: body, sink: sink,
        maxBodyBytes: maxBytes,
        timeout: method == .head ? .seconds(5) : nil, idleTimeout: idleTimeout ?? .seconds(method == .get ? 5 : 30)))
  }
}
