// Keeps a value for each title for as long as `CatalogVersion` says that the title has not changed.

import Base
import Sessions
import World

/// Loop-bound.
final class VersionedCache<Value> {
  private struct Entry {
    let value: Value
    let beganAt: Instant
  }

  /// Reads that are under way are shared only until the node learns of a change.
  private struct Load: Hashable {
    let id: String
    let generation: Int
  }

  /// It must see every acknowledged change. It gives no size for a value that must not be cached.
  typealias Read = () async throws -> (value: Value, bytes: Int?)

  private let version: CatalogVersion
  private let maxBytes: Int64
  private let world: World
  private let loads: SharedWork<Load, Value>
  private var entries = S3FIFO<String, Entry>()

  init(version: CatalogVersion, maxBytes: Int64, world: World) {
    self.version = version
    self.maxBytes = maxBytes
    self.world = world
    loads = SharedWork(spawner: world.spawner)
    version.observe { [weak self] ids in
      guard let self else { return }
      guard let ids else {
        entries = S3FIFO()
        return
      }
      for id in ids { _ = entries.remove(id) }
    }
  }

  func value(of id: String, read: @escaping Read) async throws -> Value {
    guard version.isCurrent(), id.utf8.count <= Title.maxIDBytes else { return try await read().value }
    let now = world.clock.now
    if let known = entries.get(id), now - known.beganAt < CatalogVersion.maxFactsAge { return known.value }
    let generation = version.generation
    return try await loads.read(for: Load(id: id, generation: generation)) {
      let (value, bytes) = try await read()
      // A change that was announced during the read has found nothing to drop.
      if let bytes, generation == self.version.generation {
        self.entries.set(id, Entry(value: value, beganAt: now), bytes: Int64(bytes))
        self.entries.evict(downTo: self.maxBytes)
      }
      return value
    }
  }
}
