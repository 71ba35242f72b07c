// Where a profile is in a title. Each report is stored before it is answered. Most are heartbeats that say only that
// the title goes on, and go into this node's journal. The bookmark (one row a title), the viewing history (one row a
// sitting) and the home page follow at the first report, a seek, the end, each five minutes, and when the player falls
// silent. The bookmark also follows at a pause, and at any report that is no heartbeat. A position in a title that the
// profile could not play (`ViewingRule`) is kept for resuming, and nothing else.
//
// The newest report wins, whenever it comes and whatever node it comes to: its time is its write's timestamp. A player
// that kept reports while it had no network says when each was true; where it says nothing it is now, or just after the
// bookmark that stands, since another node's clock may be ahead.
//
// Two devices of a profile that play two episodes of a series share its bookmark. The later one finds the other's
// recent position there. For as long as it keeps finding one, it copies both to their episodes before it writes.

import Base
import Journal
import Sessions
import Titles
import Viewers
import World

/// What positions are counted in: a title, or an episode of one.
struct PlayedTitle: Hashable, Sendable {
  var videoID: String
  var episodeID: String?
}

/// What the store has said of a `PlayedTitle`.
struct TitleLength {
  /// With an episode that was named alone in its series.
  var title: PlayedTitle
  var milliseconds: Int64
  var until: Instant
}

/// Loop-bound.
final class Positions {
  /// Players round, and a manifest is a little longer than its pictures.
  static let maxBeyondEndMilliseconds: Int64 = 1000
  /// A session's id may be this much younger than now (clocks differ) or older (a pause of days).
  static let maxSessionAheadMilliseconds: Int64 = 5 * 60_000
  static let maxReportAgeMilliseconds: Int64 = 30 * 86_400_000
  /// Who comes back to a title after so long plays it once more.
  private static let newPlayMicroseconds: Int64 = 3_600_000_000
  private static let endedAtOnce = 64

  let recorder: (any PlaybackRecorder)?
  let episodes: EpisodePositions
  let epochs: ProfileEpochs
  let bookmarks: Bookmarks
  var sittings = Sittings()
  private let session: AvailableSession
  private let journal: HeartbeatJournal
  private let shelf: Shelf
  private let titles: any TitleSource
  private let plays: any PlayCounter
  private let rule: ViewingRule
  private let world: World
  private let featureLevel: () -> FeatureLevel
  /// The titles that positions were reported in lately, by what the reports call them.
  private var lengths = BoundedCache<PlayedTitle, TitleLength>(capacity: 65_536)

  init(
    session: AvailableSession, journal: HeartbeatJournal, shelf: Shelf, titles: any TitleSource,
    episodes: EpisodePositions,
    plays: any PlayCounter, rule: ViewingRule, recorder: (any PlaybackRecorder)?, world: World,
    featureLevel: @escaping () -> FeatureLevel
  ) {
    self.session = session
    self.journal = journal
    self.shelf = shelf
    self.titles = titles
    self.episodes = episodes
    self.plays = plays
    self.rule = rule
    self.recorder = recorder
    self.world = world
    self.featureLevel = featureLevel
    epochs = ProfileEpochs(session: session, entropy: world.entropy)
    bookmarks = Bookmarks(session: session, clock: world.clock)
    journal.replays[.position] = { [weak self] in try await self?.replay($0) }
  }

