// A user-defined type. A frozen value is serialized like a tuple. A value that is not frozen has one cell for each
// field, whose path is the field's position. Fields are only ever appended, so a value may lack the last ones.
//
// A column's type holds the whole definition, so a table can be read without its keyspace.

import Base

public struct UserType: Hashable, Sendable {
  public struct Field: Hashable, Sendable {
    public var name: String
    public var type: CQLType

    public init(name: String, type: CQLType) {
      self.name = name
      self.type = type
    }
  }

  public static let maxFields = CQLType.maxTupleParts

  public var keyspace: String
  public var name: String
  public var fields: [Field]

  public init(keyspace: String, name: String, fields: [Field]) {
    self.keyspace = keyspace
    self.name = name
    self.fields = fields
  }

  public func position(of field: String) -> Int? { fields.firstIndex { $0.name == field } }

  /// The path of a field's cell.
  public static func path(of position: Int) -> [UInt8] { Values.smallint(Int16(position)) }

  /// The value that the live cells of a column make.
  func value(of cells: [ElementSpan], in bytes: [UInt8]) -> [UInt8] {
    var parts = [[UInt8]?](repeating: nil, count: fields.count)
    for cell in cells {
      guard let position = Values.integer(bytes[cell.key]).map(Int.init), parts.indices.contains(position) else {
        continue
      }
      parts[position] = Array(bytes[cell.value])
    }
    return Values.tuple(parts)
  }

  /// The given types and those that they mention, each after the ones that it needs.
  public static func inDependencyOrder(_ types: [CQLType]) -> [UserType] {
    var ordered: [UserType] = []
    var seen: Set<String> = []
    func visit(_ type: CQLType) {
      guard case .user(let definition) = type else { return type.innerTypes.forEach(visit) }
      guard seen.insert(definition.name).inserted else { return }
      type.innerTypes.forEach(visit)
      ordered.append(definition)
    }
    types.forEach(visit)
    return ordered
  }
}

extension UserType {
  func encode(to writer: inout ByteWriter) {
    writer.lengthPrefixed(keyspace)
    writer.lengthPrefixed(name)
    writer.list(fields) { $1.encode(to: &$0) }
  }

  init(from reader: inout ByteReader, depth: Int = 0) throws(DecodeError) {
    keyspace = try reader.lengthPrefixedString()
    name = try reader.lengthPrefixedString()
    fields = []
    for _ in 0..<(try reader.count(max: Self.maxFields)) { fields.append(try Field(from: &reader, depth: depth)) }
  }
}

extension UserType.Field {
  func encode(to writer: inout ByteWriter) {
    writer.lengthPrefixed(name)
    type.encode(to: &writer)
  }

  init(from reader: inout ByteReader, depth: Int = 0) throws(DecodeError) {
    name = try reader.lengthPrefixedString()
    type = try CQLType(from: &reader, depth: depth)
  }
}

extension CQLType {
  /// The same value without the null fields at the end of user-defined types. That form does not change when a type
  /// gains a field, so it is the one that identifies a set's element or a map's key.
  public func trimmed(_ bytes: [UInt8]) throws(ValueError) -> [UInt8] {
    guard !bytes.isEmpty, mentionsUserType else { return bytes }
    let types = unfrozen.innerTypes
    switch unfrozen {
    case .list, .set, .map:
      var parts = try collectionElements(of: bytes)
      for index in parts.indices { parts[index] = try types[index % types.count].trimmed(parts[index]) }
      return types.count == 2 ? Values.map(alternating: parts) : Values.collection(parts)
    case .vector: return vector(try vectorElements(of: bytes).map(types[0].trimmed))
    default:
      var parts = try tupleParts(of: bytes)
      for index in parts.indices { parts[index] = try parts[index].map(types[index].trimmed) }
      // One field stays, because drivers read an empty value as null.
      while userType != nil, parts.count > 1, parts[parts.count - 1] == nil { parts.removeLast() }
      return Values.tuple(parts)
    }
  }
}
