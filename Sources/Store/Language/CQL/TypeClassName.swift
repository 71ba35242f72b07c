// Reads Cassandra's class names for its built-in types, such as 'org.apache.cassandra.db.marshal.ListType(UTF8Type)'.

struct TypeClassName {
  private static let package = "org.apache.cassandra.db.marshal."
  private static let maxDepth = 32
  private static let natives = [
    "AsciiType": "ascii", "BooleanType": "boolean", "ByteType": "tinyint", "BytesType": "blob",
    "CounterColumnType": "counter", "DateType": "timestamp", "DecimalType": "decimal", "DoubleType": "double",
    "DurationType": "duration", "FloatType": "float", "InetAddressType": "inet", "Int32Type": "int",
    "IntegerType": "varint", "LongType": "bigint", "ShortType": "smallint", "SimpleDateType": "date",
    "TimeType": "time", "TimeUUIDType": "timeuuid", "TimestampType": "timestamp", "UTF8Type": "text",
    "UUIDType": "uuid",
  ]

  private var rest: Substring

  /// Nil for any other class.
  static func type(_ text: String) -> TypeName? {
    var reader = TypeClassName(rest: text[...])
    let type = reader.type(depth: 0)
    return reader.rest.allSatisfy(\.isWhitespace) ? type : nil
  }

  private mutating func type(depth: Int) -> TypeName? {
    let name = String(word().trimmingPrefix(Self.package))
    if let native = Self.natives[name] { return .native(native) }
    guard depth < Self.maxDepth, take("("), let first = type(depth: depth + 1) else { return nil }
    if name == "VectorType" {
      guard take(","), let dimension = Int32(word()), take(")") else { return nil }
      return .vector(first, dimension: Int(dimension))
    }
    var parts = [first]
    while take(",") {
      guard let next = type(depth: depth + 1) else { return nil }
      parts.append(next)
    }
    guard take(")") else { return nil }
    switch (name, parts.count) {
    case ("ListType", 1): return .list(first)
    case ("SetType", 1): return .set(first)
    case ("FrozenType", 1): return .frozen(first)
    case ("MapType", 2): return .map(first, parts[1])
    case ("TupleType", _): return .tuple(parts)
    default: return nil
    }
  }

  private mutating func word() -> Substring {
    let word = rest.drop(while: \.isWhitespace).prefix { $0.isLetter || $0.isNumber || $0 == "." }
    rest = rest[word.endIndex...]
    return word
  }

  private mutating func take(_ symbol: Character) -> Bool {
    rest = rest.drop(while: \.isWhitespace)
    guard rest.first == symbol else { return false }
    rest.removeFirst()
    return true
  }
}
