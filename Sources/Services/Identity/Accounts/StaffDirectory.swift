// The members of staff in the store, and whether a token is still its member's.

import Base
import Query
import Web
import World

struct StaffMember {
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
public final class StaffDirectory {
  private enum Verdict {
    case current(until: Instant)
    /// Final, since no version is used twice.
    case ended
  }

  static let maxMembers = 2000
  static let table = ServiceTable(
    "marquee_strong.staff", "All staff in one partition (team is 'all'): a scrypt hash, and the roles.",
    "(team TEXT, name TEXT, version UUID, password TEXT, roles SET<TEXT>, PRIMARY KEY ((team), name))")
  private static let select = "SELECT name, version, password, roles FROM \(table.qualifiedName) WHERE team = 'all'"
  private static let whereName = "WHERE team = 'all' AND name = ?"
  private static let verdictLifetime = Duration.seconds(1)

  private let session: StrongSession
  private let clock: any Clock
  private var verdicts = BoundedCache<UUID, Verdict>(capacity: 2 * maxMembers)

  public init(session: StrongSession, clock: any Clock) {
    self.session = session
    self.clock = clock
  }

  func members() async throws -> [StaffMember] { try await session.read(Self.select).map(StaffMember.init) }

  func member(_ name: String) async throws -> StaffMember? {
    try await session.read(Self.select + " AND name = ?", [.text(name)]).first.map(StaffMember.init)
  }

  /// Whether the member has been neither changed nor removed since signing in.
  /// - Parameter isChange: if false, the answer may be a second old.
  public func isCurrent(_ name: String, version: UUID, isChange: Bool) async throws -> Bool {
    let began = clock.now
    switch verdicts.get(version) {
    case .ended: return false
    case .current(let until) where !isChange && began < until: return true
    default: break
    }
    let isCurrent = try await member(name)?.version == version
    verdicts.set(version, isCurrent ? .current(until: began + Self.verdictLifetime) : .ended)
    return isCurrent
  }

  func put(_ name: String, password: String, roles: Set<String>, version: UUID) async throws {
    // Only an earlier try of this very change makes the condition fail.
    _ = try await session.settle(
      "UPDATE \(Self.table.qualifiedName) SET version = ?, password = ?, roles = ? \(Self.whereName) IF version != ?",
      [.uuid(version), .text(password), .texts(set: roles), .text(name), .uuid(version)])
  }

  func remove(_ name: String) async throws {
    _ = try await session.settle("DELETE FROM \(Self.table.qualifiedName) \(Self.whereName) IF EXISTS", [.text(name)])
  }
}
