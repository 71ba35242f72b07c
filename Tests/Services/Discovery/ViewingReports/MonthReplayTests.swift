// Replays February through the services. The truth is what the model players have played, whatever they reported.

import Base
import TestWeb
import TestWorld
import Testing
import World

@testable import ViewingReports

extension SeededGenerator {
  fileprivate mutating func milliseconds(in range: Range<Int64>) -> Int64 {
    range.lowerBound + Int64(next() % UInt64(range.count))
  }
}

private struct ModelPlayer {
  enum Kind: CaseIterable { case events, positions, offline, lateEvents }

  let kind: Kind
  let person: Int
  let videoID: String
  let day: Int64
  private(set) var played: Int64 = 0
  private(set) var isCompleted = false
  /// What it sends once it has a network again.
  private(set) var outbox: [String] = []
  private(set) var position: Int64 = 0
  private(set) var unreported: Int64 = 0

  var country: String { ViewingBed.countries[person % 3] }
  var title: String { videoID == "cedar-1" ? "cedar" : videoID }
  var licensor: String { title == "cedar" || (title == "birch" && country == "DE" && day >= 15) ? "South" : "North" }

  mutating func play(on bed: ViewingBed, killsNode: Bool, dice: inout SeededGenerator) throws {
    let length = try #require(ViewingBed.lengths[videoID])
    let end = dice.next() % 2 == 0 ? length : dice.milliseconds(in: 90_000..<length * 3 / 4)
    let offlineNames =
      #""video_id":"\#(videoID)","viewing_id":"\#(bed.loop.world.entropy.uuid())","started_at_ms":\#(bed.now)"#
    let names = kind == .offline ? offlineNames : try bed.begin(videoID, as: person)
    var beat = 0
    while position < end {
      beat += 1
      advance(to: end, dice: &dice)
      bed.loop.pass(.seconds(20))
      isCompleted = position == length
      try report(names, beat: beat, isLast: position == end, to: bed, tries: dice.next() % 8 == 0 ? 2 : 1)
      if killsNode, beat == 3 { try bed.killNode() }
    }
  }

  /// Twenty seconds, now and then with a pause, a stall or a seek.
  private mutating func advance(to end: Int64, dice: inout SeededGenerator) {
    var step: Int64 = 20_000
    switch dice.next() % 40 {
    case 0: step = 0
    case 1, 2: step = dice.milliseconds(in: 1000..<20_000)
    case 3: position = max(0, position - dice.milliseconds(in: 5000..<60_000))
    case 4: position = min(end - 1, position + dice.milliseconds(in: 5000..<120_000))
    default: break
    }
    step = min(step, end - position)
    position += step
    played += step
    unreported += step
  }

  private mutating func report(_ names: String, beat: Int, isLast: Bool, to bed: ViewingBed, tries: Int) throws {
    guard kind != .offline else {
      if beat % 10 == 0 || isLast { outbox.append(#"\#(names),"played_ms":\#(played),"completed":\#(isCompleted)"#) }
      return
    }
    var members = #"\#(names),"position_ms":\#(position),"completed":\#(isCompleted)"#
    if kind != .positions, beat % 3 == 0 || isLast {
      let event = #"{"sequence":\#(beat),"kind":"heartbeat","at_ms":\#(bed.now),"duration_ms":\#(unreported)}"#
      let batch = #","device_type":"phone","events":[\#(event)]"#
      if kind == .lateEvents { outbox.append(names + batch) } else { members += batch }
      unreported = 0
    }
    for _ in 0..<tries {
      let answer = try bed.ask(.put, "heartbeat", members, as: person)
      try #require(answer.status == 200 && !answer.text.contains("_problem"), "\(answer.text)")
    }
  }

  /// In reverse order, and the first one twice.
  func sendOutbox(to bed: ViewingBed) throws {
    for members in outbox.reversed() + outbox.prefix(1) {
      let answer =
        try kind == .offline
        ? bed.ask(.put, "offline-viewing", members, as: person) : bed.ask(.post, "events", members, as: person)
      try #require(answer.status == 204, "\(answer.text)")
    }
  }
}

@Suite struct MonthReplayTests {
  private func replay(on bed: ViewingBed) throws -> [ModelPlayer] {
    var dice = SeededGenerator(seed: 1)
    var players: [ModelPlayer] = []
    for day in Int64(1)...29 {
      bed.go(toDay: day, hour: 9)
      for player in players where player.kind == .lateEvents && player.day == day - 1 { try player.sendOutbox(to: bed) }
      bed.go(toDay: day, hour: 20)
      for _ in 0..<2 {
        var player = ModelPlayer(
          kind: ModelPlayer.Kind.allCases[players.count % 4], person: Int(dice.next() % 9),
          videoID: ViewingBed.lengths.keys.sorted()[Int(dice.next() % 3)], day: day)
        try player.play(on: bed, killsNode: players.count % 7 == 0, dice: &dice)
        players.append(player)
      }
    }
    for player in players where player.kind == .offline { try player.sendOutbox(to: bed) }
    bed.pass(rounds: 200)
    // The 29th day is in March.
    return players.filter { $0.day <= 28 }
  }

  @Test func aReplayedMonthIsReportedWithinOnePercent() throws {
    let bed = try ViewingBed()
    let players = try replay(on: bed)
    func played(_ players: [ModelPlayer]) -> Int64 { players.map(\.played).reduce(0, +) }
    bed.go(toDay: 40, hour: 0)
    #expect(bed.bed.rows("SELECT * FROM marquee.playback_events").isEmpty)

    let total = try #require(try bed.report().total)
    let estimatedTruth = played(players.filter { $0.kind == .positions })
    print(
      "Replayed month: \(players.count) plays, \(played(players)) ms played, \(total.playedMilliseconds) ms reported;"
        + " from positions \(estimatedTruth) ms played, \(total.estimatedMilliseconds) ms reported")
    #expect(abs(total.playedMilliseconds - played(players)) * 100 <= played(players))
    #expect(total.playedMilliseconds - total.estimatedMilliseconds == played(players) - estimatedTruth)
    #expect(total.offlineMilliseconds == played(players.filter { $0.kind == .offline }))

    for grouping in [ViewingGrouping.title, .licensor, .country, .statement] {
      let rows = try bed.report(by: grouping).rows
      #expect(rows.map(\.figures.playedMilliseconds).reduce(0, +) == total.playedMilliseconds)
      for row in rows {
        let own = players.filter { player in
          [nil, player.title].contains(row.videoID) && [nil, player.licensor].contains(row.licensor)
            && [nil, player.country].contains(row.country)
        }
        let figures = row.figures
        let measured = figures.playedMilliseconds - figures.estimatedMilliseconds
        #expect(measured == played(own.filter { $0.kind != .positions }))
        #expect(Int(figures.plays) == own.count)
        #expect(Int(figures.viewers) == Set(own.map(\.person)).count)
        #expect(Int(figures.completions) == own.filter(\.isCompleted).count)
      }
    }
  }
}
