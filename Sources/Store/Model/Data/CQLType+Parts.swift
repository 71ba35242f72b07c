// Walks and rewrites the types within a type. The switches name every case, so that a new one cannot be missed.

extension CQLType {
  /// The types directly within it.
  public var innerTypes: [CQLType] {
    switch self {
    case .list(let inner), .set(let inner), .vector(let inner, _), .frozen(let inner): [inner]
    case .map(let key, let value): [key, value]
    case .tuple(let parts): parts
    case .user(let type): type.fields.map(\.type)
    case .ascii, .bigint, .blob, .boolean, .counter, .date, .decimal, .double, .duration, .float, .inet, .int,
      .smallint, .text, .time, .timestamp, .timeuuid, .tinyint, .uuid, .varint:
      []
    }
  }

  public func mappingInnerTypes<Failure>(_ transform: (CQLType) throws(Failure) -> CQLType) throws(Failure) -> CQLType {
    switch self {
    case .list(let inner): return .list(try transform(inner))
    case .set(let inner): return .set(try transform(inner))
    case .vector(let inner, let dimension): return .vector(try transform(inner), dimension: dimension)
    case .frozen(let inner): return .frozen(try transform(inner))
    case .map(let key, let value): return .map(try transform(key), try transform(value))
    case .tuple(let parts): return .tuple(try parts.map(transform))
    case .user(var type):
      for index in type.fields.indices { type.fields[index].type = try transform(type.fields[index].type) }
      return .user(type)
    case .ascii, .bigint, .blob, .boolean, .counter, .date, .decimal, .double, .duration, .float, .inet, .int,
      .smallint, .text, .time, .timestamp, .timeuuid, .tinyint, .uuid, .varint:
      return self
    }
  }

  /// Whether it or a type within it, however deep, matches.
  public func mentions(_ matches: (CQLType) -> Bool) -> Bool {
    matches(self) || innerTypes.contains { $0.mentions(matches) }
  }

  /// Its definition if it is a user-defined type, frozen or not.
  public var userType: UserType? { if case .user(let type) = unfrozen { type } else { nil } }

  public var mentionsUserType: Bool { mentions { $0.userType != nil } }

  func mentions(typeNamed name: String) -> Bool { mentions { $0.userType?.name == name } }

  /// With every mention of a user-defined type replaced by its new definition.
  func replacing(_ type: UserType) -> CQLType {
    if case .user(let old) = self, old.name == type.name { return .user(type) }
    return mappingInnerTypes { $0.replacing(type) }
  }

  /// With tuples in place of user-defined types, as a dropped column is remembered.
  var withoutUserTypes: CQLType {
    guard case .user = self else { return mappingInnerTypes(\.withoutUserTypes) }
    return .tuple(innerTypes.map { $0.isMultiCell ? .frozen($0.withoutUserTypes) : $0.withoutUserTypes })
  }

  /// How many types it consists of, and how deep they nest. `frozen` does not count.
  var size: (parts: Int, depth: Int) {
    if case .frozen(let inner) = self { return inner.size }
    let sizes = innerTypes.map(\.size)
    return (sizes.reduce(1) { $0 + $1.parts }, 1 + (sizes.map(\.depth).max() ?? 0))
  }
}
