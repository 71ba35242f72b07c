// A task that checks a condition and then suspends must not miss its wake-up.

import TestWorld
import Testing
import World

struct SuspendTests {
  @Test func aTaskWithoutIsolationGetsAResultThatArrivesAsItBeginsToWait() {
    let loop = TestLoop()
    var complete: ((Int) -> Void)?
    let pending = loop.world.spawner.begin { await suspend { complete = $0 } as Int }
    var result: Int?
    // The capture list makes the closure lose the loop's isolation.
    loop.world.spawner.spawn { [pending] in
      complete?(7)
      result = try? await pending.result().get()
    }
    loop.drain()
    #expect(result == 7)
  }
}
