import Base
import EdgeAPI
import Media
import Placement
import TestCompany
import TestWeb
import TestWorld
import Testing
import Web
import World

@testable import Fleet

@Suite struct FleetHealthTests {
  private static func bed(edges: [String], nodes: Int = 3) throws -> Bed {
    let bed = try Bed()
    for _ in 1..<nodes { try bed.addNode() }
    for (index, name) in edges.enumerated() {
      try bed.add(name, site: "s\(index / 10)", #","region":"r\#(index / 50)""#)
    }
    bed.company.pass(seconds: 4)
    return bed
  }

  @Test func idleWorkDoesNotGrowWithTheFleet() throws {
    let costs = try [6, 150].map { count in
      let names = (0..<count).map { "e\($0)" }
      let bed = try Self.bed(edges: names)
      let round = { for (index, name) in names.enumerated() { bed.report(name, at: index % 3) } }
      // Until every edge has passed its first probe.
      try bed.pass(seconds: 12, each: round)
      for node in bed.nodes { node.store.reset() }
      try bed.pass(seconds: 10, each: round)
      #expect(bed.nodes.allSatisfy { $0.service.statuses([:]).count { $0.state == .up } == count })
      return bed.nodes.flatMap { [$0.store.statements.count, $0.store.rows] }
    }
    #expect(costs[0] == costs[1])
  }

  @Test func aNodeWithoutEdgesReadsOnlyTheRegistrysVersion() throws {
    let bed = try Self.bed(edges: [], nodes: 1)
    bed.nodes[0].store.reset()
    bed.company.pass(seconds: 9)
    #expect(bed.nodes[0].store.statements == [String](repeating: EdgeRegistry.version.statement.text, count: 6))
  }

  @Test func otherNodesDropAnEdgeWithinFiveSeconds() throws {
    let names = ["dead", "drained", "removed", "sick", "well"]
    let bed = try Self.bed(edges: names)
    func serving() throws -> [String] { try names.filter { try bed.nodes[2].priority($0).contains($0) } }
    try bed.pass(seconds: 3) { for name in names { _ = try bed.checkIn(name, at: 1) } }
    #expect(try serving() == names)
    bed.report("dead", at: 1)
    try bed.operate(.put, "/edges/drained/drain")
    try bed.operate(.delete, "/edges/removed")
    try bed.pass(seconds: 5) {
      for name in names.dropFirst() { bed.report(name, at: 1) { $0.trouble = name == "sick" ? "no disk" : nil } }
    }
    #expect(try serving() == ["well"] && bed.checkIn("removed", at: 2) == 401)
  }

  @Test func theEdgesOfADeadNodeAreDroppedUnlessTheyMove() throws {
    let bed = try Self.bed(edges: ["moves", "stays"])
    try bed.pass(seconds: 3) { for name in ["moves", "stays"] { bed.report(name, at: 1) } }
    bed.nodes[1].jobs.stop()
    try bed.pass(seconds: 5) {
      bed.report("moves", at: 0)
      let priority = try bed.nodes[2].priority("moves")
      #expect(priority == ["moves", "origin"])
    }
    #expect(try bed.nodes[2].priority("moves,stays") == ["moves", "origin"])
  }

  @Test func withoutAQuorumSteeringGoesOnAndPlanningWaits() throws {
    let bed = try Self.bed(edges: ["a"])
    try bed.operate(.post, "/delivery/plan")
    for node in bed.nodes {
      node.store.hasQuorum = false
      node.store.reset()
    }
    try bed.publish("one")
    try bed.pass(seconds: 5) { bed.report("a", at: 1) }
    #expect(try bed.nodes[2].priority("a") == ["a", "origin"])
    #expect(!bed.nodes[0].store.statements.contains { $0.hasPrefix("INSERT INTO marquee.delivery_") })
  }

  @Test func overloadTravelsAtOnceAndOtherLoadsAtAPace() throws {
    let bed = try Self.bed(edges: ["a", "b"])
    func pass(seconds: Int, load: () -> Double) throws {
      try bed.pass(seconds: seconds) {
        bed.report("a", at: 1) { $0.load = load() }
        bed.report("b", at: 1)
      }
    }
    try pass(seconds: 3) { 0.1 }
    bed.nodes[1].store.reset()
    var load = 0.1
    try pass(seconds: 10) {
      load += 0.05
      return load
    }
    #expect((2...4).contains(bed.nodes[1].store.statements.count { $0.hasPrefix("BEGIN") }))
    #expect(bed.nodes[2].service.health.condition(of: Rendezvous.key("a"))?.load ?? 0 > 0.2)
    try pass(seconds: 2) { 0.9 }
    #expect(try bed.nodes[2].priority("a,b") == ["b", "a", "origin"])
  }

  @Test func anyNodeListsTheLatestReports() throws {
    let bed = try Self.bed(edges: ["a"])
    var sent = EdgeReport.blank
    sent.load = 0.123
    sent.planVersion = "abc"
    sent.fillState = .dailyLimit
    sent.trouble = "its disk is full"
    sent.usedBytes = 1 << 48
    for served: Int64 in [5, 1 << 60] {
      sent.servedBytes = served
      try bed.pass(seconds: 10) { bed.report("a", at: 1) { $0 = sent } }
      let json = try #require(try bed.operate(.get, "/edges", through: 2).json)
      let status = APIList<EdgeStatus>(response: json).items[0]
      #expect(status.report == sent && status.state == .unhealthy)
      #expect(status.reportMilliseconds ?? 0 >= bed.company.now - 5000)
    }
  }

  @Test func theSummarisersAreInTwoRacksIfPossible() {
    func elect(_ racks: [String], down: Int = -1) -> [UUID] {
      HealthSummariser.elect(
        among: racks.enumerated().map { index, rack in
          ClusterMember(hostID: Company.id(index), httpAddress: "", isLive: index != down, isLeaving: false, rack: rack)
        })
    }
    #expect(elect(["a", "a", "b"]) == [0, 2].map(Company.id))
    #expect(elect(["a", "a", "a"], down: 0) == [1, 2].map(Company.id))
    #expect(elect(["a"]) == [Company.id(0)])
  }
}

@Suite struct RegistryTests {
  @Test func aNodeReadsOnlyTheEdgesThatChangedUnlessItIsFarBehind() throws {
    let bed = try Bed()
    try bed.addNode()
    let other = bed.nodes[1]
    bed.company.pass(seconds: 2)
    for index in 0..<260 { try bed.add("e\(index)") }
    bed.company.pass(seconds: 2)
    #expect(other.service.registry.edges.byName == bed.service.registry.edges.byName)
    try bed.operate(.delete, "/edges/e1")
    try bed.operate(.put, "/edges/e2/drain")
    other.store.reset()
    try bed.company.loop.run { try await other.service.registry.follow() }
    #expect(other.service.registry.edges.byName == bed.service.registry.edges.byName && other.store.rows == 3)
  }

