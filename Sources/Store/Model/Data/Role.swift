// A role and the changes to roles. Permissions and resources are names here; the Access module gives them meaning.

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
