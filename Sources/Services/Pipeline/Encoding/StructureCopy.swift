// The bytes of a source that `ContainerStructure` finds, in one piece. A worker fetches that once, instead of thousands
// of small ranges for each task.

import Base
import Media
import World

struct StructureCopy: Sendable {
  private let ranges: [FileRange]
  /// Their bytes, one after the other.
  let file: PublishedFile

  /// Nil if the source cannot be read in parts.
  /// - Precondition: the source is on the node's disk.
  init?(of info: SourceInfo, _ attempt: Attempt) async throws {
    let disk = attempt.world.disk
    let source = try await disk.open(attempt.source.path, .read)
    defer { source.close() }
    let found = try await ContainerStructure.ranges(of: info) {
      try await source.read(at: $0.offset, count: Int($0.count))
    }
    guard let found else { return nil }
    let writer = try await NamedWriter("\(attempt.directory)/structure", on: disk)
    for range in found { try await writer.append(range, of: source) }
    ranges = found
    file = try await writer.finish(type: "index")
    try await attempt.results.add("structure", as: file)
  }

  /// Puts the bytes where they are in the source.
  func write(into part: any DiskFile, _ attempt: Attempt) async throws {
    let piece = try await attempt.world.disk.open(try await attempt.results.path(of: file, by: Stage(.source)), .read)
    defer { piece.close() }
    var offset: Int64 = 0
    for range in ranges {
      try await part.write(try await piece.read(at: offset, count: Int(range.count)), at: range.offset)
      offset += range.count
    }
  }
}

extension StructureCopy: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    writer.list(ranges) { writer, range in
      writer.count(Int(range.offset))
      writer.count(Int(range.count))
    }
    file.encode(to: &writer)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    ranges = try reader.list { reader throws(DecodeError) in
      try FileRange(offset: Int64(reader.number()), count: Int64(reader.count(max: Pieces.maxReadBytes)))
    }
    file = try PublishedFile(from: &reader)
  }
}
