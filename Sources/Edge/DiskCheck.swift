// Writes a small new file and reads it back. A disk that hangs returns no error, so only the wait can tell of it.

import Base
import EdgeAPI
import World

/// Loop-bound.
final class DiskCheck {
  private static let path = "probe"
  /// Anybody may request a probe.
  private static let reuse = Duration.seconds(1)

  private let checks: SharedWork<Int, [UInt8]>
  private var latest: (block: [UInt8], at: Instant)?
  private let health: EdgeHealth
  private let world: World

  init(health: EdgeHealth, world: World) {
    self.health = health
    self.world = world
    checks = SharedWork(spawner: world.spawner)
  }

  /// Bytes that have just passed through the disk.
  func block() async throws -> [UInt8] {
    if let latest, world.clock.now - latest.at < Self.reuse { return latest.block }
    return try await checks.value(for: 0) { try await self.check() }
  }

  private func check() async throws -> [UInt8] {
    let written = world.entropy.bytes(EdgeProbe.blockBytes)
    health.diskAsked()
    let read: [UInt8]
    do throws(DiskFailure) {
      try await world.disk.remove(Self.path)
      let file = try await world.disk.open(Self.path, .create)
      try await file.append(written)
      read = try await file.read(at: 0, count: written.count)
    } catch {
      // The queue of a disk that hangs is soon full.
      if error != .busy { health.diskAnswered() }
      throw error
    }
    health.diskAnswered()
    guard read == written else { throw EdgeFailure("its disk returns other bytes than were written") }
    latest = (read, world.clock.now)
    return read
  }
}
