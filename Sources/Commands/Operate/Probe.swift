// Asks a node whether it is there, the way its clients would: OPTIONS of the native protocol, an HTTP request, the
// admin endpoint's health.

import Base
import Connect
import Crypto
import Node
import Web
import World

/// Sends OPTIONS (native protocol v4, spec section 4.1.3) and waits for SUPPORTED.
private final class OptionsProbe: StreamHandler {
  private var answer: ((Bool) -> Void)?
  private var bytes: [UInt8] = []
  private var stream: (any ByteStream)?
  private static let headBytes = 9
  private static let supported: UInt8 = 0x06

  private let isOpenEnough: Bool

  /// - Parameter isOpenEnough: whether a connection that stands is an answer already.
  init(isOpenEnough: Bool, _ answer: @escaping (Bool) -> Void) {
    self.isOpenEnough = isOpenEnough
    self.answer = answer
  }

  func begin(_ stream: any ByteStream) { self.stream = stream }

  func opened(_ stream: any ByteStream) {
    if isOpenEnough {
      finish(true)
      stream.close()
      return
    }
    stream.withOutput { $0.append([0x04, 0, 0, 0, 0x05, 0, 0, 0, 0]) }
  }

  func received(_ bytes: RawSpan) {
    self.bytes += bytes.copied()
    guard self.bytes.count >= Self.headBytes else { return }
    finish(self.bytes[0] == 0x84 && self.bytes[4] == Self.supported)
    stream?.close()
  }

  func closed(_ failure: WireFailure?) { finish(false) }

  private func finish(_ isThere: Bool) {
    answer?(isThere)
    answer = nil
  }
}

public struct Probe {
  public let world: World
  /// For nodes whose operators' listener others than this machine reach.
  private let identity: Identity

  /// - Parameter secret: the cluster's; empty where it has none.
  public init(world: World, secret: [UInt8]) {
    self.init(world: world, BearerTokens(secret: secret).map(Identity.secret) ?? .anonymous)
  }

  public init(world: World, _ identity: Identity) {
    self.world = world
    self.identity = identity
  }

  /// Whether the node answers OPTIONS with SUPPORTED within two seconds.
  ///
  /// Under TLS nothing is checked and nothing shown: it is asked whether somebody is there, and nothing is told. A node
  /// that wants a certificate ends the connection after the handshake, which is an answer too.
  public func answersCQL(_ endpoint: Endpoint, security: WireSecurity) async -> Bool {
    await suspend { answer in
      var seen = WireSecurity.plain
      var isOpenEnough = false
      if case .tls(let settings) = security {
        seen = .tls(TLSSettings())
        isOpenEnough = !settings.authorityFile.isEmpty
      }
      let handler = OptionsProbe(isOpenEnough: isOpenEnough, answer)
      let stream = world.wire.connect(to: endpoint, security: seen, handler: handler, timeout: .seconds(2))
      handler.begin(stream)
      // A node that accepts and says nothing is not there either.
      world.timers.schedule(after: .seconds(2)) { stream.close() }
    }
  }

  /// Whether anything at all comes back from the HTTP address.
  public func answersHTTP(_ api: Connection) async -> Bool {
    await get(NodeOperations.health, api) != nil
  }

  /// Whether the admin endpoint says that the node is well.
  public func isHealthy(_ admin: Connection) async -> Bool {
    await get(NodeOperations.adminHealth, admin)?.status == 200
  }

  /// The cluster as the node sees it; nil if it does not answer.
  public func ring(_ admin: Connection) async -> RingReport? {
    let headers = identity.headers(scope: "operations", world)
    guard let response = await get(AdminRoutes.ring, admin, headers), response.isSuccess,
      let json = try? JSON(parsing: response.body)
    else { return nil }
    return RingReport.apiValue(json)
  }

  /// Empty if the node does not answer.
  public func metrics(_ admin: Connection) async -> [UInt8] {
    await get(NodeOperations.metrics, admin, identity.headers(scope: "metrics", world))?.body ?? []
  }

  /// One of the node's metrics that has no labels; nil if it does not answer.
  public func metric(_ name: String, _ admin: Connection) async -> Int? {
    let body = await metrics(admin)
    let head = "marquee_\(name) ".utf8
    let line = body.split(separator: UInt8(ascii: "\n")).first { $0.starts(with: head) }
    return line.flatMap { Int(String(decoding: $0.dropFirst(head.count), as: UTF8.self)) }
  }

  private func get(_ operation: some DeclaredOperation, _ connection: Connection, _ headers: [FetchHeader] = []) async
    -> FetchResponse?
  {
    let url = connection.url(operation.call().target)
    return try? await connection.fetch(world).send(
      FetchRequest(.get, url, headers: headers, connectTimeout: .seconds(1), timeout: .seconds(2)))
  }
}
