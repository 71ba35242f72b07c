// Where a profile is in a title, reported and asked for again, over the query engine and the operators' schema.

import Base
import Crypto
import HTTP
import Media
import Sessions
import TestCompany
import TestStore
import TestWeb
import TestWorld
import Testing
import Titles
import Web

@testable import Playback

private final class NoOthers: MediaDirectory {
  func members() -> [MediaNode] { [] }
}

@Suite struct PositionRouteTests {
  private let company: Company
  private let service: PlaybackService
  private let log = PlayLog()
  private var plays: [String] { log.plays.map { $0.videoID + $0.viewer.region } }
  private var bed: TestBed { company.bed }
  private var now: Int64 { company.now }
  private let profile = Company.id(1)

  /// A film of 100 s, one of 100 minutes, and a series for adults: episodes of 50 s, the third not encoded yet.
  init() throws {
    company = try Company()
    company.add(title: "film")
    company.add(title: "long")
    let intro = try Marker(request: RequestValue(JSON(parsing: #"{"kind":"intro","from_ms":0,"to_ms":9}"#)))
    company.add(title: "series") { series in
      (series.type, series.rating, series.markers) = ("series", "R", [intro])
      series.episodes = (1...3).map { Title.Episode(season: 1, number: $0, id: "e\($0)", title: "Part \($0)") }
    }
    for (id, length) in [("film", 100_000), ("e1", 50_000), ("e2", 50_000)] {
      try company.cql(
        "INSERT INTO marquee.encodes (video_id, dash_path, hls_path, duration_ms, holders)"
          + " VALUES ('\(id)', 'd', '\(id).m3u8', \(length), {'here'})")
      company.shelf.set(rights: nil, isEncoded: true, of: id)
    }
    service = PlaybackService(
      session: company.session, company.loop, directory: NoOthers(),
      addresses: MediaAddresses(secrets: SecretRing(Site.secret), lifetimeSeconds: 600), shelf: company.shelf,
      titles: company, plays: log)
    company.serve(service)
  }

  @discardableResult
  private func report(_ position: Int64, of video: String = "film", _ more: String = "") throws -> SiteAnswer {
    try company.ask(.put, "playback/position", #""video_id":"\#(video)","position_ms":\#(position)\#(more)"#)
  }

  private func manifest(_ video: String = "film", as person: Int = 1) throws -> SiteAnswer {
    try company.ask(.post, "playback/manifest", #""video_id":"\#(video)","device":{"type":"web"}"#, as: person)
  }

  private func resumePosition(_ video: String = "film") throws -> Int64? {
    try manifest(video).json?["bookmarks"]?["resume_position_ms"]?.integer
  }

  @Test func aTitleThatGoesOnCostsOneWrite() throws {
    try report(0, of: "long")
    (bed.replica.reads, bed.replica.writes) = ([], [])
    for step in Int64(1)...30 {
      company.pass(seconds: 9)
      try report(step * 10_000, of: "long")
    }
    #expect(bed.replica.reads.isEmpty && bed.replica.writes.count == 30)
    #expect(bed.rows("SELECT position_ms FROM marquee.bookmarks") == ["300000"])
    for position in [310_000, 320_000] as [Int64] { try report(position, of: "long") }
    #expect(bed.rows("SELECT progress_ms FROM marquee.viewing_history") == ["310000"])
    let epoch = bed.rows("SELECT epoch FROM marquee.profile_epochs")
    company.pass(seconds: 17)
    #expect(bed.rows("SELECT progress_ms FROM marquee.viewing_history") == ["320000"])
    #expect(bed.rows("SELECT epoch FROM marquee.profile_epochs") != epoch && plays == ["longGB"])
    company.loop.pass(.seconds(731 * 86_400))
    #expect(bed.rows("SELECT * FROM marquee.viewing_history") + bed.rows("SELECT * FROM marquee.bookmarks") == [])
  }

  @Test(arguments: [("long", 120_000), ("film", 25_000), ("e1", 12_500)] as [(String, Int64)])
  func aPlayCountsOnceFromARealPartOn(video: String, realPart: Int64) throws {
    try report(realPart - 1, of: video)
    #expect(plays.isEmpty)
    // The last report comes as if through another node.
    for (step, pause) in [(0, 1), (1, 20), (2, 0)] as [(Int64, Int)] {
      try report(realPart + step, of: video)
      #expect(plays.count == 1)
      company.pass(seconds: pause)
    }
  }

  @Test func aPositionThatWasNotAllowedIsOnlyKeptForResuming() throws {
    try company.add(person: 1, level: "kids")
    let session = #","playback_session_id":"\#(company.loop.world.timeUUIDs.next())""#
    for position in Int64(30_000)..<30_020 { #expect(try report(position, of: "e1", session).status == 200) }
    company.pass(seconds: 20)
    #expect(plays.isEmpty && bed.rows("SELECT * FROM marquee.viewing_history").isEmpty)
    #expect(bed.rows("SELECT position_ms FROM marquee.bookmarks") == ["30019"])
    #expect(bed.replica.reads.count { bed.replica.table($0.command.table)?.name == "playback_decisions" } == 1)
  }

  @Test(arguments: [true, false])
  func afterItsWindowOnlyTheStreamThatWasGrantedCounts(isGranted: Bool) throws {
    let granted = try #require(try manifest().json?["playback_session_id"]?.string)
    try company.license("film", "territories = {'DE'}")
    let id = isGranted ? granted : "\(company.loop.world.timeUUIDs.next())"
    try report(50_000, of: "film", #","playback_session_id":"\#(id)""#)
    #expect(plays == (isGranted ? ["filmGB"] : []))
  }

  @Test func aSeriesGoesOnWhereItsProfileIs() throws {
    let first = try #require(try manifest("series").json)
    #expect(first["episode"]?["episode"] == "S1:E1" && first["next_episode"]?["episode_id"] == "e2")
    #expect(first.texts("markers", "kind") == ["intro"])
    try report(20_000, of: "e1")
    #expect(try resumePosition("series") == 20_000 && resumePosition("e1") == 20_000 && resumePosition("e2") == 0)
    try report(50_000, of: "e1", #","completed":true"#)
    let second = try #require(try manifest("series").json)
    #expect(second["manifests"]?["hls"]?.string?.hasSuffix("e2.m3u8") == true && second["next_episode"] == nil)
  }

  @Test func anEarlierReleasesHistoryGivesEachEpisodeItsPosition() throws {
    try company.cql(
      "INSERT INTO marquee.viewing_history (profile_id, watched_at, video_id, episode_id, progress_ms, completed)"
        + " VALUES (\(profile), \(now - 9000), 'series', 'e2', 35000, false)")
    try report(20_000, of: "e1")
    #expect(try resumePosition("e2") == 35_000 && resumePosition("series") == 20_000)
    try company.cql("DELETE FROM marquee.viewing_history WHERE profile_id = \(profile)")
    #expect(try resumePosition("e2") == 35_000)
    let person = Person(userID: profile, profileIDs: [profile])
    let data = JSON.object(try company.loop.run { try await service.data(about: person, before: .max) })
    #expect(data.texts("episode_positions", "episode_id") == ["e1", "e2"])
    try company.loop.run { try await service.forget(profile: profile) }
    #expect(bed.rows("SELECT episode_id FROM marquee.episode_positions").isEmpty)
  }

  @Test func decisionsAreExportedAndDeletedWithTheirProfile() throws {
    let other = UUID(random: 7, 7)
    for number in 0..<61 {
      try company.cql(
        "INSERT INTO marquee.playback_decisions (user_id, playback_session_id, profile_id, video_id)"
          + " VALUES (\(other), maxTimeuuid(\(1000 + number)), \(number < 60 ? profile : other), 'film')")
    }
    func exported(_ profileIDs: [UUID], before: Int64 = .max) throws -> Int? {
      let person = Person(userID: other, profileIDs: profileIDs)
      let data = JSON.object(try company.loop.run { try await service.data(about: person, before: before) })
      return data["playback_decisions"]?.array?.count
    }
    #expect(try [exported([profile]), exported([other]), exported([profile], before: 1010)] == [60, 1, 10])
    try company.loop.run { try await service.forget(profile: profile, inAccount: other) }
    #expect(try exported([profile, other]) == 1)
  }

  @Test func aLateReportKeepsThePositionOfItsOwnEpisode() throws {
    try report(20_000, of: "e1")
    #expect(try resumePosition("e2") == 0)
    try report(30_000, of: "e2", #","reported_at_ms":\#(now - 60_000)"#)
    #expect(try resumePosition("series") == 20_000 && resumePosition("e2") == 30_000)
  }

  @Test func aSpecialLeadsBackIntoTheSeasons() throws {
    var series = try #require(company.shelf["series"]?.card?.title)
    series.episodes.insert(Title.Episode(season: 0, number: 1, id: "x", title: "Special"), at: 0)
    company.shelf.set(series, as: "series")
    try company.cql(
      "INSERT INTO marquee.encodes (video_id, dash_path, hls_path, holders) VALUES ('x', 'd', 'x.m3u8', {'here'})")
    company.shelf.set(rights: nil, isEncoded: true, of: "x")
    try report(50_000, of: "e1", #","completed":true"#)
    #expect(try manifest("x").json?["next_episode"]?["episode_id"] == "e2")
    try report(9000, of: "x", #","completed":true"#)
    #expect(try manifest("series").json?["episode"]?["episode_id"] == "e2" && resumePosition("series") == 0)
    try report(20_000, of: "e2")
    try report(1000, of: "x")
    #expect(try resumePosition("series") == 1000 && resumePosition("e2") == 20_000)
    // More viewings than one page of the history.
    for _ in 0..<260 { try report(1000, of: "film", #","completed":true"#) }
    try report(9000, of: "x", #","completed":true"#)
    #expect(try manifest("series").json?["episode"]?["episode_id"] == "e2" && resumePosition("series") == 20_000)
  }

  @Test func anEpisodeHasItsSeriesRatingRightsAndState() throws {
    try company.add(person: 2, level: "teen")
    try company.add(person: 3, country: "FR")
    try company.cql("INSERT INTO marquee_strong.licences (video_id, id, territories) VALUES ('series', uuid(), {'GB'})")
    #expect(try manifest("e1", as: 2).problem == "maturity" && manifest("e1", as: 3).problem == "territory")
    company.add(title: "e2") { $0.state = .withdrawn }
    #expect(try manifest("e1").status == 200 && manifest("e2").problem == "no-title")
    var series = try #require(company.shelf["series"]?.card?.title)
    series.state = .draft
    company.shelf.set(series, as: "series")
    #expect(try manifest("e1").problem == "no-title" && report(1, of: "e1").problem == "no-title")
  }

  @Test func historyHasPagesAndForgets() throws {
    for day in 0..<60 {
      company.loop.pass(.seconds(86_400))
      try report(1000, of: day % 2 == 0 ? "film" : "e1")
    }
    let page = try #require(try company.ask(.get, "history").json)
    #expect(page.texts("viewings", "title").prefix(2) == ["SERIES", "FILM"])
    let rest = try company.ask(.get, "history?cursor=\(page["next_cursor"]?.string ?? "")").json
    #expect(rest?["viewings"]?.array?.count == 10 && rest?["next_cursor"] == nil)
    let forged = Cursors(of: "history \(profile)").next("00ff")[0].value.string ?? ""
    #expect(try company.ask(.get, "history?cursor=\(forged)").problem == "cursor")
    try company.ask(.delete, "history/film")
    #expect(
      try company.ask(.get, "history").json?.texts("viewings", "video_id") == Array(repeating: "series", count: 30))
    #expect(try resumePosition() == 0)
  }

  @Test func whatIsNotThereHasNoPosition() throws {
    #expect(try report(5, of: "none").problem == "no-title")
    #expect(try report(5, of: "series", #","episode_id":"e9""#).problem == "no-episode")
    #expect(try report(5, of: "series", #","episode_id":"e1""#).status == 200)
    #expect(bed.rows("SELECT video_id FROM marquee.bookmarks") == ["series"])
    #expect(bed.rows("SELECT video_id FROM marquee.viewing_history") == ["series"])
  }

  @Test(
    arguments: [
      ("film", "", 100_000, 200), ("film", "", 100_900, 200), ("film", "", 102_000, 400), ("film", "", 1 << 30, 400),
      ("series", #","episode_id":"e1""#, 50_000, 200), ("series", #","episode_id":"e1""#, 60_000, 400),
      ("film", #","completed":true"#, 200_000, 400),
    ] as [(String, String, Int64, Int)])
  func nothingIsBeyondTheEnd(video: String, more: String, position: Int64, status: Int) throws {
    let answer = try report(position, of: video, more)
    #expect(answer.status == status)
    #expect(answer.json?["pointer"]?.string == (status == 400 ? "/position_ms" : nil))
    #expect(bed.rows("SELECT video_id FROM marquee.bookmarks").count == (status == 200 ? 1 : 0))
  }

  @Test func aLateReportDoesNotUndoANewerOne() throws {
    let began = now
    company.loop.pass(.seconds(60))
    #expect(try report(30_000, of: "film", #","reported_at_ms":\#(began + 50_000)"#).status == 200)
    // It waited in a device without a network.
    let late = try report(10_000, of: "film", #","reported_at_ms":\#(began + 20_000),"completed":true"#)
    #expect(late.status == 200)
    #expect(late.json?["bookmarks"]?["resume_position_ms"]?.integer == 30_000)
    #expect(try resumePosition() == 30_000)
    #expect(try report(40_000, of: "film", #","reported_at_ms":\#(began + 51_000)"#).status == 200)
    #expect(try resumePosition() == 40_000)
  }

  @Test func oneSessionsHistoryIsNotUndoneEither() throws {
    let answer = try manifest()
    let session = try #require(answer.json?["playback_session_id"]?.string)
    let began = now
    company.loop.pass(.seconds(60))
    for (position, age) in [(30_000, 50_000), (10_000, 20_000)] as [(Int64, Int64)] {
      let more = #","playback_session_id":"\#(session)","reported_at_ms":\#(began + age)"#
      #expect(try report(position, of: "film", more).status == 200)
    }
    #expect(bed.rows("SELECT progress_ms FROM marquee.viewing_history") == ["30000"])
  }

  @Test func anotherNodesFastClockHidesNothing() throws {
    let inAnHour = company.loop.clock.wallMicroseconds + 3_600_000_000
    let bookmark =
      "INSERT INTO marquee.bookmarks (profile_id, video_id, position_ms, completed)"
      + " VALUES (\(profile), 'film', 10000, false) USING TIMESTAMP \(inAnHour)"
    #expect(bed.error(bookmark) == "")
    #expect(try report(20_000).json?["bookmarks"]?["resume_position_ms"]?.integer == 20_000)
    #expect(try resumePosition() == 20_000)
  }

  @Test func aPlayersFastClockHidesNothingEither() throws {
    #expect(try report(10_000, of: "film", #","reported_at_ms":\#(now + 86_400_000)"#).status == 200)
    company.loop.pass(.seconds(1))
    #expect(try report(20_000).status == 200)
    #expect(try resumePosition() == 20_000)
  }

  @Test func aReportOfLastYearIsNone() throws {
    let answer = try report(10_000, of: "film", #","reported_at_ms":\#(now - 31 * 86_400_000)"#)
    #expect(answer.json?["pointer"]?.string == "/reported_at_ms")
  }
}
