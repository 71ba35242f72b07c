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
  /// About 35 MB.
  var maxRowsInMemory = 100_000

  func count(_ month: Month) async throws {
    let now = world.clock.wallMilliseconds
    let today = CivilTime.day(atMilliseconds: now)
    let header = ReportHeader(id: world.entropy.uuid(), asOfMilliseconds: now, isFinal: today >= month.closingDay)
    var writer = ReportWriter(header, in: ReportStore(session: session))
    var next: ReportKey? = ReportKey()
    while let start = next {
      var tally = Tally(from: start, capacity: maxRowsInMemory)
      try await addPlayback(on: month.days.clamped(to: 0..<today + 1), to: &tally)
      try await addViewers(on: month.days, to: &tally)
      guard !RequestContext.hasLackedQuorum else { throw Self.noQuorum }
      for (key, figures) in try await world.workers.run({ [sums = tally.sums] in sums.sorted { $0.key < $1.key } }) {
        try await writer.add(row(key, figures), to: key.grouping)
      }
      next = tally.end
    }
    try await writer.publish(month, atMilliseconds: world.clock.wallMilliseconds)
  }

  private func addPlayback(on days: Range<Int64>, to tally: inout Tally) async throws {
    var hasPlaybacks = false
    try await PlaybackTable.scan(days: days, session, world.spawner) { playback in
      hasPlaybacks = true
      let figures = playback.figures
      for key in keys(playback.videoID, playback.country, playback.day) { tally.add(figures, to: key) }
    }
    for hour in days.lowerBound * 24..<days.upperBound * 24 {
      try await events.playedTimes(inHour: hour) { time in
        // Earlier releases recorded only events.
        let figures = ViewingFigures(playedMilliseconds: time.milliseconds, plays: hasPlaybacks ? 0 : time.starts)
        guard figures != .blank else { return }
        for key in keys(time.videoID, time.country, hour / 24) { tally.add(figures, to: key) }
      }
    }
  }

  private func addViewers(on days: Range<Int64>, to tally: inout Tally) async throws {
    var profileID: UUID?
    var counted: Set<ReportKey> = []
    try await session.scan(AudienceTable.all, pageRows: 200, spawner: world.spawner) { rows in
      for row in rows where days.contains(row.day) {
        if row.profileID != profileID { counted = [] }
        profileID = row.profileID
        for key in keys(row.videoID, row.country, row.day) where tally.covers(key) && counted.insert(key).inserted {
          tally.add(ViewingFigures(viewers: 1), to: key)
        }
      }
      return true
    }
  }

  /// The rows that a viewing counts in.
  private func keys(_ videoID: String, _ country: String, _ day: Int64) -> [ReportKey] {
    let date = CivilTime.dateText(days: day)
    let licensor = shelf[videoID]?.card?.title.licensor(in: country, on: date) ?? ""
    return [
      ReportKey(), ReportKey(grouping: .title, videoID: videoID), ReportKey(grouping: .licensor, licensor: licensor),
      ReportKey(grouping: .country, country: country), ReportKey(grouping: .day, day: date),
      ReportKey(grouping: .statement, licensor: licensor, videoID: videoID, country: country),
    ]
  }

  private func row(_ key: ReportKey, _ figures: ViewingFigures) -> ViewingReport.Row {
    func label(_ text: String) -> String? { text.isEmpty ? nil : text }
    return ViewingReport.Row(
      licensor: label(key.licensor), videoID: label(key.videoID), title: shelf[key.videoID]?.card?.title.title,
      country: label(key.country), day: label(key.day), figures: figures)
  }
}
