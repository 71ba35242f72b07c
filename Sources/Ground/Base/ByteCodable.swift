// What stands on a wire or a disk in a form of its own.

/// A value that writes itself into bytes and is read back from them.
public protocol ByteCodable {
  func encode(to writer: inout ByteWriter)
  /// Reads what `encode` wrote. The bytes may come from anybody: it throws, it never traps.
  init(from reader: inout ByteReader) throws(DecodeError)
}

extension ByteCodable {
  public var encoded: [UInt8] {
    var writer = ByteWriter(reserving: 256)
    encode(to: &writer)
    return writer.take()
  }
}

/// That it was done; there is nothing more to say.
public struct Acknowledgement: ByteCodable, Hashable, Sendable {
  public init() {}
  public func encode(to writer: inout ByteWriter) {}
  public init(from reader: inout ByteReader) throws(DecodeError) {}
}

extension Bool: ByteCodable {
  public func encode(to writer: inout ByteWriter) { writer.flag(self) }
  public init(from reader: inout ByteReader) throws(DecodeError) { self = try reader.flag() }
}

extension UInt8: ByteCodable {
  public func encode(to writer: inout ByteWriter) { writer.uint8(self) }
  public init(from reader: inout ByteReader) throws(DecodeError) { self = try reader.uint8() }
}

extension UInt16: ByteCodable {
  public func encode(to writer: inout ByteWriter) { writer.uint16(self) }
  public init(from reader: inout ByteReader) throws(DecodeError) { self = try reader.uint16() }
}

extension UInt32: ByteCodable {
  public func encode(to writer: inout ByteWriter) { writer.uint32(self) }
  public init(from reader: inout ByteReader) throws(DecodeError) { self = try reader.uint32() }
}

extension UInt64: ByteCodable {
  public func encode(to writer: inout ByteWriter) { writer.uint64(self) }
  public init(from reader: inout ByteReader) throws(DecodeError) { self = try reader.uint64() }
}

extension Int32: ByteCodable {
  public func encode(to writer: inout ByteWriter) { writer.int32(self) }
  public init(from reader: inout ByteReader) throws(DecodeError) { self = try reader.int32() }
}

extension Int64: ByteCodable {
  public func encode(to writer: inout ByteWriter) { writer.int64(self) }
  public init(from reader: inout ByteReader) throws(DecodeError) { self = try reader.int64() }
}

extension String: ByteCodable {
  public func encode(to writer: inout ByteWriter) { writer.lengthPrefixed(self) }
  public init(from reader: inout ByteReader) throws(DecodeError) { self = try reader.lengthPrefixedString() }
}

extension UUID: ByteCodable {
  public func encode(to writer: inout ByteWriter) { writer.uuid(self) }
  public init(from reader: inout ByteReader) throws(DecodeError) { self = try reader.uuid() }
}

extension ByteWriter {
  /// Their count, then each.
  public mutating func list<Item>(_ items: [Item], _ write: (inout ByteWriter, Item) -> Void) {
    count(items.count)
    for item in items { write(&self, item) }
  }

  @inlinable
  public mutating func list(_ items: [some ByteCodable]) {
    count(items.count)
    for item in items { item.encode(to: &self) }
  }

  /// Its count, then each key and value in the keys' order, so that equal dictionaries are equal bytes.
  public mutating func dictionary<Value>(
    _ items: [some ByteCodable & Comparable: Value], _ write: (inout ByteWriter, Value) -> Void
  ) {
    list(items.sorted { $0.key < $1.key }) { writer, item in
      item.key.encode(to: &writer)
      write(&writer, item.value)
    }
  }

  public mutating func dictionary(_ items: [some ByteCodable & Comparable: some ByteCodable]) {
    dictionary(items) { $1.encode(to: &$0) }
  }

  /// Whether there is one, then the value.
  @inlinable
  public mutating func optional(_ value: (some ByteCodable)?) {
    flag(value != nil)
    value?.encode(to: &self)
  }

  public mutating func real(_ value: Double) { uint64(value.bitPattern) }
}

extension ByteReader {
  /// What `ByteWriter.list` wrote, of items that take a byte at least.
  @inlinable @_lifetime(self: copy self)
  public mutating func list<Item>(
    max: Int? = nil, _ read: (inout ByteReader) throws(DecodeError) -> Item
  ) throws(DecodeError) -> [Item] {
    var items: [Item] = []
    for _ in 0..<(try count(max: max ?? remaining)) { items.append(try read(&self)) }
    return items
  }

  @inlinable @_lifetime(self: copy self)
  public mutating func list<Item: ByteCodable>(max: Int? = nil) throws(DecodeError) -> [Item] {
    try list(max: max, Item.init(from:))
  }

  /// What `ByteWriter.dictionary` wrote. If a key comes twice, its last value counts.
  @_lifetime(self: copy self)
  public mutating func dictionary<Key: ByteCodable, Value>(
    max: Int? = nil, _ read: (inout ByteReader) throws(DecodeError) -> Value
  ) throws(DecodeError) -> [Key: Value] {
    var items: [Key: Value] = [:]
    for _ in 0..<(try count(max: max ?? remaining)) {
      let key = try Key(from: &self)
      items[key] = try read(&self)
    }
    return items
  }

  @_lifetime(self: copy self)
  public mutating func dictionary<Key: ByteCodable, Value: ByteCodable>(
    max: Int? = nil
  ) throws(DecodeError) -> [Key: Value] {
    try dictionary(max: max, Value.init(from:))
  }

  @inlinable @_lifetime(self: copy self)
  public mutating func optional<Value: ByteCodable>() throws(DecodeError) -> Value? {
    try flag() ? try Value(from: &self) : nil
  }

  /// A case of an enumeration, by its raw value.
  /// - Parameter name: what an error calls it.
  @inlinable @_lifetime(self: copy self)
  public mutating func enumeration<Value: RawRepresentable>(_ name: StaticString) throws(DecodeError) -> Value
  where Value.RawValue: ByteCodable {
    guard let value = Value(rawValue: try Value.RawValue(from: &self)) else { throw .badValue(name) }
    return value
  }

  /// A count that is small enough for sums of such not to overflow.
  @_lifetime(self: copy self)
  public mutating func number() throws(DecodeError) -> Int { try count(max: 1 << 48) }

  @_lifetime(self: copy self)
  public mutating func real(_ range: ClosedRange<Double>) throws(DecodeError) -> Double {
    let value = Double(bitPattern: try uint64())
    guard range.contains(value) else { throw .badValue("real number") }
    return value
  }
}

extension ByteWriter {
  /// A time in seconds since 1970.
  public mutating func seconds(_ value: Int64) { varint(UInt64(max(0, value))) }
}

extension ByteReader {
  /// A time in seconds since 1970, small enough that sums of such times do not overflow.
  public mutating func seconds() throws(DecodeError) -> Int64 { Int64(try count(max: 1 << 48)) }
}
