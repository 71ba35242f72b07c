// The schema as one record: what a node keeps on disk and sends to a node whose epoch is lower.
// Version 3: epoch, the shared secret, keyspaces by name, each with its tables by name, then the hosts that hold the
// rows. Version 4, where somebody has joined them or is about to: the same with who did. Version 2 had no hosts and no
// dropped columns, version 1 no secret either. Version 5, where a metadata log was lost: the same with the one that
// goes on. Where there are roles, they stand before all that, behind a 6. From feature level 3 on the level comes
// first, behind a 7.

import Base

extension Schema {
  static let formatVersion: UInt8 = 5
  private static let rolesMark: UInt8 = 6
  private static let levelMark: UInt8 = 7
  static let maxKeyspaces = 10_000
  static let maxTables = 100_000
  static let maxColumns = 32_768
  static let maxOptions = 1_000

  public func encode(to writer: inout ByteWriter) {
    if level > .initial {
      writer.uint8(Self.levelMark)
      writer.uint8(level.number)
    }
    if !roles.isEmpty {
      writer.uint8(Self.rolesMark)
      roles.encode(to: &writer)
    }
    // Nodes of before read it as long as nobody joins.
    let version: UInt8 = dataHosts.log != nil ? Self.formatVersion : dataHosts == DataHosts(dataHosts.ids) ? 3 : 4
    writer.uint8(version)
    writer.uint32(epoch)
    writer.lengthPrefixed(secret)
    writer.count(keyspaces.count)
    for (_, keyspace) in keyspaces.sorted(by: { $0.key < $1.key }) {
      writer.lengthPrefixed(keyspace.name)
      keyspace.replication.encode(to: &writer)
      writer.flag(keyspace.durableWrites)
      writer.count(keyspace.tables.count)
      for (_, table) in keyspace.tables.sorted(by: { $0.key < $1.key }) { writer.append(table.encoded) }
    }
    dataHosts.encode(to: &writer, version: version)
  }

  public convenience init(from reader: inout ByteReader) throws(DecodeError) {
    try self.init(from: &reader, known: .empty)
  }

  /// - Parameter known: another one, as far as it is the same; its tables are taken over rather than read again.
  private convenience init(from reader: inout ByteReader, known: Schema) throws(DecodeError) {
    var version = try reader.uint8()
    var level = FeatureLevel.initial
    if version == Self.levelMark {
      level = try FeatureLevel(from: &reader)
      version = try reader.uint8()
    }
    var roles: [String: Role] = [:]
    if version == Self.rolesMark {
      roles = try [String: Role](from: &reader)
      version = try reader.uint8()
    }
    guard (1...Self.formatVersion).contains(version) else { throw .badValue("schema version") }
    let epoch = try reader.uint32()
    let secret = version >= 2 ? try reader.lengthPrefixed(max: Self.maxSecretBytes) : []
    var keyspaces: [String: Keyspace] = [:]
    for _ in 0..<(try reader.count(max: Self.maxKeyspaces)) {
      let name = try reader.lengthPrefixedString()
      let replication = try Replication(from: &reader)
      let isDurable = try reader.flag()
      var tables: [String: Table] = [:]
      for _ in 0..<(try reader.count(max: Self.maxTables)) {
        let table = try Table.decode(keyspace: name, version: version, known: known, from: &reader)
        tables[table.name] = table
      }
      keyspaces[name] = Keyspace(name: name, replication: replication, durableWrites: isDurable, tables: tables)
    }
    let hosts = version >= 3 ? try DataHosts(from: &reader, version: version) : DataHosts()
    self.init(epoch: epoch, keyspaces: keyspaces, secret: secret, dataHosts: hosts, roles: roles, level: level)
  }
}

extension FeatureLevel {
  /// Only a level above the initial one is ever written, and only one that this release supports can be followed.
  init(from reader: inout ByteReader) throws(DecodeError) {
    self.init(try reader.uint8())
    guard self > .initial, self <= .newest else { throw .badValue("feature level") }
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
    keyspace: String, version: UInt8, known: Schema, from reader: inout ByteReader
  ) throws(DecodeError) -> Table {
    var ahead = reader
    let id = try ahead.uuid()
    if version >= 3, let table = known.tablesByID[id], table.keyspace == keyspace, reader.passes(table.encoded) {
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
      nextColumnID: nextColumnID, droppedColumns: dropped)
  }
}

extension Schema {
  public var encoded: [UInt8] {
    var writer = ByteWriter()
    encode(to: &writer)
    return writer.take()
  }

  /// - Parameter known: the schema of before: what it has alike costs hardly anything.
  public convenience init(encoded bytes: [UInt8], known: Schema = .empty) throws(DecodeError) {
    var reader = unsafe ByteReader(bytes.span.bytes)
    try self.init(from: &reader, known: known)
    try reader.expectEnd()
  }
}

/// A schema on its way: who gets it reads it beside the one that it has.
public struct EncodedSchema: ByteCodable {
  public let bytes: [UInt8]

  public init(_ schema: Schema) { bytes = schema.encoded }

  public func encode(to writer: inout ByteWriter) { writer.append(bytes) }

  public init(from reader: inout ByteReader) throws(DecodeError) { bytes = try reader.bytes(reader.remaining) }
}
