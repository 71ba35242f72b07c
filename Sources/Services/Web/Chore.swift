// What a service does of itself, again and again.

import Query
import World

/// Runs one round at a time. A round that fails, for want of tables or replicas, is made up for by the next.
/// Loop-bound.
public final class Chore {
  private var timer: RepeatingTimer?
  private var running: SpawnedTask?
  private var isBusy = false

  /// The first round comes after one interval. Each has a `RequestContext` of its own, which tells it how sure its
  /// answers are.
  public init(every interval: Duration, _ world: World, round: @escaping () async throws -> Void) {
    timer = world.timers.every(interval) { [weak self, spawner = world.spawner] in
      guard let self, !isBusy else { return }
      isBusy = true
      running = RequestContext(id: "").starting {
        spawner.spawn {
          try? await round()
          self.isBusy = false
        }
      }
    }
  }

  /// A round under way ends at its next pause.
  public func stop() {
    timer?.stop()
    running?.cancel()
  }
}
