// Makes a month's report from the hourly sums of events, the playbacks and the audience. A count starts empty and
// is published by its last write, so one that is interrupted or repeated does no harm.

import Base
import Sessions
import Titles
import Web
import World

/// Loop-bound.
struct MonthCounter {
  static let noQuorum = Problem(
    503, "unavailable", "Too few nodes are up", "A report needs a quorum, or it might miss viewing.",
    retryAfterSeconds: 5)

  let session: AvailableSession
  let shelf: Shelf
  let world: World
  let events: any PlayedTimeArchive
  let purgedTitles: () async throws -> [String: DeletedTitle]
  /// About 35 MB.
  var maxRowsInMemory = 100_000

  func count(_ month: Month) async throws {
    let now = world.clock.wallMilliseconds
    let today = CivilTime.day(atMilliseconds: now)
    let header = ReportHeader(id: world.entropy.uuid(), asOfMilliseconds: now, isFinal: today >= month.closingDay)
    var writer = ReportWriter(header, in: ReportStore(session: session))
    let credits = Credits(shelf: shelf, purged: try await purgedTitles())
    var next: ReportKey? = ReportKey()
    while let start = next {
      var tally = Tally(from: start, capacity: maxRowsInMemory)
      try await addPlayback(on: month.days.clamped(to: 0..<today + 1), credits, to: &tally)
      try await addViewers(on: month.days, credits, to: &tally)
      for (key, figures) in try await world.workers.run({ [sums = tally.sums] in sums.sorted { $0.key < $1.key } }) {
        try await writer.add(credits.row(key, figures), to: key.grouping)
      }
      next = tally.end
    }
    try await writer.publish(month, atMilliseconds: world.clock.wallMilliseconds)
  }

  private func addPlayback(on days: Range<Int64>, _ credits: Credits, to tally: inout Tally) async throws {
    var hasPlaybacks = false
    try await PlaybackTable.scan(days: days, session, world.spawner) { playback in
      hasPlaybacks = true
      let figures = playback.figures
      for key in credits.keys(playback.videoID, playback.country, playback.day) { tally.add(figures, to: key) }
    }
    for hour in days.lowerBound * 24..<days.upperBound * 24 {
      try await events.playedTimes(inHour: hour) { time in
        // Earlier releases recorded only events.
        let figures = ViewingFigures(playedMilliseconds: time.milliseconds, plays: hasPlaybacks ? 0 : time.starts)
        guard figures != .blank else { return }
        for key in credits.keys(time.videoID, time.country, hour / 24) { tally.add(figures, to: key) }
      }
    }
  }

  private func addViewers(on days: Range<Int64>, _ credits: Credits, to tally: inout Tally) async throws {
    var profileID: UUID?
    var counted: Set<ReportKey> = []
    try await session.scan(AudienceTable.all, pageRows: 200, spawner: world.spawner) { rows in
      for row in rows where days.contains(row.day) {
        if row.profileID != profileID { counted = [] }
        profileID = row.profileID
        for key in credits.keys(row.videoID, row.country, row.day)
        where tally.covers(key) && counted.insert(key).inserted {
          tally.add(ViewingFigures(viewers: 1), to: key)
        }
      }
      return true
    }
  }
}
