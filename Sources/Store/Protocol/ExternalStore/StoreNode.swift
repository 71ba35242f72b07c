// One node of the external store: one multiplexed connection, and whether the node still answers.
//
// A paused node keeps its connections open. So a node that has been silent for a moment is pinged, and one that does
// not answer the ping is suspect: it is asked only if no other is left.

import Base
import Client
import Frames
import Ring
import World

/// Loop-bound.
public final class StoreNode {
  public enum State: Equatable {
    case connecting
    case ready
    case down(ExternalFailure)
  }

  /// Longer than Cassandra's own timeouts. The connection is given up after it.
  static let requestTimeout = Duration.seconds(12)
  private static let maxRequests = 2048
  private static let busySilence = Duration.milliseconds(200)
  private static let idleSilence = Duration.seconds(2)
  private static let pingPatience = Duration.milliseconds(400)
  private static let firstPause = Duration.milliseconds(250)
  private static let longestPause = Duration.seconds(2)

  public let endpoint: Endpoint
  /// It stays `down` while a later attempt is under way.
  public private(set) var state = State.connecting
  public private(set) var version = ""
  private unowned let cluster: ExternalCluster
  private let clock: any Clock
  private var client: CQLClient?
  private var requests = 0
  /// The last answer, or when the connection became busy.
  private var heardAt: Instant
  private var pingedAt: Instant?
  private var reconnectAt: Instant
  private var pause = firstPause

  init(_ endpoint: Endpoint, in cluster: ExternalCluster) {
    self.endpoint = endpoint
    self.cluster = cluster
    clock = cluster.world.clock
    heardAt = clock.now
    reconnectAt = clock.now
  }

  public var isSuspect: Bool { pingedAt.map { clock.now - max($0, heardAt) >= Self.pingPatience } ?? false }
  var hasRoom: Bool { requests < Self.maxRequests }

  /// - Parameter completion: gets nil if the outcome is unknown.
  func send(_ request: Request, completion: @escaping (Response?) -> Void) {
    guard let client else { return completion(nil) }
    if requests == 0 { heardAt = clock.now }
    requests += 1
    client.send(request, to: endpoint) { [self] outcome in
      requests -= 1
      guard case .answered(let response) = outcome else {
        lose(client)
        return completion(nil)
      }
      heardAt = clock.now
      completion(response)
    }
  }

  /// The rows of a query that is not prepared; nil if it fails.
  func rows(_ text: String) async -> RowsResponse? {
    let query = Request.query(text, QueryParameters(consistency: Consistency.one.rawValue))
    guard case .rows(let rows)? = await suspend({ send(query, completion: $0) }) else { return nil }
    return rows
  }

  func tick() {
    guard client != nil else { return clock.now >= reconnectAt ? connect() : () }
    guard state == .ready, pingedAt == nil, clock.now - heardAt >= (requests > 0 ? Self.busySilence : Self.idleSilence)
    else { return }
    pingedAt = clock.now
    send(.options) { [self] _ in pingedAt = nil }
  }

  func reconnectSoon() { reconnectAt = clock.now }

  func close() {
    reconnectAt = .never
    let closing = client
    client = nil
    if state == .ready { state = .down(.unreachable("\(endpoint) was disconnected")) }
    closing?.close()
  }

  private func connect() {
    let credentials: PlainCredentials?
    do { credentials = try cluster.options.credentials() } catch { return fail(.credentials("\(error)")) }
    let client = CQLClient(
      world: cluster.world, requestTimeout: Self.requestTimeout, credentials: credentials,
      security: cluster.options.security)
    self.client = client
    client.onLost = { [weak self, weak client] in if let client { self?.lose(client) } }
    client.onEvent = { [weak cluster] in cluster?.take($0) }
    send(.register(eventTypes: EventType.allCases.map(\.rawValue))) { [self] response in
      guard accepts(response) else { return }
      let query = "SELECT release_version FROM system.local"
      send(.query(query, QueryParameters(consistency: Consistency.one.rawValue))) { [self] response in
        if accepts(response) { take(version: response) }
      }
    }
  }

  private func accepts(_ response: Response?) -> Bool {
    guard case .error(let error)? = response else { return response != nil && client != nil }
    fail(
      error.code == .authenticationError ? .credentials(error.message) : .unreachable("\(endpoint): \(error.message)"))
    return false
  }

  private func take(version response: Response?) {
    if case .rows(let found)? = response { version = found.rows.first?.text(at: 0) ?? "" }
    probe(StoreFeature.all[...])
  }

  private func probe(_ features: ArraySlice<StoreFeature>) {
    guard let feature = features.first else { return becomeReady() }
    send(.prepare(feature.probe)) { [self] response in
      guard let response, client != nil else { return }
      // A server that checks permissions here has understood the statement.
      if case .error(let error) = response, error.code == .syntaxError || error.code == .invalid {
        return fail(.lacksFeature(feature.name, node: "\(endpoint), version \(version), says: \(error.message)"))
      }
      probe(features.dropFirst())
    }
  }

  private func becomeReady() {
    let wasDown = state != .connecting
    state = .ready
    pause = Self.firstPause
    cluster.connected(self, wasDown: wasDown)
  }

  private func lose(_ lost: CQLClient) {
    guard lost === client else { return }
    let reason = lost.failure.map { "\($0)" } ?? "the connection was closed or timed out"
    fail(.unreachable(reason.contains(endpoint.host) ? reason : "\(endpoint): \(reason)"))
  }

  private func fail(_ failure: ExternalFailure) {
    let isNew = state != .down(failure)
    state = .down(failure)
    close()
    reconnectAt = clock.now + pause
    pause = min(pause * 2, Self.longestPause)
    if isNew { cluster.log.warning("a node of the external store cannot be used", ["why": failure.text]) }
  }
}

extension [[UInt8]?] {
  func text(at index: Int) -> String? {
    indices.contains(index) ? self[index].map { String(decoding: $0, as: UTF8.self) } : nil
  }
}
