// The cache as a further loop sees it. The first loop lends it the open files of checked chunks, which it then sends
// by itself, for as long as `CheckedChunk` trusts them.

import Base
import Delivery
import EdgeAPI
import Media
import World

/// Loop-bound.
final class RemoteCache: ChunkSource {
  private struct LentChunk: Sendable {
    let chunk: Chunk
    let file: EdgeLoops.SharedFile
    let changeStamp: Int64?
    let checkedAt: Instant
  }

  private struct LentPiece: Sendable {
    let file: EdgeLoops.SharedFile
    let offset: Int64
    let count: Int64
    /// Those of the range's first chunks that are ready.
    let chunks: [LentChunk]
  }

  private static let maxOpenChunks = 256
  private static let maxFiles = 1024
  private static let maxUses = 16_384
  /// This also ends the loans that the first loop has forgotten, and so cannot recall.
  private static let loanInterval = Duration.seconds(2)

  private let loops: EdgeLoops
  private let caller: Caller
  private let world: World
  private var open = BoundedCache<Chunk, CheckedChunk>(capacity: maxOpenChunks)
  /// By `cacheKey`.
  private var storedFiles = BoundedCache<UInt64, CachedFile>(capacity: maxFiles)
  /// Hits that the first loop's eviction does not know of yet.
  private var uses: [Chunk] = []
  private var timer: RepeatingTimer?

  init(loops: EdgeLoops, caller: Caller, world: World) {
    self.loops = loops
    self.caller = caller
    self.world = world
    timer = world.timers.every(Self.loanInterval) { [weak self] in self?.endLoans() }
  }

  func fileInUse(_ key: UInt64) -> CachedFile? { storedFiles.get(key) }

  func file(_ published: PublishedFile, mayFetch: Bool) async throws -> CachedFile {
    if let known = fileInUse(published.cacheKey), known.published == published { return known }
    let (file, isStored) = try await caller.ask(loops.server) { server in
      let file = try await server.cache.file(published, mayFetch: mayFetch)
      return (file, server.cache.fileInUse(file.key) === file)
    }
    if isStored { storedFiles.set(file.key, file) }
    return file
  }

  func readyPiece(_ range: Range<Int64>, of file: CachedFile) -> Piece? {
    let chunk = file.chunk(at: range.lowerBound)
    guard let checked = open.get(chunk), checked.isTrusted(at: world.clock.now) else { return nil }
    let piece = Piece(startOf: range, in: checked.file)
    if piece.countsAsUse, uses.count < Self.maxUses { uses.append(chunk) }
    return piece
  }

  func piece(_ range: Range<Int64>, of file: CachedFile, mayFetch: Bool) async throws -> Piece {
    if let ready = readyPiece(range, of: file) { return ready }
    let share = loops.share
    let lent = try await caller.ask(loops.server) { server in
      let piece = try await server.cache.piece(range, of: file, mayFetch: mayFetch)
      let chunks = Self.readyChunks(of: range, in: file, from: server.cache.store, share: share)
      return LentPiece(file: share(piece.file), offset: piece.offset, count: piece.count, chunks: chunks)
    }
    for loan in lent.chunks {
      guard let opened = loan.file(world.disk) else { continue }
      open.set(
        loan.chunk,
        CheckedChunk(opened, changeStamp: loan.changeStamp, checkedAt: loan.checkedAt, inMemoryAt: world.clock.now))
    }
    guard let opened = lent.file(world.disk) else { throw EdgeFailure("the loops cannot share a file") }
    return Piece(file: opened, offset: lent.offset, count: lent.count)
  }

  /// Runs on the first loop.
  private static func readyChunks(
    of range: Range<Int64>, in file: CachedFile, from store: ChunkStore, share: EdgeLoops.FileSharing
  ) -> [LentChunk] {
    let last = min(range.upperBound - 1, range.lowerBound + Int64(MediaContent.stretchBytes))
    return (range.lowerBound / Chunk.bytes...last / Chunk.bytes).compactMap { number in
      let chunk = Chunk(file: file.key, number: number)
      guard let checked = store.trusted(chunk) else { return nil }
      checked.isLent = true
      return LentChunk(
        chunk: chunk, file: share(checked.file), changeStamp: checked.changeStamp, checkedAt: checked.checkedAt)
    }
  }

  func giveBack(_ chunks: [Chunk]) {
    for chunk in chunks { open.remove(chunk) }
  }

  private func endLoans() {
    open.removeAll()
    storedFiles.removeAll()
    guard !uses.isEmpty else { return }
    let chunks = uses
    uses = []
    loops.server.post { server in chunks.forEach(server.cache.store.use) }
  }
}
