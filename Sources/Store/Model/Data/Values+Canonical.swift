// One value, one form. A client may send a set or a map in any order and name elements twice, also deep within another
// value; what is frozen is stored, compared and hashed as bytes, so equal values must be equal bytes.
//
// Deviation: Cassandra leaves those within tuples as they were sent, and has several of one value there.

import Base

extension CQLType {
  /// Whether a value of this type is a set or a map, or may hold one.
  public var holdsSorted: Bool {
    switch self {
    case .set, .map: true
    case .list(let element), .vector(let element, _), .frozen(let element): element.holdsSorted
    case .tuple(let parts): parts.contains(where: \.holdsSorted)
    case .user(let type): type.fields.contains(where: \.type.holdsSorted)
    default: false
    }
  }

  /// Checks bytes as `validate` does; answers them with sets and maps in their order and each element once.
  public func canonical(_ bytes: [UInt8]) throws(ValueError) -> [UInt8] {
    try validate(bytes[...]) ? bytes : try ordered(bytes)
  }

  private func ordered(_ bytes: [UInt8]) throws(ValueError) -> [UInt8] {
    guard holdsSorted, !bytes.isEmpty else { return bytes }
    switch self {
    case .frozen(let inner): return try inner.ordered(bytes)
    case .list(let element): return Values.collection(try element.ordered(try collectionElements(of: bytes)))
    case .set(let element):
      return Values.collection(sortedSet(try element.ordered(try collectionElements(of: bytes))))
    case .map(let key, let value):
      let parts = try collectionElements(of: bytes)
      var pairs: [(key: [UInt8], value: [UInt8])] = []
      for index in stride(from: 0, to: parts.count, by: 2) {
        pairs.append((try key.ordered(parts[index]), try value.ordered(parts[index + 1])))
      }
      return Values.map(alternating: sortedMap(pairs))
    case .tuple, .user:
      var parts: [[UInt8]?] = []
      for (part, type) in zip(try tupleParts(of: bytes), innerTypes) {
        parts.append(try part.map { (part) throws(ValueError) in try type.ordered(part) })
      }
      return Values.tuple(parts)
    case .vector(let element, _): return vector(try element.ordered(try vectorElements(of: bytes)))
    default: return bytes
    }
  }

  private func ordered(_ elements: [[UInt8]]) throws(ValueError) -> [[UInt8]] {
    var ordered: [[UInt8]] = []
    for element in elements { ordered.append(try self.ordered(element)) }
    return ordered
  }
}
