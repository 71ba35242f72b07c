// Statements about roles, turned into the changes and lists that they ask for. The checks, their order and their words
// are Cassandra's (cql3/statements/*Role*Statement.java, PermissionsManagementStatement.java).

import Access
import Base
import CQL
import Data
import Sessions

struct RolePlan {
  enum Outcome {
    case change(SchemaChange, warnings: [String])
    case rows(ResultColumns, [[[UInt8]?]])
    case nothing
  }

  let schema: Schema
  let roles: Roles
  let serviceLevels: ServiceLevels
  let authorizer: Authorizer
  let principal: Principal
  /// In which names that are not qualified are looked up.
  let keyspace: String?
  var allowsWeakPasswords = false

  func outcome(of statement: RoleStatement) throws(QueryFailure) -> Outcome {
    if principal == .anonymous {
      throw .unauthorized("You have to be logged in and not anonymous to perform this request")
    }
    switch statement {
    case .create(let name, let options, let isConditional):
      return try create(name, options, isConditional: isConditional)
    case .alter(let name, let options, let isConditional):
      try checkAlteration(of: name, options)
      return change(.alter(name, try read(options, of: name)), isConditional: isConditional)
    case .drop(let name, let isConditional):
      try checkDrop(of: name)
      return change(.drop(name), isConditional: isConditional)
    case .grant(let permissions, let resource, let role):
      let (grant, known) = try grant(permissions, resource, role)
      let again = grant.permissions.intersection(known)
      let warning = again.isEmpty ? [] : [said(again, on: resource, "'\(role)' was already granted")]
      return change(.grant(grant), warnings: warning)
    case .revoke(let permissions, let resource, let role):
      let (grant, known) = try grant(permissions, resource, role)
      let missing = grant.permissions.subtracting(known)
      return change(
        .revoke(grant), warnings: missing.isEmpty ? [] : [said(missing, on: resource, "'\(role)' was not granted")])
    case .grantRole(let role, let member):
      try require(.authorize, .role(role))
      return change(.join(member: member, role: role))
    case .revokeRole(let role, let member):
      try require(.authorize, .role(role))
      return change(.leave(member: member, role: role))
    case .listRoles, .listUsers, .listPermissions: return try list(statement)
    case .serviceLevel(let statement):
      guard isSuperuser else { throw .unauthorized("Only superusers can manage or list service levels") }
      return try ServiceLevelPlan(levels: serviceLevels, roles: roles).outcome(of: statement)
    }
  }

  private func change(_ change: RoleChange, isConditional: Bool = false, warnings: [String] = []) -> Outcome {
    .change(SchemaChange(keyspace: "", isConditional: isConditional, .role(change)), warnings: warnings)
  }

  // MARK: Roles

  private var isSuperuser: Bool { authorizer.isSuperuser(principal) }

  private func require(_ action: Action, _ resource: Resource) throws(QueryFailure) {
    guard authorizer.allows(principal, Permission(action, resource)) else {
      throw .unauthorized(
        "User \(principal.name) does not have sufficient privileges to perform the requested operation")
    }
  }

  private func create(
    _ name: String, _ options: RoleStatement.Options, isConditional: Bool
  ) throws(QueryFailure) -> Outcome {
    try require(.create, .allRoles)
    if options.isSuperuser == true, !isSuperuser {
      throw .unauthorized("Only superusers can create a role with superuser status")
    }
    if name.isEmpty { throw .invalid("Role name can't be an empty string") }
    if let problem = Credentials.problem(withName: name) { throw .invalid(problem) }
    var change = SchemaChange(
      keyspace: "", isConditional: isConditional, .role(.create(name, try read(options, of: name))))
    change.creator = Self.grant(of: .role(name), to: principal)
    return .change(change, warnings: [])
  }

  /// Whoever makes something may do everything with it.
  static func grant(of resource: Resource, to principal: Principal) -> RoleGrant? {
    guard case .role(let name) = principal else { return nil }
    return RoleGrant(role: name, resource: resource.name, permissions: Set(resource.actions.map(\.rawValue)))
  }

  private func checkAlteration(of name: String, _ options: RoleStatement.Options) throws(QueryFailure) {
    if options.isSuperuser != nil, roles.effectiveRoles(of: principal.name).union([principal.name]).contains(name) {
      throw .unauthorized(
        "You aren't allowed to alter your own superuser status or that of a role granted to you")
    }
    if !isSuperuser {
      if options.isSuperuser != nil { throw .unauthorized("Only superusers are allowed to alter superuser status") }
      if name != principal.name { try require(.alter, .role(name)) }
      if name == principal.name, options.canLogIn != nil { throw .unauthorized("You aren't allowed to alter LOGIN") }
    }
    if options.isEmpty { throw .invalid("ALTER [ROLE|USER] can't be empty") }
  }