  /// Keeps where a profile is in a title.
  /// - Returns: where it will be resumed: at this position, or at that of a newer report.
  func store(_ report: PositionReport, for profile: Profile, from address: String) async throws -> Int64 {
    let nowMilliseconds = world.clock.wallMilliseconds
    let reportedAt = min(report.reportedAtMilliseconds ?? nowMilliseconds, nowMilliseconds)
    guard reportedAt >= nowMilliseconds - Self.maxReportAgeMilliseconds else { throw PlaybackFailure.oldReport }
    let isLate = reportedAt < nowMilliseconds
    var sitting = Sitting(
      profileID: profile.id, report: report, timestamp: isLate ? reportedAt * 1000 : session.nextTimestamp(),
      heardAt: world.clock.now, watchedAt: try Self.watchedAt(report, reportedAt: reportedAt),
      settledPosition: report.positionMilliseconds)
    let length = try await checkPosition(report)
    (sitting.report.videoID, sitting.report.episodeID) = (length.title.videoID, length.title.episodeID)
    let playback = ReportedPlayback(
      of: length.title.videoID, episodeID: length.title.episodeID,
      source: report.sessionID.map { .session($0) } ?? .unnamed, atMilliseconds: reportedAt)
    sitting.isAllowed = (try? await rule.allows(playback, by: profile, from: address)) == true
    if let id = report.sessionID, sitting.isAllowed,
      (try? await rule.earnsMinutes(playback, by: profile, from: address)) == true
    {
      let position = report.positionMilliseconds
      let isCompleted = report.isCompleted || Double(position) >= Double(length.milliseconds) * Title.finishedProgress
      recorder?.note(
        PlaybackActivity(
          .position(milliseconds: position, isCompleted: isCompleted), playbackID: id, profile: profile,
          videoID: shelf.creditedID(of: length.title.videoID, episodeID: length.title.episodeID, at: featureLevel()),
          address: address,
          atMilliseconds: reportedAt))
    }
    if let last = sittings.get(sitting.key), last.isFollowed(by: sitting.report, at: sitting.heardAt) {
      if !isLate { sitting.timestamp = max(sitting.timestamp, last.timestamp + 1) }
      sitting.watchedAt = last.watchedAt
      sitting.isCounted = last.isCounted
      sitting.namedPeriod = last.namedPeriod
      await count(&sitting, of: length, for: profile, from: address)
      if last.sharesBookmark {
        try await keepEpisodes(of: &sitting, replacing: bookmarks.newest(of: sitting.report.videoID, profile))
      }
      if sitting.timestamp > last.timestamp, last.goesOn(to: report, of: length.milliseconds) {
        sitting.settledPosition = last.settledPosition
        try await goOn(sitting, after: last)
        return report.resumeMilliseconds
      }
      if !isLate, last.isPlayedOn(to: report) {
        try await catchUp(sitting, after: last)
        return report.resumeMilliseconds
      }
    }
    return try await settle(sitting, of: length, isLate: isLate, for: profile, from: address)
  }

