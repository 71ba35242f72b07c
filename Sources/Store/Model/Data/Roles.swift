// The section of the cluster metadata that holds the roles, and the rules by which they change.

public struct Roles: Equatable, Sendable {
  static let maxCount = 10_000
  /// The superuser of a cluster that has no other. It is stored only once a role has been changed.
  public static let firstAdministrator = "cassandra"

  public internal(set) var byName: [String: Role] = [:]

  public subscript(name: String) -> Role? { byName[name] }

  public var hasSuperuser: Bool { byName.values.contains(where: \.isSuperuser) }

  /// As clients see them.
  public var withFirstAdministrator: Roles {
    var roles = self
    if !hasSuperuser {
      roles.byName[Self.firstAdministrator] = Role().changed(.init(isSuperuser: true, canLogIn: true))
    }
    return roles
  }

  /// A role and all roles whose permissions it inherits.
  public func effectiveRoles(of name: String) -> Set<String> {
    var found: Set<String> = []
    var next = [name]
    while let name = next.popLast() {
      guard let role = byName[name], found.insert(name).inserted else { continue }
      next += role.memberships
    }
    return found
  }

  /// The roles after a change; equal to these if there is nothing to do.
  func applying(_ change: RoleChange, isConditional: Bool) throws(SchemaConflict) -> Roles {
    var roles = withFirstAdministrator.byName
    switch change {
    case .create(let name, let options):
      guard roles[name] == nil else { return try unchanged(.roleExists, name, isConditional) }
      guard roles.count < Self.maxCount else { throw SchemaConflict(.tooManyRoles) }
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
      if effectiveRoles(of: member).contains(role) { throw SchemaConflict(.roleIsMember, column: member, other: role) }
      if effectiveRoles(of: role).contains(member) { throw SchemaConflict(.roleIsMember, column: role, other: member) }
      roles[member]?.memberships.insert(role)
    case .leave(let member, let role):
      for name in [role, member] where roles[name] == nil { throw SchemaConflict(.roleMissing, column: name) }
      guard roles[member]?.memberships.remove(role) != nil else {
        throw SchemaConflict(.roleIsNoMember, column: member, other: role)
      }
    }
    return Roles(byName: roles)
  }

  private func unchanged(
    _ reason: SchemaConflict.Reason, _ name: String, _ isConditional: Bool
  ) throws(SchemaConflict) -> Roles {
    if isConditional { return self }
    throw SchemaConflict(reason, column: name)
  }

  /// Removes the permissions on a dropped keyspace or table, so that a new one of that name does not inherit them.
  mutating func revokeAll(on resource: String) {
    byName = byName.mapValues { role in
      var role = role
      role.permissions = role.permissions.filter { $0.key != resource && !$0.key.hasPrefix(resource + "/") }
      return role
    }
  }

  /// Gives a creator its permissions on what it created. Does nothing if the creator is not a role.
  mutating func grant(_ grant: RoleGrant?) {
    guard let grant else { return }
    byName[grant.role]?.permissions[grant.resource, default: []].formUnion(grant.permissions)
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
