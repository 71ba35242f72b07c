// Who may: the one place that reads a bearer token (RFC 6750), compares it with a route's rule, and looks whether the
// profile that a request names is its bearer's.
//
// The network never grants a right: not the client's address, not a forwarded header. What only operators may is
// on a listener of its own.

import Base
import Crypto
import HTTP
import Sessions

/// Whose request it is. Only the frame makes one.
public struct Account: Equatable, Sendable {
  public let userID: UUID
  /// Nil where the token was made by an operator.
  public let sessionID: UUID?
  /// The lock of a profile that it has opened.
  public internal(set) var lockID: UUID?
}

/// An access token that a sign-in has made.
public struct SessionToken: Sendable {
  public let userID: UUID
  public let sessionID: UUID
  /// Seconds since 1970.
  public let issuedAt: Int64
}

/// Who bears a token.
public struct Bearer: Equatable, Sendable {
  /// So that no member's token passes for a customer's, whatever the name.
  public static let staffPrefix = "staff:"

  public let subject: String
  public let sessionID: UUID?
  /// Nil for whom is no user.
  let account: Account?
  /// 0 for a limited token. Its issuer may have missed a sign-out, so it proves nothing about its time.
  let issuedAt: Int64
  /// It was issued without a quorum, for browsing and for streams that are running.
  let isLimited: Bool
  /// Only on a route that is `takingExpiredTokens`.
  public fileprivate(set) var isExpired = false

  fileprivate var staffName: String { String(subject.trimmingPrefix(Self.staffPrefix)) }

  init(_ claims: BearerClaims) {
    (subject, sessionID) = (claims.subject, claims.sessionID)
    isLimited = claims.scopes.contains(OutageGrace.tokenScope)
    issuedAt = isLimited ? 0 : claims.issuedAt
    account = UUID(subject).map { Account(userID: $0, sessionID: claims.sessionID, lockID: claims.lockID) }
  }
}

/// Checks tokens under the cluster's secret, and profiles and sessions in the store. Loop-bound.
public final class Authorization {
  /// Whether a session of an account still stands, as a quorum says.
  public typealias IsSignedIn = (_ userID: UUID, _ sessionID: UUID) async throws -> Bool
  /// Whether a token's session is known to have ended: at once for a change, within two seconds for anything else.
  public typealias HasEnded = (_ token: SessionToken, _ isChange: Bool) async throws -> Bool
  /// Whether a member of staff is unchanged since a token of this version was made, with the same bounds.
  public typealias IsCurrentStaff = (_ name: String, _ version: UUID, _ isChange: Bool) async throws -> Bool

  /// A client shows one token for minutes: so many are kept, each of at most so many bytes.
  private static let maxKnownTokens = 65_536
  private static let maxKnownTokenBytes = 512

  let profiles: (any ProfileAuthorizer)?
  /// By the whole Authorization field, under `knownSecrets`.
  private var knownTokens = BoundedCache<String, BearerClaims>(capacity: maxKnownTokens)
  private var knownSecrets: [[UInt8]] = []
  private let bearerTokens: BearerTokens?
  private let isSignedIn: IsSignedIn
  private let hasEnded: HasEnded
  private let isCurrentStaff: IsCurrentStaff

  /// - Parameters:
  ///   - bearerTokens: without one (no secret is configured) only open routes are served.
  ///   - profiles: without it, routes for a profile are refused.
  public init(
    bearerTokens: BearerTokens?, profiles: (any ProfileAuthorizer)? = nil,
    isSignedIn: @escaping IsSignedIn = { _, _ in false }, hasEnded: @escaping HasEnded = { _, _ in true },
    isCurrentStaff: @escaping IsCurrentStaff = { _, _, _ in false }
  ) {
    self.isCurrentStaff = isCurrentStaff
    self.hasEnded = hasEnded
    self.bearerTokens = bearerTokens
    self.profiles = profiles
    self.isSignedIn = isSignedIn
  }

  /// Whom the request's token is for: on routes for users one of them; nil where nobody need say who asks, and for
  /// nodes.
  /// - Parameter graceSeconds: for how long an expired token of a session is let through, marked as such.
  /// - Throws: 401 without a good token, 403 where it does not permit this.
  public func authorize(
    _ access: RouteAccess, _ head: RequestHead, nowSeconds: Int64, graceSeconds: Int64 = 0
  ) throws(Problem) -> Bearer? {
    if access == .open { return nil }
    // A node's token names what it is for, and permits nothing else.
    let isForUsers = access == .user || access == .profile || access == .account
    let request = isForUsers ? nil : BearerTokens.audience(of: head.method.rawValue, head.target.path)
    let claims = try claims(head, request: request, nowSeconds: nowSeconds, graceSeconds: graceSeconds)
    var bearer = Bearer(claims)
    if nowSeconds >= claims.expiresAt {
      // A profile's PIN and a token from an outage are checked again only by a refresh.
      guard bearer.account?.sessionID != nil, claims.lockID == nil, !bearer.isLimited else { throw Self.expired }
      bearer.isExpired = true
    }
    if claims.audience == request { return nil }
    switch access {
    case .open: return nil
    case .node: throw Problem(403, "node", "Only cluster nodes may use this route")
    case .user, .profile, .account:
      guard bearer.account != nil else {
        throw Problem(403, "subject", "Not a user token", "The token's subject is not a user's UUID.")
      }
    case .scope(let scope):
      if head.method == .get, claims.scopes.contains(RouteAccess.readOnlyScope(of: scope)) { break }
      // Tokens for scraping had the scope operations before there was one for metrics.
      guard claims.scopes.contains(scope) || (scope == "metrics" && claims.scopes.contains("operations")) else {
        var problem = Problem(403, "scope", "The token does not permit this", "It needs the scope \(scope).")
        problem.challenge = "Bearer realm=\"marquee\", error=\"insufficient_scope\", scope=\"\(scope)\""
        throw problem
      }
    }
    return bearer
  }

