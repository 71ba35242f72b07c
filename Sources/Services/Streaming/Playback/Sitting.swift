// A player's reports, one after the other, as the node that takes them remembers them.

import Base
import Journal
import Sessions
import Titles

struct Sitting {
  struct Key: Hashable {
    var profileID: UUID
    var videoID: String

    var inJournal: JournalEntry.Key { JournalEntry.Key(.position, profileID: profileID, name: Array(videoID.utf8)) }
  }

  /// How far the history and the bookmark may be behind the player: five minutes, and a twentieth of the title.
  private static let maxLagMilliseconds: Int64 = 300_000
  /// After so long without a report, a player's node reads the bookmark again. It allows for clocks that differ.
  static let sharingMicroseconds: Int64 = 30_000_000

  var profileID: UUID
  /// The last one.
  var report: PositionReport
  /// That report's, microseconds since 1970.
  var timestamp: Int64
  var heardAt: Instant
  /// Its history row's key, milliseconds since 1970.
  var watchedAt: Int64
  /// The position that the history has, milliseconds.
  var settledPosition: Int64
  /// The period in which the bookmark has come to name this node's journal; nil if it does not.
  var namedPeriod: Int64?
  /// Whether a read has shown that the bookmark names this node's journal.
  var isNameConfirmed = false
  /// Set while only the journal has the position.
  var receipt: HeartbeatJournal.Receipt?
  /// Until this timestamp, another device may be writing the same bookmark for another episode.
  var sharedUntil = Int64.min
  /// Whether the profile could play the title. If not, only the bookmark is written.
  var isAllowed = false
  /// Whether the charts have been told of it.
  var isCounted = false

  var sharesBookmark: Bool { timestamp < sharedUntil }
  var key: Key { Key(profileID: profileID, videoID: report.videoID) }
  var history: SimpleStatement {
    ViewingTable.setViewing(position, of: report.videoID, profileID: profileID, atMilliseconds: watchedAt)
  }

  /// A player reports each 10 s, or each 20 s with its heartbeat: after so long it has stopped, or tells another node.
  private var maxSilence: Duration { .seconds(report.isHeartbeat ? 25 : 15) }

  func isSilent(at now: Instant) -> Bool { now - heardAt > maxSilence }

  /// Whether it is the same player's next report.
  func isFollowed(by next: PositionReport, at now: Instant) -> Bool {
    !isSilent(at: now) && next.sessionID == report.sessionID && next.episodeID == report.episodeID
      && !report.isCompleted
  }

  /// Whether that says no more than that the title goes on.
  func goesOn(to next: PositionReport, of durationMilliseconds: Int64) -> Bool {
    let lag = next.positionMilliseconds - settledPosition
    return !next.isCompleted && lag >= 0 && lag <= min(Self.maxLagMilliseconds, durationMilliseconds / 20)
  }

  /// Whether the next report needs only the journal: it is no pause, seek or stop, and the bookmark leads to it.
  func mayJournal(_ next: Sitting, in period: Int64) -> Bool {
    guard let namedPeriod, next.timestamp > timestamp, next.report.isHeartbeat, isPlayedOn(to: next.report) else {
      return false
    }
    let hasJustPaused = next.report.positionMilliseconds == report.positionMilliseconds && receipt != nil
    return !hasJustPaused && (0...1).contains(period - namedPeriod)
  }

  /// Whether it has come there by playing, at twice the speed at most.
  func isPlayedOn(to next: PositionReport) -> Bool {
    let step = Duration.milliseconds(next.positionMilliseconds - report.positionMilliseconds)
    return !next.isCompleted && step >= .zero && step <= maxSilence * 2
  }

  var position: Bookmark {
    Bookmark(
      episodeID: report.episodeID, positionMilliseconds: report.positionMilliseconds, isCompleted: report.isCompleted)
  }
}

// MARK: In a journal

extension Sitting {
  var entry: JournalEntry {
    var writer = ByteWriter(reserving: 64)
    writer.signedVarint(report.positionMilliseconds)
    writer.signedVarint(watchedAt)
    writer.flag(isAllowed)
    writer.lengthPrefixed(report.episodeID ?? "")
    return JournalEntry(key.inJournal, timestampMicroseconds: timestamp, value: writer.take())
  }

  init(_ entry: JournalEntry, heardAt: Instant) throws(DecodeError) {
    self = try entry.value.withReader { (reader: inout ByteReader) throws(DecodeError) in
      let report = PositionReport(
        videoID: String(decoding: entry.key.name, as: UTF8.self), positionMilliseconds: try reader.signedVarint())
      var sitting = Sitting(
        profileID: entry.key.profileID, report: report, timestamp: entry.timestampMicroseconds, heardAt: heardAt,
        watchedAt: try reader.signedVarint(), settledPosition: -1)
      sitting.isAllowed = try reader.flag()
      let episodeID = try reader.lengthPrefixedString()
      sitting.report.episodeID = episodeID.isEmpty ? nil : episodeID
      return sitting
    }
  }
}
