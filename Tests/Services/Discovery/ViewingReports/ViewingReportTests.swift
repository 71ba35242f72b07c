// Costs, erasure, closing, paging and bad input of the viewing reports.

import Base
import TestCompany
import TestStore
import TestWeb
import TestWorld
import Testing
import Web
import World

@testable import ViewingReports

@Suite struct ViewingReportTests {
  private let bed: ViewingBed

  init() throws { bed = try ViewingBed() }

  @discardableResult
  private func watchOffline(_ id: String, as person: Int, played: Int = 60_000, daysAgo: Int64 = 0) throws -> Int {
    let names = #""video_id":"\#(id)","viewing_id":"\#(bed.loop.world.entropy.uuid())""#
    let times = #""started_at_ms":\#(bed.now - daysAgo * 86_400_000),"played_ms":\#(played)"#
    return try bed.ask(.put, "offline-viewing", "\(names),\(times)", as: person).status
  }

  @Test func heartbeatsTouchNoTableOfTheReportsAndSilentPlayersAreShown() throws {
    _ = try bed.begin("cedar-1", as: 2, keepAlive: "media")
    let names = try bed.begin("alder", as: 1)
    for beat in 1...12 {
      bed.pass(rounds: 1)
      let before = bed.store.reportStatements
      #expect(try bed.ask(.put, "heartbeat", #"\#(names),"position_ms":\#(beat * 20_000)"#, as: 1).status == 200)
      #expect(bed.store.reportStatements == before)
    }
    bed.pass(rounds: 5)
    // Each node stores the start, the viewer and the end. The silent player has no end.
    #expect(bed.store.reportStatements == 8)
    let estimated = ViewingFigures(playedMilliseconds: 240_000, viewers: 1, plays: 1, estimatedMilliseconds: 240_000)
    let silent = ViewingFigures(viewers: 1, plays: 1, unmeasuredPlays: 1)
    #expect(try bed.report().rows.map(\.figures) == [estimated, silent])
  }

  @Test func withoutAPlanOnlyTitlesThatWereAllowedCount() throws {
    let bed = try ViewingBed(sellsPlans: true)
    let allowed = try bed.begin("cedar-1", as: 1)
    try bed.download("cedar-1", as: 1)
    bed.cql("DELETE subscription FROM marquee.users WHERE user_id = \(Company.id(1))")
    #expect(try bed.ask(.post, "manifest", #""video_id":"alder","device":{"type":"tv"}"#, as: 1).status == 402)
    let madeUp = #""video_id":"alder","playback_session_id":"\#(bed.loop.world.timeUUIDs.next())""#
    bed.pass(rounds: 1)
    for names in [allowed, madeUp] {
      let events = #""events":[{"sequence":1,"kind":"stop","at_ms":\#(bed.now),"duration_ms":5000}]"#
      #expect(try bed.ask(.post, "events", #"\#(names),"device_type":"web",\#(events)"#, as: 1).status == 204)
      #expect(try bed.ask(.put, "position", #"\#(names),"position_ms":5000"#, as: 1).status == 200)
    }
    let offline = #""viewing_id":"\#(bed.loop.world.entropy.uuid())","started_at_ms":\#(bed.now),"played_ms":60000"#
    for (id, status) in [("cedar-1", 204), ("alder", 400)] {
      #expect(try bed.ask(.put, "offline-viewing", #""video_id":"\#(id)",\#(offline)"#, as: 1).status == status)
    }
    bed.pass(rounds: 20)
    let report = try bed.report()
    #expect(report.rows.map(\.videoID) == ["cedar"] && report.total?.playedMilliseconds == 65_000)
  }

