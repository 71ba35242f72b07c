// Looks at the accounts that are due, the longest due first. A shard is its lease's holder's; that spares work, and no
// more is asked of it: two who both believe to hold it meet at each account's version (BillingStore.swift).

import Base
import Query
import Web
import World

/// Loop-bound.
final class Schedule {
  /// A row of `billing_due`.
  struct Row {
    var milliseconds: Int64
    var version: Int64
  }

  private struct Shard {
    /// Before this nothing was left when it was last read. What lies there is deleted, and costs to be passed.
    var floorMilliseconds: Int64 = 0
    /// When it is read from its start again: a slow node may have written there.
    var floorUntil = Instant(nanoseconds: 0)
    var lateSeconds = 0
  }

  private static let leaseTime = Duration.seconds(20)
  private static let accountsAtOnce = 16
  /// Pages of one shard in a round, so that none waits for another's backlog.
  private static let maxPages = 16

  private let session: QuorumSession
  private let world: World
  private let restores: RestoreLog
  private let look: (UUID, [Row]) async throws -> [Row]
  private let lease: JobLease
  private var shards = [Shard](repeating: Shard(), count: Int(BillingStore.shards))

  /// - Parameter look: does what is due of an account, and says which of its rows may go.
  init(
    session: QuorumSession, restores: RestoreLog, world: World, holder: String,
    look: @escaping (UUID, [Row]) async throws -> [Row]
  ) {
    self.session = session
    self.restores = restores
    self.world = world
    self.look = look
    lease = JobLease(
      on: Self.shardLeases, key: "shard", holder: holder, duration: Self.leaseTime, session: session.strong,
      clock: world.clock)
  }

  var lateSeconds: Int { shards.map(\.lateSeconds).max() ?? 0 }

  var job: BackgroundJob {
    BackgroundJob("billing_schedule", every: .seconds(2), isPausable: true) { [self] round in
      guard try await !restores.state().isPaused else { return }
      let owned = shards.indices.filter { round.owns(Int32($0)) }
      for shard in shards.indices where !owned.contains(shard) { shards[shard] = Shard() }
      await round.each(owned) { try await work(on: $0, round) }
    }
  }

  private func work(on shard: Int, _ round: JobRound) async throws {
    let now = world.clock.wallMilliseconds
    if world.clock.now >= shards[shard].floorUntil {
      (shards[shard].floorMilliseconds, shards[shard].floorUntil) = (0, world.clock.now + .seconds(60))
    }
    var options = SessionOptions(pageSize: Self.accountsAtOnce)
    let due = BillingStore.due(in: shard, milliseconds: min(shards[shard].floorMilliseconds, now)...now)
    for page in 0..<Self.maxPages {
      let found = try await session.execute(due.statement.text, due.statement.values, options: options)
      let rows = try due.decode(found)
      if page == 0 {
        let oldest = rows.first?.row.milliseconds ?? now
        (shards[shard].floorMilliseconds, shards[shard].lateSeconds) = (
          min(oldest, now - 10_000), Int((now - oldest) / 1000)
        )
      }
      guard !rows.isEmpty, try await lease.holds(.int(shard)) else { return }
      let accounts = Dictionary(grouping: rows, by: \.account).sorted { $0.key < $1.key }
      // What fails stays due.
      await round.concurrently(accounts) { [self] account in
        for row in try await look(account.key, account.value.map(\.row)) {
          let deletion = BillingStore.deleteDue(row, of: account.key, in: shard)
          try await session.execute(deletion.text, deletion.values)
        }
      }
      guard let state = found.pagingState else { return }
      options.pagingState = state
    }
  }
}

extension Schedule {
  static let shardLeases = ServiceTable(
    "marquee_strong.billing_shards",
    "The lease of each shard of billing_due.",
    """
    (shard INT PRIMARY KEY, fence BIGINT, holder TEXT, held_until TIMESTAMP)
    """)
}
