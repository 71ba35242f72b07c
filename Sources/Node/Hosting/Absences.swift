// Since when members are silent: who is answered by one replica alone is told until when it has heard of everything.

import Base
import Metadata
import World

/// Loop-bound.
final class Absences {
  /// So long a member may be silent before it is held for dead.
  private static let suspicionSeconds: Int64 = 10
  private static let interval = Duration.seconds(1)

  private let metadata: Metadata
  private let clock: any Clock
  /// When they were last heard, by host id, seconds since 1970.
  private var lastHeard: [UUID: Int64] = [:]
  /// When this node was last awake before it was held up itself, and since when it is awake again: what it missed
  /// meanwhile, it does not know at once.
  private var pause: (from: Int64, to: Int64) = (0, 0)
  private var lastAwake: Int64
  private var timer: RepeatingTimer?

  init(metadata: Metadata, world: World) {
    self.metadata = metadata
    clock = world.clock
    lastAwake = clock.wallSeconds
    metadata.observe { [weak self] change in self?.take(change) }
    timer = world.timers.every(Self.interval) { [weak self] in self?.wake() }
  }

  private func wake() {
    let now = clock.wallSeconds
    if now - lastAwake > 3 { pause = (lastAwake, now) }
    lastAwake = now
  }

  /// Until when something that is silent now was surely heard.
  private var suspected: Int64 {
    wake()
    let now = clock.wallSeconds
    return (now - pause.to <= 2 * Self.suspicionSeconds ? min(pause.from, now) : now) - Self.suspicionSeconds
  }

  private func take(_ change: Metadata.Change) {
    switch change {
    case .dead(let member): lastHeard[member.hostID] = suspected
    case .alive(let member), .memberRemoved(let member): lastHeard[member.hostID] = nil
    case .schema, .memberAdded, .memberChanged: break
    }
  }

  /// When all members last answered, seconds since 1970; nil where one has been silent since this node began.
  var wholeUntil: Int64? {
    var seconds = suspected
    for member in metadata.snapshot.members where !metadata.isAlive(member.hostID) {
      guard let heard = lastHeard[member.hostID] else { return nil }
      seconds = min(seconds, heard)
    }
    return seconds
  }
}
