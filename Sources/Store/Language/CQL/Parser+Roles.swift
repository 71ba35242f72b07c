// CREATE, ALTER and DROP of roles and users, GRANT, REVOKE and LIST.

extension Parser {
  private static let permissions = [
    "CREATE", "ALTER", "DROP", "SELECT", "MODIFY", "AUTHORIZE", "DESCRIBE", "EXECUTE", "UNMASK", "SELECT_MASKED",
  ]

  /// Nil where the statement is about something else.
  mutating func roleStatement() throws(CQLFailure) -> RoleStatement? {
    if let statement = try serviceLevelDefinition() { return .serviceLevel(statement) }
    let isUser = matches(peek(1), "USER")
    guard isUser || matches(peek(1), "ROLE") else { return nil }
    if take("CREATE") { return try createRole(isUser: isUser) }
    if take("ALTER") { return try alterRole(isUser: isUser) }
    position += 2
    let isConditional = try ifExists()
    return .drop(try roleName(keepsCase: isUser), ifExists: isConditional)
  }

  private mutating func createRole(isUser: Bool) throws(CQLFailure) -> RoleStatement {
    position += 1
    let isConditional = try ifNotExists()
    let name = try roleName(keepsCase: isUser)
    var options = isUser ? try userOptions() : try roleOptions()
    if isUser {
      options.canLogIn = true
      options.isSuperuser = options.isSuperuser ?? false
    }
    return .create(name, options, ifNotExists: isConditional)
  }

  private mutating func alterRole(isUser: Bool) throws(CQLFailure) -> RoleStatement {
    position += 1
    let isConditional = try ifExists()
    let name = try roleName(keepsCase: isUser)
    return .alter(name, isUser ? try userOptions() : try roleOptions(), ifExists: isConditional)
  }

  mutating func roleName(keepsCase: Bool = false) throws(CQLFailure) -> String {
    if at("?") { throw .syntax("Bind variables cannot be used for role names") }
    guard current.kind == .string || isName(current) else { throw noViableAlternative() }
    defer { position += 1 }
    if current.kind != .identifier { return unquoted(current) }
    return keepsCase ? tokenText(current) : tokenText(current).lowercased()
  }

  // MARK: Options

  private mutating func roleOptions() throws(CQLFailure) -> RoleStatement.Options {
    var options = RoleStatement.Options()
    guard take("WITH") else { return options }
    var names: Set<String> = []
    repeat {
      let name = try roleOption(into: &options)
      guard names.insert(name).inserted else { throw .syntax("Multiple definition for property '\(name)'") }
    } while take("AND")
    return options
  }

  private mutating func roleOption(into options: inout RoleStatement.Options) throws(CQLFailure) -> String {
    if take("PASSWORD") {
      try expect("=")
      options.password = try quotedText()
      return "PASSWORD"
    }
    if take("HASHED", "PASSWORD") {
      try expect("=")
      options.hashedPassword = try quotedText()
      return "PASSWORD"
    }
    if take("SUPERUSER") {
      options.isSuperuser = try flag()
      return "SUPERUSER"
    }
    if take("LOGIN") {
      options.canLogIn = try flag()
      return "LOGIN"
    }
    if take("OPTIONS") { throw .invalid("OPTIONS is not supported for roles") }
    if take("ACCESS") {
      guard take("TO", "ALL"), take("DATACENTERS") else {
        throw .invalid("Only ACCESS TO ALL DATACENTERS is supported")
      }
      return "ACCESS"
    }
    throw noViableAlternative()
  }

  private mutating func userOptions() throws(CQLFailure) -> RoleStatement.Options {
    var options = RoleStatement.Options()
    if take("WITH") {
      let isHashed = take("HASHED")
      try expect("PASSWORD")
      if isHashed { options.hashedPassword = try quotedText() } else { options.password = try quotedText() }
    }
    if take("SUPERUSER") { options.isSuperuser = true }
    if take("NOSUPERUSER") { options.isSuperuser = false }
    return options
  }

  private mutating func quotedText() throws(CQLFailure) -> String {
    guard current.kind == .string || current.kind == .dollarString else {
      throw mismatched(expecting: "STRING_LITERAL")
    }
    defer { position += 1 }
    return unquoted(current)
  }

  private mutating func flag() throws(CQLFailure) -> Bool {
    try expect("=")
    if take("TRUE") { return true }
    if take("FALSE") { return false }
    throw mismatched(expecting: "BOOLEAN")
  }

  // MARK: Permissions

  /// GRANT and REVOKE.
  mutating func grant() throws(CQLFailure) -> Statement {
    let isGrant = at("GRANT")
    position += 1
    guard let permissions = try permissions() else {
      let role = try roleName()
      try expect(isGrant ? "TO" : "FROM")
      let member = try roleName()
      return .role(isGrant ? .grantRole(role, to: member) : .revokeRole(role, from: member))
    }
    try expect("ON")
    guard let resource = try resource() else { return .unsupported(takeRest("Permissions on functions and MBeans")) }
    try expect(isGrant ? "TO" : "FROM")
    let role = try roleName()
    return .role(
      isGrant ? .grant(permissions, on: resource, to: role) : .revoke(permissions, on: resource, from: role))
  }

  mutating func list() throws(CQLFailure) -> Statement? {
    if let statement = try serviceLevelList() { return .role(.serviceLevel(statement)) }
    if take("LIST", "ROLES") {
      let role = take("OF") ? try roleName() : nil
      return .role(.listRoles(of: role, isRecursive: !take("NORECURSIVE")))
    }
    if take("LIST", "USERS") { return .role(.listUsers) }
    let before = position
    guard take("LIST"), let permissions = try permissions() else {
      position = before
      return nil
    }
    var resource: NamedResource?
    if take("ON") {
      resource = try self.resource()
      if resource == nil { return .unsupported(takeRest("Permissions on functions and MBeans")) }
    }
    let role = take("OF") ? try roleName() : nil
    return .role(
      .listPermissions(permissions, on: resource, of: role, isRecursive: !take("NORECURSIVE")))
  }

  /// Nil where none are named: it is a role's name.
  private mutating func permissions() throws(CQLFailure) -> RoleStatement.Permissions? {
    if at("ALL"), !matches(peek(1), "TO"), !matches(peek(1), "FROM") {
      position += 1
      _ = take("PERMISSIONS")
      return .all
    }
    guard let first = permission() else { return nil }
    var names = [first]
    while take(",") {
      guard let next = permission() else { throw noViableAlternative() }
      names.append(next)
    }
    return .some(names)
  }

  private mutating func permission() -> String? {
    guard let name = Self.permissions.first(where: at) else { return nil }
    position += 1
    _ = take("PERMISSION")
    return name
  }

  /// Nil for what there is not: functions and MBeans.
  private mutating func resource() throws(CQLFailure) -> NamedResource? {
    if take("ALL", "KEYSPACES") { return .allKeyspaces }
    if take("ALL", "ROLES") { return .allRoles }
    if take("ALL", "TABLES") {
      try expect("IN")
      try expect("KEYSPACE")
      return .allTables(keyspace: try keyspaceName())
    }
    if at("ALL") || (at("FUNCTION") || at("MBEAN") || at("MBEANS")) && !matches(peek(1), ".") { return nil }
    if take("KEYSPACE") { return .keyspace(try keyspaceName()) }
    if at("ROLE"), !matches(peek(1), ".") {
      position += 1
      return .role(try roleName())
    }
    _ = take("TABLE") || take("COLUMNFAMILY")
    return .table(try tableName())
  }
}
