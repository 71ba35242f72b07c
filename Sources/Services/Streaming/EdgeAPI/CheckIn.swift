// An edge checks in with some node every second. It sends a report and gets its instructions. Both sides hold the
// edge's own key: it signs the request's token, and seals the instructions, which include the keys for media URLs.

import Base
import Crypto
import Web

public struct EdgeReport: APIObject, Equatable, Sendable {
  public static let blank = EdgeReport()
  /// The `trouble` of its first report.
  public static let notCheckedIn = "it has not checked in with a node"

  /// Why it cannot serve.
  public var trouble: String?
  public var load = 0.0
  public var usedBytes: Int64 = 0
  public var planVersion = ""
  public var plannedBytes: Int64 = 0
  public var filledBytes: Int64 = 0
  public var fillState = FillState.noPlan
  public var servedBytes: Int64 = 0
  public var missedBytes: Int64 = 0
  public var originBytes: Int64 = 0
  /// Set by the node, which refuses it in a request.
  public var checksStreams: Bool?

  public enum FillState: String, CaseIterable, APIValue, Sendable {
    case noPlan = "no_plan"
    case waiting, filling, failing, complete
    case dailyLimit = "daily_limit"
    case noSpace = "no_space"
  }

  public mutating func list(_ field: inout APIFields) {
    let count: (RequestValue) throws -> Int64 = { try $0.integer(in: 0...1 << 60) }
    field("trouble", &trouble, "Why it cannot serve.")
    field("load", &load, "The larger share in use of its network and its connections.")
    field("used_bytes", &usedBytes, read: count)
    field("plan_version", &planVersion) { $0.json == "" ? "" : try $0.text() }
    field("planned_bytes", &plannedBytes, read: count)
    field("filled_bytes", &filledBytes, "The part of planned_bytes that it holds.", read: count)
    field("fill_state", &fillState, "waiting means: for the fill window.")
    field("served_bytes", &servedBytes, "Sent to players since it started.", read: count)
    field("missed_bytes", &missedBytes, "Fetched for players since it started.", read: count)
    field("origin_bytes", &originBytes, "The part of missed_bytes that came from the nodes.", read: count)
    field("checks_streams", &checksStreams, "Always true.", presence: .responseOnly)
  }
}

public struct EdgeInstructions: APIObject, Equatable {
  /// Another edge to fetch from.
  public struct Peer: APIObject, Equatable, Sendable {
    public static let blank = Peer(url: "", isInSite: false)

    public var url: String
    public var isInSite: Bool

    public init(url: String, isInSite: Bool) {
      self.url = url
      self.isInSite = isInSite
    }

    public mutating func list(_ field: inout APIFields) {
      field("url", &url)
      field("is_in_site", &isInSite)
    }
  }

  public static var blank: EdgeInstructions { EdgeInstructions() }

  /// The ID of the request's token, so that an old answer cannot be replayed.
  public var tokenID = ""
  /// The cluster's time, since 1970.
  public var timeMilliseconds: Int64 = 0
  private var encodedMediaKeys: [String] = []
  /// `limits.media_pass_s`.
  public var passSeconds: Int64 = 0
  public var capacityBytes: Int64 = 0
  public var isDraining = false
  public var fill = FillSettings()
  /// When an operator last asked for a fill outside the window; since 1970.
  public var fillRequestMilliseconds: Int64 = 0
  /// The versions of its lists; empty before the first plan.
  public var planVersion = ""
  public var allowedVersion = ""
  /// In the order in which to ask them.
  public var peers: [Peer] = []

  public var mediaKeys: [[UInt8]] {
    get { encodedMediaKeys.compactMap { Base64URL.decode($0.utf8) } }
    set { encodedMediaKeys = newValue.map(Base64URL.encode) }
  }

  public mutating func list(_ field: inout APIFields) {
    field("token_id", &tokenID)
    field("time_ms", &timeMilliseconds)
    field("media_keys", &encodedMediaKeys)
    field("media_pass_s", &passSeconds)
    field("capacity_bytes", &capacityBytes)
    field("is_draining", &isDraining)
    field("fill", &fill)
    field("fill_request_ms", &fillRequestMilliseconds)
    field("plan_version", &planVersion)
    field("allowed_version", &allowedVersion)
    field("peers", &peers)
  }

  /// - Parameter nonce: `SealingKey.nonceBytes` random bytes.
  public func sealed(with key: EdgeKey, nonce: [UInt8]) -> [UInt8] { key.sealing.seal(json.utf8, nonce: nonce) }

  /// Nil unless the bytes were sealed with this key.
  public init?(sealed: [UInt8], with key: EdgeKey) {
    guard let json = key.sealing.open(sealed).flatMap({ try? JSON(parsing: $0) }) else { return nil }
    self.init(response: json)
  }

  private init() {}
}

/// The secret that one edge shares with the nodes.
public struct EdgeKey: Sendable {
  private static let audience = "marquee edge"
  private static let tokenSeconds: Int64 = 60

  let secret: [UInt8]
  fileprivate let sealing: SealingKey
  private let tokens: BearerTokens

  /// Nil if the text is too short for a secret.
  public init?(_ text: String) {
    guard let tokens = BearerTokens(secret: Array(text.utf8)) else { return nil }
    self.tokens = tokens
    secret = Array(text.utf8)
    sealing = SealingKey(secret: secret, for: "edge instructions")
  }

  /// The value of a request's Authorization header.
  public func authorization(id: String, nowSeconds: Int64) -> String {
    var claims = BearerClaims(
      subject: "edge", audience: Self.audience, issuedAt: nowSeconds, expiresAt: nowSeconds + Self.tokenSeconds)
    claims.id = id
    return "Bearer " + tokens.mint(claims)
  }

  /// - Returns: the token's ID; nil if this key did not sign it, or it has expired.
  public func verify(authorization: String, nowSeconds: Int64) -> String? {
    let token = String(authorization.trimmingPrefix("Bearer "))
    return (try? tokens.verify(token, audiences: [Self.audience], nowSeconds: nowSeconds))?.id
  }
}

public enum EdgePath {
  public static func checkIn(_ name: String) -> String { "/api/v1/edges/\(name)/check-in" }
  public static func streamChecks(_ name: String) -> String { "/api/v1/edges/\(name)/stream-checks" }
  public static func list(_ list: String, of name: String) -> String { "/api/v1/edges/\(name)/lists/\(list)" }
}
