// Whose password is checked next, and who has to pause.

import Base
import Testing

@testable import Access

@Suite struct LoginQueueTests {
  private var queue = LoginQueue<String>()
  private let ada = LoginClient(name: "ada", place: "10.0.0.1")

  private func at(_ seconds: Int64) -> Instant { Instant(nanoseconds: seconds * 1_000_000_000) }

  private mutating func ask(_ name: String, from place: String) -> LoginRefusal? {
    queue.append("\(name) \(place)", of: LoginClient(name: name, place: place), now: at(0))
  }

  private mutating func takeAll(now: Instant) -> [String] {
    var taken: [String] = []
    while let (check, refusal) = queue.takeNext(now: now) { taken.append(refusal == nil ? check : "not \(check)") }
    return taken
  }

  @Test(arguments: [50, 500]) mutating func theQueueHoldsTwoSecondsOnAnyMachine(checkMilliseconds: Int) {
    var now = at(0)
    for round in 0..<400 {
      now = now + .milliseconds(checkMilliseconds)
      _ = queue.takeNext(now: now)
      for client in 0..<5 { _ = queue.append("", of: LoginClient(name: "", place: "\(round).\(client)"), now: now) }
    }
    #expect((2000...2500).contains(takeAll(now: now).count * checkMilliseconds))
  }

  @Test mutating func placesTakeTurns() {
    for name in ["a", "b", "c"] { #expect(ask(name, from: "1") == nil) }
    #expect(ask("d", from: "2") == nil)
    #expect(takeAll(now: at(0)) == ["a 1", "d 2", "b 1", "c 1"])
  }

  @Test mutating func aCrowdAtOnePlaceLeavesRoomForOthers() {
    #expect((0..<80).count { ask("\($0)", from: "1") == .full } == 72)
    #expect(ask("d", from: "2") == nil)
    // Crowds at very many places fill it, but not for who was let in before.
    queue.checked(ada, isRight: true, now: at(0))
    #expect((0..<200).count { ask("x", from: "place \($0)") == .full } == 200 - 128 + 9)
    #expect(ask("ada", from: "10.0.0.1") == nil)
    #expect(takeAll(now: at(0)).first == "ada 10.0.0.1")
  }

  /// Neither the name alone nor the place.
  @Test mutating func onlyWhoWasLetInGoesFirst() {
    queue.checked(ada, isRight: true, now: at(0))
    for (name, place) in [("eve", "1"), ("eve", "10.0.0.1"), ("ada", "2"), ("ada", "10.0.0.1")] {
      #expect(ask(name, from: place) == nil)
    }
    #expect(takeAll(now: at(0)) == ["ada 10.0.0.1", "eve 1", "eve 10.0.0.1", "ada 2"])
  }

  /// As after a restart beside a crowd of guessers at many places, where nobody was let in yet.
  @Test mutating func whoGuessedWrongWaitsForWhoComesFirst() {
    for place in 1..<80 {
      queue.checked(LoginClient(name: "\(place)", place: "\(place)"), isRight: false, now: at(0))
      #expect(ask("another", from: "\(place)") == nil)
    }
    #expect(ask("ada", from: "10.0.0.1") == nil)
    #expect(takeAll(now: at(0)).first == "ada 10.0.0.1")
  }

  @Test mutating func pausesGrowAndEnd() {
    var now = at(1000)
    var pauses: [Int64] = []
    for _ in 0..<13 {
      queue.checked(ada, isRight: false, now: now)
      guard case .paused(let pause) = queue.pause(of: ada, now: now) else {
        pauses.append(0)
        continue
      }
      pauses.append(pause.components.seconds)
      // What is asked meanwhile changes nothing.
      #expect(queue.append("early", of: ada, now: now) == .paused(pause))
      now = now + pause
      #expect(queue.pause(of: ada, now: now) == nil)
    }
    #expect(pauses == [0, 0, 0, 0, 1, 2, 4, 8, 16, 32, 60, 60, 60])
    #expect(queue.append("right", of: ada, now: now) == nil)
    queue.checked(ada, isRight: true, now: now)
    queue.checked(ada, isRight: false, now: now)
    #expect(queue.pause(of: ada, now: now) == nil, "it begins anew")
  }

  @Test mutating func nobodyLocksOutWhoIsElsewhere() {
    for _ in 0..<20 { queue.checked(LoginClient(name: "ada", place: "2"), isRight: false, now: at(0)) }
    #expect(ask("ada", from: "2") == .paused(.seconds(60)))
    #expect(ask("ada", from: "10.0.0.1") == nil)
    #expect(ask("bob", from: "2") == nil)
  }

  /// Many guesses at once are not a way around the pauses.
  @Test mutating func aPauseHoldsForThoseThatWaitToo() {
    for guess in 0..<8 { #expect(queue.append("\(guess)", of: ada, now: at(0)) == nil) }
    var looked = 0
    while let (_, refusal) = queue.takeNext(now: at(0)) {
      guard refusal == nil else { continue }
      looked += 1
      queue.checked(ada, isRight: false, now: at(0))
    }
    #expect(looked == 5)
  }

  @Test mutating func theOldestFailuresAreForgotten() {
    for _ in 0..<5 { queue.checked(ada, isRight: false, now: at(0)) }
    for name in 0..<4095 { queue.checked(LoginClient(name: "\(name)", place: "2"), isRight: false, now: at(0)) }
    #expect(queue.pause(of: ada, now: at(0)) != nil)
    // To look at them keeps them.
    for name in 0..<4096 { queue.checked(LoginClient(name: "\(name)", place: "3"), isRight: false, now: at(0)) }
    #expect(queue.pause(of: ada, now: at(0)) == nil)
  }
}