  /// As after a restore of a backup of feature level 3.
  @Test func edgesWithoutAVersionAreNoticed() throws {
    let bed = try Bed()
    bed.company.pass(seconds: 2)
    try bed.company.cql(#"INSERT INTO marquee_strong.edges (scope, name, record) VALUES ('all', 'a', '{"name":"a"}')"#)
    bed.company.pass(seconds: 2)
    #expect(bed.service.hasEdge(named: "a"))
    #expect(try bed.add("b").status == 201)
  }

  /// As when a replica has the version of a change, and not yet its row.
  @Test func aStaleRowBesideANewVersionIsReadAgainSerially() throws {
    let bed = try Bed()
    try bed.addNode()
    let other = bed.nodes[1]
    try bed.add("a")
    bed.company.pass(seconds: 2)
    try bed.operate(.put, "/edges/a/drain")
    other.store.rewrite = { cql, isSerial in
      isSerial ? cql : cql.replacing("key, is_draining", with: "key, (boolean)false AS is_draining")
    }
    try bed.company.loop.run { try await other.service.registry.follow() }
    #expect(other.service.registry.edges["a"]?.isDraining == true)
  }

  @Test func theFleetAndItsEdgesHaveLimits() throws {
    let bed = try Bed()
    for number in 0..<4095 {
      let record = #"{"name":"e\#(number)","url":"http://e\#(number)","site":"s\#(number)","prefixes":[]}"#
      try bed.company.cql(
        "INSERT INTO marquee_strong.edges (scope, name, record) VALUES ('all', 'e\(number)', '\(record)')")
    }
    #expect(try bed.add("huge", bytes: (256 << 40) + 1).status == 400)
    #expect(try bed.add("large", bytes: 256 << 40).status == 201)
    #expect(try bed.add("more").text.contains("at most 4096 edges"))
    #expect(bed.service.findings.count == 11)
  }
}

@Suite struct RegionalPlanTests {
  @Test func eachRegionIsPlannedByItsOwnerAndOnlyWhenItChanges() throws {
    let bed = try Bed { $0 != "delivery/de" }
    try bed.addNode { $0 == "delivery/de" }
    let owner = bed.nodes[1]
    let videos = try ["one", "two"].map { try bed.publish($0) }
    bed.outside.plays = ["GB": ["one": 90, "two": 10], "DE": ["one": 10, "two": 90]]
    try bed.add("london", site: "lon", #","region":"uk","countries":["GB"]"#)
    try bed.add("berlin", site: "ber", #","region":"de","countries":["DE"]"#)
    bed.company.pass(seconds: 6)
    #expect(
      try bed.videos(plannedFor: "berlin") == [videos[1]] && bed.videos(plannedFor: "london", at: 1) == [videos[0]])
    let berlin = try #require(bed.service.registry.edges["berlin"]?.record)
    let titles = bed.service.directory.titles(of: berlin)
    #expect(titles.contains(Rendezvous.key("two")))

    for node in bed.nodes { node.store.reset() }
    try bed.add("bonn", site: "bon", #","region":"de""#)
    bed.company.pass(seconds: 6)
    #expect(try bed.videos(plannedFor: "bonn").count == 1)
    let writes = bed.nodes.map { $0.store.statements.count { $0.hasPrefix("INSERT INTO marquee.delivery_doc") } }
    // The history, two lists and the region's plan.
    #expect(writes == [0, 4])

    owner.jobs.stop()
    let request = try #require(try bed.operate(.post, "/delivery/plan").json)
    func plan() throws -> PlanSummary? {
      try bed.operate(.get, "/delivery").json.flatMap { DeliveryStatus(response: $0).plan }
    }
    bed.company.pass(seconds: 6)
    #expect(try plan()?.requestMilliseconds == 0)
    try bed.addNode { $0 == "delivery/de" }
    bed.company.pass(seconds: 6)
    #expect(try plan()?.requestMilliseconds == DeliveryRequest(response: request).milliseconds)
    #expect(try plan()?.sites.map(\.name) == ["ber", "bon", "lon"])
  }

  /// Feature level 3 gave each edge's plan a row of its own.
  @Test func aPlanForTheWholeFleetIsNotSentAndGivesWayToARegionsPlan() throws {
    let bed = try Bed { _ in false }
    let video = try bed.publish("one")
    try bed.add("a")
    for name in ["summary", "plan/a", "titles/a"] {
      try bed.company.cql("INSERT INTO marquee.delivery_versions (scope, name, version) VALUES ('all', '\(name)', 'v')")
    }
    bed.company.pass(seconds: 4)
    let edge = try #require(bed.service.registry.edges["a"]?.record)
    #expect(bed.service.directory.planVersion(of: edge).isEmpty)
    try bed.addNode { _ in true }
    bed.company.pass(seconds: 8)
    #expect(try bed.videos(plannedFor: "a") == [video])
  }

  @Test func aNodesCopyOfThePlansHasABitForEachTitleAndEdge() {
    let cost = PlanningCost(edges: 101, titles: 16) { Instant(nanoseconds: 0) }
    #expect(cost.regions == 2 && cost.listBytes == 2 + 400 * 74 && cost.directoryBytes < 101 * 60)
  }

  @Test func aLongListIsSentInPages() throws {
    let bed = try Bed()
    let bytes = bed.company.loop.world.entropy.bytes(2 * Documents.pageBytes + 5)
    let version = EdgeList.version(of: bytes)
    let service = bed.service
    let found = try bed.company.loop.run {
      try await service.documents.writeExpiring(bytes, as: .plan(of: "a"))
      try await service.documents.writeExpiring(bytes, as: .allowed)
      let plan = try await service.lists.plan(of: "a", version: version) ?? []
      let allowed = try await service.lists.allowedFiles(version: version) ?? []
      return (pages: [plan.count, allowed.count], bytes: [try await Bed.join(plan), try await Bed.join(allowed)])
    }
    #expect(found.pages == [3, 3] && found.bytes.allSatisfy { $0 == bytes })
  }
}
