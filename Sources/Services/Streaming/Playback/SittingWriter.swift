// Writes positions, and remembers which of them each player's rows still lack.
//
// A heartbeat that says only that the title goes on is stored in this node's journal. The bookmark (one row a title),
// the viewing history (one row a sitting) and the home page follow at the first report, a seek, the end, each five
// minutes, and at silence. The bookmark also follows at a pause, and at any report that is no heartbeat.

import Base
import Journal
import Sessions
import Titles
import Viewers
import World

/// Loop-bound.
final class SittingWriter {
  private static let endedAtOnce = 64

  var sittings = Sittings()
  private let session: AvailableSession
  private let journal: HeartbeatJournal
  private let episodes: EpisodePositions
  private let epochs: ProfileEpochs
  private let world: World

  init(
    session: AvailableSession, journal: HeartbeatJournal, episodes: EpisodePositions, epochs: ProfileEpochs,
    world: World
  ) {
    self.session = session
    self.journal = journal
    self.episodes = episodes
    self.epochs = epochs
    self.world = world
    journal.replays[.position] = { [weak self] in try await self?.replay($0) }
  }

  /// Stores a position for which the history can wait.
  func goOn(_ sitting: Sitting, after last: Sitting) async throws {
    var sitting = sitting
    if !sitting.isNameConfirmed, sitting.namedPeriod != nil {
      sitting.isNameConfirmed = (try? await namesJournal(sitting)) == true
    }
    if sitting.isNameConfirmed, let period = journal.currentPeriod,
      sittings.get(sitting.key)?.mayJournal(sitting, in: period) == true
    {
      sitting.receipt = journal.add(sitting.entry)
      sittings.set(sitting)
    }
    if await sitting.receipt?.isStored() != true {
      _ = try await session.skippingSync.execute(bookmark(of: &sitting), timestampMicroseconds: sitting.timestamp)
      sitting.receipt.take()?.release()
      sittings.set(sitting)
    }
    last.receipt?.release()
  }

  /// An erasure hides the bookmarks that are written after it, and cannot have reached a journal that only they name.
  /// Nor does it see a name that only a minority of the replicas has.
  private func namesJournal(_ sitting: Sitting) async throws -> Bool {
    let bookmark = ViewingTable.bookmark(of: sitting.report.videoID, profileID: sitting.profileID)
    return try await session.atQuorum.read(bookmark)?.journals.contains { $0.journal == journal.id } == true
  }

  /// Brings the history up to a title that has played on. The bookmark is this player's, so it is not read. All writes
  /// go out together: a home page that misses this position shows the last one.
  func catchUp(_ sitting: Sitting, after last: Sitting) async throws {
    var sitting = sitting
    let writes = [bookmark(of: &sitting)] + (sitting.isAllowed ? [sitting.history] : [])
    let change = ProfileChange(.viewing, of: sitting.report.videoID)
    let epoch = world.spawner.begin { [epochs, sitting] in
      try await epochs.advance(sitting.profileID, after: change, skippingSync: true)
    }
    _ = try await session.skippingSync.execute(writes, timestampMicroseconds: sitting.timestamp)
    sittings.set(sitting)
    last.receipt?.release()
    try await epoch.result().get()
  }

  /// Makes a sitting that has been written the one that this node remembers.
  func remember(_ sitting: Sitting) async {
    let replaced = sittings.get(sitting.key)
    sittings.set(sitting)
    if let replaced, replaced.watchedAt != sitting.watchedAt {
      try? await end(replaced)
    } else {
      replaced?.receipt?.release()
    }
  }

  func keepInEpisode(_ sitting: Sitting) async throws {
    try await episodes.keep(
      sitting.position, of: sitting.report.videoID, profileID: sitting.profileID, timestamp: sitting.timestamp)
  }

  func write(_ sitting: inout Sitting, isNewest: Bool) async throws {
    let writes = (sitting.isAllowed ? [sitting.history] : []) + (isNewest ? [bookmark(of: &sitting)] : [])
    if !writes.isEmpty { _ = try await session.execute(writes, timestampMicroseconds: sitting.timestamp) }
    try await epochs.advance(sitting.profileID, after: ProfileChange(.viewing, of: sitting.report.videoID))
  }

  /// It names this node's journal if heartbeats will go on, and otherwise says that the journal has nothing newer.
  private func bookmark(of sitting: inout Sitting) -> SimpleStatement {
    let period = sitting.report.isHeartbeat && !sitting.report.isCompleted ? journal.currentPeriod : nil
    let named = (period ?? sitting.namedPeriod).map { NamedJournal(journal.id, period: $0, isCaughtUp: period == nil) }
    sitting.namedPeriod = period
    if named?.isCaughtUp == true { sittings.forgetNamedPeriod(before: sitting) }
    return ViewingTable.setBookmark(
      sitting.position, of: sitting.report.videoID, profileID: sitting.profileID,
      atMilliseconds: sitting.timestamp / 1000, naming: named)
  }

  // MARK: Ends

  func endSilentSittings() async throws { try await endAll(sittings.removeSilent(at: world.clock.now)) }

  /// Before the node stops.
  func endBeatingSittings() async throws { try await endAll(sittings.removeBeating()) }

  private func replay(_ entries: [JournalEntry]) async throws {
    let journaled = entries.compactMap { try? Sitting($0, heardAt: world.clock.now) }
    _ = try await world.spawner.map(journaled, atOnce: Self.endedAtOnce) { [self] sitting in
      let row = try await session.read(ViewingTable.bookmark(of: sitting.report.videoID, profileID: sitting.profileID))
      // Most players have gone on at another node.
      if let row, try row.bookmark.episodeID == sitting.report.episodeID,
        try (row.writtenAtMicroseconds ?? 0) >= sitting.timestamp
      {
        return
      }
      sometimes("position replayed from a journal")
      var written = sitting
      try await write(&written, isNewest: true)
      try await keepInEpisode(sitting)
    }
  }

  /// If one fails, its position is replayed from the journal later.
  private func endAll(_ ended: [Sitting]) async throws {
    let failures = try await world.spawner.map(ended, atOnce: Self.endedAtOnce) { [self] sitting -> (any Error)? in
      do {
        try await end(sitting)
        // Another device of the profile may be writing the bookmark through another node.
        try await keepInEpisode(sitting)
        return nil
      } catch { return error }
    }
    for case let failure? in failures { throw failure }
  }

  /// Brings the bookmark and the history to the last position.
  private func end(_ sitting: Sitting) async throws {
    var last = sitting
    last.report.isHeartbeat = false
    let isBookmarkBehind = last.namedPeriod != nil || last.receipt != nil
    if last.settledPosition != last.report.positionMilliseconds {
      try await write(&last, isNewest: isBookmarkBehind)
    } else if isBookmarkBehind {
      _ = try await session.execute(bookmark(of: &last), timestampMicroseconds: last.timestamp)
    }
    last.receipt?.release()
  }
}
