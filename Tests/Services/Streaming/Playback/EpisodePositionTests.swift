// An episode's position outlasts a move to another series, another device of the profile, and a node.

import Base
import Crypto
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

private final class NoOtherNodes: MediaDirectory {
  func members() -> [MediaNode] { [] }
}

@Suite struct EpisodePositionTests {
  private let company: Company

  /// Episodes of 100 minutes. Each series has one of its own, and the first has the pilot.
  init() throws {
    company = try Company()
    company.add(title: "film")
    for id in ["a1", "b1", "c1", "pilot"] {
      try company.cql(
        "INSERT INTO marquee.encodes (video_id, dash_path, hls_path, duration_ms, holders)"
          + " VALUES ('\(id)', 'd', 'h', 6000000, {'here'})")
      company.shelf.set(rights: nil, isEncoded: true, durationMilliseconds: 6_000_000, of: id)
    }
    movePilot(to: "a")
    use(node())
  }

  private func node() -> PlaybackService {
    PlaybackService(
      session: company.session, company.loop, directory: NoOtherNodes(),
      addresses: MediaAddresses(secrets: SecretRing(Site.secret), lifetimeSeconds: 600), shelf: company.shelf,
      titles: company, plays: PlayLog())
  }

  /// It runs no jobs, so it never stores what it has only in memory.
  private func use(_ node: PlaybackService) {
    company.serve(node)
    company.stop(node)
  }

  private func movePilot(to holder: String) {
    for id in ["a", "b", "c"] {
      company.add(title: id) { series in
        series.type = "series"
        series.episodes = [Title.Episode(season: 1, number: 1, id: id + "1", title: "")]
        if id == holder { series.episodes.append(Title.Episode(season: 1, number: 2, id: "pilot", title: "")) }
      }
    }
  }

  private func report(_ position: Int64, in episode: String, of series: String) throws {
    let members = #""video_id":"\#(series)","episode_id":"\#(episode)","position_ms":\#(position)"#
    #expect(try company.ask(.put, "playback/position", members).status == 200)
  }

  /// The episode and the position at which it starts.
  private func start(_ id: String) throws -> String {
    let manifest = try company.ask(.post, "playback/manifest", #""video_id":"\#(id)","device":{"type":"web"}"#).json
    let position = manifest?["bookmarks"]?["resume_position_ms"]?.integer
    return "\(manifest?["episode"]?["episode_id"]?.string ?? "") \(position ?? -1)"
  }

  /// So that the latest viewings cannot supply a position.
  private func watchOtherTitles() throws {
    for _ in 0..<30 {
      try company.ask(.put, "playback/position", #""video_id":"film","position_ms":1,"completed":true"#)
    }
  }

  private func isPilotWatched(in id: String) throws -> Bool {
    let episodes = EpisodePositions(
      session: company.session, shelf: company.shelf, spawner: company.loop.world.spawner
    )
    let series = try #require(company.shelf[id]?.card?.title)
    return try company.loop.run {
      let bookmark = try await company.session.read(ViewingTable.bookmark(of: id, profileID: Company.id(1)))
      return try await episodes.progress(in: series, of: Company.id(1), bookmark: bookmark)["pilot"].isWatched
    }
  }

  @Test(arguments: [false, true])
  func aPositionFollowsItsEpisodeThroughEveryMove(isInBookmark: Bool) throws {
    try report(1000, in: "c1", of: "c")
    #expect(try start("c") == "c1 1000")
    try report(35_000, in: "pilot", of: "a")
    if !isInBookmark { try report(2000, in: "a1", of: "a") }
    #expect(try start("pilot") == "pilot 35000")
    try watchOtherTitles()
    for holder in ["b", "c"] { movePilot(to: holder) }
    #expect(try start("c") == (isInBookmark ? "pilot 35000" : "c1 1000"))
    #expect(try start("pilot") == "pilot 35000" && start("c1") == "c1 1000")
    try report(50_000, in: "pilot", of: "c")
    try watchOtherTitles()
    movePilot(to: "a")
    #expect(try start("pilot") == "pilot 50000" && start("a1") == (isInBookmark ? "a1 0" : "a1 2000"))
  }

  @Test func aMarkFollowsItsEpisode() throws {
    #expect(try company.ask(.put, "watched/pilot").status == 204 && isPilotWatched(in: "a"))
    movePilot(to: "b")
    try report(9000, in: "pilot", of: "b")
    #expect(try isPilotWatched(in: "b") && start("pilot") == "pilot 9000")
    #expect(try company.ask(.delete, "watched/pilot").status == 204)
    movePilot(to: "a")
    #expect(try !isPilotWatched(in: "a") && start("pilot") == "pilot 0")
  }

  @Test func aPlayerGoesOnWhileItsEpisodeMoves() throws {
    try report(10_000, in: "pilot", of: "a")
    movePilot(to: "b")
    #expect(try start("pilot") == "pilot 10000")
    try report(20_000, in: "pilot", of: "a")
    try watchOtherTitles()
    #expect(try start("b") == "pilot 20000")
  }

  @Test func removingASeriesFromTheHistoryRemovesItsMovedEpisodes() throws {
    try report(2000, in: "a1", of: "a")
    try report(35_000, in: "pilot", of: "a")
    movePilot(to: "b")
    #expect(try start("pilot") == "pilot 35000" && company.ask(.delete, "history/b").status == 204)
    #expect(try start("pilot") == "pilot 0" && start("a1") == "a1 2000")
  }

  @Test func lookingAtASeriesStoresNothing() throws {
    #expect(try start("a") == "a1 0" && company.bed.rows("SELECT * FROM marquee.episode_positions").isEmpty)
  }

  @Test(arguments: [false, true])
  func twoDevicesBothResumeAfterTheirNodesDie(endsWithTheFirst: Bool) throws {
    let nodes = [node(), node()]
    for step in Int64(0)...12 {
      use(nodes[0])
      try report(step * 10_000, in: "a1", of: "a")
      company.loop.pass(.seconds(5))
      if step == 12, endsWithTheFirst { break }
      use(nodes[1])
      try report(step * 10_000 + 1, in: "pilot", of: "a")
      company.loop.pass(.seconds(5))
    }
    use(node())
    #expect(try start("a1") == "a1 120000" && start("pilot") == "pilot \(endsWithTheFirst ? 110_001 : 120_001)")
  }

  @Test func aStreamThatIsAloneAgainCostsOneWrite() throws {
    try report(5000, in: "a1", of: "a")
    for step in Int64(0)..<20 {
      if step == 5 {
        company.bed.replica.reads = []
        company.bed.replica.writes = []
      }
      try report(step * 10_000, in: "pilot", of: "a")
      company.loop.pass(.seconds(9))
    }
    #expect(company.bed.replica.reads.isEmpty && company.bed.replica.writes.count == 15)
  }

  @Test func anOverwrittenBookmarkFallsBackToTheHistory() throws {
    #expect(try start("a") == "a1 0")
    try report(35_000, in: "pilot", of: "a")
    #expect(try start("a") == "pilot 35000")
    try report(900_000, in: "pilot", of: "a")
    try company.cql(
      "UPDATE marquee.bookmarks SET episode_id = 'a1', position_ms = 7, completed = false"
        + " WHERE profile_id = \(Company.id(1)) AND video_id = 'a'")
    #expect(try start("pilot") == "pilot 900000")
  }
}
