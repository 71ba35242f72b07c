// How many minutes count, and for whom.

import Base
import TestWeb
import Testing
import Web

@testable import ViewingReports

@Suite struct CreditTests {
  private let bed: ViewingBed

  init() throws {
    bed = try ViewingBed()
    bed.go(toDay: 1, hour: 1)
  }

  private func send(minutes: [Int], of playback: String) throws {
    let events = minutes.enumerated().map {
      #"{"kind":"heartbeat","sequence":\#($0),"at_ms":\#(bed.now),"duration_ms":\#($1 * 60_000)}"#
    }
    let members = #"\#(playback),"device_type":"web","events":[\#(events.joined(separator: ","))]"#
    #expect(try bed.ask(.post, "events", members, as: 0).status < 300)
  }

  private func sendOffline(minutes: Int, of id: String) throws -> Int {
    let viewing = #""viewing_id":"\#(bed.loop.world.entropy.uuid())","started_at_ms":\#(bed.now - 60_000)"#
    return try bed.ask(
      .put, "offline-viewing", #"\#(viewing),"video_id":"\#(id)","played_ms":\#(minutes * 60_000)"#, as: 0
    ).status
  }

  private func statement() throws -> [String] {
    bed.pass(rounds: 6)
    return try bed.report(by: .statement).rows.map {
      "\($0.licensor ?? "") \($0.title ?? "") \($0.country ?? "") \($0.figures.playedMilliseconds / 60_000)"
    }
  }

  @Test func noMoreCountsThanTheClockAllows() throws {
    let playback = try bed.begin("birch", as: 0)
    bed.pass(rounds: 3)
    for _ in 0..<3 { try send(minutes: [3, 50, 3, 3], of: playback) }
    #expect(try sendOffline(minutes: 1000, of: "cedar-1") == 204)
    #expect(try statement() == ["North Birch GB 6", "South Cedar GB 7"])
  }

  @Test func aStreamWithoutHeartbeatsCountsInItsAccountsCountry() throws {
    bed.go(toDay: 20, hour: 0)
    _ = try bed.begin("birch", as: 1, keepAlive: "media")
    #expect(try statement() == ["South Birch DE 0"])
  }

  @Test func aTitleThatIsADraftAgainCountsForThoseWhoHadIt() throws {
    try bed.download("birch", as: 0)
    for id in ["alder", "birch"] { try bed.put(id, #""title":"Draft","licensor":"North","state":"draft""#) }
    #expect(try sendOffline(minutes: 1, of: "birch") == 204 && sendOffline(minutes: 1, of: "alder") == 404)
    #expect(try statement() == ["North Draft GB 1"])
  }

  @Test(arguments: [false, true])
  func anEpisodesLicensorIsCreditedEvenAfterADeletion(isDeleted: Bool) throws {
    try bed.put("cedar-1", #""title":"One","licensor":"East""#)
    let playback = try bed.begin("cedar", as: 0)
    try bed.ask(.put, "position", playback + #","episode_id":"cedar-1","position_ms":0"#, as: 0)
    try send(minutes: [2], of: playback)
    #expect(try sendOffline(minutes: 1, of: "cedar-1") == 204)
    bed.pass(rounds: 6)
    if isDeleted { try deleteAndPurgeTheSeries() }
    #expect(try statement() == ["East Cedar GB 3"])
  }

  private func watchTheEpisode() throws {
    try send(minutes: [2], of: bed.begin("cedar-1", as: 0))
    #expect(try sendOffline(minutes: 1, of: "cedar-1") == 204)
    #expect(try statement() == ["South Cedar GB 3"])
  }

  @Test func aLicensorThatAnEpisodeGetsLaterHasItsEarlierViewing() throws {
    try watchTheEpisode()
    try bed.put("cedar-1", #""title":"One","licensor":"East""#)
    #expect(try statement() == ["East Cedar GB 3"])
    #expect(try bed.report(by: .licensor).rows.map { [$0.figures.viewers, $0.figures.plays] } == [[1, 2]])
    try bed.put("cedar-1", #""title":"One""#)
    #expect(try statement() == ["South Cedar GB 3"])
  }

  @Test func anEpisodesViewingStaysWithItsSeriesUntilAnotherHasIt() throws {
    try watchTheEpisode()
    try bed.put("cedar", #""title":"Cedar","type":"series","licensor":"South","episodes":[]"#)
    #expect(try statement() == ["South Cedar GB 3"])
    let episode = #"{"season_number":1,"episode_number":1,"episode_id":"cedar-1","title":"One"}"#
    try bed.put("elm", #""title":"Elm","type":"series","licensor":"West","episodes":[\#(episode)]"#)
    #expect(try statement() == ["West Elm GB 3"])
  }

  @Test func aPurgedEpisodeWithoutALicensorCountsForItsSeries() throws {
    try bed.put("cedar-1", #""title":"One""#)
    try watchTheEpisode()
    try deleteAndPurgeTheSeries()
    #expect(try statement() == ["South Cedar GB 3"])
  }

  @Test func qualityTotalsAddUpASeries() throws {
    try watchTheEpisode()
    try send(minutes: [1], of: bed.begin("birch", as: 0))
    bed.pass(rounds: 6)
    let events = try #require(bed.hosts[0].services.first { "\(type(of: $0))" == "EventService" })
    let admin = Site(RouteTable(events.routes), loop: bed.loop)
    func totals(_ filter: String) throws -> [String] {
      let token = admin.token(scopes: ["operations"])
      let sums = try admin.ask(.get, "/quality?by=video_id&hours=2\(filter)", token: token, json: "").json?["sums"]
      return (sums?.array ?? []).map { "\($0["name"]?.string ?? "") \($0["played_ms"]?.integer ?? 0)" }
    }
    #expect(try totals("") == ["birch 60000", "cedar 120000"] && totals("&video_id=ceda") == [])
    #expect(try totals("&video_id=cedar") == ["cedar 120000"] && totals("&video_id=cedar-1") == ["cedar 120000"])
  }

  private func deleteAndPurgeTheSeries() throws {
    func idsAfterPurge(onDay day: Int64) throws -> [String] {
      bed.go(toDay: day, hour: 12)
      try bed.run("purge_titles", on: bed.hosts[0])
      for host in bed.hosts + bed.hosts { try bed.run("follow_catalog", on: host) }
      let tables = [
        "video_id FROM marquee.videos", "video_id FROM marquee.encodes", "episode_id FROM marquee.episodes",
      ]
      return tables.flatMap { bed.bed.rows("SELECT \($0)") }.filter { $0.hasPrefix("cedar") }
    }
    #expect(try bed.edit(.put, "cedar/deletion").status == 200)
    #expect(try bed.edit(.put, "cedar-1", #""title":"One""#).problem == "title-deleted")
    #expect(try idsAfterPurge(onDay: 7).count == 4)
    #expect(try idsAfterPurge(onDay: 8) == [])
    #expect(try bed.edit(.delete, "cedar/deletion").status == 404)
  }
}
