// What nodes ask one another about snapshots.

import Base
import Data
import Web

enum SnapshotCommand {
  case list
  case take(SnapshotRequest)
  /// Nil for all.
  case clear(name: String?)
}

extension SnapshotCommand: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    switch self {
    case .list: writer.uint8(0)
    case .take(let request):
      writer.uint8(1)
      writer.lengthPrefixed(request.json.utf8)
    case .clear(let name):
      writer.uint8(2)
      writer.lengthPrefixed(name ?? "")
    }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    switch try reader.uint8() {
    case 0: self = .list
    case 1:
      // It is checked like an operator's request, since the name becomes a path.
      guard let json = try? JSON(parsing: try reader.lengthPrefixed()),
        let request = try? SnapshotRequest(request: RequestValue(json))
      else { throw .badValue("snapshot request") }
      self = .take(request)
    case 2:
      let name = try reader.lengthPrefixedString()
      self = .clear(name: name.isEmpty ? nil : name)
    default: throw .badValue("snapshot command")
    }
  }
}

/// The answer to a `SnapshotCommand`.
struct SnapshotOutcome: ByteCodable {
  let list: SnapshotList

  init(_ list: SnapshotList) { self.list = list }

  func encode(to writer: inout ByteWriter) { writer.lengthPrefixed(list.json.utf8) }

  init(from reader: inout ByteReader) throws(DecodeError) {
    guard let json = try? JSON(parsing: try reader.lengthPrefixed()) else { throw .badValue("list of snapshots") }
    list = SnapshotList(response: json)
  }
}

/// The answer to a `SnapshotQuery`.
enum SnapshotMatch: ByteCodable {
  case noSnapshot
  case noTable
  case found(name: String, isAutomatic: Bool, SnapshotTable)

  func encode(to writer: inout ByteWriter) {
    switch self {
    case .noSnapshot: writer.uint8(0)
    case .noTable: writer.uint8(1)
    case .found(let name, let isAutomatic, let table):
      writer.uint8(2)
      writer.lengthPrefixed(name)
      writer.flag(isAutomatic)
      table.encode(to: &writer)
    }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    switch try reader.uint8() {
    case 0: self = .noSnapshot
    case 1: self = .noTable
    case 2:
      let name = try reader.lengthPrefixedString()
      let isAutomatic = try reader.flag()
      self = .found(name: name, isAutomatic: isAutomatic, try SnapshotTable(from: &reader))
    default: throw .badValue("snapshot match")
    }
  }
}
