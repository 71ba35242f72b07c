// The unit of an edge's cache: an aligned part of a published file, stored as a file of its own.
//
//   cache/AB/NAME/checksums    the file's `BlockChecksums`, then XXH3 of them; AB is the start of NAME
//   cache/AB/NAME/0, 1, ...    the chunks that are present

import Base
import Codec
import EdgeAPI
import Media
import MediaStore

struct Chunk: Hashable {
  static let bytes = Int64(8 * BlockChecksums.blockBytes)

  /// The file's `cacheKey`.
  let file: UInt64
  let number: Int64

  static func count(in sizeBytes: Int64) -> Int64 { (sizeBytes + bytes - 1) / bytes }

  /// Its bytes within a file of this size.
  func range(in sizeBytes: Int64) -> Range<Int64> { number * Self.bytes..<min(sizeBytes, (number + 1) * Self.bytes) }
}

final class CachedFile: Sendable {
  static let root = "cache"
  /// The start of the stored checksums, which has the file's size.
  static let headerBytes = 10

  static func directory(of file: PublishedFile) -> String { "\(root)/\(file.sha256.prefix(2))/\(file.name)" }
  static func checksumsPath(of file: PublishedFile) -> String { "\(directory(of: file))/checksums" }
  static func path(of chunk: Chunk, of file: PublishedFile) -> String { "\(directory(of: file))/\(chunk.number)" }

  /// A file's size, without reading all its checksums. Nil if they do not have the length that belongs to it.
  static func sizeBytes(header: [UInt8], storedBytes: Int64) -> Int64? {
    try? header.withReader { (reader: inout ByteReader) throws(DecodeError) -> Int64? in
      let size = try reader.count(max: Int(BlockChecksums.maxFileBytes))
      let blocks = (size + BlockChecksums.blockBytes - 1) / BlockChecksums.blockBytes
      return storedBytes == header.count - reader.remaining + 8 * blocks + 8 ? Int64(size) : nil
    }
  }

  let published: PublishedFile
  let key: UInt64
  let checksums: BlockChecksums

  init(_ published: PublishedFile, checksums: BlockChecksums) {
    self.published = published
    key = published.cacheKey
    self.checksums = checksums
  }

  /// Nil if the stored checksums are damaged.
  convenience init?(_ published: PublishedFile, stored: [UInt8]) {
    guard let checksums = BlockChecksums.decoded(Array(stored.dropLast(8))) else { return nil }
    self.init(published, checksums: checksums)
    guard storedChecksums == stored else { return nil }
  }

  var sizeBytes: Int64 { checksums.sizeBytes }
  /// About what it takes in memory.
  var memoryBytes: Int64 { 256 + 8 * sizeBytes / Int64(BlockChecksums.blockBytes) }

  var storedChecksums: [UInt8] {
    let bytes = checksums.encoded
    return bytes + XXH3.hash(bytes + published.name.utf8).encoded
  }

  func chunk(at offset: Int64) -> Chunk { Chunk(file: key, number: offset / Chunk.bytes) }
  func range(of chunk: Chunk) -> Range<Int64> { chunk.range(in: sizeBytes) }
  func path(of chunk: Chunk) -> String { Self.path(of: chunk, of: published) }
}
