// Who works here: names, passwords and roles, apart from customers' accounts. A member signs in for a short token with
// the scopes of their roles, so nobody but the first operator needs the token secret, and the audit trail has true
// names. Routes believe the token without a read: an operator is needed most when there is no quorum.

import Access
import Base
import Crypto
import Query
import Web
import World

enum StaffRole: String, CaseIterable {
  case content, licensing, support, `operator`

  static let names = allCases.map(\.rawValue)

  var scopes: [String] {
    switch self {
    case .content, .support: [rawValue]
    case .licensing: ["content", "licensing"]
    case .operator: ["operations"]
    }
  }
}

private struct StaffMember {
  var name: String
  /// New with each change. Tokens carry it as their session.
  var version: UUID
  var password: String
  var roles: [String]

  init(_ row: ResultRow) throws(QueryFailure) {
    name = try row.required("name")
    version = try row.required("version")
    password = try row.required("password")
    roles = try row.optional("roles") ?? []
  }
}

/// Loop-bound.
public final class StaffService {
  private static let tokenSeconds: Int64 = 900
  private static let maxMembers = 2000
  private static let maxNameBytes = 64
  /// So that no member's token passes for a customer's, whatever the name.
  static let subjectPrefix = "staff:"
  static let signInPath = "/api/v1/staff/sessions"
  static let signInFields = [RouteField("name", .string), RouteField("password", .string, format: "password")]
  private static let table = "marquee_strong.staff"
  private static let select = "SELECT name, version, password, roles FROM \(table) WHERE team = 'all'"

  let accounts: AccountService

  /// - Parameter accounts: checks the passwords, so that one bound holds for customers and staff together.
  public init(accounts: AccountService) { self.accounts = accounts }

  private func members() async throws -> [StaffMember] {
    try await accounts.strong.read(Self.select).map(StaffMember.init)
  }

  private func member(_ name: String) async throws -> StaffMember? {
    try await accounts.strong.read(Self.select + " AND name = ?", [.text(name)]).first.map(StaffMember.init)
  }

  private func signIn(_ request: WebRequest) async throws -> WebResponse {
    guard let tokens = accounts.bearerTokens else { throw AccountFailure.noSecret }
    let claims = try await authenticate(request, audience: BearerTokens.apiAudience, seconds: Self.tokenSeconds)
    return WebResponse(
      201, json: .object(["access_token": .string(tokens.mint(claims)), "expires_in": .integer(Self.tokenSeconds)]))
  }

  /// Checks the request's name and password.
  func authenticate(_ request: WebRequest, audience: String, seconds: Int64) async throws -> BearerClaims {
    let name = try request.json["name"].identifier(maxBytes: Self.maxNameBytes)
    let password = try request.json["password"].text(maxBytes: Credentials.maxPasswordBytes)
    let subject = Self.subjectPrefix + name
    let member = try await member(name)
    guard try await accounts.isRight(password, of: [UInt8](subject.utf8), from: request.place, member?.password),
      let member
    else { throw Problem(403, "password", "Sign-in failed", "The name or the password is wrong.") }
    accounts.logger.info("a member of staff signed in", ["name": name, "from": request.host])
    let now = accounts.clock.wallSeconds
    return BearerClaims(
      subject: subject, audience: audience, issuedAt: now, expiresAt: now + seconds,
      scopes: Set(member.roles.flatMap { StaffRole(rawValue: $0)?.scopes ?? [] }).sorted(), sessionID: member.version)
  }

  /// Whether the member has been neither changed nor removed since signing in.
  func isCurrent(_ subject: String, version: UUID?) async throws -> Bool {
    guard let member = try await member(String(subject.dropFirst(Self.subjectPrefix.count))) else { return false }
    return member.version == version
  }

  /// An operator who was removed must not use the token's last minutes to come back.
  private func confirm(_ bearer: Bearer?) async throws {
    guard let bearer, bearer.subject.hasPrefix(Self.subjectPrefix) else { return }
    guard try await isCurrent(bearer.subject, version: bearer.sessionID) else {
      throw Problem(
        403, "signed-out", "No longer signed in", "Your staff account was changed or removed. Sign in again.")
    }
  }