  /// Checks that the bearer's session has not ended, as strictly as the route requires.
  /// - Throws: 401 if it has; what the store throws.
  func checkSession(of bearer: Bearer, for route: Route) async throws {
    guard let sessionID = bearer.sessionID else { return }
    guard let userID = bearer.account?.userID else {
      return try await checkStaff(bearer, version: sessionID, for: route)
    }
    if bearer.isLimited, route.access == .account || route.refusesLimitedTokens {
      // While the outage lasts this fails with 503. Afterwards, the 401 makes the client refresh.
      if try await isSignedIn(userID, sessionID) {
        throw Self.unauthorized("This token was issued during an outage. Refresh it.", error: "invalid_token")
      }
    } else if route.access == .account {
      if try await isSignedIn(userID, sessionID) { return }
    } else {
      let token = SessionToken(userID: userID, sessionID: sessionID, issuedAt: bearer.issuedAt)
      guard try await hasEnded(token, route.changesUserData) else { return }
    }
    throw route.whenSignedOut ?? Self.unauthorized("This device was signed out.", error: "invalid_token")
  }

  /// A member of staff could hold a body back until after their removal.
  func watch(_ body: RequestBody, of bearer: Bearer) {
    guard bearer.account == nil, let version = bearer.sessionID else { return }
    body.refusal = { [isCurrentStaff] isEnd in
      guard let isCurrent = try? await isCurrentStaff(bearer.staffName, version, isEnd) else {
        return HTTPRefusal(503, "too few nodes are up to check your staff account")
      }
      return isCurrent ? nil : HTTPRefusal(403, "your staff account was changed or removed")
    }
  }

  private func checkStaff(_ bearer: Bearer, version: UUID, for route: Route) async throws {
    let isConsoleRead = route.method == .get && [.operations, .scope("metrics")].contains(route.access)
    do {
      if try await isCurrentStaff(bearer.staffName, version, route.method != .get) { return }
    } catch is QueryFailure where isConsoleRead {
      // The console is needed most when there is no quorum.
      return
    }
    throw route.whenSignedOut
      ?? Self.unauthorized("Your staff account was changed or removed. Sign in again.", error: "invalid_token")
  }

  /// - Parameter request: the audience of tokens that are for this request alone; nil where none are taken.
  private func claims(
    _ head: RequestHead, request: String?, nowSeconds: Int64, graceSeconds: Int64
  ) throws(Problem) -> BearerClaims {
    guard let bearerTokens else {
      throw Self.unauthorized("This node cannot verify tokens: token_secret_file is not set.", error: nil)
    }
    guard let field = head.value(of: "authorization") else {
      throw Self.unauthorized("A bearer token is required.", error: nil)
    }
    if knownSecrets != bearerTokens.secrets.all {
      knownSecrets = bearerTokens.secrets.all
      knownTokens.removeAll()
    }
    if let claims = knownTokens.get(field), nowSeconds - graceSeconds < claims.expiresAt { return claims }
    guard let space = field.utf8.firstIndex(of: UInt8(ascii: " ")),
      field.hasPrefix("Bearer ") || field[..<space].lowercased() == "bearer"
    else {
      throw Self.unauthorized("A bearer token is required.", error: "invalid_request")
    }
    do {
      let audiences = [BearerTokens.apiAudience] + (request.map { [$0] } ?? [])
      let token = String(field[field.utf8.index(after: space)...])
      let claims = try bearerTokens.verify(
        token, audiences: audiences, nowSeconds: nowSeconds, graceSeconds: graceSeconds)
      if claims.audience == BearerTokens.apiAudience, field.utf8.count <= Self.maxKnownTokenBytes {
        knownTokens.set(field, claims)
      }
      return claims
    } catch {
      throw error == .expired ? Self.expired : Self.unauthorized("The token is not valid.", error: "invalid_token")
    }
  }

  static var expired: Problem { unauthorized("The token has expired.", error: "invalid_token") }

  private static func unauthorized(_ detail: String, error: String?) -> Problem {
    var problem = Problem(401, "token", "Not signed in", detail)
    problem.challenge = "Bearer realm=\"marquee\"" + (error.map { ", error=\"\($0)\"" } ?? "")
    return problem
  }
}