  private func checkDrop(of name: String) throws(QueryFailure) {
    try require(.drop, .role(name))
    if roles[name]?.isSuperuser == true, !isSuperuser {
      throw .unauthorized("Only superusers can drop a role with superuser status")
    }
    if name == principal.name { throw .invalid("Cannot DROP primary role for current login") }
  }

  /// A password in the clear stays so, to be hashed.
  private func read(_ options: RoleStatement.Options, of name: String) throws(QueryFailure) -> RoleChange.Options {
    if let password = options.password, !allowsWeakPasswords,
      let problem = Credentials.problem(withPassword: Array(password.utf8), of: name)
    {
      throw .invalid(problem)
    }
    // It costs nothing to set, and all nodes hear of each.
    if options.hashedPassword != nil, !isSuperuser { throw .unauthorized("Only superusers can set a hashed password") }
    if let hashed = options.hashedPassword, (try? StoredPassword(hashed)) == nil {
      throw .invalid(
        "Invalid hashed password value: expected PARAMETERS:SALT:HASH, as written by `marquee credentials`")
    }
    return RoleChange.Options(
      isSuperuser: options.isSuperuser, canLogIn: options.canLogIn, password: options.hashedPassword)
  }

  // MARK: Permissions

  /// - Returns: what is meant, and what the role has of it.
  private func grant(
    _ permissions: RoleStatement.Permissions, _ named: NamedResource, _ role: String
  ) throws(QueryFailure) -> (RoleGrant, Set<String>) {
    // Whoever grants something believes that it is asked for.
    if authorizer.allowsEverything { throw .invalid("GRANT operation is not supported by AllowAllAuthorizer") }
    var actions = try actions(permissions, on: named)
    let resource = try resource(named)
    if case .all = permissions {
      // A role that was granted ALL by a release without masks can still pass that on.
      actions.removeAll {
        [.unmask, .selectMasked].contains($0) && !authorizer.allows(principal, Permission($0, resource))
      }
    }
    for action in [.authorize] + actions {
      do throws(AccessDenied) { try authorizer.authorize(principal, [Permission(action, resource)]) } catch {
        throw .unauthorized(error.message)
      }
    }
    guard let known = roles[role] else { throw .invalid("Role \(role) doesn't exist") }
    guard exists(resource) else { throw .invalid("Resource \(resource) doesn't exist") }
    let grant = RoleGrant(role: role, resource: resource.name, permissions: Set(actions.map(\.rawValue)))
    return (grant, known.permissions[resource.name] ?? [])
  }

  private func actions(
    _ permissions: RoleStatement.Permissions, on resource: NamedResource
  ) throws(QueryFailure) -> [Action] {
    let (possible, type) = resource.possible
    guard case .some(let names) = permissions else { return possible }
    let actions = possible.filter { names.contains($0.rawValue) }
    if actions.isEmpty { throw .syntax("Resource type \(type) does not support any of the requested permissions") }
    return actions
  }

  private func resource(_ named: NamedResource) throws(QueryFailure) -> Resource {
    guard let resource = named.resolved(in: keyspace) else { throw .noKeyspace }
    return resource
  }

  private func exists(_ resource: Resource) -> Bool {
    let all = AllKeyspaces(schema: schema)
    return switch resource {
    case .allKeyspaces, .allRoles: true
    case .keyspace(let name), .allTables(let name): all.hasKeyspace(name)
    case .table(let keyspace, let name): all.table(keyspace, name) != nil
    case .role(let name): roles[name] != nil
    }
  }

  private func said(_ permissions: Set<String>, on named: NamedResource, _ what: String) -> String {
    let names = Action.allCases.map(\.rawValue).filter(permissions.contains).joined(separator: ", ")
    return "Role \(what) \(names) on \((try? resource(named))?.description ?? "")"
  }
}

extension SchemaChange {
  /// What it makes; nil where nothing is made.
  var made: Resource? {
    switch action {
    case .createKeyspace: .keyspace(keyspace)
    case .createTable: .table(keyspace: keyspace, name: table)
    default: nil
    }
  }
}

extension NamedResource {
  /// Nil for a table without a keyspace.
  func resolved(in keyspace: String?) -> Resource? {
    switch self {
    case .allKeyspaces: .allKeyspaces
    case .keyspace(let name): .keyspace(name)
    case .allTables(let keyspace): .allTables(keyspace: keyspace)
    case .table(let name): (name.keyspace ?? keyspace).map { Resource.table(keyspace: $0, name: name.name) }
    case .allRoles: .allRoles
    case .role(let name): .role(name)
    }
  }

