import Base
import Testing

@testable import Placement

@Suite struct CacheIndexTests {
  @Test func aScanDoesNotEvictWhatIsUsed() {
    var index = CacheIndex<Int>(capacityBytes: 100)
    for key in 0..<50 {
      _ = index.insert(key, bytes: 1, isProtected: false)
      index.use(key)
    }
    for key in 1000..<2000 { _ = index.insert(key, bytes: 1, isProtected: false) }
    #expect((0..<50).allSatisfy(index.contains))
    #expect(index.usedBytes == 100)
  }

  @Test func protectedEntriesStayUntilThePlanDropsThem() {
    var index = CacheIndex<Int>(capacityBytes: 100)
    _ = index.insert(1, bytes: 60, isProtected: true)
    #expect(index.insert(2, bytes: 50, isProtected: false) == [2])
    index.protect(only: [])
    #expect(index.insert(2, bytes: 50, isProtected: false) == [1])
  }

  @Test(arguments: 1...20) func itNeverExceedsItsCapacity(seed: Int) {
    var random = SeededGenerator(seed: UInt64(seed))
    var index = CacheIndex<Int>(capacityBytes: 500)
    var held: [Int: Int64] = [:]
    for _ in 0..<1000 {
      let key = random.below(80)
      switch random.below(20) {
      case 0: index.protect(only: (0..<20).map { _ in random.below(80) })
      case 1...3: #expect(index.remove(key) == (held.removeValue(forKey: key) != nil))
      case 4...9: #expect(index.use(key) == (held[key] != nil))
      default:
        let bytes = Int64(1 + random.below(40))
        held[key] = bytes
        for evicted in index.insert(key, bytes: bytes, isProtected: random.oneIn(5)) { held[evicted] = nil }
      }
      #expect(index.usedBytes == held.values.reduce(0, +) && index.usedBytes <= 500)
    }
  }
}

@Suite struct ForecastTests {
  @Test func aLaunchStartsFromTheEditorsGuessAndFollowsItsPlays() {
    var histories = [PlayHistory](repeating: PlayHistory(), count: 100)
    var plays: [Double?] = [nil, 5000] + [Double?](repeating: 50, count: 98)
    Forecast.observe(plays, days: 1, in: &histories)
    let guesses = [0.8] + [Double](repeating: 0, count: 99)
    var shares = Forecast.worldShares(histories, popularity: guesses)
    #expect(shares[0] > shares[1] / 2)
    plays[0] = 5
    Forecast.observe(plays, days: 1, in: &histories)
    shares = Forecast.worldShares(histories, popularity: guesses)
    #expect(shares[0] < shares[2])
  }

  @Test func aRegionHasItsOwnTaste() {
    var world = [PlayHistory](repeating: PlayHistory(), count: 2)
    var region = world
    Forecast.observe([1000, 1000], days: 1, in: &world)
    Forecast.observe([180, 20], days: 1, in: &region)
    let shares = Forecast.regionalShares(region, world: world, shares: [0.5, 0.5])
    #expect(shares[0] > 6 * shares[1])
  }
}

@Suite struct SitePlannerTests {
  private let demand = (1...400).map { 1 / Double($0) }

  private func planner(_ names: [String]) -> SitePlanner {
    SitePlanner(
      files: demand.indices.map { SitePlanner.File(title: $0, bytes: 10, share: 1) },
      titleKeys: demand.indices.map { Rendezvous.key("\($0)") },
      edges: names.map { SitePlanner.Edge(name: $0, capacityBytes: 500) })
  }

  @Test func popularFilesGetMoreCopies() {
    let plan = planner(["a", "b", "c", "d"]).plan(demand: demand, previous: [])
    #expect(plan.allSatisfy { $0.count == 47 })
    #expect([0, 100, 399].map { file in plan.count { $0.contains(file) } } == [4, 1, 0])
  }

  @Test func anEdgeWithAFullListLeavesFilesToTheOthers() {
    let edges = [("a", 5), ("b", 500)].map { SitePlanner.Edge(name: $0, capacityBytes: 1 << 20, maxFiles: $1) }
    let planner = SitePlanner(
      files: demand.indices.map { SitePlanner.File(title: $0, bytes: 10, share: 1) },
      titleKeys: demand.indices.map { Rendezvous.key("\($0)") }, edges: edges)
    let plan = planner.plan(demand: demand, previous: [])
    #expect(plan[0].count == 5 && Set(plan.joined()).count == 400)
  }

  @Test func noiseChangesNothing() {
    let planner = planner(["a", "b"])
    let first = planner.plan(demand: demand, previous: [])
    let noisy = demand.enumerated().map { $1 * ($0 % 2 == 0 ? 1.05 : 0.95) }
    #expect(Set(planner.plan(demand: noisy, previous: first).joined()) == Set(first.joined()))
    #expect(Set(planner.plan(demand: noisy, previous: []).joined()) != Set(first.joined()))
  }

  @Test func aNewEdgeLeavesMostFilesWhereTheyAre() {
    let before = planner(["a", "b", "c", "d"]).plan(demand: demand, previous: [])
    let after = planner(["a", "b", "c", "d", "e"]).plan(demand: demand, previous: before)
    #expect(zip(before, after).allSatisfy { Set($0).intersection($1).count >= 28 })
  }

