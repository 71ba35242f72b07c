// Runs the blocking work on a node's snapshots on a worker thread, one job at a time and in order.

import Storage
import World

/// Loop-bound.
final class SnapshotWorker {
  private static let retryPause = Duration.milliseconds(100)

  private let folder: SnapshotFolder
  private let world: World
  /// The first is running.
  private var jobs: [() -> Void] = []

  init(folder: SnapshotFolder, world: World) {
    self.folder = folder
    self.world = world
  }

  func submit<Value: Sendable>(
    _ work: @escaping @Sendable (SnapshotFolder) throws -> Value,
    completion: @escaping (Result<Value, StorageFailure>) -> Void
  ) {
    jobs.append { [self] in start(work, completion) }
    if jobs.count == 1, let first = jobs.first { first() }
  }

  func run<Value: Sendable>(
    _ work: @escaping @Sendable (SnapshotFolder) throws -> Value
  ) async throws(StorageFailure) -> Value {
    let result: Result<Value, StorageFailure> = await suspend { submit(work, completion: $0) }
    return try result.get()
  }

  private func start<Value: Sendable>(
    _ work: @escaping @Sendable (SnapshotFolder) throws -> Value,
    _ completion: @escaping (Result<Value, StorageFailure>) -> Void
  ) {
    let job: @Sendable () -> Result<Value, StorageFailure> = { [folder] in
      do { return .success(try work(folder)) } catch { return .failure(error as? StorageFailure ?? .io("\(error)")) }
    }
    do throws(WorkersRefused) {
      try world.workers.run(job) { [self] result in
        jobs.removeFirst()
        if let next = jobs.first { next() }
        completion(result)
      }
    } catch {
      world.timers.schedule(after: Self.retryPause) { [self] in start(work, completion) }
    }
  }
}
