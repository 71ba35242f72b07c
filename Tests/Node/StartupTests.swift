import Base
import Testing

@testable import Node

@Suite struct StartupTests {
  private static let began = Instant(nanoseconds: 1_000)
  private static let late = began + Startup.maxWaitForAllPeers

  private func isComplete(isLoaded: Bool = true, isUnreached: Bool, hasQuorum: Bool, at now: Instant = began) -> Bool {
    var startup = Startup(now: Self.began)
    startup.update(isLoaded: isLoaded, isUnreached: isUnreached, hasQuorum: hasQuorum, now: now)
    return startup.isComplete
  }

  @Test func aStartNeedsTheCatalogueAndNoQuorum() {
    #expect(!isComplete(isLoaded: false, isUnreached: false, hasQuorum: true, at: Self.late))
    #expect(isComplete(isUnreached: false, hasQuorum: false))
  }

  @Test func aStartWaitsForAPeerThatCannotConnect() {
    #expect(!isComplete(isUnreached: true, hasQuorum: true, at: Self.began + .seconds(119)))
    #expect(!isComplete(isUnreached: true, hasQuorum: false, at: Self.late))
    #expect(isComplete(isUnreached: true, hasQuorum: true, at: Self.late))
  }

  @Test func nothingUndoesAStart() {
    var startup = Startup(now: Self.began)
    startup.update(isLoaded: true, isUnreached: false, hasQuorum: true, now: Self.began)
    startup.update(isLoaded: true, isUnreached: true, hasQuorum: false, now: Self.began + .seconds(1))
    #expect(startup.isComplete)
  }
}
