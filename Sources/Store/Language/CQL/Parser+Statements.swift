// The first words of a statement decide which it is. DESCRIBE, and the statements that are known and
// refused, are here too.

extension Parser {
  mutating func wholeStatement() throws(CQLFailure) -> Statement {
    let statement = try statement()
    while take(";") {}
    guard current.kind == .end else { throw mismatched(expecting: "EOF") }
    return statement
  }

  private mutating func statement() throws(CQLFailure) -> Statement {
    guard current.kind == .identifier else { throw noViableAlternative() }
    switch tokenText(current).lowercased() {
    case "select": return .select(try select())
    case "insert": return .insert(try insert())
    case "update": return .update(try update())
    case "delete": return .delete(try delete())
    case "begin": return .batch(try batch())
    case "use":
      position += 1
      return .use(keyspace: try keyspaceName())
    case "truncate":
      position += 1
      // TABLE is optional; it is reserved, so never a table's name.
      _ = take("TABLE") || take("COLUMNFAMILY")
      return .truncate(try tableName())
    case "create": return try create()
    case "alter": return try alter()
    case "drop": return try drop()
    case "describe", "desc":
      position += 1
      return .describe(try describe())
    case "grant", "revoke": return try grant()
    case "attach", "detach": return .role(.serviceLevel(try serviceLevelAttachment()))
    case "list":
      if let list = try list() { return list }
      return try refused()
    case "add", "copy": return try refused()
    default: throw noViableAlternative()
    }
  }

  private mutating func create() throws(CQLFailure) -> Statement {
    if let statement = try roleStatement() { return .role(statement) }
    let next = peek(1)
    if matches(next, "KEYSPACE") || matches(next, "SCHEMA") { return .createKeyspace(try createKeyspace()) }
    if matches(next, "TABLE") || matches(next, "COLUMNFAMILY") { return try createTable() }
    if matches(next, "TYPE") { return .type(try createType()) }
    if matches(next, "INDEX") || follows(["CREATE", "CUSTOM", "INDEX"]) { return .createIndex(try createIndex()) }
    if follows(["CREATE", "MATERIALIZED", "VIEW"]) { return .createView(try createView()) }
    return try refused()
  }

  private mutating func alter() throws(CQLFailure) -> Statement {
    if let statement = try roleStatement() { return .role(statement) }
    let next = peek(1)
    if matches(next, "KEYSPACE") || matches(next, "SCHEMA") { return .alterKeyspace(try alterKeyspace()) }
    if matches(next, "TABLE") || matches(next, "COLUMNFAMILY") { return .alterTable(try alterTable()) }
    if matches(next, "TYPE") { return .type(try alterType()) }
    if follows(["ALTER", "MATERIALIZED", "VIEW"]) { return try alterView() }
    return try refused()
  }

  private mutating func drop() throws(CQLFailure) -> Statement {
    if let statement = try roleStatement() { return .role(statement) }
    let next = peek(1)
    if matches(next, "KEYSPACE") || matches(next, "SCHEMA") { return .dropKeyspace(try dropKeyspace()) }
    if matches(next, "TABLE") || matches(next, "COLUMNFAMILY") { return .dropTable(try dropTable()) }
    if matches(next, "TYPE") { return .type(try dropType()) }
    if matches(next, "INDEX") { return try dropIndex() }
    if follows(["DROP", "MATERIALIZED", "VIEW"]) { return try dropView() }
    if ["FUNCTION", "AGGREGATE", "TRIGGER"].contains(where: { matches(next, $0) }) {
      return .dropRoutine(try dropRoutine())
    }
    return try refused()
  }

  private mutating func dropRoutine() throws(CQLFailure) -> DropRoutineStatement {
    let word = peek(1)
    position += 2
    let isConditional = try ifExists()
    if matches(word, "TRIGGER") {
      let trigger = try name()
      try expect("ON")
      return DropRoutineStatement(kind: .trigger(trigger), name: try tableName(), ifExists: isConditional)
    }
    var statement = DropRoutineStatement(
      kind: matches(word, "FUNCTION") ? .function : .aggregate, name: try functionName(), ifExists: isConditional)
    guard take("(") else { return statement }
    var types: [TypeName] = []
    if !at(")") { repeat { types.append(try typeName()) } while take(",") }
    try expect(")")
    statement.argumentTypes = types
    return statement
  }

  // MARK: - Known and refused

  /// First words of the statements that Marquee does not run, longest first where one begins another.
  private static let refusedStatements: [[String]] = [
    ["CREATE", "TRIGGER"], ["CREATE", "OR", "REPLACE", "FUNCTION"], ["CREATE", "OR", "REPLACE", "AGGREGATE"],
    ["CREATE", "FUNCTION"], ["CREATE", "AGGREGATE"], ["CREATE", "GENERATED", "ROLE"],
    ["DROP", "IDENTITY"], ["LIST", "SUPERUSERS"], ["ADD", "IDENTITY"],
  ]

  private mutating func refused() throws(CQLFailure) -> Statement {
    for words in Self.refusedStatements where follows(words) {
      return .unsupported(takeRest(words.joined(separator: " ")))
    }
    throw noViableAlternative(ahead: at("CREATE") || at("ALTER") || at("DROP") ? 1 : 0)
  }

  func follows(_ words: [String]) -> Bool {
    for (offset, word) in words.enumerated() where !matches(peek(offset), word) { return false }
    return true
  }

  /// Skips to the end of the statement.
  mutating func takeRest(_ name: String) -> UnsupportedStatement {
    while current.kind != .end, !at(";") { position += 1 }
    return UnsupportedStatement(name: name)
  }

  // MARK: - DESCRIBE

  private mutating func describe() throws(CQLFailure) -> DescribeStatement {
    var statement = DescribeStatement(target: try describedTarget(), withInternals: false)
    if take("WITH") {
      try expect("INTERNALS")
      statement.withInternals = true
    }
    return statement
  }

  private mutating func describedTarget() throws(CQLFailure) -> DescribeStatement.Target {
    if let list = describedList() { return list }
    if take("FULL") {
      try expect("SCHEMA")
      return .schema(isFull: true)
    }
    if take("SCHEMA") { return .schema(isFull: false) }
    let isOnly = at("ONLY", "KEYSPACE") && take("ONLY")
    if take("KEYSPACE") { return .keyspace(isName(current) ? try keyspaceName() : nil, isOnly: isOnly) }
    if take("TABLE") || take("COLUMNFAMILY") { return .table(try tableName()) }
    if take("INDEX") { return .index(try qualifiedName(of: "index")) }
    if take("MATERIALIZED") {
      try expect("VIEW")
      return .materializedView(try tableName())
    }
    if isName(peek(1)) {
      if take("TYPE") { return .type(try qualifiedName(of: "type")) }
      if take("FUNCTION") { return .function(try qualifiedName(of: "function")) }
      if take("AGGREGATE") { return .aggregate(try qualifiedName(of: "aggregate")) }
    }
    return .generic(try tableName())
  }

  private mutating func describedList() -> DescribeStatement.Target? {
    // `DESCRIBE tables.x` would be a table of a keyspace of that name.
    guard !matches(peek(1), ".") else { return nil }
    if take("CLUSTER") { return .cluster }
    if take("KEYSPACES") { return .keyspaces }
    if take("TABLES") || take("COLUMNFAMILIES") { return .tables }
    if take("TYPES") { return .types }
    if take("FUNCTIONS") { return .functions }
    if take("AGGREGATES") { return .aggregates }
    return nil
  }
}
