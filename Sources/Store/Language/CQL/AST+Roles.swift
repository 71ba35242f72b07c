// Statements about who may come in and what he may do.

import Data

public enum RoleStatement: Sendable, Equatable {
  public struct Options: Sendable, Equatable {
    public var isSuperuser: Bool?
    public var canLogIn: Bool?
    public var password: String?
    public var hashedPassword: String?

    public var isEmpty: Bool { self == Options() }
  }

  public enum Permissions: Sendable, Equatable {
    /// That the resource has.
    case all
    case some([String])
  }

  case create(String, Options, ifNotExists: Bool)
  case alter(String, Options, ifExists: Bool)
  case drop(String, ifExists: Bool)
  case grant(Permissions, on: NamedResource, to: String)
  case revoke(Permissions, on: NamedResource, from: String)
  case grantRole(String, to: String)
  case revokeRole(String, from: String)
  case listRoles(of: String?, isRecursive: Bool)
  case listUsers
  case listPermissions(Permissions, on: NamedResource?, of: String?, isRecursive: Bool)
  case serviceLevel(ServiceLevelStatement)
}

public enum ServiceLevelStatement: Sendable, Equatable {
  case change(ServiceLevelChange, isConditional: Bool)
  /// Nil lists all, also in the next case.
  case list(String?)
  case listAttached(role: String?)
  case listEffective(role: String)
}

/// What permissions are about, as written.
public enum NamedResource: Sendable, Equatable {
  case allKeyspaces
  case keyspace(String)
  case allTables(keyspace: String)
  case table(QualifiedName)
  case allRoles
  case role(String)
}
