import TestWorld
import Testing
import Web

@Suite struct TableFollowerTests {
  private let loop = TestLoop()
  private let follower: TableFollower<Int>

  init() { follower = TableFollower(maxAge: .seconds(10), clock: loop.clock) }

  @Test func aCopyAgesFromWhenItsReadMayHaveBegunAndOutlivesAFailure() throws {
    try loop.run {
      _ = await follower.refresh(sharedAge: .seconds(4)) { _ in
        loop.clock.advance(.seconds(5))
        return 1
      }
    }
    #expect(follower.current == 1 && follower.isDue)
    try loop.run { _ = try? await follower.refresh { _ in throw Problem.notFound() } }
    loop.clock.advance(.seconds(1))
    #expect(follower.current == nil && follower.last == 1 && !follower.isDue)
  }

  @Test(arguments: [2, nil]) func aSlowReadReplacesNothingNewer(newer: Int?) throws {
    try loop.run {
      _ = await follower.refresh { _ in
        if let newer { await follower.refresh { _ in newer } } else { follower.forget() }
        return 1
      }
    }
    #expect(follower.last == newer)
  }

  @Test func aVersionFallsOnlyForARestore() throws {
    let follower = TableFollower<Int64>(clock: loop.clock) { $0 }
    try loop.run {
      await follower.refresh { _ in
        await follower.refresh { _ in 4 }
        return 5
      }
      await follower.refresh { _ in 3 }
      #expect(follower.last == 5)
      await follower.refresh(followsRestores: true) { _ in
        await follower.refresh { _ in 6 }
        return 5
      }
      #expect(follower.last == 6)
      await follower.refresh(followsRestores: true) { _ in 2 }
      #expect(follower.last == 2)
    }
  }
}
