// Published files as an edge serves them: from its chunks, fetching what is missing or damaged.

import Base
import Delivery
import EdgeAPI
import Media
import MediaStore
import Web
import World

/// Loop-bound.
final class EdgeCache {
  /// Checked bytes of one chunk.
  struct Piece {
    let file: any DiskFile
    let offset: Int64
    let count: Int64
  }

  /// Each may hold a chunk in memory while the disk is slower than the network.
  private static let maxTransfers = 128

  let store: ChunkStore
  let health: EdgeHealth
  private let upstreams: Upstreams
  private let spawner: Spawner
  private let lookups: SharedWork<PublishedFile, CachedFile>
  /// Files of which no chunk may be stored yet.
  private var looked = BoundedCache<PublishedFile, CachedFile>(capacity: 64)
  private var transfers: [Chunk: ChunkTransfer] = [:]

  init(store: ChunkStore, upstreams: Upstreams, health: EdgeHealth, spawner: Spawner) {
    self.store = store
    self.upstreams = upstreams
    self.health = health
    self.spawner = spawner
    lookups = SharedWork(spawner: spawner)
  }

  func file(_ published: PublishedFile, mayFetch: Bool) async throws -> CachedFile {
    if let stored = try await store.file(published.cacheKey) {
      guard stored.published.sha256 == published.sha256 else { throw EdgeFailure("another file has its cache key") }
      return stored
    }
    guard mayFetch else { throw EdgeFailure("the file is not cached") }
    if let known = looked.get(published) { return known }
    return try await lookups.value(for: published) {
      let file = CachedFile(published, checksums: try await self.upstreams.checksums(of: published))
      self.looked.set(published, file)
      return file
    }
  }

  /// The index also counts what is still on its way.
  var bytesOnDisk: Int64 { transfers.values.reduce(store.index.usedBytes) { $0 - $1.unwrittenBytes } }

  /// Whether the chunk is stored, and not just on its way.
  func holds(_ chunk: Chunk) -> Bool { store.index.contains(chunk) && transfers[chunk] == nil }

  /// The first chunks of a file that it does not hold.
  func missingChunks(of item: EdgePlan.Item, max count: Int) -> [Chunk] {
    let end = Chunk.count(in: item.sizeBytes)
    let arriving = transfers.keys.lazy.filter { $0.file == item.key }.map(\.number).min() ?? end
    let all = (min(arriving, store.index.leadingChunks(of: item.key), end)..<end).lazy.map {
      Chunk(file: item.key, number: $0)
    }
    var missing: [Chunk] = []
    for chunk in all where !holds(chunk) {
      missing.append(chunk)
      if missing.count == count { break }
    }
    return missing
  }

  /// The start of a range, if it can be sent at once.
  func readyPiece(_ range: Range<Int64>, of file: CachedFile) -> Piece? {
    let chunk = file.chunk(at: range.lowerBound)
    return store.trusted(chunk).map { hit(range, in: chunk, $0) }
  }

  /// The start of a range: at least one byte.
  func piece(_ range: Range<Int64>, of file: CachedFile, mayFetch: Bool) async throws -> Piece {
    if let ready = readyPiece(range, of: file) { return ready }
    let chunk = file.chunk(at: range.lowerBound)
    while holds(chunk) {
      if let checked = try await store.check(chunk, of: file) { return hit(range, in: chunk, checked) }
    }
    guard mayFetch else { throw EdgeFailure("the range is not cached") }
    let offset = range.lowerBound % Chunk.bytes
    let (opened, bytes) = try await transfer(chunk, of: file, isFill: false).wait(beyond: offset)
    return Piece(file: opened, offset: offset, count: min(Int64(range.count), bytes - offset))
  }

  /// Fetches a chunk of the plan.
  func fill(_ chunk: Chunk, of file: CachedFile) async throws {
    if !holds(chunk) { try await transfer(chunk, of: file, isFill: true).waitForEnd() }
  }

  private func hit(_ range: Range<Int64>, in chunk: Chunk, _ opened: any DiskFile) -> Piece {
    let offset = range.lowerBound % Chunk.bytes
    // One viewer reads a chunk in several requests, and must count only once.
    if offset == 0 { store.use(chunk) }
    return Piece(file: opened, offset: offset, count: min(Int64(range.count), opened.sizeBytes - offset))
  }

  private func transfer(_ chunk: Chunk, of file: CachedFile, isFill: Bool) throws -> ChunkTransfer {
    if let running = transfers[chunk] { return running }
    guard transfers.count < Self.maxTransfers else { throw FetchFailure.busy }
    let transfer = ChunkTransfer(chunk, of: file, isFill: isFill, health: health)
    transfers[chunk] = transfer
    spawner.spawn { await transfer.run(into: self.store, from: self.upstreams) { self.transfers[chunk] = nil } }
    return transfer
  }
}

/// The cache as one kind of client sees it. Loop-bound.
final class CacheSource: MediaSource {
  private let cache: EdgeCache
  /// Another edge gets only what is cached.
  private let isForPlayers: Bool

  init(_ cache: EdgeCache, isForPlayers: Bool) {
    self.cache = cache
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
    cache.health.playerBytes += file.sizeBytes
    return String(decoding: bytes, as: UTF8.self)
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
  func parts(_ range: Range<Int64>, of file: CachedFile, from start: EdgeCache.Piece) -> [WebBodyPart] {
    var parts: [WebBodyPart] = []
    var rest = range
    var next: EdgeCache.Piece? = start
    while let piece = next {
      parts.append(.file(piece.file, offset: piece.offset, count: piece.count))
      if isForPlayers { cache.health.playerBytes += piece.count } else { cache.health.peerBytes += piece.count }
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