  /// What can be granted on it, and how Cassandra calls its kind.
  fileprivate var possible: ([Action], String) {
    switch self {
    case .allKeyspaces, .keyspace, .allTables: (Resource.allKeyspaces.actions, "DataResource")
    case .table: (Resource.table(keyspace: "", name: "").actions, "DataResource")
    case .allRoles: (Resource.allRoles.actions, "RoleResource")
    case .role: (Resource.role("").actions, "RoleResource")
    }
  }
}

// MARK: Lists

extension RolePlan {
  static func columns(_ table: String, _ columns: [(String, CQLType)]) -> ResultColumns {
    ResultColumns(columns.map { ResultColumn(keyspace: "system_auth", table: table, name: $0.0, type: $0.1) })
  }

  private static let roleColumns = columns(
    "roles",
    [
      ("role", .text), ("super", .boolean), ("login", .boolean), ("options", .map(.text, .text)),
      ("datacenters", .text),
    ])
  private static let userColumns = columns(
    "users", [("name", .text), ("super", .boolean), ("datacenters", .text)])
  private static let permissionColumns = columns(
    "role_permissions", [("role", .text), ("username", .text), ("resource", .text), ("permission", .text)])

  /// Roles log in everywhere.
  private static let everywhere = Array("ALL".utf8)

  private func list(_ statement: RoleStatement) throws(QueryFailure) -> Outcome {
    let seesAll = authorizer.allows(principal, Permission(.describe, .allRoles))
    switch statement {
    case .listRoles(let grantee, let isRecursive):
      let rows = try roles(of: grantee, isRecursive: isRecursive, seesAll: seesAll).map { name, role in
        [
          Array(name.utf8), Values.boolean(role.isSuperuser), Values.boolean(role.canLogIn),
          Values.map(alternating: []), Self.everywhere,
        ]
      }
      return .rows(Self.roleColumns, rows)
    case .listUsers:
      let rows = try roles(of: nil, isRecursive: true, seesAll: seesAll).filter(\.1.canLogIn).map { name, role in
        [Array(name.utf8), Values.boolean(role.isSuperuser), Self.everywhere]
      }
      return .rows(Self.userColumns, rows)
    case .listPermissions(let permissions, let resource, let grantee, let isRecursive):
      return try listPermissions(permissions, resource, grantee, isRecursive: isRecursive, seesAll: seesAll)
    default: return .nothing
    }
  }

  /// In the order of their names.
  private func roles(
    of grantee: String?, isRecursive: Bool, seesAll: Bool
  ) throws(QueryFailure) -> [(String, Role)] {
    if let grantee, roles[grantee] == nil { throw .invalid("<role \(grantee)> doesn't exist") }
    let own = roles.effectiveRoles(of: principal.name)
    if let grantee, !seesAll, !own.contains(grantee) {
      throw .unauthorized("You are not authorized to view roles granted to \(grantee) ")
    }
    let names: Set<String>
    if let grantee = grantee ?? (seesAll ? nil : principal.name) {
      names = isRecursive ? roles.effectiveRoles(of: grantee) : (roles[grantee]?.memberships ?? []).union([grantee])
    } else {
      names = Set(roles.byName.keys)
    }
    return roles.byName.filter { names.contains($0.key) }.sorted { $0.key < $1.key }
  }

  private func listPermissions(
    _ permissions: RoleStatement.Permissions, _ named: NamedResource?, _ grantee: String?, isRecursive: Bool,
    seesAll: Bool
  ) throws(QueryFailure) -> Outcome {
    if let grantee, roles[grantee] == nil { throw .invalid("<role \(grantee)> doesn't exist") }
    var wanted: [Resource]?
    if let named {
      let resource = try resource(named)
      guard exists(resource) else { throw .invalid("\(resource) doesn't exist") }
      wanted = isRecursive ? resource.withParents : [resource]
    }
    let own = roles.effectiveRoles(of: principal.name)
    guard seesAll || grantee.map({ own.contains($0) }) ?? false else {
      throw .unauthorized("You are not authorized to view \(grantee ?? "everyone")'s permissions")
    }
    let names = grantee.map { roles.effectiveRoles(of: $0) } ?? Set(roles.byName.keys)
    var rows: [[[UInt8]]] = []
    for (name, role) in roles.byName.sorted(by: { $0.key < $1.key }) where names.contains(name) {
      for (resourceName, granted) in role.permissions.sorted(by: { $0.key < $1.key }) {
        guard let found = Resource(name: resourceName), wanted?.contains(found) ?? true else { continue }
        for action in Action.allCases.map(\.rawValue) where granted.contains(action) && permissions.include(action) {
          rows.append([name, name, found.description, action].map { Array($0.utf8) })
        }
      }
    }
    return rows.isEmpty ? .nothing : .rows(Self.permissionColumns, rows)
  }
}

extension RoleStatement.Permissions {
  fileprivate func include(_ name: String) -> Bool {
    if case .some(let names) = self { names.contains(name) } else { true }
  }
}
