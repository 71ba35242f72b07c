// What services read out of rows: the type that is asked for says what the column must hold.
//
//   let state: JobState = try row.required("state")
//   let title: String? = try row.optional("title")
//
// Who made the tables is not who wrote the service, so a column that is missing or of another type is a failure that
// names it, and nothing is guessed.

import Base
import Data

/// A type that a column's value can be read as.
public protocol RowValue {
  /// What a null column is where a value is required; nil: there must be one.
  static var null: Self? { get }
  /// nil where a column of this type does not hold such a value.
  /// - Parameters:
  ///   - bytes: the serialized value.
  ///   - type: not frozen.
  static func read(_ bytes: [UInt8], _ type: CQLType) -> Self?
}

extension RowValue {
  public static var null: Self? { nil }
}

extension ResultRow {
  /// The value of a column that must not be null.
  /// - Throws: `invalid` where the column is missing, null or holds something else.
  public func required<Value: RowValue>(_ name: String) throws(QueryFailure) -> Value {
    guard let value = try optional(name) ?? Value.null else { throw .invalid("column \(name) is null") }
    return value
  }

  /// The value of a column; nil where it is null.
  /// - Throws: `invalid` where the column is missing or holds something else.
  public func optional<Value: RowValue>(_ name: String) throws(QueryFailure) -> Value? {
    guard let index = columns.index(of: name) else { throw .invalid("the result has no column \(name)") }
    guard let bytes = value(at: index) else { return nil }
    let type = columns.columns[index].type
    guard let value = Value.read(bytes, type.unfrozen) else {
      // CQL lets any type be empty (`blobAsInt(0x)`), and drivers read that as null.
      if bytes.isEmpty, type != .text, type != .blob { return nil }
      throw .invalid("column \(name) of type \(type) cannot be read as \(Value.self)")
    }
    return value
  }
}

/// An enum whose raw values stand in a column.
extension RowValue where Self: RawRepresentable, RawValue: RowValue {
  public static func read(_ bytes: [UInt8], _ type: CQLType) -> Self? {
    RawValue.read(bytes, type).flatMap(Self.init(rawValue:))
  }
}

extension String: RowValue {
  public static func read(_ bytes: [UInt8], _ type: CQLType) -> String? {
    type == .text || type == .ascii ? Values.text(bytes) : nil
  }
}

extension UUID: RowValue {
  public static func read(_ bytes: [UInt8], _ type: CQLType) -> UUID? {
    type == .uuid || type == .timeuuid ? UUID(bytes: bytes) : nil
  }
}

/// Any of CQL's whole numbers; a timestamp's milliseconds since 1970.
extension Int64: RowValue {
  public static func read(_ bytes: [UInt8], _ type: CQLType) -> Int64? {
    switch type {
    case .bigint, .counter, .int, .smallint, .tinyint, .timestamp, .time, .varint: Values.integer(bytes)
    case .date: Values.date(bytes).map(Int64.init)
    default: nil
    }
  }
}

extension Int: RowValue {
  public static func read(_ bytes: [UInt8], _ type: CQLType) -> Int? {
    Int64.read(bytes, type).flatMap(Int.init(exactly:))
  }
}

extension Bool: RowValue {
  public static func read(_ bytes: [UInt8], _ type: CQLType) -> Bool? {
    type == .boolean ? Values.boolean(bytes) : nil
  }
}

extension Double: RowValue {
  public static func read(_ bytes: [UInt8], _ type: CQLType) -> Double? {
    switch type {
    case .double: Values.double(bytes)
    case .float: Values.float(bytes).map(Double.init)
    default: nil
    }
  }
}

/// Bytes of a blob; an array would be a list.
public struct Blob: RowValue {
  public var bytes: [UInt8]

  public static func read(_ bytes: [UInt8], _ type: CQLType) -> Blob? { type == .blob ? Blob(bytes: bytes) : nil }
}

/// A list or a set in its order; empty where the column is null, as CQL has no empty collections.
extension Array: RowValue where Element: RowValue {
  public static var null: Self? { [] }

  public static func read(_ bytes: [UInt8], _ type: CQLType) -> Self? {
    switch type {
    case .list(let element), .set(let element):
      guard let parts = try? type.collectionElements(of: bytes) else { return nil }
      let values = parts.compactMap { Element.read($0, element.unfrozen) }
      return values.count == parts.count ? values : nil
    default: return nil
    }
  }
}

extension Dictionary: RowValue where Key: RowValue, Value: RowValue {
  public static var null: Self? { [:] }

  public static func read(_ bytes: [UInt8], _ type: CQLType) -> Self? {
    guard case .map(let key, let value) = type, let parts = try? type.collectionElements(of: bytes) else { return nil }
    var map: Self = [:]
    for index in stride(from: 0, to: parts.count - 1, by: 2) {
      guard let name = Key.read(parts[index], key.unfrozen), let item = Value.read(parts[index + 1], value.unfrozen)
      else { return nil }
      map[name] = item
    }
    return map
  }
}
