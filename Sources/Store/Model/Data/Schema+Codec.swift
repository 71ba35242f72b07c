// The schema section of the cluster metadata's base record: keyspaces by name, each with its tables by name.

import Base

extension Schema {
  static let maxKeyspaces = 10_000
  static let maxTables = 100_000
  static let maxColumns = 32_768
  static let maxOptions = 1_000

  func encode(to writer: inout ByteWriter) {
    writer.dictionary(keyspaces) { writer, keyspace in
      keyspace.replication.encode(to: &writer)
      writer.flag(keyspace.durableWrites)
      writer.list(keyspace.tables.sorted { $0.key < $1.key }) { $0.append($1.value.encoded) }
    }
  }

  /// - Parameters:
  ///   - version: the base record's.
  ///   - known: its unchanged tables are reused rather than decoded again.
  convenience init(
    from reader: inout ByteReader, version: UInt8, additions: SchemaAdditions, known: Schema
  ) throws(DecodeError) {
    var keyspaces: [String: Keyspace] = [:]
    for _ in 0..<(try reader.count(max: Self.maxKeyspaces)) {
      let name = try reader.lengthPrefixedString()
      let replication = try Replication(from: &reader)
      let isDurable = try reader.flag()
      var tables: [String: Table] = [:]
      for _ in 0..<(try reader.count(max: Self.maxTables)) {
        let table = try Table.decode(
          keyspace: name, version: version, additions: additions, known: known, from: &reader)
        tables[table.name] = table
      }
      keyspaces[name] = Keyspace(
        name: name, replication: replication, durableWrites: isDurable, tables: tables,
        types: additions.types[name] ?? [:])
    }
    self.init(keyspaces: keyspaces)
  }
}

extension Table {
  /// As it stands in a schema.
  static func encode(
    id: UUID, incarnation: UInt32, name: String, columns: [Column], options: TableOptions, nextColumnID: UInt16,
    droppedColumns: [DroppedColumn]
  ) -> [UInt8] {
    var writer = ByteWriter()
    writer.uuid(id)
    writer.uint32(incarnation)
    writer.lengthPrefixed(name)
    writer.uint16(nextColumnID)
    columns.encode(to: &writer)
    options.encode(to: &writer)
    droppedColumns.map(\.column).encode(to: &writer)
    for column in droppedColumns { writer.int64(column.timestampMicroseconds) }
    return writer.take()
  }

  static func decode(
    keyspace: String, version: UInt8, additions: SchemaAdditions, known: Schema, from reader: inout ByteReader
  ) throws(DecodeError) -> Table {
    var ahead = reader
    let id = try ahead.uuid()
    let attachments = additions.attachments[id] ?? TableAttachments()
    if version >= 3, let table = known.tablesByID[id], table.keyspace == keyspace, table.attachments == attachments,
      reader.passes(table.encoded)
    {
      return table
    }
    reader = ahead
    let incarnation = try reader.uint32()
    let name = try reader.lengthPrefixedString()
    let nextColumnID = try reader.uint16()
    let columns = try [Column](from: &reader)
    let options = try TableOptions(from: &reader)
    var dropped: [DroppedColumn] = []
    for column in version >= 3 ? try [Column](from: &reader) : [] {
      guard column.id < nextColumnID else { throw .badValue("id of a dropped column") }
      dropped.append(DroppedColumn(column, timestampMicroseconds: 0))
    }
    for index in dropped.indices { dropped[index].timestampMicroseconds = try reader.int64() }
    return Table(
      id: id, incarnation: incarnation, keyspace: keyspace, name: name, columns: columns, options: options,
      nextColumnID: nextColumnID, droppedColumns: dropped, attachments: attachments)
  }
}
