// When a poller checks again, and when it gives up.

import Base
import LocalSystem
import Testing
import World

@testable import Connect

@Suite struct PollerTests {
  @Test func shortWorkIsSeenToEndLongBeforeTheInterval() throws {
    var checks = 0
    let value = try RealLoop.run { world in
      try await Poller(world, every: .seconds(3600)).wait { () -> String? in
        checks += 1
        return checks == 3 ? "done" : nil
      }
    }
    #expect(value == "done" && checks == 3)
  }

  @Test func aLimitEndsTheWaitAfterOneMoreCheck() throws {
    try RealLoop.run { world in
      let poller = Poller(world, every: .milliseconds(5))
      let began = world.clock.now
      let isMet = try await poller.wait(within: .milliseconds(30)) { false }
      #expect(!isMet && world.clock.now - began >= .milliseconds(30))
      let isMetLate = try await poller.wait(within: .seconds(-1)) { true }
      #expect(isMetLate)
    }
  }

  @Test func aNodeThatComesBackIsWaitedFor() throws {
    #expect(try checks(patience: .seconds(3600)) { if $0 == 1 { throw CommandFailure("down") } } == 2)
  }

  @Test func aNodeThatStaysDownEndsTheWait() {
    let failure = #expect(throws: CommandFailure.self) {
      try checks(patience: .milliseconds(50)) { throw CommandFailure("check \($0)") }
    }
    #expect(failure?.message == "check 2")
  }

  @Test func patienceStartsAgainWithEachAnswer() throws {
    var checks = 0
    try RealLoop.run { world in
      try await Poller(world, every: .milliseconds(1), patience: .milliseconds(50)).waitUntil {
        checks += 1
        if checks == 1 || checks == 3 { throw CommandFailure("down") }
        return checks == 4
      }
    }
  }

  @Test(arguments: [(APIClient.finalStatus, 3600), (1, 0)])
  func aFinalRefusalOrALackOfPatienceEndsItAtOnce(status: Int32, seconds: Int) {
    let failure = #expect(throws: CommandFailure.self) {
      try checks(patience: .seconds(seconds)) { throw CommandFailure("check \($0)", status: status) }
    }
    #expect(failure?.message == "check 1")
  }

  /// - Returns: the number of the first check that did not throw.
  private func checks(patience: Duration, _ check: @escaping (Int) throws -> Void) throws -> Int {
    var count = 0
    return try RealLoop.run { world in
      try await Poller(world, every: .milliseconds(1), patience: patience).wait { () -> Int? in
        count += 1
        try check(count)
        return count
      }
    }
  }
}
