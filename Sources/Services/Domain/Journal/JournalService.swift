// Deletes each period of a journal once it has ended, and first replays what its node has not written elsewhere.
//
// A node closes its own periods. The journal of a node that is down or has restarted is replayed at once, but deleted
// only when it is overdue: its leases still count, and the node may be merely cut off.

import Base
import Web
import World

/// Loop-bound.
public final class JournalService: Service {
  public static var tables: [ServiceTable] { JournalTable.tables }

  private let journal: HeartbeatJournal
  private let clock: any Clock
  private let isLive: (_ hostID: UUID) -> Bool
  private let isClockRight: () -> Bool
  /// By shard, those that were replayed before they were overdue.
  private var replayed: [Int32: Set<JournalTable.Listing>] = [:]
  private var hasReplayedEarlierRuns = false
  private var replayedEntries = 0

  private var table: JournalTable { journal.table }

  public init(
    journal: HeartbeatJournal, clock: any Clock, isLive: @escaping (UUID) -> Bool, isClockRight: @escaping () -> Bool
  ) {
    self.journal = journal
    self.clock = clock
    self.isLive = isLive
    self.isClockRight = isClockRight
  }

  public var jobs: [BackgroundJob] {
    [
      BackgroundJob("close_journal", every: .seconds(5)) { _ in try await self.closeOwnPeriods() },
      BackgroundJob("replay_journals", every: .seconds(5), round: replayOthers(in:)),
    ]
  }

  public var gauges: [ServiceGauge] {
    let help = "Positions and batches of events that were replayed from a journal, as after a node's crash."
    return [ServiceGauge("journal_entries_replayed_total", help, replayedEntries)]
  }

  private func hasEnded(_ period: Int64, forMilliseconds time: Int64) -> Bool {
    isClockRight() && clock.wallMilliseconds >= JournalPeriod.endMilliseconds(of: period) + time
  }

  private func closeOwnPeriods() async throws {
    while let period = journal.periods.first,
      hasEnded(period.listing.period, forMilliseconds: JournalPeriod.closingMilliseconds)
    {
      if period.unreleased > 0 { try await replay(journal.id, period: period.listing.period) }
      try await table.delete(journal.id, period: period.listing.period)
      if journal.periods.count == 1 { try await table.remove(period.listing) }
      journal.forget(period)
    }
  }

  private func replayOthers(in round: JobRound) async {
    let ownShard = JournalTable.shard(of: journal.hostID)
    // Only this node knows that it has restarted.
    let shards = (0..<JournalTable.shards).filter { round.owns($0) || ($0 == ownShard && !hasReplayedEarlierRuns) }
    await round.each(shards) { shard in
      var done: Set<JournalTable.Listing> = []
      let listings = try await table.listings(in: shard).filter { $0.journal != journal.id }
      await round.each(listings) { listing in
        if hasEnded(listing.period, forMilliseconds: JournalPeriod.overdueMilliseconds) {
          try await close(listing)
        } else if listing.hostID == journal.hostID || !isLive(listing.hostID) {
          if replayed[shard]?.contains(listing) != true { try await replay(listing) }
          done.insert(listing)
        }
      }
      replayed[shard] = done
      if shard == ownShard {
        hasReplayedEarlierRuns = listings.allSatisfy { $0.hostID != journal.hostID || done.contains($0) }
      }
    }
  }

  private func close(_ listing: JournalTable.Listing) async throws {
    try await replay(listing)
    for period in (listing.period - 1)...listing.period { try await table.delete(listing.journal, period: period) }
    try await table.remove(listing)
  }

  private func replay(_ listing: JournalTable.Listing) async throws {
    for period in [listing.period, listing.period - 1] { try await replay(listing.journal, period: period) }
  }

  private func replay(_ id: UUID, period: Int64) async throws {
    for (kind, replay) in journal.replays.sorted(by: { $0.key.rawValue > $1.key.rawValue }) {
      try await table.scan(kind, in: id, period: period) { entries in
        try await replay(entries)
        replayedEntries += entries.count
      }
    }
  }
}
