// Who may do what: the one question that is asked below every way to the data, once for each statement that runs.
//
// No statement gives out what it runs without being told for whom (`PreparedStatement.body`). What roles may do stands
// in the schema (`Query/RoleRules.swift`).

import Base

/// For whom a statement runs.
public enum Principal: Hashable, Sendable {
  /// A driver where nobody is asked for a password.
  case anonymous
  /// A driver's role, by the name that its password was checked for.
  case role(String)
  /// A service of this node, on its own behalf.
  case service(String)
  /// A viewer's account: the subject of the token that an HTTP request bore.
  case user(UUID)

  /// Who may do everything where no role of that name is made: the one that Cassandra's first administrator has, whom a
  /// node's credentials file names or not. Where nobody is asked for a password there is nobody to keep apart.
  public var isAdministrator: Bool {
    switch self {
    case .anonymous, .service: true
    case .role(let name): name == "cassandra"
    case .user: false
    }
  }

  /// As messages name it.
  public var name: String {
    switch self {
    case .anonymous: "anonymous"
    case .role(let name), .service(let name): name
    case .user(let id): "\(id)"
    }
  }
}

/// What a statement does, as grants name it.
public enum Action: String, CaseIterable, Sendable {
  case create = "CREATE"
  case alter = "ALTER"
  case drop = "DROP"
  case select = "SELECT"
  /// INSERT, UPDATE, DELETE and TRUNCATE.
  case modify = "MODIFY"
  /// GRANT and REVOKE.
  case authorize = "AUTHORIZE"
  /// Listing roles; of data, which everybody may, DESCRIBE and USE.
  case describe = "DESCRIBE"
  /// Seeing masked columns in the clear.
  case unmask = "UNMASK"
  /// Restricting a SELECT by masked columns.
  case selectMasked = "SELECT_MASKED"
}

/// What it does it to, named as in Cassandra's messages (DataResource.java, RoleResource.java).
public enum Resource: Hashable, Sendable, CustomStringConvertible {
  case allKeyspaces
  case keyspace(String)
  case allTables(keyspace: String)
  case table(keyspace: String, name: String)
  case allRoles
  case role(String)

  public var description: String {
    switch self {
    case .allKeyspaces: "<all keyspaces>"
    case .keyspace(let name): "<keyspace \(name)>"
    case .allTables(let keyspace): "<all tables in \(keyspace)>"
    case .table(let keyspace, let name): "<table \(keyspace).\(name)>"
    case .allRoles: "<all roles>"
    case .role(let name): "<role \(name)>"
    }
  }

  /// As the schema keeps grants on it.
  public var name: String {
    switch self {
    case .allKeyspaces: "data"
    case .keyspace(let name): "data/\(name)"
    case .allTables(let keyspace): "data/\(keyspace)/*"
    case .table(let keyspace, let name): "data/\(keyspace)/\(name)"
    case .allRoles: "roles"
    case .role(let name): "roles/\(name)"
    }
  }

  /// Nil for what is no such name.
  public init?(name: String) {
    let parts = name.split(separator: "/", maxSplits: 2, omittingEmptySubsequences: false).map(String.init)
    switch (parts[0], parts.count) {
    case ("data", 1): self = .allKeyspaces
    case ("data", 2): self = .keyspace(parts[1])
    case ("data", 3):
      self = parts[2] == "*" ? .allTables(keyspace: parts[1]) : .table(keyspace: parts[1], name: parts[2])
    case ("roles", 1): self = .allRoles
    case ("roles", _): self = .role(String(name.dropFirst("roles/".count)))
    default: return nil
    }
  }

  /// Whoever may do something with one of them may do it with this.
  public var withParents: [Resource] {
    switch self {
    case .allKeyspaces, .allRoles: [self]
    case .keyspace: [self, .allKeyspaces]
    case .allTables(let keyspace): [self, .keyspace(keyspace), .allKeyspaces]
    case .table(let keyspace, _): [self, .allTables(keyspace: keyspace), .keyspace(keyspace), .allKeyspaces]
    case .role: [self, .allRoles]
    }
  }

  /// What can be granted on it.
  public var actions: [Action] {
    switch self {
    case .allKeyspaces, .keyspace, .allTables:
      [.create, .alter, .drop, .select, .modify, .authorize, .unmask, .selectMasked]
    case .table: [.alter, .drop, .select, .modify, .authorize, .unmask, .selectMasked]
    case .allRoles: [.create, .alter, .drop, .authorize, .describe]
    case .role: [.alter, .drop, .authorize, .describe]
    }
  }
}

/// What is asked for; made once for a statement, not for each time it runs.
public struct Permission: Hashable, Sendable {
  public var action: Action
  public var resource: Resource

  public init(_ action: Action, _ resource: Resource) {
    self.action = action
    self.resource = resource
  }
}

/// The words are for the client, and Cassandra's (ClientState.java).
public struct AccessDenied: Error, Equatable, Sendable {
  public var message: String
}

/// Loop-bound.
public final class Authorizer {
  private let isAllowed: ((Principal, Permission) -> Bool)?
  /// Who may do everything, and read what others have asked.
  public let isSuperuser: (Principal) -> Bool

  /// - Parameter isAllowed: nil allows everything.
  public init(
    isAllowed: ((Principal, Permission) -> Bool)? = nil,
    isSuperuser: @escaping (Principal) -> Bool = \.isAdministrator
  ) {
    self.isAllowed = isAllowed
    self.isSuperuser = isSuperuser
  }

  /// Whether anybody is asked what he may do.
  public var allowsEverything: Bool { isAllowed == nil }

  public func allows(_ principal: Principal, _ permission: Permission) -> Bool {
    isAllowed?(principal, permission) ?? true
  }

  /// - Throws: where `principal` has not got one of the permissions.
  public func authorize(_ principal: Principal, _ permissions: [Permission]) throws(AccessDenied) {
    guard let isAllowed, let permission = permissions.first(where: { !isAllowed(principal, $0) }) else { return }
    throw AccessDenied(
      message: "User \(principal.name) has no \(permission.action.rawValue) permission on \(permission.resource) or any"
        + " of its parents")
  }
}
