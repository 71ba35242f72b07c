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
    writer.dictionary(attachments) { writer, attached in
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
    attachments = try reader.dictionary(max: Schema.maxTables) { (reader: inout ByteReader) throws(DecodeError) in
      var attached = TableAttachments()
      attached.indexes = try reader.list(max: TableAttachments.maxIndexes, Index.init(from:))
      attached.views = try reader.list(max: TableAttachments.maxIndexes, View.init(from:))
      attached.masks = try [String: ColumnMask](from: &reader)
      return attached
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
    writer.dictionary(options)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    name = try reader.lengthPrefixedString()
    id = try reader.uint32()
    kind = try reader.enumeration("index")
    target = try reader.enumeration("index")
    column = try reader.lengthPrefixedString()
    options = try reader.dictionary(max: Schema.maxOptions)
  }
}

extension View {
  func encode(to writer: inout ByteWriter) {
    writer.lengthPrefixed(name)
    writer.uuid(id)
    writer.uint32(indexID)
    writer.list(partitionKey)
    writer.list(clustering) { writer, part in
      writer.lengthPrefixed(part.column)
      writer.flag(part.isDescending)
    }
    writer.list(selected ?? [])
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
    partitionKey = try reader.list(max: most)
    for _ in 0..<(try reader.count(max: most)) {
      clustering.append(Clustering(column: try reader.lengthPrefixedString(), isDescending: try reader.flag()))
    }
    let names: [String] = try reader.list(max: most)
    selected = names.isEmpty ? nil : names
    for _ in 0..<(try reader.count(max: most)) {
      restrictions.append(
        Restriction(column: try reader.lengthPrefixedString(), text: try reader.lengthPrefixedString()))
    }
    options = try TableOptions(from: &reader)
  }
}

extension [String: ColumnMask] {
  private static let maxArguments = 8

  func encode(to writer: inout ByteWriter) {
    writer.dictionary(self) { writer, mask in
      writer.lengthPrefixed(mask.function)
      writer.list(mask.arguments) { writer, argument in
        writer.flag(argument != nil)
        if let argument { writer.lengthPrefixed(argument) }
      }
    }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    self = try reader.dictionary(max: Schema.maxColumns) { (reader: inout ByteReader) throws(DecodeError) in
      var mask = ColumnMask(function: try reader.lengthPrefixedString(), arguments: [])
      for _ in 0..<(try reader.count(max: Self.maxArguments)) {
        mask.arguments.append(try reader.flag() ? try reader.lengthPrefixed() : nil)
      }
      return mask
    }
  }
}
