// CREATE, ALTER and DROP TYPE.

extension Parser {
  mutating func createType() throws(CQLFailure) -> TypeStatement {
    position += 2
    let isConditional = try ifNotExists()
    let name = try userTypeName()
    try expect("(")
    var fields = [try field()]
    // Commas may stand alone.
    while take(",") { if !at(",") && !at(")") { fields.append(try field()) } }
    try expect(")")
    return TypeStatement(name: name, isConditional: isConditional, change: .create(fields))
  }

  mutating func alterType() throws(CQLFailure) -> TypeStatement {
    position += 2
    let isConditional = try ifExists()
    var statement = TypeStatement(name: try userTypeName(), isConditional: isConditional, change: .alterField)
    if take("ADD") {
      let isNew = try ifNotExists()
      statement.change = .add(try field(), ifNotExists: isNew)
    } else if take("RENAME") {
      let isThere = try ifExists()
      statement.change = .rename(try renames(), ifExists: isThere)
    } else {
      guard take("ALTER") else { throw noViableAlternative() }
      _ = try name()
      try expect("TYPE")
      _ = try typeName()
    }
    return statement
  }

  mutating func dropType() throws(CQLFailure) -> TypeStatement {
    position += 2
    let isConditional = try ifExists()
    return TypeStatement(name: try userTypeName(), isConditional: isConditional, change: .drop)
  }

  /// Drivers could not tell a type with a native type's name from that one.
  private mutating func userTypeName() throws(CQLFailure) -> QualifiedName {
    let name = try qualifiedName(of: "type")
    guard !name.name.isEmpty else { throw .syntax("A type's name cannot be empty") }
    guard !nativeTypeNames.contains(name.name) else { throw .syntax("Invalid (reserved) user type name \(name.name)") }
    return name
  }

  private mutating func field() throws(CQLFailure) -> TypeStatement.Field {
    if current.kind == .quotedIdentifier, unquoted(current).isEmpty { throw noViableAlternative() }
    return TypeStatement.Field(name: try name(), type: try typeName())
  }
}
