// A change of the schema as bytes: what a log keeps and nodes send one another. In version 1 a dropped column had no
// timestamp. Version 3, where somebody who makes something is to have it, names him. Version 4 adds column masks.

import Base
import Ring

extension SchemaChange: ByteCodable {
  static let formatVersion: UInt8 = 4

  public func encode(to writer: inout ByteWriter) {
    // Nodes of before read it where nobody is named.
    let plainVersion: UInt8 = creator == nil ? 2 : 3
    writer.uint8(masks.isEmpty ? plainVersion : Self.formatVersion)
    writer.lengthPrefixed(keyspace)
    writer.lengthPrefixed(table)
    writer.flag(isConditional)
    writer.lengthPrefixed(newSecret)
    action.encode(to: &writer)
    if !masks.isEmpty {
      masks.encode(to: &writer)
      writer.flag(creator != nil)
    }
    creator?.encode(to: &writer)
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    let version = try reader.uint8()
    guard (1...Self.formatVersion).contains(version) else { throw .badValue("schema change version") }
    keyspace = try reader.lengthPrefixedString()
    table = try reader.lengthPrefixedString()
    isConditional = try reader.flag()
    newSecret = try reader.lengthPrefixed(max: ClusterSecret.maxBytes)
    action = try Action(from: &reader, version: version)
    if version >= 4 { masks = try [String: ColumnMask](from: &reader) }
    let hasCreator = version >= 4 ? try reader.flag() : version == 3
    creator = hasCreator ? try RoleGrant(from: &reader) : nil
  }
}

extension SchemaChange.Action {
  fileprivate func encode(to writer: inout ByteWriter) {
    switch self {
    case .createKeyspace(let replication, let durableWrites):
      writer.uint8(1)
      replication.encode(to: &writer)
      writer.flag(durableWrites)
    case .alterKeyspace(let replication, let durableWrites):
      writer.uint8(2)
      replication.encode(to: &writer)
      writer.optional(durableWrites)
    case .dropKeyspace: writer.uint8(3)
    case .createTable(let id, let columns, let options):
      writer.uint8(4)
      writer.uuid(id)
      columns.encode(to: &writer)
      options.encode(to: &writer)
    case .alterTable(let alteration):
      writer.uint8(5)
      alteration.encode(to: &writer)
    case .dropTable: writer.uint8(6)
    case .truncateTable: writer.uint8(7)
    case .hosts(let change):
      writer.uint8(8)
      change.encode(to: &writer)
    case .takeOver(let schema):
      writer.uint8(9)
      writer.lengthPrefixed(schema)
    case .role(let change):
      writer.uint8(10)
      change.encode(to: &writer)
    case .raiseLevel(let level):
      writer.uint8(11)
      writer.uint8(level.number)
    case .renameTable(let id, let name):
      writer.uint8(12)
      writer.uuid(id)
      writer.lengthPrefixed(name)
    case .createType(let fields):
      writer.uint8(13)
      writer.list(fields) { $1.encode(to: &$0) }
    case .addField(let field, let ifNotExists):
      writer.uint8(14)
      field.encode(to: &writer)
      writer.flag(ifNotExists)
    case .renameFields(let renames, let ifExists):
      writer.uint8(15)
      renames.encode(to: &writer)
      writer.flag(ifExists)
    case .dropType: writer.uint8(16)
    case .createIndex(let index):
      writer.uint8(17)
      index.encode(to: &writer)
    case .dropIndex(let name):
      writer.uint8(18)
      writer.lengthPrefixed(name)
    case .createView(let view):
      writer.uint8(19)
      view.encode(to: &writer)
    case .alterView(let name, let options):
      writer.uint8(20)
      writer.lengthPrefixed(name)
      options.encode(to: &writer)
    case .dropView(let name):
      writer.uint8(21)
      writer.lengthPrefixed(name)
    case .serviceLevel(let change):
      writer.uint8(22)
      change.encode(to: &writer)
    }
  }

  fileprivate init(from reader: inout ByteReader, version: UInt8) throws(DecodeError) {
    switch try reader.uint8() {
    case 1: self = .createKeyspace(try Replication(from: &reader), durableWrites: try reader.flag())
    case 2: self = .alterKeyspace(try ReplicationChange(from: &reader), durableWrites: try reader.optional())
    case 3: self = .dropKeyspace
    case 4:
      let id = try reader.uuid()
      self = .createTable(id: id, columns: try [Column](from: &reader), options: try TableOptions(from: &reader))
    case 5: self = .alterTable(try TableAlteration(from: &reader, version: version))
    case 6: self = .dropTable
    case 7: self = .truncateTable
    case 8: self = .hosts(try HostsChange(from: &reader))
    case 9: self = .takeOver(try reader.lengthPrefixed())
    case 10: self = .role(try RoleChange(from: &reader))
    case 11: self = .raiseLevel(try FeatureLevel(from: &reader))
    case 12: self = .renameTable(id: try reader.uuid(), to: try reader.lengthPrefixedString())
    case 13:
      let field = { (reader: inout ByteReader) throws(DecodeError) in try UserType.Field(from: &reader) }
      self = .createType(try reader.list(max: UserType.maxFields, field))
    case 14: self = .addField(try UserType.Field(from: &reader), ifNotExists: try reader.flag())
    case 15: self = .renameFields(try [TableAlteration.Rename](from: &reader), ifExists: try reader.flag())
    case 16: self = .dropType
    case 17: self = .createIndex(try Index(from: &reader))
    case 18: self = .dropIndex(try reader.lengthPrefixedString())
    case 19: self = .createView(try View(from: &reader))
    case 20: self = .alterView(try reader.lengthPrefixedString(), try TableOptionsChange(from: &reader))
    case 21: self = .dropView(try reader.lengthPrefixedString())
    case 22: self = .serviceLevel(try ServiceLevelChange(from: &reader))
    default: throw .badValue("schema change")
    }
  }
}

