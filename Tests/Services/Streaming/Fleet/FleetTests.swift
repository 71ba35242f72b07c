import Base
import Crypto
import EdgeAPI
import Media
import TestCompany
import TestWeb
import TestWorld
import Testing
import Titles
import Web
import World

@testable import Fleet

@Suite struct FleetTests {
  @Test func anEdgeNeedsItsOwnKey() throws {
    let bed = try Bed()
    #expect(try [bed.add("a"), bed.add("b"), bed.add("a")].map(\.status) == [201, 201, 409])
    #expect(try bed.add("c", #","region":"other""#).status == 409)
    #expect(try [bed.checkIn("a"), bed.checkIn("a", as: "b"), bed.checkIn("c", as: "a")] == [200, 401, 401])
    #expect(try !bed.operate(.get, "/edges").text.contains(#""key""#))
    #expect(try bed.operate(.delete, "/edges/a").status == 204 && bed.checkIn("a") == 401)
  }

  @Test func aStreamCheckNeedsTheKeyAndItsAnswerFitsNoOtherRequest() throws {
    let bed = try Bed()
    for name in ["a", "b"] { try bed.add(name) }
    let key = try #require(bed.keys["a"])
    let token = String(key.authorization(id: "x", nowSeconds: bed.company.now / 1000).dropFirst(7))
    let check = StreamCheck(streamID: Company.id(1))
    let json = EdgeStreamCheck(check).json.text
    #expect(try bed.site.ask(.post, EdgePath.streamChecks("b"), token: token, json: json).status == 401)
    #expect(try bed.site.ask(.post, EdgePath.streamChecks("a"), token: token, json: json).status == 200)
    let nonce = bed.company.loop.world.entropy.bytes(SealingKey.nonceBytes)
    let sealed = EdgeStreamAnswer(StreamAllowance(endsAt: 7)).sealed(with: key, for: check, tokenID: "x", nonce: nonce)
    #expect(try EdgeStreamAnswer(sealed: sealed, with: key, for: check, tokenID: "x")?.get().endsAt == 7)
    #expect(EdgeStreamAnswer(sealed: sealed, with: key, for: check, tokenID: "y") == nil)
    #expect(EdgeStreamAnswer(sealed: sealed, with: key, for: StreamCheck(streamID: Company.id(2)), tokenID: "x") == nil)
  }

  @Test func deadDrainingAndUnhealthyEdgesAreDroppedWithinFiveSeconds() throws {
    let bed = try Bed()
    let names = ["a", "b", "c"]
    for name in names { try bed.add(name) }
    #expect(try bed.priority("a,b,c") == ["origin"])
    try bed.pass(seconds: 3) { for name in names { _ = try bed.checkIn(name) } }
    #expect(try bed.priority("c,a,b") == ["c", "a", "b", "origin"])
    #expect(bed.service.edges(for: "10.0.0.1", isSecure: true, videoID: "x", playback: Company.id(1)).isEmpty)
    try bed.operate(.put, "/edges/b/drain")
    for _ in 0..<4 {
      _ = try [bed.checkIn("b"), bed.checkIn("c", trouble: "its disk is full")]
      bed.company.pass(seconds: 1)
    }
    #expect(bed.service.statuses([:]).map(\.state) == [.down, .draining, .unhealthy])
    #expect(try bed.priority("a,b,c") == ["origin"])
    try bed.operate(.delete, "/edges/b/drain")
    #expect(try bed.priority("a,b,b") == ["b", "origin"])
  }

  @Test func eachRegionGetsWhatItsCountriesPlay() throws {
    let bed = try Bed()
    let videos = try ["one", "two"].map { try bed.publish($0) }
    bed.outside.plays = ["GB": ["one": 90, "two": 10], "DE": ["one": 10, "two": 90]]
    try bed.add("london", site: "lon", #","region":"uk","countries":["GB"]"#)
    try bed.add("berlin", site: "ber", #","region":"de","countries":["DE"]"#)
    bed.company.pass(seconds: 4)
    #expect(try bed.videos(plannedFor: "london") == [videos[0]] && bed.videos(plannedFor: "berlin") == [videos[1]])

    bed.outside.plays = ["GB": ["two": 900]]
    bed.company.pass(seconds: 4)
    #expect(try bed.videos(plannedFor: "london") == [videos[0]])
    bed.company.loop.clock.advance(.seconds(86_400))
    try bed.operate(.delete, "/edges/berlin")
    bed.company.pass(seconds: 4)
    #expect(try bed.videos(plannedFor: "london") == [videos[1]] && bed.videos(plannedFor: "berlin").isEmpty)
    #expect(!bed.service.directory.versions.names.contains { $0.text.hasSuffix("/de") || $0.text.hasSuffix("/berlin") })
  }

  @Test func aRequestedPlanHasAnEdgeThatTheNodeHasNotSeenYet() throws {
    let bed = try Bed()
    let video = try bed.publish("one")
    try bed.add("a")
    bed.company.pass(seconds: 4)
    let other = try bed.addNode()
    bed.nodes[0].jobs.stop()
    try bed.add("b", site: "other", through: other)
    try bed.operate(.post, "/delivery/plan", through: other)
    #expect(!bed.service.hasEdge(named: "b"))
    let round = JobRound(spawner: bed.company.loop.world.spawner) { _ in true }
    try bed.company.loop.run {
      try await bed.service.directory.refresh()
      try await bed.service.planner.coordinate(round)
      try await bed.service.planner.planRegions(round)
    }
    #expect(try bed.videos(plannedFor: "b") == [video])
  }

  @Test func aLaunchIsPlacedBeforeItGoesLive() throws {
    let bed = try Bed()
    try bed.publish("old")
    let launch = try bed.publish("new")
    bed.outside.plays = ["GB": ["old": 100]]
    bed.company.add(title: "new") { [now = bed.company.now] title in
      title.popularity = 1000
      title.liveFromMilliseconds = now + 3_600_000
    }
    try bed.add("a")
    try bed.add("b")
    bed.company.pass(seconds: 4)
    #expect(try (bed.videos(plannedFor: "a") + bed.videos(plannedFor: "b")).contains(launch))
  }

  @Test func aReplacedOrWithdrawnTitleIsNoLongerAllowed() throws {
    let bed = try Bed()
    let first = try ["one", "two"].map { try bed.publish($0) }
    try bed.add("a")
    bed.company.pass(seconds: 4)
    func allowed(_ files: [PublishedFile]) throws -> [Bool] {
      let keys: KeySet? = try bed.document(.allowed)
      return files.map { keys?.keys.contains($0.cacheKey) == true }
    }
    #expect(try allowed(first) == [true, true])
    let second = try bed.publish("one", version: "2")
    bed.company.add(title: "two") { $0.state = .withdrawn }
    bed.company.pass(seconds: 4)
    #expect(try allowed(first + [second]) == [false, false, true])
  }
}
