// The chunks on an edge's disk. Nothing is synced: whatever a crash leaves is checked before it is served.
//
// Checking each request's bytes would cost more than sending them. So a checked chunk is trusted for as long as the
// kernel will send the same bytes: while nobody has written to the file, and it has not left the page cache.

import Base
import Delivery
import EdgeAPI
import Media
import MediaStore
import Placement
import World

/// Loop-bound.
final class ChunkStore {
  private final class OpenChunk {
    let file: any DiskFile
    let changeStamp: Int64?
    let checkedAt: Instant
    var seenInMemoryAt: Instant

    init(_ file: any DiskFile, changeStamp: Int64?, at now: Instant) {
      self.file = file
      self.changeStamp = changeStamp
      checkedAt = now
      seenInMemoryAt = now
    }
  }

  static let maxOpenChunks = 4096
  private static let maxTrust = Duration.seconds(300)
  /// The kernel does not evict pages that were used a moment ago.
  private static let memoryCheckInterval = Duration.seconds(1)
  /// Each check holds one block in memory.
  private static let maxChecksAtOnce = 16
  private static let checksumsName = "checksums"

  /// It has a chunk from the moment that its transfer begins.
  private(set) var index = CacheIndex<Chunk>(capacityBytes: .max / 2)
  /// Rises whenever a chunk of the plan is lost.
  private(set) var lostPlannedChunks = 0
  private var files: [UInt64: (file: CachedFile, chunks: Int)] = [:]
  private var planned: Set<UInt64> = []
  private var open = BoundedCache<Chunk, OpenChunk>(capacity: maxOpenChunks)
  /// The files whose directory and checksums are on disk. It changes only in a file's turn.
  private var directories: Set<UInt64> = []
  private let fileTurns = Turns<UInt64>()
  private let checkLanes = Turns<UInt64>()
  private let checks: SharedWork<Chunk, (any DiskFile)?>
  private let world: World
  private let health: EdgeHealth

  init(world: World, health: EdgeHealth) {
    self.world = world
    self.health = health
    checks = SharedWork(spawner: world.spawner)
  }

  var allFiles: [CachedFile] { files.values.map(\.file) }

  func file(_ published: PublishedFile) -> CachedFile? { files[published.cacheKey]?.file }

  /// Finds what an earlier run has left.
  func load() async throws {
    try await world.disk.makeDirectories(CachedFile.root)
    for group in try await world.disk.list(CachedFile.root) {
      let names = (try? await world.disk.list("\(CachedFile.root)/\(group)")) ?? []
      // Anything else is not the edge's to delete.
      for name in names where PublishedFile(name: name) != nil {
        let directory = "\(CachedFile.root)/\(group)/\(name)"
        if await !load(name, in: directory) { try? await world.disk.remove(directory) }
      }
    }
  }

  private func load(_ name: String, in directory: String) async -> Bool {
    guard let published = PublishedFile(name: name), files[published.cacheKey] == nil,
      let stored = try? await world.disk.contents(
        of: "\(directory)/\(Self.checksumsName)", maxBytes: BlockChecksums.maxEncodedBytes),
      let file = CachedFile(published, stored: stored), file.directory == directory,
      let names = (try? await world.disk.list(directory)).map(Set.init)
    else { return false }
    let chunks = file.chunks.filter { names.contains("\($0.number)") }
    guard !chunks.isEmpty else { return false }
    files[file.key] = (file, chunks.count)
    directories.insert(file.key)
    for chunk in chunks { _ = index.insert(chunk, bytes: Int64(file.range(of: chunk).count), isProtected: false) }
    return true
  }

  // MARK: Reading

  func use(_ chunk: Chunk) { index.use(chunk) }

  /// The chunk's file, if it can be sent without another check.
  func trusted(_ chunk: Chunk) -> (any DiskFile)? {
    let now = world.clock.now
    guard let known = open.get(chunk), now - known.checkedAt < Self.maxTrust, let stamp = known.changeStamp,
      known.file.changeStamp == stamp
    else { return nil }
    if now - known.seenInMemoryAt >= Self.memoryCheckInterval {
      guard known.file.isInMemory else { return nil }
      known.seenInMemoryAt = now
    }
    return known.file
  }

  /// Reads a stored chunk and compares it with its checksums.
  /// - Returns: nil if it was damaged or gone. It is no longer in the index then.
  func check(_ chunk: Chunk, of file: CachedFile) async throws -> (any DiskFile)? {
    try await checks.value(for: chunk) {
      let lane = (chunk.file &+ UInt64(chunk.number)) % UInt64(Self.maxChecksAtOnce)
      await self.checkLanes.wait(for: lane)
      defer { self.checkLanes.end(lane) }
      return try await self.read(chunk, of: file)
    }
  }