  @Test func theSimulatedPlanBeatsLRU() {
    var settings = DeliverySimulation.Settings()
    settings.titles = 200
    settings.days = 8
    settings.dailyPlays = 1000
    let result = DeliverySimulation.run(settings)
    #expect(result.site > result.lru && result.site < result.oracle + 0.01 && result.siteOrTier > 0.9)
  }
}

@Suite struct SteeringTests {
  private static func edge(_ name: String, _ prefix: String = "0.0.0.0/0", holds: Bool = false) -> Steering.Edge {
    var edge = Steering.Edge(
      name: name, site: String(name.prefix(1)), capacityBytes: 1, prefixes: [prefix])
    edge.isServing = true
    edge.titles = holds ? [7] : []
    return edge
  }

  private func choices(_ edges: [Steering.Edge], client: String = "10.1.2.3") -> [[String]] {
    (0..<300).map { Steering(edges).choose(client: client, title: 7, playback: $0) { _ in true } }
  }

  @Test func prefixComesFirstThenHoldingsAndTheLastIsElsewhere() {
    let near = ["a1", "a2", "a3"].map { Self.edge($0, "10.1.0.0/16", holds: $0 == "a3") }
    let all = choices(near + [Self.edge("b1", holds: true), Self.edge("c1", "11.0.0.0/8")])
    #expect(all.allSatisfy { $0.count == 3 && $0[0] == "a3" && $0[1].hasPrefix("a") && $0[2] == "b1" })
    #expect(choices(near, client: "::1").allSatisfy { $0.isEmpty })
  }

  @Test func aDeadEdgesViewersSpreadOut() {
    var edges = ["a1", "a2", "a3", "a4"].map { Self.edge($0, holds: true) }
    let its = choices(edges).filter { $0[0] == "a1" }
    edges[0].isServing = false
    let next = its.map { Steering(edges).reorder($0)[0] }
    #expect(["a2", "a3", "a4"].allSatisfy { name in next.count { $0 == name } > its.count / 6 })
  }

  @Test func aPlaybackIsSteadyOnlyWhileAllItsEdgesHaveCapacityToSpare() {
    var edges = ["a1", "a2", "a3"].map { Self.edge($0, holds: true) }
    edges[1].load = 0.75
    edges[2].isServing = false
    let steering = Steering(edges)
    #expect(steering.isSteady(["a1"]))
    #expect(["a2", "a3", "gone"].allSatisfy { !steering.isSteady(["a1", $0]) })
  }

  @Test func loadShiftsViewers() {
    var edges = ["a1", "a2"].map { Self.edge($0, holds: true) }
    edges[0].load = 0.75
    #expect((30...90).contains(choices(edges).count { $0[0] == "a1" }))
    edges[0].load = 0.95
    #expect(Steering(edges).reorder(["a1", "a2", "gone"]) == ["a2", "a1"])
  }

  @Test func theIndexFindsTheEdgesWhosePrefixesContainAClient() {
    let prefixes = ["0.0.0.0/0", "10.0.0.0/7", "10.1.0.0/16", "10.1.2.3", "::/0", "2001:db8::/32", "2001:db8::80/121"]
    var steering = Steering(prefixes.map { Self.edge($0, $0) } + [Self.edge("gone"), Self.edge("moved")])
    steering.remove(Rendezvous.key("gone"))
    steering.set(Self.edge("moved", "192.0.2.0/24"))
    for client in ["10.1.2.3", "10.1.2.4", "11.0.0.1", "12.0.0.1", "2001:db8::ff", "2001:db8::7f", "a01:203::"] {
      let expected = prefixes.filter { [IPPrefix($0)].compactMap(\.self).contains(host: client) }
      #expect(steering.candidates(for: client) == expected.reversed())
    }
  }

  /// The web app ignores an edge that its page does not name.
  @Test func aClientOfALargeFleetIsSentOnlyToItsCandidates() {
    let edges = (0..<200).map { number in
      var edge = Steering.Edge(name: "e\(number)", site: "s\(number / 8)", capacityBytes: 1, prefixes: ["0.0.0.0/0"])
      edge.isServing = true
      return edge
    }
    let steering = Steering(edges)
    var used: Set<String> = []
    for network in 0..<40 {
      let candidates = steering.candidates(for: "10.0.\(network).1")
      let chosen = steering.choose(client: "10.0.\(network).2", title: 7, playback: UInt64(network)) { _ in true }
      #expect(candidates.count == 64 && chosen.count == 3 && chosen.allSatisfy(candidates.contains))
      #expect(Set(edges.filter { candidates.contains($0.name) }.map(\.site)).count == 8)
      used.formUnion(candidates)
    }
    #expect(used.count == 200)
  }

  @Test func aTitleSetHasOnlyItsMembers() {
    let keys = (0..<20).map { UInt64(3 * $0) }
    let titles = TitleSet(bits: TitleSet([0, 4, 24, 57], of: keys).bits, of: keys)
    #expect((0..<70).filter(titles.contains) == [0, 24, 57])
  }

  @Test func prefixes() {
    for bad in ["", "10.0.0.1/8", "10.0.0.0/33", "10.0.0.0/", "10.0.0.0/8/8", "::/129", "x/8", "10.0.0.0/-1"] {
      #expect(IPPrefix(bad) == nil, "\(bad)")
    }
    #expect(IPPrefix("10.128.0.0/9")?.contains([10, 200, 0, 1]) == true)
    #expect(IPPrefix("10.128.0.0/9")?.contains([10, 127, 0, 1]) == false)
    #expect(IPPrefix("10.0.0.1")?.bits == 32)
  }
}
