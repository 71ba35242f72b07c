// How far an operation is. Counting its bytes also throttles it, and renews its lock.

import Archive
import Base
import World

/// Loop-bound.
final class BackupProgress {
  /// An operation that was held up may catch up by so much.
  private static let burst = Duration.milliseconds(250)

  private(set) var phase = "Starting"
  private(set) var done: Int64 = 0
  private(set) var total: Int64 = 0
  private(set) var bytes: Int64 = 0
  var lock: TargetLock?
  var bytesPerSecond: Int?
  private let world: World
  /// When the bytes so far are paid for.
  private var due: Instant

  /// - Parameter bytesPerSecond: nil for no limit.
  init(world: World, bytesPerSecond: Int?) {
    self.world = world
    self.bytesPerSecond = bytesPerSecond
    due = world.clock.now
  }

  func begin(_ phase: String) {
    self.phase = phase
    advance(to: 0, of: 0)
  }

  func advance(to done: Int, of total: Int) {
    self.done = Int64(done)
    self.total = Int64(total)
  }

  /// - Throws: if the operation must end, because it was cancelled or has lost its lock.
  func count(bytes more: Int) async throws {
    try await count(bytesElsewhere: more)
    let now = world.clock.now
    if due > now { try await world.spawner.sleep(due - now) }
  }

  /// For another node's bytes. That node has waited for them itself.
  func count(bytesElsewhere more: Int) async throws {
    try Task.checkCancellation()
    try await lock?.keep()
    bytes += Int64(more)
    guard let bytesPerSecond else { return }
    due = max(due, world.clock.now + (.zero - Self.burst)) + .seconds(Double(more) / Double(bytesPerSecond))
  }
}
