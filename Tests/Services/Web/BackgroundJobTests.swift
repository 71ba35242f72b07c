// No failure of a background job goes unnoticed, and none floods the log.

import Base
import Query
import TestWorld
import Testing
import Web
import World

private final class Lines: LogSink {
  var events: [String] = []
  func write(level: LogLevel, event: String, facts: [(String, String)]) { events.append(event) }
}

@Suite struct BackgroundJobTests {
  private let loop = TestLoop()
  private let lines = Lines()

  private func pass(seconds: Int) { for _ in 0..<seconds { loop.pass(.seconds(1)) } }

  @Test func failuresAreCountedAndLoggedOnceAMinute() throws {
    loop.world.jobs.logger = Logger(sink: lines)
    var isBroken = true
    let job = BackgroundJob("sweep", every: .seconds(1), loop.world) { if isBroken { throw QueryFailure.server("no") } }
    pass(seconds: 90)
    let failing = try #require(loop.world.jobs.all.first)
    #expect(failing.name == "sweep" && failing.failures == 90 && failing.lastSuccessSeconds == 0)
    #expect(lines.events == ["a background job failed", "a background job failed"])
    isBroken = false
    pass(seconds: 3)
    #expect(loop.world.jobs.all.first?.lastSuccessSeconds == loop.clock.wallSeconds)
    #expect(lines.events.dropFirst(2) == ["a background job recovered"])
    job.stop()
  }

  @Test func aMissingTableIsAFailureOnceTheTablesShouldExist() {
    var arePending = true
    loop.world.jobs.areTablesPending = { arePending }
    let job = BackgroundJob("sweep", every: .seconds(1), loop.world) {
      throw QueryFailure.invalid("table users does not exist")
    }
    pass(seconds: 5)
    #expect(loop.world.jobs.all.map(\.failures) == [0])
    arePending = false
    pass(seconds: 5)
    #expect(loop.world.jobs.all.map(\.failures) == [5])
    job.stop()
  }
}
