// Types as written made types: what may stand within what (CQL3Type.java).

import Data

/// Looks up the user-defined types of one keyspace.
public struct TypeScope {
  let keyspace: String?
  let types: [String: UserType]

  public init(keyspace: String?, types: [String: UserType] = [:]) {
    self.keyspace = keyspace
    self.types = types
  }

  /// - Throws: for a type that does not exist, or cannot be.
  public func type(_ name: TypeName) throws(CQLFailure) -> CQLType { try resolve(name, isFrozen: false) }

  private func unknown(_ name: String) -> CQLFailure {
    .invalid("Unknown type \(keyspace.map { "\($0)." } ?? "")\(name)")
  }

  private func resolve(_ name: TypeName, isFrozen: Bool) throws(CQLFailure) -> CQLType {
    switch name {
    case .native(let name):
      guard let type = CQLType.scalars[name] else { throw unknown(name) }
      return type
    case .list(let element): return .list(try part(element, of: name, isFrozen))
    case .set(let element):
      let type = try part(element, of: name, isFrozen)
      if type == .duration { throw .invalid("Durations are not allowed inside sets: \(name)") }
      return .set(type)
    case .map(let key, let value):
      let keyType = try part(key, of: name, isFrozen)
      if keyType == .duration { throw .invalid("Durations are not allowed as map keys: \(name)") }
      return .map(keyType, try part(value, of: name, isFrozen))
    case .tuple(let parts):
      guard parts.count <= CQLType.maxTupleParts else {
        throw .invalid("A tuple can have at most \(CQLType.maxTupleParts) components")
      }
      var types: [CQLType] = []
      for part in parts {
        let type = try resolve(part, isFrozen: true)
        if type == .counter { throw .invalid("Counters are not allowed inside tuples") }
        types.append(type.isMultiCell && !isFrozen ? .frozen(type) : type)
      }
      // A tuple is always frozen, and Cassandra's schema says so.
      return .frozen(.tuple(types))
    case .frozen(let inner):
      switch inner {
      case .list, .set, .map: return .frozen(try resolve(inner, isFrozen: true))
      case .tuple, .frozen, .user, .vector, .custom: return try resolve(inner, isFrozen: true)
      case .native:
        throw .syntax("frozen<> is only allowed on collections, tuples, and user-defined types (got \(inner))")
      }
    case .vector(let element, let dimension):
      guard dimension > 0 else { throw .invalid("vectors may only have positive dimensions; given \(dimension)") }
      let type = try resolve(element, isFrozen: true)
      if type == .counter { throw .invalid("Counters are not allowed inside vectors: \(name)") }
      return .vector(type, dimension: dimension)
    case .user(let name):
      if let other = name.keyspace, let keyspace, other != keyspace {
        throw .invalid(
          "Statement on keyspace \(keyspace) cannot refer to a user type in keyspace \(other); user types can only be"
            + " used in the keyspace they are defined in")
      }
      guard let type = types[name.name] else { throw unknown(name.name) }
      return isFrozen ? .frozen(.user(type)) : .user(type)
    case .custom(let name): throw .invalid("Custom types are not supported (got '\(name)')")
    }
  }

  /// The type of an element: a collection within a collection must be frozen, by itself or from outside.
  private func part(_ name: TypeName, of whole: TypeName, _ isFrozen: Bool) throws(CQLFailure) -> CQLType {
    let type = try resolve(name, isFrozen: isFrozen)
    if type == .counter { throw .invalid("Counters are not allowed inside collections: \(whole)") }
    guard type.isMultiCell else { return type }
    guard isFrozen else {
      throw .invalid(
        "Non-frozen \(type.isCollection ? "collections" : "UDTs") are not allowed inside collections: \(whole)")
    }
    return .frozen(type)
  }
}
