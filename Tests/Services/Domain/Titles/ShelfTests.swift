import Base
import TestWorld
import Testing
import Viewers
import World

@testable import Titles

@Suite struct ShelfTests {
  private let loop = TestLoop()
  private let shelf: Shelf
  private let german = Viewer(plan: .premium, countries: ["DE"])

  init() { shelf = Shelf(clock: loop.clock) }

  private func rights(in countries: Set<String>, startsIn seconds: Int64? = nil) -> TitleRights {
    var window = RightsWindow(id: UUID(high: 1, low: 1))
    window.territories = countries
    window.startsAt = seconds.map { loop.clock.wallMilliseconds + 1000 * $0 }
    return TitleRights(windows: [window])
  }

  private func addFilms(_ count: Int, _ rights: TitleRights? = nil) {
    for number in 0..<count {
      shelf.set(Title(id: "f\(number)", title: "Film"), as: "f\(number)")
      shelf.set(rights: rights, isEncoded: true, of: "f\(number)")
    }
  }

  private func setSeries(_ id: String, episodes: [String]) {
    var series = Title(id: id, title: "Series")
    series.type = "series"
    series.episodes = episodes.enumerated().map { Title.Episode(season: 1, number: Int64($0), id: $1, title: "") }
    shelf.set(series, as: id)
  }

  private func changedIDs(by change: () -> Void) -> Set<String> {
    let epoch = shelf.epoch
    change()
    return Set(shelf.changes(since: epoch)?.map { shelf.slots[$0].id } ?? ["all"])
  }

  private func visibility(_ viewer: Viewer) throws -> Visibility {
    try loop.run { [shelf, loop] in try await shelf.visibility(for: viewer, world: loop.world) }
  }

  private func keepTime() { while !shelf.keepTime().isEmpty {} }

  @Test func aChangeNamesTheSlotsThatItAffects() {
    addFilms(3)
    setSeries("s", episodes: ["e1", "e2"])
    #expect(changedIDs { shelf.set(rights: rights(in: ["DE"], startsIn: 60), of: "f1") } == ["f1"])
    #expect(changedIDs { shelf.set(rights: nil, isEncoded: true, of: "e1") } == ["e1", "s"])
    #expect(changedIDs { shelf.set(rights: rights(in: ["DE"]), of: "s") } == ["s", "e1", "e2"])
    #expect(changedIDs { setSeries("s", episodes: ["e1", "e2", "e3"]) } == ["s", "e3"])
    #expect(changedIDs(by: keepTime).isEmpty)
    loop.clock.advance(.seconds(80))
    #expect(changedIDs(by: keepTime) == ["f1"] && changedIDs(by: keepTime).isEmpty)
    #expect(shelf.changes(since: 0, limit: 5) == nil)
  }

  @Test func theLogForgetsItsOldestChanges() {
    var log = ChangeLog()
    for number in 0..<70_000 { log.append(number) }
    #expect(log.numbers(since: 0, limit: .max) == nil)
    #expect(log.numbers(since: 65_000, limit: .max) == Array(65_000..<70_000))
  }

  @Test func aSnapshotDoesNotSeeLaterEdits() throws {
    addFilms(300)
    let snapshot = try loop.run { [shelf, loop] in try await shelf.read(on: loop.world.workers) { $0 } }
    shelf.set(nil, as: "f299")
    setSeries("s", episodes: [])
    #expect(snapshot.count == 300 && snapshot["f299"]?.isListed == true && snapshot["s"] == nil)
    #expect(shelf["f299"]?.isListed == false)
  }

  @Test func anEditCostsAViewerOneDecision() throws {
    addFilms(3000, rights(in: ["FR"]))
    #expect(shelf.readyVisibility(for: german) == nil)
    #expect(try !visibility(german).isShown(7))
    shelf.set(rights: rights(in: ["DE"]), of: "f7")
    let visits = shelf.slotVisits
    #expect(shelf.readyVisibility(for: german)?.isPlayable(7) == true && shelf.slotVisits == visits + 1)
  }

  @Test func windowsThatOpenTogetherAreNoticedInSteps() throws {
    addFilms(3000, rights(in: ["DE"], startsIn: 60))
    #expect(try !visibility(german).isShown(2999))
    loop.clock.advance(.seconds(80))
    #expect((0..<4).map { _ in shelf.keepTime().count } == [1024, 1024, 952, 0])
    let visits = shelf.slotVisits
    #expect(try (0..<3000).allSatisfy(visibility(german).isShown) && shelf.slotVisits == visits)
  }

  @Test func aWindowShutsAgainWhenTheClockIsSetBack() throws {
    addFilms(1, rights(in: ["DE"], startsIn: 60))
    for (seconds, isShown) in [(Int64(80), true), (-80, false), (80, true)] {
      loop.clock.wallMicroseconds += seconds * 1_000_000
      keepTime()
      #expect(try visibility(german).isShown(0) == isShown)
    }
  }

  @Test func aPersonKeepsTheTitlesThatStillNameThem() {
    for (id, cast) in [("a", ["Ada", "Bo"]), ("b", ["ada"]), ("a", ["Bo", "Cy"])] {
      var title = Title(id: id, title: "")
      title.cast = cast
      shelf.set(title, as: id)
    }
    #expect(["Ada", "Bo", "Cy", "Di"].map(shelf.titles) == [[1], [0], [0], []])
  }

  @Test(arguments: [UInt64(1), 2, 3]) func visibilityAgreesWithEveryDecision(seed: UInt64) throws {
    var random = SeededGenerator(seed: seed)
    let viewers = [german, Viewer(plan: .basic, countries: ["DE", "FR"], maturity: .kids)]
    addFilms(150)
    for _ in 0..<100 {
      for _ in 0..<(random.oneIn(10) ? 200 : 2) { editAtRandom(&random) }
      loop.clock.advance(.seconds(random.below(8)))
      keepTime()
      let viewer = viewers[random.below(2)]
      let known = try visibility(viewer)
      let admits = shelf.filter(for: viewer)
      let wrong = shelf.slots.enumerated().filter { number, slot in
        let decision = shelf.decision(on: slot.id, for: viewer)
        let isShown = slot.isEpisode ? decision.isReleased : admits(number)
        let isPlayable = isShown && shelf.isAvailable(number, to: viewer)
        return known.isShown(number) != isShown || known.isPlayable(number) != isPlayable
      }
      try #require(wrong.map(\.element.id) == [])
    }
  }

  private func editAtRandom(_ random: inout SeededGenerator) {
    let id = ["f", "s", "e"][random.below(3)] + "\(random.below(4))"
    if random.oneIn(2) {
      let countries: Set<String> = [["DE"], ["FR"], ["DE", "FR"]][random.below(3)]
      let rights = random.oneIn(3) ? nil : rights(in: countries, startsIn: Int64(random.below(40) - 30))
      shelf.set(rights: rights, isEncoded: !random.oneIn(3), of: id)
    } else if random.oneIn(6) {
      shelf.set(nil, as: id)
    } else if id.hasPrefix("s") {
      setSeries(id, episodes: (0..<4).filter { _ in random.oneIn(2) }.map { "e\($0)" })
    } else {
      var title = Title(id: id, title: "")
      title.rating = random.oneIn(2) ? "G" : "R"
      title.liveFromMilliseconds = loop.clock.wallMilliseconds + Int64(random.below(20_000) - 15_000)
      shelf.set(title, as: id)
    }
  }
}