extension ReplicationChange {
  fileprivate func encode(to writer: inout ByteWriter) {
    switch self {
    case .unchanged: writer.uint8(0)
    case .simple(let factor):
      writer.uint8(1)
      writer.count(factor)
    case .networkTopology(let factors, let common, let datacenters):
      writer.uint8(2)
      writer.dictionary(factors) { $0.count($1) }
      writer.flag(common != nil)
      if let common { writer.count(common) }
      writer.list(datacenters.sorted())
    }
  }

  fileprivate init(from reader: inout ByteReader) throws(DecodeError) {
    switch try reader.uint8() {
    case 0: self = .unchanged
    case 1: self = .simple(factor: try reader.count(max: Placement.maxFactor))
    case 2:
      let factors = try reader.factors(max: Schema.maxOptions)
      let common = try reader.flag() ? try reader.count(max: Placement.maxFactor) : nil
      let datacenters = Set<String>(try reader.list(max: Schema.maxOptions))
      self = .networkTopology(factors: factors, common: common, datacenters: datacenters)
    default: throw .badValue("replication change")
    }
  }
}

extension TableAlteration {
  fileprivate func encode(to writer: inout ByteWriter) {
    switch self {
    case .addColumns(let columns, let ifNotExists):
      writer.uint8(1)
      writer.flag(ifNotExists)
      columns.encode(to: &writer)
    case .dropColumns(let names, let timestamp, let ifExists):
      writer.uint8(2)
      writer.flag(ifExists)
      writer.optional(timestamp)
      writer.list(names)
    case .renameColumns(let renames, let ifExists):
      writer.uint8(3)
      writer.flag(ifExists)
      renames.encode(to: &writer)
    case .setOptions(let options):
      writer.uint8(4)
      options.encode(to: &writer)
    case .setMask(let column, let ifExists):
      writer.uint8(5)
      writer.flag(ifExists)
      writer.lengthPrefixed(column)
    }
  }

  fileprivate init(from reader: inout ByteReader, version: UInt8) throws(DecodeError) {
    let kind = try reader.uint8()
    if kind == 4 {
      self = .setOptions(try TableOptionsChange(from: &reader))
      return
    }
    let isConditional = try reader.flag()
    switch kind {
    case 1: self = .addColumns(try [Column](from: &reader), ifNotExists: isConditional)
    case 2:
      let timestamp: Int64? = version >= 2 ? try reader.optional() : nil
      let names: [String] = try reader.list(max: Schema.maxColumns)
      self = .dropColumns(names, timestampMicroseconds: timestamp, ifExists: isConditional)
    case 3: self = .renameColumns(try [Rename](from: &reader), ifExists: isConditional)
    case 5: self = .setMask(column: try reader.lengthPrefixedString(), ifExists: isConditional)
    default: throw .badValue("table alteration")
    }
  }
}

extension [TableAlteration.Rename] {
  fileprivate func encode(to writer: inout ByteWriter) {
    writer.list(self) { writer, rename in
      writer.lengthPrefixed(rename.from)
      writer.lengthPrefixed(rename.to)
    }
  }

  fileprivate init(from reader: inout ByteReader) throws(DecodeError) {
    self = try reader.list(max: Schema.maxColumns) { (reader: inout ByteReader) throws(DecodeError) in
      TableAlteration.Rename(from: try reader.lengthPrefixedString(), to: try reader.lengthPrefixedString())
    }
  }
}

extension TableOptionsChange {
  fileprivate func encode(to writer: inout ByteWriter) {
    writer.optional(comment)
    writer.optional(defaultTimeToLiveSeconds)
    writer.optional(gcGraceSeconds)
    writer.dictionary(others)
  }

  fileprivate init(from reader: inout ByteReader) throws(DecodeError) {
    comment = try reader.optional()
    defaultTimeToLiveSeconds = try reader.optional()
    gcGraceSeconds = try reader.optional()
    others = try reader.dictionary(max: Schema.maxOptions)
  }
}

extension SchemaConflict {
  public func encode(to writer: inout ByteWriter) {
    writer.uint8(reason.rawValue)
    writer.lengthPrefixed(column)
    writer.lengthPrefixed(other)
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    reason = try reader.enumeration("schema conflict")
    column = try reader.lengthPrefixedString()
    other = try reader.lengthPrefixedString()
  }
}
