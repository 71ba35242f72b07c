// Periodic work of a service. `JobRunner` runs one round of a job at a time, and the next round makes up for one that
// fails. A round asks `JobRound` which partitions are this node's, and `JobLease` where only one node may act.

import Sessions
import World

public struct BackgroundJob {
  /// The `name` label of its metrics, which must stay the same in later releases.
  public let name: String
  let interval: Duration
  let isPausable: Bool
  let acceptsOneReplica: Bool
  let round: (JobRound) async throws -> Void

  /// The first round comes after one interval.
  /// - Parameters:
  ///   - isPausable: whether operators may pause it. Its work must then be able to wait.
  ///   - acceptsOneReplica: whether its statements go on without a quorum. Otherwise they throw.
  public init(
    _ name: String, every interval: Duration, isPausable: Bool = false, acceptsOneReplica: Bool = false,
    round: @escaping (JobRound) async throws -> Void
  ) {
    self.name = name
    self.interval = interval
    self.isPausable = isPausable
    self.acceptsOneReplica = acceptsOneReplica
    self.round = round
  }
}

/// One round of a job: its share of the work, its progress, and its first failure. Loop-bound.
public final class JobRound {
  private(set) var done = 0
  private(set) var total = 0
  private var firstFailure: (any Error)?
  private let spawner: Spawner
  private let isOwner: (_ partitionKey: [UInt8]) -> Bool

  /// - Parameter owns: as `ServiceHost.owns`.
  public init(spawner: Spawner, owns: @escaping (_ partitionKey: [UInt8]) -> Bool) {
    self.spawner = spawner
    isOwner = owns
  }

  /// - Throws: what the job throws, else the first failure of its items.
  public func run(_ job: BackgroundJob) async throws {
    if job.acceptsOneReplica {
      try await job.round(self)
    } else {
      try await OutagePolicy.requiringQuorum { try await job.round(self) }
    }
    if let firstFailure { throw firstFailure }
  }

  /// Whether it is this node's turn to work on a partition. During a failover two nodes may both think so.
  public func owns(_ key: String) -> Bool { isOwner(Array(key.utf8)) }
  public func owns(_ key: Int32) -> Bool { isOwner([24, 16, 8, 0].map { UInt8(truncatingIfNeeded: key >> $0) }) }

  /// Works on the items in turn. One that fails holds up no other, and fails the round at its end.
  public func each<Item>(_ items: [Item], _ work: (Item) async throws -> Void) async {
    total += items.count
    for item in items where !Task.isCancelled { await attempt { try await work(item) } }
  }

  /// The same, on all at once.
  public func concurrently<Item>(_ items: [Item], _ work: @escaping (Item) async throws -> Void) async {
    total += items.count
    let bodies = items.map { item -> () async -> Void in { await self.attempt { try await work(item) } } }
    _ = await spawner.concurrently(bodies)
  }

  /// Leaves the loop and the store to requests for a while.
  public func throttle(for duration: Duration) async throws { try await spawner.sleep(duration) }

  private func attempt(_ work: () async throws -> Void) async {
    do { try await work() } catch { firstFailure = firstFailure ?? error }
    done += 1
  }
}

/// When a job tries an item again that an outside system has refused.
public struct Backoff: Sendable {
  private let firstSeconds: Int64
  private let maxRetries: Int64

  public init(firstSeconds: Int64, maxRetries: Int64) {
    self.firstSeconds = firstSeconds
    self.maxRetries = maxRetries
  }

  /// Twice as long each time; nil when the item is to be dropped.
  /// - Parameter retry: counted from 1.
  public func seconds(before retry: Int64) -> Int64? { retry > maxRetries ? nil : firstSeconds << max(0, retry - 1) }
}
