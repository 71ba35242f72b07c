import Base
import Crypto
import TestWorld
import Testing

@testable import Access

@Suite struct PasswordCheckerTests {
  @Test(arguments: [(1, 2), (100, 1)]) func fewerHashesRunWhileStreamsAreLate(milliseconds: Int, running: Int) throws {
    let loop = TestLoop()
    var configuration = PasswordChecker.Configuration()
    configuration.parameters = try #require(ScryptParameters(cost: 16, blockSize: 1, parallelism: 1))
    let checker = PasswordChecker(world: loop.world, configuration: configuration)
    let now = loop.clock.now
    loop.world.scheduler.meter.noteWait(in: .loop, .streaming, since: now, now: now + .milliseconds(milliseconds))
    for client in 0..<4 { checker.hash([1], from: "\(client)", completion: { _ in }) }
    #expect(checker.counters.checks == UInt64(running))
    loop.drain()
    #expect(checker.counters.checks == 4)
  }

  @Test func nothingIsHashedForClientsThatHaveLeft() throws {
    let loop = TestLoop()
    var configuration = PasswordChecker.Configuration()
    configuration.parameters = try #require(ScryptParameters(cost: 16, blockSize: 1, parallelism: 1))
    let checker = PasswordChecker(world: loop.world, configuration: configuration)
    var refused = 0
    for client in 0..<20 {
      checker.hash(
        [1], from: "\(client)", isAbandoned: { true }, completion: { if case .failure = $0 { refused += 1 } })
    }
    // A retry joins the check of the attempt that it replaces.
    var answers: [Result<Bool, LoginRefusal>] = []
    for hasLeft in [true, false] {
      checker.check([1], of: "a", from: "x", against: nil, isAbandoned: { hasLeft }, completion: { answers.append($0) })
    }
    loop.drain()
    #expect(refused == 18 && checker.counters.checks == 3)
    #expect(answers == [.success(false), .success(false)])
  }
}
