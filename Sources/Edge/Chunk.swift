// The unit of an edge's cache: an aligned part of a published file, stored as a file of its own.
//
//   cache/AB/NAME/checksums    the file's `BlockChecksums`, then XXH3 of them; AB is the start of NAME
//   cache/AB/NAME/0, 1, ...    the chunks that are present

import Base
import Codec
import EdgeAPI
import Media
import MediaStore

struct Chunk: Hashable, Comparable {
  static let bytes = Int64(8 * BlockChecksums.blockBytes)

  /// The file's `cacheKey`.
  let file: UInt64
  let number: Int64

  static func all(of file: UInt64, sizeBytes: Int64) -> [Chunk] {
    (0..<(sizeBytes + bytes - 1) / bytes).map { Chunk(file: file, number: $0) }
  }

  static func < (a: Chunk, b: Chunk) -> Bool { (a.file, a.number) < (b.file, b.number) }

  /// Its bytes within a file of this size.
  func range(in sizeBytes: Int64) -> Range<Int64> { number * Self.bytes..<min(sizeBytes, (number + 1) * Self.bytes) }
}

final class CachedFile {
  static let root = "cache"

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
  var chunks: [Chunk] { Chunk.all(of: key, sizeBytes: sizeBytes) }
  var directory: String { "\(Self.root)/\(published.sha256.prefix(2))/\(published.name)" }

  var storedChecksums: [UInt8] {
    let bytes = checksums.encoded
    return bytes + XXH3.hash(bytes + published.name.utf8).encoded
  }

  func chunk(at offset: Int64) -> Chunk { Chunk(file: key, number: offset / Chunk.bytes) }
  func range(of chunk: Chunk) -> Range<Int64> { chunk.range(in: sizeBytes) }
  func path(of chunk: Chunk) -> String { "\(directory)/\(chunk.number)" }
}