  private func read(_ chunk: Chunk, of file: CachedFile) async throws -> (any DiskFile)? {
    let range = file.range(of: chunk)
    do throws(DiskFailure) {
      let opened = try await world.disk.open(file.path(of: chunk), .read)
      let stamp = opened.changeStamp
      var isSound = opened.sizeBytes == range.count
      for offset in stride(from: 0, to: opened.sizeBytes, by: BlockChecksums.blockBytes) where isSound {
        let block = try await opened.read(at: offset, count: BlockChecksums.blockBytes)
        isSound = file.checksums.matches(block, at: range.lowerBound + offset)
      }
      if isSound {
        trust(opened, as: chunk, changeStamp: stamp)
        return opened
      }
      health.foundDamage(in: file.path(of: chunk))
    } catch .busy {
      throw DiskFailure.busy
    } catch .notFound {
    } catch { health.diskFailed(error) }
    await remove([chunk])
    return nil
  }

  // MARK: Writing

  /// Evicts what a chunk needs space for, and creates its empty file. `finish` or `remove` must follow.
  func create(_ chunk: Chunk, of file: CachedFile) async throws -> any DiskFile {
    files[file.key, default: (file, 0)].chunks += 1
    let bytes = Int64(file.range(of: chunk).count)
    let evicted = index.insert(chunk, bytes: bytes, isProtected: planned.contains(file.key))
    await delete(evicted)
    guard !evicted.contains(chunk) else { return try await createNameless() }
    await fileTurns.wait(for: file.key)
    defer { fileTurns.end(file.key) }
    // Also for a known directory, which somebody may have deleted.
    try await world.disk.makeDirectories(file.directory)
    let checksumsPath = "\(file.directory)/\(Self.checksumsName)"
    if try await world.disk.status(checksumsPath) == nil || !directories.contains(file.key) {
      try await world.disk.remove(checksumsPath)
      try await world.disk.open(checksumsPath, .create).append(file.storedChecksums)
      directories.insert(file.key)
    }
    try await world.disk.remove(file.path(of: chunk))
    return try await world.disk.open(file.path(of: chunk), .create)
  }

  /// A small cache may have no space beside its plan. The chunk is then passed on, and not kept.
  private func createNameless() async throws -> any DiskFile {
    let path = "\(CachedFile.root)/\(Hex.encode(world.entropy.bytes(8)))"
    let file = try await world.disk.open(path, .create)
    try await world.disk.remove(path)
    return file
  }

  /// Every block of it was checked as it arrived.
  func finish(_ chunk: Chunk, _ written: any DiskFile) { trust(written, as: chunk, changeStamp: written.changeStamp) }

  private func trust(_ opened: any DiskFile, as chunk: Chunk, changeStamp: Int64?) {
    guard index.contains(chunk) else { return }
    open.set(chunk, OpenChunk(opened, changeStamp: changeStamp, at: world.clock.now))
  }

  // MARK: Removing

  func remove(_ chunks: [Chunk]) async {
    let present = chunks.filter { index.remove($0) }
    lostPlannedChunks += present.count { planned.contains($0.file) }
    await delete(present)
  }

  /// Protects the files of a plan from eviction, as far as they fit.
  func protect(_ plan: [PlannedFiles.Item]) {
    planned = Set(plan.map(\.file.cacheKey))
    index.protect(only: plan.lazy.flatMap { Chunk.all(of: $0.file.cacheKey, sizeBytes: $0.sizeBytes) })
  }

  /// - Parameter plan: the one in force.
  func resize(to bytes: Int64, plan: [PlannedFiles.Item]) async {
    var evicted = index.resize(to: bytes)
    if !index.canProtect(0) {
      protect(plan)
      evicted += index.resize(to: bytes)
      lostPlannedChunks += 1
    }
    await delete(evicted)
  }

  /// - Parameter chunks: no longer in the index. A response that is sending one goes on from its open file.
  private func delete(_ chunks: [Chunk]) async {
    var doomed: [(chunk: Chunk, file: CachedFile)] = []
    for chunk in chunks {
      guard let (file, count) = files[chunk.file] else { continue }
      open.remove(chunk)
      files[chunk.file] = count > 1 ? (file, count - 1) : nil
      doomed.append((chunk, file))
    }
    for (chunk, file) in doomed {
      await fileTurns.wait(for: file.key)
      defer { fileTurns.end(file.key) }
      // It may have been fetched again meanwhile.
      guard !index.contains(chunk) else { continue }
      let isLast = files[file.key] == nil
      if isLast { directories.remove(file.key) }
      do { try await world.disk.remove(isLast ? file.directory : file.path(of: chunk)) } catch {
        health.diskFailed(error)
      }
    }
  }
}
