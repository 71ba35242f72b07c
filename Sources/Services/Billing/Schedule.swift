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
    var leasedUntil = Instant(nanoseconds: 0)
    /// Before this nothing was left when it was last read. What lies there is deleted, and costs to be passed.
    var floorMilliseconds: Int64 = 0
    /// When it is read from its start again: a slow node may have written there.
    var floorUntil = Instant(nanoseconds: 0)
    var lateSeconds = 0
  }

  private static let table = "marquee_strong.billing_due"
  private static let leaseTime = Duration.seconds(20)
  private static let accountsAtOnce = 16
  /// Pages of one shard in a round, so that none waits for another's backlog.
  private static let maxPages = 16

  private let session: QuorumSession
  private let world: World
  private let holder: String
  private let isMine: ([UInt8]) -> Bool
  private let look: (UUID, [Row]) async throws -> [Row]
  private let leases: Leases
  private var shards = [Shard](repeating: Shard(), count: Int(BillingStore.shards))
  private var backgroundJob: BackgroundJob?
  /// The first error in the round under way.
  private var firstFailure: (any Error)?

  /// - Parameter look: does what is due of an account, and says which of its rows may go.
  init(
    session: QuorumSession, world: World, holder: String, isMine: @escaping ([UInt8]) -> Bool,
    look: @escaping (UUID, [Row]) async throws -> [Row]
  ) {
    (self.session, self.world, self.holder, self.isMine, self.look) = (session, world, holder, isMine, look)
    leases = Leases(
      session: session.strong, clock: world.clock, table: "marquee_strong.billing_shards", key: "shard"
    )
  }

  var lateSeconds: Int { shards.map(\.lateSeconds).max() ?? 0 }

  func start() {
    backgroundJob = BackgroundJob("billing_schedule", every: .seconds(2), world) { [weak self] in
      try await self?.round()
    }
  }
  func stop() { backgroundJob?.stop() }

  /// - Throws: the first failure, after all shards and accounts have had their turn.
  func round() async throws {
    firstFailure = nil
    for shard in shards.indices where !Task.isCancelled {
      // As an INT is hashed.
      guard isMine([0, 0, 0, UInt8(shard)]) else {
        shards[shard] = Shard()
        continue
      }
      do { try await work(on: shard) } catch { firstFailure = firstFailure ?? error }
    }
    if let firstFailure { throw firstFailure }
  }

  private func work(on shard: Int) async throws {
    let now = world.clock.wallMilliseconds
    if world.clock.now >= shards[shard].floorUntil {
      (shards[shard].floorMilliseconds, shards[shard].floorUntil) = (0, world.clock.now + .seconds(60))
    }
    var options = SessionOptions(pageSize: Self.accountsAtOnce)
    let range: [CQLValue] = [.int(shard), .timestamp(shards[shard].floorMilliseconds), .timestamp(now)]
    for page in 0..<Self.maxPages {
      let rows = try await session.execute(
        "SELECT due_at, user_id, version FROM \(Self.table) WHERE shard = ? AND due_at >= ? AND due_at <= ?", range,
        options: options)
      if page == 0 {
        let oldest: Int64 = try rows.first?.required("due_at") ?? now
        (shards[shard].floorMilliseconds, shards[shard].lateSeconds) = (
          min(oldest, now - 10_000), Int((now - oldest) / 1000)
        )
      }
      guard !rows.isEmpty, try await holds(shard) else { return }
      try await work(through: rows, of: shard)
      guard let state = rows.pagingState else { return }
      options.pagingState = state
    }
  }

  private func holds(_ shard: Int) async throws -> Bool {
    let now = world.clock.now
    if now < shards[shard].leasedUntil { return true }
    guard case .granted = try await leases.acquire(.int(shard), for: holder, Self.leaseTime) else { return false }
    shards[shard].leasedUntil = now + Self.leaseTime
    return true
  }

  private func work(through rows: Rows, of shard: Int) async throws {
    var accounts: [UUID: [Row]] = [:]
    for row in rows {
      accounts[try row.required("user_id"), default: []].append(
        Row(milliseconds: try row.required("due_at"), version: try row.required("version")))
    }
    let looks = accounts.sorted { $0.key < $1.key }.map { id, rows -> () async -> Void in
      { [self] in
        // What fails stays due.
        do {
          for row in try await look(id, rows) {
            try await session.execute(
              "DELETE FROM \(Self.table) WHERE shard = ? AND due_at = ? AND user_id = ? AND version = ?",
              [.int(shard), .timestamp(row.milliseconds), .uuid(id), .int(row.version)])
          }
        } catch { firstFailure = firstFailure ?? error }
      }
    }
    _ = await world.spawner.concurrently(looks)
  }
}
