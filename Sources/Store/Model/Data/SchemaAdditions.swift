// The section of the cluster metadata for what the base record's schema has no place for: user-defined types, and the
// tables' attachments. In memory these are part of `Schema`.

import Base

struct SchemaAdditions: TaggedSection {
  static let tag: UInt8 = 8

  /// By keyspace and name.
  private(set) var types: [String: [String: UserType]] = [:]
  /// By table ID.
  private(set) var attachments: [UUID: TableAttachments] = [:]

  init() {}

  init(of schema: Schema) {
    for keyspace in schema.keyspaces.values where !keyspace.types.isEmpty { types[keyspace.name] = keyspace.types }
    for (id, table) in schema.tablesByID where !table.attachments.isEmpty { attachments[id] = table.attachments }
  }

  var isEmpty: Bool { types.isEmpty && attachments.isEmpty }

  func encode(to writer: inout ByteWriter) {
    let sorted = types.values.flatMap(\.values).sorted { ($0.keyspace, $0.name) < ($1.keyspace, $1.name) }
    writer.list(sorted) { $1.encode(to: &$0) }
    writer.count(attachments.count)
    for (id, attached) in attachments.sorted(by: { $0.key < $1.key }) {
      writer.uuid(id)
      writer.list(attached.indexes) { $1.encode(to: &$0) }
      writer.list(attached.views) { $1.encode(to: &$0) }
      attached.masks.encode(to: &writer)
    }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    for _ in 0..<(try reader.count(max: .max)) {
      let type = try UserType(from: &reader)
      types[type.keyspace, default: [:]][type.name] = type
    }
    for _ in 0..<(try reader.count(max: Schema.maxTables)) {
      let id = try reader.uuid()
      var attached = TableAttachments()
      let most = TableAttachments.maxIndexes
      for _ in 0..<(try reader.count(max: most)) { attached.indexes.append(try Index(from: &reader)) }
      for _ in 0..<(try reader.count(max: most)) { attached.views.append(try View(from: &reader)) }
      attached.masks = try [String: ColumnMask](from: &reader)
      attachments[id] = attached
    }
  }
}

extension Index {
  func encode(to writer: inout ByteWriter) {
    writer.lengthPrefixed(name)
    writer.uint32(id)
    writer.uint8(kind.rawValue)
    writer.uint8(target.rawValue)
    writer.lengthPrefixed(column)
    options.encode(to: &writer)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    name = try reader.lengthPrefixedString()
    id = try reader.uint32()
    guard let kind = Kind(rawValue: try reader.uint8()), let target = Target(rawValue: try reader.uint8()) else {
      throw .badValue("index")
    }
    self.kind = kind
    self.target = target
    column = try reader.lengthPrefixedString()
    options = try [String: String](from: &reader)
  }
}

extension View {
  func encode(to writer: inout ByteWriter) {
    writer.lengthPrefixed(name)
    writer.uuid(id)
    writer.uint32(indexID)
    writer.list(partitionKey) { $0.lengthPrefixed($1) }
    writer.list(clustering) { writer, part in
      writer.lengthPrefixed(part.column)
      writer.flag(part.isDescending)
    }
    writer.list(selected ?? []) { $0.lengthPrefixed($1) }
    writer.list(restrictions) { writer, restriction in
      writer.lengthPrefixed(restriction.column)
      writer.lengthPrefixed(restriction.text)
    }
    options.encode(to: &writer)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    name = try reader.lengthPrefixedString()
    id = try reader.uuid()
    indexID = try reader.uint32()
    let most = Schema.maxColumns
    for _ in 0..<(try reader.count(max: most)) { partitionKey.append(try reader.lengthPrefixedString()) }
    for _ in 0..<(try reader.count(max: most)) {
      clustering.append(Clustering(column: try reader.lengthPrefixedString(), isDescending: try reader.flag()))
    }
    var names: [String] = []
    for _ in 0..<(try reader.count(max: most)) { names.append(try reader.lengthPrefixedString()) }
    selected = names.isEmpty ? nil : names
    for _ in 0..<(try reader.count(max: most)) {
      let column = try reader.lengthPrefixedString()
      restrictions.append(Restriction(column: column, text: try reader.lengthPrefixedString()))
    }
    options = try TableOptions(from: &reader)
  }
}

extension [String: ColumnMask] {
  private static let maxArguments = 8

  func encode(to writer: inout ByteWriter) {
    writer.count(count)
    for (column, mask) in sorted(by: { $0.key < $1.key }) {
      writer.lengthPrefixed(column)
      writer.lengthPrefixed(mask.function)
      writer.list(mask.arguments) { writer, argument in
        writer.flag(argument != nil)
        if let argument { writer.lengthPrefixed(argument) }
      }
    }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    self = [:]
    for _ in 0..<(try reader.count(max: Schema.maxColumns)) {
      let column = try reader.lengthPrefixedString()
      var mask = ColumnMask(function: try reader.lengthPrefixedString(), arguments: [])
      for _ in 0..<(try reader.count(max: Self.maxArguments)) {
        mask.arguments.append(try reader.flag() ? try reader.lengthPrefixed() : nil)
      }
      self[column] = mask
    }
  }
}
