// The statements that create, alter and drop indexes and materialized views.

extension Parser {
  mutating func createIndex() throws(CQLFailure) -> CreateIndexStatement {
    position += 1
    let isCustom = take("CUSTOM")
    position += 1
    let isConditional = try ifNotExists()
    let index = at("ON") ? nil : try name(of: "index")
    try expect("ON")
    var statement = CreateIndexStatement(
      name: index, table: try tableName(), ifNotExists: isConditional, isCustom: isCustom)
    try expect("(")
    if !at(")") { repeat { statement.targets.append(try indexTarget()) } while take(",") }
    try expect(")")
    if take("USING") {
      guard current.kind == .string, let name = try constant() else { throw mismatched(expecting: "STRING_LITERAL") }
      statement.className = name.text
    }
    if take("WITH") { statement.properties = try properties() }
    return statement
  }

  private mutating func indexTarget() throws(CQLFailure) -> CreateIndexStatement.Target {
    guard let function = ["KEYS", "VALUES", "ENTRIES", "FULL"].first(where: { at($0, "(") }) else {
      return CreateIndexStatement.Target(column: try name())
    }
    position += 2
    let target = CreateIndexStatement.Target(column: try name(), function: function.lowercased())
    try expect(")")
    return target
  }

  mutating func dropIndex() throws(CQLFailure) -> Statement {
    position += 2
    let isConditional = try ifExists()
    return .dropIndex(try qualifiedName(of: "index"), ifExists: isConditional)
  }

  mutating func createView() throws(CQLFailure) -> CreateViewStatement {
    position += 3
    let isConditional = try ifNotExists()
    let definition = CreateTableStatement(table: try tableName(), ifNotExists: isConditional)
    try expect("AS")
    try expect("SELECT")
    let selection = try selection()
    try expect("FROM")
    var statement = CreateViewStatement(
      definition: definition, base: try qualifiedName(), selection: selection, restrictions: [])
    if take("WHERE") {
      repeat {
        if at("(") { throw .invalid("A materialized view can restrict only single columns, without parentheses") }
        let start = peek(1).start
        let relation = try relation()
        let end = max(start, tokens[position - 1].end)
        statement.restrictions.append((relation, String(decoding: text[start..<end], as: UTF8.self)))
      } while take("AND")
    }
    guard at("PRIMARY") else { throw mismatched(expecting: "PRIMARY") }
    try primaryKey(into: &statement.definition)
    if take("WITH") { repeat { try tableProperty(into: &statement.definition) } while take("AND") }
    guard markers.isEmpty else {
      throw .invalid("Bind variables are not allowed in CREATE MATERIALIZED VIEW statements")
    }
    return statement
  }

  mutating func alterView() throws(CQLFailure) -> Statement {
    position += 3
    let isConditional = try ifExists()
    let name = try tableName()
    try expect("WITH")
    return .alterView(name, ifExists: isConditional, try properties())
  }

  mutating func dropView() throws(CQLFailure) -> Statement {
    position += 3
    let isConditional = try ifExists()
    return .dropView(try tableName(), ifExists: isConditional)
  }
}
