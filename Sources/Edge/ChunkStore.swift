// The chunks on an edge's disk. Nothing is synced: whatever a crash leaves is checked before it is served.

import Base
import Delivery
import EdgeAPI
import Media
import MediaStore
import World

/// Loop-bound.
final class ChunkStore {
  static let maxOpenChunks = 4096
  /// Each check holds one block in memory.
  private static let maxChecksAtOnce = 16
  /// Checksums take 32 MiB for each TiB, so only those of the files in use are in memory.
  private static let maxChecksumBytes: Int64 = 128 << 20
  private static let directoriesAtOnce = 8

  /// It has a chunk from the moment that its transfer begins.
  private(set) var index = ChunkIndex()
  /// Rises whenever a chunk of the plan is lost.
  private(set) var lostPlannedChunks = 0
  /// Has the other loops close these chunks, so that deleting them frees their space.
  var recall: ([Chunk]) async -> Void = { _ in }
  /// By `cacheKey`.
  private var filesInUse = S3FIFO<UInt64, CachedFile>()
  private var open = BoundedCache<Chunk, CheckedChunk>(capacity: maxOpenChunks)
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

  /// Finds what an earlier run has left.
  func load() async throws {
    try await world.disk.makeDirectories(CachedFile.root)
    for group in try await world.disk.list(CachedFile.root) {
      let names = (try? await world.disk.list("\(CachedFile.root)/\(group)")) ?? []
      // Anything else is not the edge's to delete.
      let files = names.compactMap { PublishedFile(name: $0) }
      _ = try await world.spawner.map(files, atOnce: Self.directoriesAtOnce) { [self] file in
        let directory = "\(CachedFile.root)/\(group)/\(file.name)"
        if await !load(file, in: directory) { try? await world.disk.remove(directory) }
      }
    }
  }

  private func load(_ file: PublishedFile, in directory: String) async -> Bool {
    guard CachedFile.directory(of: file) == directory,
      let checksums = try? await world.disk.open(CachedFile.checksumsPath(of: file), .read)
    else { return false }
    defer { checksums.close() }
    guard let header = try? await checksums.read(at: 0, count: CachedFile.headerBytes),
      let size = CachedFile.sizeBytes(header: header, storedBytes: checksums.sizeBytes),
      let names = try? await world.disk.list(directory),
      index.restore(file, sizeBytes: size, numbers: names.lazy.compactMap { Int64($0) })
    else { return false }
    directories.insert(file.cacheKey)
    return true
  }

  // MARK: Files

  /// A stored file whose checksums are in memory.
  func fileInUse(_ key: UInt64) -> CachedFile? { filesInUse.get(key) }

  /// A stored file, with its checksums.
  /// - Returns: nil if no chunk of it is stored, or if its checksums were damaged or gone. It has no chunks then.
  func file(_ key: UInt64) async throws -> CachedFile? {
    if let known = fileInUse(key) { return known }
    guard index.file(key) != nil else { return nil }
    await fileTurns.wait(for: key)
    let outcome = await readChecksums(of: key)
    fileTurns.end(key)
    switch outcome {
    case .success(let file): return file
    case .failure(.busy): throw DiskFailure.busy
    case .failure:
      await removeFile(key)
      return nil
    }
  }

  private func readChecksums(of key: UInt64) async -> Result<CachedFile?, DiskFailure> {
    if let known = fileInUse(key) { return .success(known) }
    guard let published = index.file(key), directories.contains(key) else { return .success(nil) }
    let path = CachedFile.checksumsPath(of: published)
    do throws(DiskFailure) {
      let stored = try await world.disk.contents(of: path, maxBytes: BlockChecksums.maxEncodedBytes)
      guard let size = index.sizeBytes(of: key) else { return .success(nil) }
      if let file = stored.flatMap({ CachedFile(published, stored: $0) }), file.sizeBytes == size {
        keepInUse(file)
        return .success(file)
      }
      health.foundDamage(in: path)
      return .failure(.notFound(path))
    } catch {
      if case .notFound = error {} else { health.diskFailed(error) }
      return .failure(error)
    }
  }

  private func keepInUse(_ file: CachedFile) {
    guard filesInUse.peek(file.key) == nil else { return }
    filesInUse.evict(downTo: Self.maxChecksumBytes - file.memoryBytes)
    filesInUse.set(file.key, file, bytes: file.memoryBytes)
  }

  // MARK: Reading

  func use(_ chunk: Chunk) { index.use(chunk) }

  /// Nil unless it can be sent without another check.
  func trusted(_ chunk: Chunk) -> CheckedChunk? {
    guard let known = open.get(chunk), index.contains(chunk), known.isTrusted(at: world.clock.now) else { return nil }
    return known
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
    await remove(chunk)
    return nil
  }

  // MARK: Writing

  /// Evicts what a chunk needs space for, and creates its empty file. `finish` or `remove` must follow.
  func create(_ chunk: Chunk, of file: CachedFile) async throws -> any DiskFile {
    open.remove(chunk)
    keepInUse(file)
    let evicted = index.insert(chunk, of: file.published, sizeBytes: file.sizeBytes)
    await delete(evicted)
    await fileTurns.wait(for: file.key)
    defer { fileTurns.end(file.key) }
    // Another chunk may have evicted it meanwhile. A later eviction waits for this turn, and so finds the file.
    guard index.contains(chunk) else { return try await createNameless() }
    // Also for a known directory, which somebody may have deleted.
    try await world.disk.makeDirectories(CachedFile.directory(of: file.published))
    let checksumsPath = CachedFile.checksumsPath(of: file.published)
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
    let now = world.clock.now
    open.set(chunk, CheckedChunk(opened, changeStamp: changeStamp, checkedAt: now, inMemoryAt: now))
  }

  // MARK: Removing

  func remove(_ chunk: Chunk) async { await lose(index.remove(chunk)) }

  func removeFile(_ key: UInt64) async { await lose(index.removeFile(key)) }

  private func lose(_ removals: [ChunkIndex.Removal]) async {
    lostPlannedChunks += removals.count { index.isPlanned($0.key) }
    await delete(removals)
  }

  /// Protects the files of a plan from eviction, as far as they fit.
  func protect(_ plan: EdgePlan) { index.protect(plan) }

  /// - Parameter registeredBytes: what the capacity would be if the disk had space.
  func prepare(for registeredBytes: Int64) { index.group(forCapacity: registeredBytes) }

  func resize(to bytes: Int64) async {
    let (evicted, cutsPlan) = index.resize(to: bytes)
    if cutsPlan { lostPlannedChunks += 1 }
    await delete(evicted)
  }

  /// A response that is sending one of the chunks goes on from its open file.
  private func delete(_ removals: [ChunkIndex.Removal]) async {
    for removal in removals where index.file(removal.key) == nil { _ = filesInUse.remove(removal.key) }
    for removal in removals {
      await fileTurns.wait(for: removal.key)
      defer { fileTurns.end(removal.key) }
      // A chunk may have been fetched again meanwhile.
      let chunks = removal.chunks.filter { !index.contains($0) }
      let lent = chunks.filter { open.get($0)?.isLent == true }
      for chunk in chunks { open.remove(chunk) }
      if index.file(removal.key) == nil {
        directories.remove(removal.key)
        await delete(path: CachedFile.directory(of: removal.file))
      } else {
        for chunk in chunks { await delete(path: CachedFile.path(of: chunk, of: removal.file)) }
      }
      if !lent.isEmpty { await recall(lent) }
    }
  }

  private func delete(path: String) async {
    do { try await world.disk.remove(path) } catch { health.diskFailed(error) }
  }
}
