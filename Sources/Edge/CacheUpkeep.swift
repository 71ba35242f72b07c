// Keeps an edge's cache in line with the cluster and with its disk: follows the plan, purges what is no longer allowed,
// fits the capacity, and scrubs.

import Base
import EdgeAPI
import World

/// Loop-bound.
final class CacheUpkeep {
  /// Behind each chunk: 16 MiB a second, as a node scrubs. A large cache has shorter ones, which add up to `scrubTime`.
  private static let maxScrubPause = Duration.milliseconds(128)
  private static let scrubTime = Duration.seconds(30 * 86_400)

  /// What the registry allows, or less if the disk has less.
  private(set) var capacityBytes: Int64 = 0
  private var versions: [EdgeList: String] = [:]
  private var plan: [PlannedFiles.Item] = []
  /// Nil before the first list: nothing is purged then.
  private var allowed: Set<UInt64>? {
    didSet { cache.upstreams.allowed = allowed }
  }
  private let cache: EdgeCache
  private let filler: Filler
  private let control: ControlLink
  private let world: World

  init(cache: EdgeCache, filler: Filler, control: ControlLink, world: World) {
    self.cache = cache
    self.filler = filler
    self.control = control
    self.world = world
  }

  /// Takes up the lists of the last run, so that the planned files are protected before anything is evicted.
  func load() async {
    if let registered = control.instructions?.capacityBytes { cache.store.prepare(for: registered) }
    for list in EdgeList.allCases {
      guard let bytes = try? await world.disk.contents(of: list.rawValue, maxBytes: list.maxBytes),
        EdgeList.version(of: bytes) == wantedVersion(of: list)
      else { continue }
      try? await take(list, bytes)
    }
  }

  func followLists() async throws {
    for list in EdgeList.allCases.reversed() where control.isConnected {
      let version = wantedVersion(of: list)
      guard !version.isEmpty, version != versions[list], let bytes = try await control.download(list, version: version)
      else { continue }
      try await take(list, bytes)
      try await purge()
      try await world.disk.replace(list.rawValue, with: bytes)
    }
  }

  private func wantedVersion(of list: EdgeList) -> String {
    (list == .plan ? control.instructions?.planVersion : control.instructions?.allowedVersion) ?? ""
  }

  private func take(_ list: EdgeList, _ bytes: [UInt8]) async throws {
    let version = EdgeList.version(of: bytes)
    switch list {
    case .plan: plan = try await world.workers.run { PlannedFiles.decoded(bytes)?.items ?? [] }
    case .allowed: allowed = try await world.workers.run { KeySet.decoded(bytes)?.keys }
    }
    if let planVersion = list == .plan ? version : versions[.plan] {
      let changed = try await world.workers.run { [plan, allowed, old = filler.plan] in
        let new = EdgePlan(plan, version: planVersion, allowed: allowed)
        // A new title changes the allowed files, but not the plan.
        return new.version == old.version && new.keys == old.keys ? nil : new
      }
      if let changed { filler.follow(changed) }
    }
    versions[list] = version
  }

  /// It runs regularly too, because a viewer with a valid pass can fetch a purged file again.
  func purge() async throws {
    guard let listed = allowed else { return }
    let doomed = try await world.workers.run { [keys = cache.store.index.fileKeys] in
      keys.filter { !listed.contains($0) }
    }
    for key in doomed where allowed?.contains(key) == false && cache.store.index.file(key) != nil {
      cache.health.purgedFiles += 1
      await cache.store.removeFile(key)
    }
  }

  func fitCapacity() async throws {
    guard let registered = control.instructions?.capacityBytes else { return }
    let spareBytes = try await world.disk.space().spareBytes
    capacityBytes = max(0, min(registered, cache.bytesOnDisk + spareBytes))
    cache.store.prepare(for: registered)
    await cache.store.resize(to: capacityBytes)
  }

  /// Finds damage in chunks that nobody asks for, so that the next fill replaces them.
  func scrub() async throws {
    let chunks = max(1, cache.store.index.usedBytes / Chunk.bytes)
    let pause = min(Self.maxScrubPause, Self.scrubTime / chunks)
    for key in cache.store.index.fileKeys {
      guard let file = try await cache.store.file(key) else { continue }
      for number in 0..<Chunk.count(in: file.sizeBytes) where cache.holds(Chunk(file: key, number: number)) {
        _ = try await cache.store.check(Chunk(file: key, number: number), of: file)
        try await world.spawner.sleep(pause)
      }
    }
  }
}
