// Published files as an edge serves them: from its chunks, fetching what is missing or damaged.

import Base
import Delivery
import EdgeAPI
import Media
import World

/// Loop-bound.
final class EdgeCache: ChunkSource {
  /// Each may hold a chunk in memory while the disk is slower than the network.
  private static let maxTransfers = 128

  let store: ChunkStore
  let health: EdgeHealth
  let upstreams: Upstreams
  private let world: World
  private let lookups: SharedWork<PublishedFile, CachedFile>
  /// Files of which no chunk may be stored yet.
  private var looked = BoundedCache<PublishedFile, CachedFile>(capacity: 64)
  private var transfers: [Chunk: ChunkTransfer] = [:]

  init(store: ChunkStore, upstreams: Upstreams, health: EdgeHealth, world: World) {
    self.store = store
    self.upstreams = upstreams
    self.health = health
    self.world = world
    lookups = SharedWork(spawner: world.spawner)
  }

  func fileInUse(_ key: UInt64) -> CachedFile? { store.fileInUse(key) }

  func file(_ published: PublishedFile, mayFetch: Bool) async throws -> CachedFile {
    if fileInUse(published.cacheKey) == nil { try health.checkDiskAnswers() }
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

  func readyPiece(_ range: Range<Int64>, of file: CachedFile) -> Piece? {
    let chunk = file.chunk(at: range.lowerBound)
    return store.trusted(chunk).map { hit(range, in: chunk, $0.file) }
  }

  func piece(_ range: Range<Int64>, of file: CachedFile, mayFetch: Bool) async throws -> Piece {
    if let ready = readyPiece(range, of: file) { return ready }
    try health.checkDiskAnswers()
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
    let piece = Piece(startOf: range, in: opened)
    if piece.countsAsUse { store.use(chunk) }
    return piece
  }

  private func transfer(_ chunk: Chunk, of file: CachedFile, isFill: Bool) throws -> ChunkTransfer {
    if let running = transfers[chunk] { return running }
    guard transfers.count < Self.maxTransfers else { throw FetchFailure.busy }
    let transfer = ChunkTransfer(chunk, of: file, isFill: isFill, health: health, timers: world.timers)
    transfers[chunk] = transfer
    world.spawner.spawn { await transfer.run(into: self.store, from: self.upstreams) { self.transfers[chunk] = nil } }
    return transfer
  }
}
