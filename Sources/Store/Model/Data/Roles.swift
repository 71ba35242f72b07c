// Who may be let in, and what he may do: part of the schema, so that every node has the same roles, changed in one
// order. Permissions and what they are about stand here as names; room Access knows what they mean.

import Base

/// Somebody who speaks CQL, or a name for what several may do.
public struct Role: Equatable, Sendable {
  public var isSuperuser = false
  public var canLogIn = false
  /// As credentials files have it, without the name; empty: no password lets anybody in.
  public var password = ""
  /// Roles whose permissions are its own, too.
  public var memberships: Set<String> = []
  /// Names of permissions by the name of what they are about.
  public var permissions: [String: Set<String>] = [:]

  public init() {}
}

/// Permissions on one thing, of one role.
public struct RoleGrant: Equatable, Sendable {
  public var role: String
  public var resource: String
  public var permissions: Set<String>

  public init(role: String, resource: String, permissions: Set<String>) {
    self.role = role
    self.resource = resource
    self.permissions = permissions
  }
}

public enum RoleChange: Equatable, Sendable {
  /// What a statement says of a role; nil leaves it as it is.
  public struct Options: Equatable, Sendable {
    public var isSuperuser: Bool?
    public var canLogIn: Bool?
    public var password: String?

    public init(isSuperuser: Bool? = nil, canLogIn: Bool? = nil, password: String? = nil) {
      self.isSuperuser = isSuperuser
      self.canLogIn = canLogIn
      self.password = password
    }
  }

  case create(String, Options)
  case alter(String, Options)
  case drop(String)
  case grant(RoleGrant)
  case revoke(RoleGrant)
  case join(member: String, role: String)
  case leave(member: String, role: String)
}

extension Schema {
  static let maxRoles = 10_000
  /// Whom every cluster has from the beginning, though he stands here only once there are others: where nobody is a
  /// superuser, he is.
  public static let firstAdministrator = "cassandra"

  public var hasSuperuser: Bool { roles.values.contains(where: \.isSuperuser) }

  /// A role and all whose permissions it has.
  public func roles(of name: String) -> Set<String> {
    var found: Set<String> = []
    var next = [name]
    while let name = next.popLast() {
      guard let role = roles[name], found.insert(name).inserted else { continue }
      next += role.memberships
    }
    return found
  }

  /// The roles as they are behind a change; the same where there is nothing to do.
  func roles(behind change: RoleChange, isConditional: Bool) throws(SchemaConflict) -> [String: Role] {
    var roles = roles
    if !hasSuperuser { roles[Self.firstAdministrator] = Role().changed(.init(isSuperuser: true, canLogIn: true)) }
    switch change {
    case .create(let name, let options):
      guard roles[name] == nil else { return try unchanged(.roleExists, name, isConditional) }
      guard roles.count < Self.maxRoles else { throw SchemaConflict(.tooManyRoles) }
      roles[name] = Role().changed(options)
    case .alter(let name, let options):
      guard let role = roles[name] else { return try unchanged(.roleMissing, name, isConditional) }
      roles[name] = role.changed(options)
    case .drop(let name):
      guard roles.removeValue(forKey: name) != nil else { return try unchanged(.roleMissing, name, isConditional) }
      for other in roles.keys {
        roles[other]?.memberships.remove(name)
        roles[other]?.permissions["roles/\(name)"] = nil
      }
    case .grant(let grant):
      guard roles[grant.role] != nil else { throw SchemaConflict(.roleMissing, column: grant.role) }
      roles[grant.role]?.permissions[grant.resource, default: []].formUnion(grant.permissions)
    case .revoke(let grant):
      guard let known = roles[grant.role] else { throw SchemaConflict(.roleMissing, column: grant.role) }
      let left = known.permissions[grant.resource]?.subtracting(grant.permissions) ?? []
      roles[grant.role]?.permissions[grant.resource] = left.isEmpty ? nil : left
    case .join(let member, let role):
      for name in [role, member] where roles[name] == nil { throw SchemaConflict(.roleMissing, column: name) }
      if self.roles(of: member).contains(role) { throw SchemaConflict(.roleIsMember, column: member, other: role) }
      if self.roles(of: role).contains(member) { throw SchemaConflict(.roleIsMember, column: role, other: member) }
      roles[member]?.memberships.insert(role)
    case .leave(let member, let role):
      for name in [role, member] where roles[name] == nil { throw SchemaConflict(.roleMissing, column: name) }
      guard roles[member]?.memberships.remove(role) != nil else {
        throw SchemaConflict(.roleIsNoMember, column: member, other: role)
      }
    }
    return roles
  }

  private func unchanged(
    _ reason: SchemaConflict.Reason, _ name: String, _ isConditional: Bool
  ) throws(SchemaConflict) -> [String: Role] {
    // As it was.
    if isConditional { return roles }
    throw SchemaConflict(reason, column: name)
  }
}

extension [String: Role] {
  /// Without what is about a keyspace or table that is gone: another one of its name is nobody's.
  func forgetting(_ resource: String) -> [String: Role] {
    mapValues { role in
      var role = role
      role.permissions = role.permissions.filter { $0.key != resource && !$0.key.hasPrefix(resource + "/") }
      return role
    }
  }

  /// Who makes something may do everything with it, where he is a role.
  func granting(_ grant: RoleGrant?) -> [String: Role] {
    guard let grant, self[grant.role] != nil else { return self }
    var roles = self
    roles[grant.role]?.permissions[grant.resource, default: []].formUnion(grant.permissions)
    return roles
  }
}

extension Role {
  fileprivate func changed(_ options: RoleChange.Options) -> Role {
    var role = self
    role.isSuperuser = options.isSuperuser ?? isSuperuser
    role.canLogIn = options.canLogIn ?? canLogIn
    role.password = options.password ?? password
    return role
  }
}
