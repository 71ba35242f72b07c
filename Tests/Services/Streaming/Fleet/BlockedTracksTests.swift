// Which tracks a node refuses to caches.

import Base
import Media
import MediaStore
import Query
import Sessions
import TestCompany
import TestStore
import TestWorld
import Testing
import Web

@testable import Fleet
@testable import Titles

@Suite struct BlockedTracksTests {
  private let bed: Bed
  private let store: CountingRunner
  private let blocked: BlockedTracks
  private let jobs: JobRunner

  init() throws {
    bed = try Bed()
    let world = bed.company.loop.world
    let others = OtherNodes(world: world, directory: bed.outside, localHostID: "a", bearerTokens: nil)
    store = CountingRunner(EngineRunner(engine: bed.company.bed.engine))
    blocked = BlockedTracks(
      session: AvailableSession(session: Session(runner: store, principal: .service("fleet")), clock: world.clock),
      store: FileStore(world: world, directory: "media", others: others), shelf: bed.company.shelf, world: world
    ) { true }
    jobs = JobRunner(world: world, session: nil) { _ in false }
    jobs.start(blocked.jobs)
  }

  private func set(_ id: String, isTakenDown: Bool, isEncoded: Bool = true) {
    var rights = TitleRights()
    if isTakenDown { rights.takeDown = TitleRights.TakeDown(atMilliseconds: 1, why: "a court order") }
    bed.company.shelf.set(rights: rights, isEncoded: isEncoded, durationMilliseconds: 6000, of: id)
  }

  private func refusals(of tracks: [PublishedFile]) -> [Bool] {
    bed.company.pass(seconds: 3)
    return answers(for: tracks)
  }

  private func answers(for tracks: [PublishedFile]) -> [Bool] {
    var answers: [Bool] = []
    bed.company.loop.world.spawner.spawn { [blocked] in
      for track in tracks { answers.append((try? await blocked.contains(track)) ?? false) }
    }
    bed.company.pass(seconds: 2)
    return answers
  }

  @Test func aRequestRightAfterTheStartWaitsForTheList() throws {
    let track = try bed.publish("film")
    set("film", isTakenDown: true)
    #expect(answers(for: [track]) == [true])
  }

  @Test func aTakeDownADeletionAndTheirUndoingAreFollowed() throws {
    let ids = ["film", "episode", "deleted", "withdrawn"]
    let tracks = try ids.map { try bed.publish($0) }
    for id in ids { set(id, isTakenDown: false) }
    bed.company.shelf.link("episode", to: "series")
    #expect(refusals(of: tracks) == [false, false, false, false] && store.statements.isEmpty)
    set("film", isTakenDown: true)
    set("series", isTakenDown: true, isEncoded: false)
    bed.company.add(title: "deleted") { $0.deletedAtMilliseconds = 1 }
    bed.company.add(title: "withdrawn") { $0.state = .withdrawn }
    #expect(refusals(of: tracks) == [true, true, true, false])
    set("film", isTakenDown: false)
    bed.company.add(title: "deleted")
    #expect(refusals(of: tracks) == [false, true, false, false])
  }

  @Test func aTrackThatAnotherTitleSharesIsServed() throws {
    let track = try bed.publish("ab")
    #expect(try bed.publish("a", version: "b") == track)
    set("ab", isTakenDown: true)
    set("a", isTakenDown: false)
    #expect(refusals(of: [track]) == [false])
    set("a", isTakenDown: true)
    #expect(refusals(of: [track]) == [true])
  }

  @Test func failedReadsChangeNothing() throws {
    let tracks = try ["film", "other"].map { try bed.publish($0) }
    set("film", isTakenDown: true)
    set("other", isTakenDown: false)
    #expect(refusals(of: tracks) == [true, false])
    store.rewrite = { _, _ in "SELECT * FROM marquee.missing" }
    store.reset()
    bed.company.pass(seconds: 70)
    #expect(refusals(of: tracks) == [true, false] && !store.statements.isEmpty)
  }
}