  @Test func aSubscribersMinutesCountOnlyForWhatTheProfileMayWatch() throws {
    try bed.put("alder", #""title":"Alder","maturity_rating":"R""#)
    let id = Company.id(2)
    bed.cql("UPDATE marquee.profiles SET maturity_level = 'kids' WHERE user_id = \(id) AND profile_id = \(id)")
    for (person, status) in [(1, 204), (2, 400)] {
      let names = #""video_id":"alder","playback_session_id":"\#(bed.loop.world.timeUUIDs.next())""#
      let events = #""events":[{"sequence":1,"kind":"stop","at_ms":\#(bed.now),"duration_ms":5000}]"#
      #expect(try bed.ask(.post, "events", #"\#(names),"device_type":"web",\#(events)"#, as: person).status == 204)
      #expect(try watchOffline("alder", as: person) == status)
    }
    bed.pass(rounds: 20)
    let total = try #require(try bed.report().total)
    #expect(total.playedMilliseconds == 65_000 && total.viewers == 1)
  }

  @Test func anErasureLeavesMinutesButNoProfile() throws {
    for person in 1...2 { try watchOffline("alder", as: person) }
    let service = bed.services[0]
    let id = Company.id(1)
    let export = try bed.loop.run { try await service.data(about: Person(userID: id, profileIDs: [id]), before: .max) }
    #expect(JSON.object(export).texts("viewing_days", "day") == ["2027-02-01"])
    // This is still in a node's memory, and is stored long after the erasure.
    try bed.ask(.put, "heartbeat", try bed.begin("birch", as: 1) + #","position_ms":0"#, as: 1)
    try bed.loop.run { try await service.forget(profile: id) }
    bed.loop.pass(.seconds(1800))
    let total = try #require(try bed.report().total)
    #expect(total.playedMilliseconds == 120_000 && total.viewers == 1 && total.plays == 3)
    let stored = "\(ViewingReportService.tables.map { bed.bed.rows("SELECT * FROM \($0.qualifiedName)") })"
    #expect(!stored.contains("\(id)") && stored.contains("\(Company.id(2))"))
  }

  @Test func aMonthClosesByItselfAndThenNeverChanges() throws {
    try watchOffline("alder", as: 1)
    #expect(try bed.report().finalOn == "2027-04-02" && !bed.report().isFinal)
    bed.go(toDay: 61, hour: 0)
    // The empty months before it need not be counted here.
    for month in 3...13 {
      let name = month == 13 ? "2027-01" : "2026-\(CivilTime.padded(Int64(month), 2))"
      bed.cql(#"INSERT INTO marquee.viewing_reports (month, rank, header) VALUES ('\#(name)', 1, '{"is_final":true}')"#)
    }
    try bed.run("close_viewing_months", on: bed.hosts[0])
    bed.pass(rounds: 2)
    try bed.put("alder", #""title":"Other","licensor":"West""#)
    bed.go(toDay: 1000, hour: 0)
    #expect(bed.bed.rows("SELECT * FROM marquee.playbacks").isEmpty)
    let lines = try bed.answer("month=2027-02&by=statement&licensor=North&format=csv").text.split(separator: "\n")
    #expect(lines.dropFirst() == [#""2027-02","North","alder","'=Alder","DE",1,60000,1,1,0,60000,0,0,"final""#])
    #expect(try bed.answer("month=2027-02&by=statement&licensor=West").json?["rows"] == .array([]))
  }

  @Test func eventsThatWaitedForDaysAreStillCounted() throws {
    for host in bed.hosts { host.jobRunner.stop() }
    let events = #""events":[{"sequence":1,"kind":"stop","at_ms":\#(bed.now),"duration_ms":5000}]"#
    try bed.ask(.post, "events", try bed.begin("alder", as: 1) + #","device_type":"web",\#(events)"#, as: 1)
    bed.go(toDay: 4, hour: 0)
    for _ in bed.hosts {
      try bed.killNode()
      _ = try bed.begin("alder", as: 2)
    }
    bed.pass(rounds: 80)
    #expect(try bed.report().total == ViewingFigures(playedMilliseconds: 5000, viewers: 1, plays: 1))
  }

  /// These sums are also all that an earlier release has left.
  @Test func moreRowsThanFitInMemoryOrOnAPageAreAllReported() throws {
    bed.services[0].queue.counter.maxRowsInMemory = 600
    let ids = (1000..<1510).map { "t\($0)" }
    for id in ids {
      bed.cql(
        "INSERT INTO marquee.playback_quality (hour, video_id, region, device, starts, played_ms)"
          + " VALUES ('2027-02-01T00:00Z', '\(id)', 'GB', 'web', 2, 7)")
    }
    let first = try bed.report()
    let cursor = try #require(first.nextCursor)
    let second = ViewingReport(response: try JSON(parsing: bed.answer("month=2027-02&cursor=\(cursor)").text))
    let rows = first.rows + second.rows
    #expect(rows.compactMap(\.videoID) == ids && second.nextCursor == nil)
    #expect(rows.allSatisfy { $0.figures == ViewingFigures(playedMilliseconds: 7, plays: 2) })
    #expect(first.total == ViewingFigures(playedMilliseconds: 3570, plays: 1020))
  }

  @Test func badInputIsRefused() throws {
    for query in ["month=2027-13", "month=02/2027", "by=colour", "licensor=North", "format=xls", "cursor=abc"] {
      #expect(try bed.answer(query).status == 400, "\(query)")
    }
    for month in ["2027-03", "2020-01"] { #expect(try bed.answer("month=\(month)").problem == "no-report") }
    for days: Int64 in [31, -1] { #expect(try watchOffline("alder", as: 1, daysAgo: days) == 400) }
    #expect(try watchOffline("alder", as: 1, played: 90_000_000) == 400 && watchOffline("none", as: 1) == 404)
  }
}
