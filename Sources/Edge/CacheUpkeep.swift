// Keeps an edge's cache in line with the cluster and with its disk: follows the plan, purges what is no longer allowed,
// fits the capacity, and scrubs.

import Base
import EdgeAPI
import World

/// Loop-bound.
final class CacheUpkeep {
  /// Behind each chunk: 16 MiB a second, as a node scrubs.
  private static let scrubPause = Duration.milliseconds(128)

  /// What the registry allows, or less if the disk has less.
  private(set) var capacityBytes: Int64 = 0
  private var versions: [EdgeList: String] = [:]
  private var plan: [PlannedFiles.Item] = []
  /// Nil before the first list: nothing is purged then.
  private var allowed: Set<UInt64>?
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
    for list in EdgeList.allCases {
      guard let bytes = try? await world.disk.contents(of: list.rawValue, maxBytes: EdgeList.maxBytes),
        EdgeList.version(of: bytes) == wantedVersion(of: list)
      else { continue }
      take(list, bytes)
    }
  }

  func followLists() async throws {
    for list in EdgeList.allCases.reversed() where control.isConnected {
      let version = wantedVersion(of: list)
      guard !version.isEmpty, version != versions[list], let bytes = try await control.download(list, version: version)
      else { continue }
      take(list, bytes)
      await purge()
      try await world.disk.replace(list.rawValue, with: bytes)
    }
  }

  private func wantedVersion(of list: EdgeList) -> String {
    (list == .plan ? control.instructions?.planVersion : control.instructions?.allowedVersion) ?? ""
  }

  private func take(_ list: EdgeList, _ bytes: [UInt8]) {
    versions[list] = EdgeList.version(of: bytes)
    switch list {
    case .plan: plan = PlannedFiles.decoded(bytes)?.items ?? []
    case .allowed: allowed = KeySet.decoded(bytes)?.keys
    }
    guard let version = versions[.plan] else { return }
    let items = plan.filter { allowed?.contains($0.file.cacheKey) ?? true }
    // A new title changes the allowed files, but not the plan.
    let isSame = version == filler.planVersion && Set(items.map(\.file)) == Set(filler.plan.map(\.file))
    if !isSame { filler.follow(items, version: version) }
  }

  /// It runs regularly too, because a viewer with a valid pass can fetch a purged file again.
  func purge() async {
    for file in cache.store.allFiles where allowed?.contains(file.key) == false {
      cache.health.purgedFiles += 1
      await cache.store.remove(file.chunks)
    }
  }

  func fitCapacity() async throws {
    guard let registered = control.instructions?.capacityBytes else { return }
    let spareBytes = try await world.disk.space().spareBytes
    capacityBytes = max(0, min(registered, cache.bytesOnDisk + spareBytes))
    await cache.store.resize(to: capacityBytes, plan: filler.plan)
  }

  /// Finds damage in chunks that nobody asks for, so that the next fill replaces them.
  func scrub() async throws {
    for file in cache.store.allFiles {
      for chunk in file.chunks where cache.holds(chunk) {
        _ = try await cache.store.check(chunk, of: file)
        try await world.spawner.sleep(Self.scrubPause)
      }
    }
  }
}