  /// Stores a position for which the history can wait.
  private func goOn(_ sitting: Sitting, after last: Sitting) async throws {
    var sitting = sitting
    if let period = journal.currentPeriod, sittings.get(sitting.key)?.mayJournal(sitting, in: period) == true {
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

  /// Brings the history up to a title that has played on. The bookmark is this player's, so it is not read. All writes
  /// go out together: a home page that misses this position shows the last one.
  private func catchUp(_ sitting: Sitting, after last: Sitting) async throws {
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

  /// Holds a report against the bookmark that stands, and writes all that follows from it.
  private func settle(
    _ sitting: Sitting, of length: TitleLength, isLate: Bool, for profile: Profile, from address: String
  ) async throws -> Int64 {
    var sitting = sitting
    let row = try await bookmarks.newest(of: sitting.report.videoID, profile)
    let writtenAt = try row?.writtenAtMicroseconds ?? 0
    if !isLate { sitting.timestamp = max(sitting.timestamp, writtenAt &+ 1) }
    let isNewest = sitting.timestamp > writtenAt
    let last = try row?.bookmark
    // The node that wrote an earlier position of this viewing has counted it.
    let began =
      sitting.report.sessionID == nil ? sitting.timestamp - Self.newPlayMicroseconds : sitting.watchedAt * 1000
    if let last, writtenAt >= began, !last.isCompleted, ViewingRule.isRealPart(last, of: length.milliseconds) {
      sitting.isCounted = true
    }
    let countFailure = await count(&sitting, of: length, for: profile, from: address)
    let isSameEpisode = last?.episodeID == sitting.report.episodeID
    sitting.namedPeriod = sittings.get(sitting.key)?.namedPeriod
    if isNewest { try await keepEpisodes(of: &sitting, replacing: row) } else { try await keepInEpisode(sitting) }
    try await write(&sitting, isNewest: isNewest)
    // No later report would count it, so the player must send this one again.
    if let countFailure, sitting.report.isCompleted { throw countFailure }
    guard isNewest else { return isSameEpisode ? last?.resumeMilliseconds ?? 0 : sitting.report.resumeMilliseconds }
    let replaced = sittings.get(sitting.key)
    sittings.set(sitting)
    if let replaced, replaced.watchedAt != sitting.watchedAt {
      try? await end(replaced)
    } else {
      replaced?.receipt?.release()
    }
    return sitting.report.resumeMilliseconds
  }

  /// Tells the charts of a sitting that has become a viewing. If that fails, the player's next report tries again.
  /// - Returns: the failure. It does not throw, because a position is kept whatever becomes of the charts.
  @discardableResult
  private func count(_ sitting: inout Sitting, of length: TitleLength, for profile: Profile, from address: String) async
    -> (any Error)?
  {
    guard sitting.isAllowed, !sitting.isCounted, ViewingRule.isRealPart(sitting.position, of: length.milliseconds)
    else { return nil }
    let viewer = shelf.viewer(profile, plan: profile.plan, country: profile.country, address: address)
    let play = Play(profile, videoID: sitting.report.videoID, viewer: viewer, atMilliseconds: sitting.watchedAt)
    do { try await plays.count(play) } catch { return error }
    sitting.isCounted = true
    return nil
  }

  /// Copies to their episodes the position that this report will overwrite, and its own if that may be overwritten.
  private func keepEpisodes(of sitting: inout Sitting, replacing row: ViewingRow?) async throws {
    sitting.sharedUntil = sittings.get(sitting.key)?.sharedUntil ?? .min
    let videoID = sitting.report.videoID
    if let last = try row?.bookmark, last.episodeID != nil {
      let writtenAt = try row?.writtenAtMicroseconds ?? 0
      let isOtherEpisode = last.episodeID != sitting.report.episodeID
      let isFinished = episodes.isFinished(last, of: videoID)
      if isOtherEpisode || (isFinished && !episodes.isFinished(sitting.position, of: videoID)) {
        try await episodes.keep(last, of: videoID, profileID: sitting.profileID, timestamp: writtenAt)
      }
      if isOtherEpisode, !isFinished {
        sitting.sharedUntil = max(sitting.sharedUntil, min(writtenAt, sitting.timestamp) + Sitting.sharingMicroseconds)
      }
    }
    if sitting.sharesBookmark { try await keepInEpisode(sitting) }
  }

  private func keepInEpisode(_ sitting: Sitting) async throws {
    try await episodes.keep(
      sitting.position, of: sitting.report.videoID, profileID: sitting.profileID, timestamp: sitting.timestamp)
  }

  private func write(_ sitting: inout Sitting, isNewest: Bool) async throws {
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
    _ = try await world.spawner.map(entries, atOnce: Self.endedAtOnce) { [self] entry in
      let sitting = try Sitting(entry, heardAt: world.clock.now)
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

  /// When the session began, which is the history row's key: a player that reports every ten seconds writes one row
  /// and not hundreds. Without a session a sitting's first report stands for it.
  static func watchedAt(_ report: PositionReport, reportedAt: Int64) throws(PlaybackFailure) -> Int64 {
    guard let id = report.sessionID else { return reportedAt }
    guard let began = TimeUUIDs.milliseconds(of: id),
      (reportedAt - maxReportAgeMilliseconds...reportedAt + maxSessionAheadMilliseconds).contains(began)
    else {
      throw .oldSession
    }
    return began
  }

  // MARK: the title

  /// Refuses a position that no title has. What this node remembers of a title may admit a position, never refuse it:
  /// the title may have been published anew.
  private func checkPosition(_ report: PositionReport) async throws -> TitleLength {
    let named = PlayedTitle(videoID: report.videoID, episodeID: report.episodeID)
    let position = report.positionMilliseconds - Self.maxBeyondEndMilliseconds
    if let known = lengths.get(named), position <= known.milliseconds, world.clock.now < known.until,
      !hasMoved(known.title)
    {
      return known
    }
    let length = try await length(of: named)
    lengths.set(named, length)
    guard position <= length.milliseconds else {
      throw PlaybackFailure.beyondEnd(durationMilliseconds: length.milliseconds)
    }
    return length
  }

  private func hasMoved(_ played: PlayedTitle) -> Bool {
    shelf.series(of: played.episodeID ?? played.videoID).map { $0 != played.videoID } ?? false
  }

  /// A player goes on naming the series that its episode began in.
  private func title(holding named: PlayedTitle) async throws -> Title? {
    let title = try await titles.title(holding: named.videoID)
    guard let id = named.episodeID, title?.isSeries == true, title?.episode(id) == nil,
      let holder = try await titles.title(holding: id), holder.episode(id) != nil
    else { return title }
    return holder
  }

  private func length(of named: PlayedTitle) async throws -> TitleLength {
    let title = try await title(holding: named)
    let episode = try title?.episode(named: named.videoID, named.episodeID)
    if episode == nil, title?.episodes.isEmpty == false { throw PlaybackFailure.noEpisode }
    let encode = try await session.sharing(maxAge: .zero).read(
      EncodeTable.read(.length, of: episode?.id ?? named.videoID))
    let isKnown = title?.hasBeenLive(atMilliseconds: world.clock.wallMilliseconds)
    guard isKnown ?? (encode != nil) else { throw WatchRefusal.unpublished }
    if let episode, let own = try await titles.entry(episode.id)?.asEpisode,
      !own.hasBeenLive(atMilliseconds: world.clock.wallMilliseconds)
    {
      throw WatchRefusal.unpublished
    }
    let told = episode == nil ? title?.durationMilliseconds : episode?.durationMilliseconds
    return TitleLength(
      title: PlayedTitle(videoID: title?.id ?? named.videoID, episodeID: episode?.id ?? named.episodeID),
      milliseconds: try encode?.durationMilliseconds ?? told ?? .max, until: world.clock.now + .seconds(600))
  }
}