  private static func name(in request: WebRequest) throws(Problem) -> String {
    let name = request.parameters["name"] ?? ""
    let isPlain = name.allSatisfy { $0.isASCII && ($0.isLowercase || $0.isNumber || ".-_".contains($0)) }
    guard isPlain, name.utf8.count <= maxNameBytes else {
      throw .badRequest(
        "A name may have up to \(maxNameBytes) lower-case letters, digits, dots, hyphens and underscores.")
    }
    return name
  }

  private func put(_ request: WebRequest) async throws -> WebResponse {
    let name = try Self.name(in: request)
    let roles = try request.json["roles"].items().map { try $0.oneOf(StaffRole.names) }
    guard !roles.isEmpty else { throw request.json["roles"].refused("At least one role is needed.") }
    let password = try await accounts.hashed(request.json["password"].newPassword(of: nil), from: request.place)
    try await confirm(request.bearer)
    guard try await members().count(where: { $0.name != name }) < Self.maxMembers else {
      throw Problem(409, "staff", "Too many staff members", "The limit is \(Self.maxMembers). Remove one first.")
    }
    let version = CQLValue.uuid(request.ids.id())
    // Only an earlier try of this very change makes the condition fail.
    _ = try await accounts.strong.settle(
      "UPDATE \(Self.table) SET version = ?, password = ?, roles = ? WHERE team = 'all' AND name = ? IF version != ?",
      [version, .text(password), .texts(set: Set(roles)), .text(name), version])
    return WebResponse(204)
  }

  private func remove(_ request: WebRequest) async throws -> WebResponse {
    let name = try Self.name(in: request)
    try await confirm(request.bearer)
    guard try await member(name) != nil else { throw Problem(404, "no-member", "No member of staff has this name") }
    _ = try await accounts.strong.settle(
      "DELETE FROM \(Self.table) WHERE team = 'all' AND name = ? IF EXISTS", [.text(name)])
    return WebResponse(204)
  }
}

extension StaffService: Service {
  public var routes: [Route] {
    let name = RouteField("name", .string)
    let password = RouteField("password", .string, format: "password")
    let roles = RouteField("roles", .array(of: .oneOf(StaffRole.names)))
    let refusals = [(400, "The request is malformed."), (403, "Authentication failed."), AccountService.noQuorum]
    return [
      // Content teams reach this listener alone, and it is the one that speaks TLS.
      Route(
        .post, Self.signInPath, access: .open, operation: "signInStaff",
        summary: "Signs a member of staff in.", body: .json(Self.signInFields),
        answers: [(201, "A token with the scopes of the member's roles."), (429, "Too many wrong passwords.")]
          + refusals,
        result: .json([
          RouteField("access_token", .string), RouteField("expires_in", .integer, "Lifetime of the token, in seconds."),
        ])
      ) { try await self.signIn($0) },
      Route(
        .get, "/staff", access: .operations, listener: .admin, operation: "staff",
        summary: "Lists all staff members, sorted by name.", answers: [(200, "The members."), AccountService.noQuorum],
        result: .json([RouteField("members", .array(of: .object([name, roles])))])
      ) { _ in
        let members = try await self.members().map {
          JSON.object(["name": .string($0.name), "roles": .array($0.roles.map(JSON.string))])
        }
        return WebResponse(json: .object(["members": .array(members)]))
      },
      Route(
        .put, "/staff/{name}", access: .operations, listener: .admin, operation: "putStaff",
        summary: "Adds a member of staff, or gives one a new password and roles.", body: .json([password, roles]),
        answers: [(204, "The member can sign in."), (409, "There are too many staff members.")] + refusals
      ) { try await self.put($0) },
      Route(
        .delete, "/staff/{name}", access: .operations, listener: .admin, operation: "removeStaff",
        summary: "Removes a member of staff. Their tokens expire within 15 minutes.",
        answers: [(204, "The member cannot sign in any more."), (404, "No such member.")] + refusals
      ) { try await self.remove($0) },
    ] + browserRoutes(on: .admin) + browserRoutes(on: .api)
  }
}

extension StaffService {
  public static let tables = [
    ServiceTable(
      "marquee_strong.staff",
      "All staff in one partition (team is 'all'): a scrypt hash, and the roles.",
      """
      (team TEXT, name TEXT, version UUID, password TEXT, roles SET<TEXT>, PRIMARY KEY ((team), name))
      """),
    signOutTable,
  ]
}
