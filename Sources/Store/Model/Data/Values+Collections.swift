// How collections and tuples are serialized (native_protocol_v4.spec, sections 6.16 to 6.21): a count
// of elements as int, then each element as int length and bytes; a map's keys and values alternate; a
// tuple has no count and may leave out its last parts, a negative length is null.

import Base

/// Where an element of a collection is. The key and the value of a list's or a set's element are the same.
public struct ElementSpan {
  public var key: Range<Int>
  public var value: Range<Int>
}

extension CQLType {
  /// The key's, element's or value's type of a collection, frozen or not: element for a list or set,
  /// value for a map; nil for another type.
  public var elementType: CQLType? {
    switch unfrozen {
    case .list(let element), .set(let element), .map(_, let element): element
    default: nil
    }
  }

  /// A map's key type, a set's element type.
  public var keyType: CQLType? {
    switch unfrozen {
    case .set(let key), .map(let key, _): key
    default: nil
    }
  }

  public var isMap: Bool { if case .map = unfrozen { true } else { false } }

  public var collectionWord: String {
    switch unfrozen {
    case .list: "list"
    case .set: "set"
    default: "map"
    }
  }

  /// The elements of a serialized list, set or map, in their order.
  public func elementSpans(of bytes: ArraySlice<UInt8>) throws(ValueError) -> [ElementSpan] {
    var offset = bytes.startIndex
    func take(_ count: Int) throws(ValueError) -> Range<Int> {
      guard count >= 0 else { throw ValueError("Null value read when not allowed") }
      guard count <= bytes.endIndex - offset else { throw ValueError("Not enough bytes to read a \(collectionWord)") }
      offset += count
      return (offset - count)..<offset
    }
    func length() throws(ValueError) -> Int { Int(try take(4).reduce(Int32(0)) { $0 << 8 | Int32(bytes[$1]) }) }
    let count = try length()
    guard count >= 0 else { throw ValueError("The data cannot be deserialized as a \(collectionWord)") }
    let isMap = isMap
    var elements: [ElementSpan] = []
    // Each element takes at least its length, so a wrong count reserves little memory.
    elements.reserveCapacity(min(count, bytes.count / 4))
    for _ in 0..<count {
      let key = try take(try length())
      elements.append(ElementSpan(key: key, value: isMap ? try take(try length()) : key))
    }
    guard offset == bytes.endIndex else {
      throw ValueError("Unexpected extraneous bytes after \(collectionWord) value")
    }
    return elements
  }

  /// Copies of the parts of a serialized list, set or map; a map's keys and values alternate.
  public func collectionElements(of bytes: [UInt8]) throws(ValueError) -> [[UInt8]] {
    let elements = try elementSpans(of: bytes[...])
    return (isMap ? elements.flatMap { [$0.key, $0.value] } : elements.map(\.key)).map { Array(bytes[$0]) }
  }

  /// A tuple's parts or a user-defined type's fields, as many as its type has; those left out are null.
  public func tupleParts(of bytes: [UInt8]) throws(ValueError) -> [[UInt8]?] {
    let count: Int
    switch unfrozen {
    case .tuple(let types): count = types.count
    case .user(let type): count = type.fields.count
    default: preconditionFailure("\(self) is no tuple")
    }
    var parts: [[UInt8]?] = []
    var rest = bytes[...]
    for index in 0..<count { parts.append(try Self.tuplePart(index, of: &rest).map(Array.init)) }
    // Another node may already know of a new field.
    if userType == nil { try Self.expectEnd(rest) }
    return parts
  }

  /// Whether a serialized collection has this element; of a map, this value.
  public func collection(_ bytes: ArraySlice<UInt8>, contains wanted: [UInt8]) -> Bool {
    guard let type = elementType, let elements = try? elementSpans(of: bytes) else { return false }
    return elements.contains { type.compare(bytes[$0.value], wanted[...]) == 0 }
  }

  /// The value that a serialized map has for a key; of a set, the element itself.
  public func element(of bytes: ArraySlice<UInt8>, key wanted: [UInt8]) -> [UInt8]? {
    guard let type = keyType, let elements = try? elementSpans(of: bytes) else { return nil }
    return elements.first { type.compare(bytes[$0.key], wanted[...]) == 0 }.map { Array(bytes[$0.value]) }
  }

  /// Takes the next part; nil where it is null or left out.
  static func tuplePart(_ index: Int, of rest: inout ArraySlice<UInt8>) throws(ValueError) -> ArraySlice<UInt8>? {
    guard !rest.isEmpty else { return nil }
    guard rest.count >= 4, let length = Values.integer(rest.prefix(4)).map(Int.init) else {
      throw ValueError("Not enough bytes to read size of \(index)th component")
    }
    rest.removeFirst(4)
    guard length >= 0 else { return nil }
    guard length <= rest.count else { throw ValueError("Not enough bytes to read \(index)th component") }
    defer { rest.removeFirst(length) }
    return rest.prefix(length)
  }

  static func expectEnd(_ rest: ArraySlice<UInt8>) throws(ValueError) {
    guard rest.isEmpty else { throw ValueError("Invalid remaining data after end of tuple value") }
  }
}

