// Periodic work of a service. Every outcome is recorded in `World.jobs`, which logs failures and feeds the metrics.

import Query
import World

/// Runs one round at a time; the next round makes up for one that fails. Loop-bound.
public final class BackgroundJob {
  private var timer: RepeatingTimer?
  private var running: SpawnedTask?
  private var isBusy = false

  /// The first round comes after one interval. Each round has its own `RequestContext`, which tells it at which
  /// consistency it was answered.
  /// - Parameter name: the `name` label of its metrics, which must stay the same in later releases.
  public init(_ name: String, every interval: Duration, _ world: World, round: @escaping () async throws -> Void) {
    world.jobs.register(name)
    timer = world.timers.every(interval) { [weak self, spawner = world.spawner, jobs = world.jobs] in
      guard let self, !isBusy else { return }
      isBusy = true
      running = RequestContext(id: "").starting {
        spawner.spawn {
          do {
            try await round()
            jobs.succeeded(name)
          } catch {
            jobs.report(error, of: name)
          }
          self.isBusy = false
        }
      }
    }
  }

  /// A round under way ends at its next suspension.
  public func stop() {
    timer?.stop()
    running?.cancel()
  }
}

extension JobMonitor {
  /// Records a failure, unless the job was stopped or its tables have not been created yet.
  public func report(_ error: any Error, of name: String) {
    let lacksTables = (error as? QueryFailure)?.saysSchemaIsMissing ?? false
    if Task.isCancelled || (lacksTables && areTablesPending()) { return }
    failed(name, error)
  }
}
