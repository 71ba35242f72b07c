// Turns cached chunks into the bodies of responses.

import Delivery
import Media
import MediaStore
import Web
import World

/// Checked bytes of one chunk.
struct Piece {
  let file: any DiskFile
  let offset: Int64
  let count: Int64

  /// One viewer reads a chunk in several requests, and must count only once.
  var countsAsUse: Bool { offset == 0 }
}

extension Piece {
  /// - Parameter chunk: the file of the whole chunk in which the range begins.
  init(startOf range: Range<Int64>, in chunk: any DiskFile) {
    let offset = range.lowerBound % Chunk.bytes
    self.init(file: chunk, offset: offset, count: min(Int64(range.count), chunk.sizeBytes - offset))
  }
}

/// The edge's cache, as one of its loops reaches it. Loop-bound.
protocol ChunkSource: AnyObject {
  /// A stored file, if its checksums are at hand.
  func fileInUse(_ key: UInt64) -> CachedFile?
  func file(_ published: PublishedFile, mayFetch: Bool) async throws -> CachedFile
  /// The start of a range, if it can be sent at once.
  func readyPiece(_ range: Range<Int64>, of file: CachedFile) -> Piece?
  /// The start of a range: at least one byte.
  func piece(_ range: Range<Int64>, of file: CachedFile, mayFetch: Bool) async throws -> Piece
}

/// The cache as one kind of client sees it. Loop-bound.
final class CacheSource: MediaSource {
  private let cache: any ChunkSource
  private let counter: ServedCounter
  /// Another edge gets only what is cached.
  private let isForPlayers: Bool

  init(_ cache: any ChunkSource, counter: ServedCounter, isForPlayers: Bool) {
    self.cache = cache
    self.counter = counter
    self.isForPlayers = isForPlayers
  }

  func checksums(of file: PublishedFile) async throws -> BlockChecksums {
    try await cache.file(file, mayFetch: isForPlayers).checksums
  }

  func text(_ published: PublishedFile) async throws -> String {
    let file = try await cache.file(published, mayFetch: isForPlayers)
    guard file.sizeBytes <= FileStore.maxTextBytes else { throw EdgeFailure("the manifest is too large") }
    var bytes: [UInt8] = []
    while bytes.count < file.sizeBytes {
      let piece = try await cache.piece(Int64(bytes.count)..<file.sizeBytes, of: file, mayFetch: isForPlayers)
      let read = try await piece.file.read(at: piece.offset, count: Int(piece.count))
      guard read.count == piece.count else { throw DiskFailure.tooShort(piece.file.path) }
      bytes += read
    }
    counter.counts.playerBytes += file.sizeBytes
    return String(decoding: bytes, as: UTF8.self)
  }

  /// Only while the file is cached, so that a purge reaches the copy. It counts as a use of the file.
  func reuseText(of published: PublishedFile) -> Bool {
    guard let file = cache.fileInUse(published.cacheKey), file.published == published,
      cache.readyPiece(0..<file.sizeBytes, of: file) != nil
    else { return false }
    counter.counts.playerBytes += file.sizeBytes
    return true
  }

  /// Waits for the first bytes, so that a failure gets a status and not a broken body.
  func content(of published: PublishedFile, for ranges: (Int64) -> [Range<Int64>]) async throws -> MediaContent {
    let file = try await cache.file(published, mayFetch: isForPlayers)
    guard let first = ranges(file.sizeBytes).first else {
      return MediaContent(sizeBytes: file.sizeBytes) { [self.later($0, of: file)] }
    }
    let start = try await parts(first, of: file)
    return MediaContent(sizeBytes: file.sizeBytes) { $0 == first ? start : [self.later($0, of: file)] }
  }

  private func parts(_ range: Range<Int64>, of file: CachedFile) async throws -> [WebBodyPart] {
    parts(range, of: file, from: try await cache.piece(range, of: file, mayFetch: isForPlayers))
  }

  /// What is ready of a range, and a part that waits for the rest.
  func parts(_ range: Range<Int64>, of file: CachedFile, from start: Piece) -> [WebBodyPart] {
    var parts: [WebBodyPart] = []
    var rest = range
    var next: Piece? = start
    while let piece = next {
      parts.append(.file(piece.file, offset: piece.offset, count: piece.count))
      if isForPlayers { counter.counts.playerBytes += piece.count } else { counter.counts.peerBytes += piece.count }
      rest = rest.lowerBound + piece.count..<rest.upperBound
      if rest.isEmpty { return parts }
      next = range.count - rest.count < MediaContent.stretchBytes ? cache.readyPiece(rest, of: file) : nil
    }
    return parts + [later(rest, of: file)]
  }

  private func later(_ range: Range<Int64>, of file: CachedFile) -> WebBodyPart {
    .later(count: Int64(range.count)) { try await self.parts(range, of: file) }
  }
}