extension Values {
  /// A list or set of these elements, as they stand.
  public static func collection(_ elements: [[UInt8]]) -> [UInt8] {
    collection(count: elements.count, parts: elements)
  }

  /// A list of which some elements are null: only what times to live look like, no value that may be stored.
  public static func listWithNulls(_ elements: [[UInt8]?]) -> [UInt8] {
    int(Int32(clamping: elements.count)) + tuple(elements)
  }

  /// A map of keys and values in turn.
  public static func map(alternating parts: [[UInt8]]) -> [UInt8] {
    precondition(parts.count.isMultiple(of: 2), "a map of \(parts.count) parts")
    return collection(count: parts.count / 2, parts: parts)
  }

  private static func collection(count: Int, parts: [[UInt8]]) -> [UInt8] {
    var writer = ByteWriter(reserving: 4 + parts.reduce(0) { $0 + 4 + $1.count })
    writer.int32(Int32(clamping: count))
    for part in parts { writer.value(part) }
    return writer.bytes
  }

  public static func tuple(_ parts: [[UInt8]?]) -> [UInt8] {
    var writer = ByteWriter()
    for part in parts { writer.value(part) }
    return writer.bytes
  }
}

extension CQLType {
  /// Values of this type in its order, each once.
  public func sortedDistinct(_ values: [[UInt8]]) -> [[UInt8]] {
    var sorted: [[UInt8]] = []
    for value in values.sorted(by: { compare($0, $1) < 0 }) where sorted.last != value { sorted.append(value) }
    return sorted
  }

  /// A set's elements in its order, each once; of those that compare equal (1.0 and 1.00) the first stays.
  public func sortedSet(_ elements: [[UInt8]]) -> [[UInt8]] {
    guard let key = keyType else { preconditionFailure("\(self) is no set") }
    return key.ordered(elements, by: { $0[...] }, merge: { _, _ in })
  }

  /// A map's entries in the order of its keys, keys and values in turn; of equal keys the last stays.
  public func sortedMap(_ entries: [(key: [UInt8], value: [UInt8])]) -> [[UInt8]] {
    guard let key = keyType else { preconditionFailure("\(self) is no map") }
    return key.ordered(entries, by: { $0.key[...] }, merge: { $0.value = $1.value }).flatMap { [$0.key, $0.value] }
  }

  /// Items in the order of their keys of this type. A later item with an equal key is merged into the first.
  private func ordered<Item>(
    _ items: [Item], by key: (Item) -> ArraySlice<UInt8>, merge: (inout Item, Item) -> Void
  ) -> [Item] {
    var sorted: [Item] = []
    for item in items.sorted(by: { compare(key($0), key($1)) < 0 }) {
      let isRepeated = sorted.last.map { compare(key($0), key(item)) == 0 } ?? false
      if isRepeated { merge(&sorted[sorted.count - 1], item) } else { sorted.append(item) }
    }
    return sorted
  }

  /// Whether keys of this type are in order, each once.
  func ascends(_ elements: [ElementSpan], in bytes: ArraySlice<UInt8>) -> Bool {
    elements.indices.dropFirst().allSatisfy { compare(bytes[elements[$0 - 1].key], bytes[elements[$0].key]) < 0 }
  }

  /// Serializes a multi-cell column from its live cells, which are in a row's order.
  /// - Returns: false if there is none, since an empty collection is null.
  public func writeCollection(
    of cells: ArraySlice<CellSpan>, in bytes: [UInt8], nowInSeconds: Int64, to writer: inout ByteWriter
  ) -> Bool {
    var elements: [ElementSpan] = []
    elements.reserveCapacity(cells.count)
    for cell in cells where cell.isLive(nowInSeconds: nowInSeconds) {
      if let path = cell.path, let value = cell.value { elements.append(ElementSpan(key: path, value: value)) }
    }
    guard !elements.isEmpty else { return false }
    if let userType {
      writer.append(userType.value(of: elements, in: bytes))
      return true
    }
    let keyType = keyType
    // Cells are ordered by their paths' bytes, which is the order of a list and of text.
    if let keyType, !keyType.isBytewise, !keyType.ascends(elements, in: bytes[...]) {
      elements = keyType.ordered(elements, by: { bytes[$0.key] }, merge: { $0.value = $1.value })
    }
    let hasValues = keyType == nil || isMap
    writer.reserve(elements.reduce(4) { $0 + 8 + $1.key.count + $1.value.count })
    writer.int32(Int32(clamping: elements.count))
    for element in elements {
      if keyType != nil { writer.value(bytes, element.key) }
      if hasValues { writer.value(bytes, element.value) }
    }
    return true
  }
}

extension Values {
  /// The parts of a collection that may have null ones, as a selection of TTLs has.
  public static func elements(_ bytes: [UInt8], perElement: Int = 1) throws(DecodeError) -> [[UInt8]?] {
    try bytes.withReader { (reader: inout ByteReader) throws(DecodeError) -> [[UInt8]?] in
      let count = Int(try reader.int32())
      guard count >= 0, count <= reader.remaining / 4 else { throw .badLength(count) }
      var parts: [[UInt8]?] = []
      for _ in 0..<(count * perElement) {
        let length = Int(try reader.int32())
        parts.append(length < 0 ? nil : try reader.bytes(length))
      }
      return parts
    }
  }
}
