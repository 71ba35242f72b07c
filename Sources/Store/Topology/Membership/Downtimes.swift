// For how long each member has been down, as this node sees it.

import Base
import Metadata
import World

/// Loop-bound.
final class Downtimes {
  /// A topology change waits this long for a node that is down, then aborts or continues without it.
  static let giveUpAfter = Duration.seconds(60)

  private let metadata: Metadata
  private let world: World
  private var downSince: [UUID: Instant] = [:]

  init(metadata: Metadata, world: World) {
    self.metadata = metadata
    self.world = world
  }

  /// Called with every change, so that the next decision does not count an earlier outage.
  func update() {
    let before = downSince
    downSince = [:]
    for member in metadata.snapshot.members where !metadata.isAlive(member.hostID) {
      downSince[member.hostID] = before[member.hostID] ?? world.clock.now
    }
  }

  func isDown(_ hostID: UUID) -> Bool { downSince[hostID] != nil }

  func isDown(_ hostID: UUID, for duration: Duration) -> Bool {
    downSince[hostID].map { world.clock.now >= $0 + duration } ?? false
  }

  func isLongDown(_ hostID: UUID) -> Bool { isDown(hostID, for: Self.giveUpAfter) }
}
