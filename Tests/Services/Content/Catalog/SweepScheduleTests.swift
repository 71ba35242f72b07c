// When a node rereads the catalogue, and when another node's sweep is enough.

import Base
import TestWorld
import Testing
import Titles

@testable import Catalog

@Suite struct SweepScheduleTests {
  @Test func onlyASweepThatBeganAfterTheDoubtEndsIt() {
    let net = TestNet()
    var schedule = SweepSchedule(now: net.clock.now)
    net.pass(seconds: 30)
    let doubted = net.clock.wallMilliseconds
    schedule.doubt(clock: net.clock, sharers: 100, random: { 50_000 })
    net.pass(seconds: 10)
    let now = net.clock.wallMilliseconds
    #expect(!schedule.isDue(now: net.clock.now))
    #expect(!schedule.covers(beganMilliseconds: doubted + 500, nowMilliseconds: now))
    #expect(schedule.covers(beganMilliseconds: doubted + 2_000, nowMilliseconds: now))
    #expect(!schedule.covers(beganMilliseconds: now + 60_000, nowMilliseconds: now), "its clock is wrong")
    schedule.doubt(clock: net.clock, sharers: 100, random: { 99_000 })
    #expect(!schedule.covers(beganMilliseconds: doubted + 2_000, nowMilliseconds: now))
    net.pass(seconds: 42)
    #expect(schedule.isDue(now: net.clock.now), "a second doubt does not put the turn off")
  }

  @Test func anotherNodesSweepIsWaitedForThreeTimesAsLongAsOneTakes() {
    let net = TestNet()
    var schedule = SweepSchedule(now: net.clock.now)
    schedule.began(now: net.clock.now)
    schedule.doubt(clock: net.clock, sharers: 100, random: { 8_000 })
    net.pass(seconds: 40)
    schedule.ended(now: net.clock.now)
    var waited = 0
    while !schedule.isDue(now: net.clock.now) {
      net.pass(seconds: 1)
      waited += 1
      schedule.waitForOther(now: net.clock.now, random: { 0 })
    }
    #expect(waited == 20 + 10 + 3 * 40)
  }

  @Test func copiesHaveOneDigestInWhateverOrderTheyWereLoaded() throws {
    func digest(_ titles: [Title], encoded: String? = nil) throws -> Int64 {
      let loop = TestLoop()
      let shelf = Shelf(clock: loop.clock)
      let digest = CatalogDigest()
      for (number, title) in titles.enumerated() {
        shelf.set(title, as: title.id)
        digest.set(title, number: number)
      }
      let value = { try loop.run { try await digest.value(with: shelf, workers: loop.world.workers) } }
      guard let encoded else { return try value() }
      // A change after the first value must count too.
      _ = try value()
      shelf.set(rights: nil, isEncoded: true, of: encoded)
      return try value()
    }
    let first = Title(id: "a", title: "A")
    let second = Title(id: "b", title: "B")
    var draft = second
    draft.state = .draft
    #expect(try digest([first, second]) == digest([second, first]))
    let others = try [digest([first]), digest([first, draft]), digest([first, second], encoded: "a")]
    #expect(try !others.contains(digest([first, second])))
  }
}
