import Base
import Data
import Testing

@testable import Storage

@Suite struct DeferredRewriteTests {
  /// Beside another table of random bytes, a table with 2,500 rows in two versions, which only sampling will find.
  private func machine(otherBytes: Int) throws -> Machine {
    let machine = try Machine()
    var random = SeededGenerator(seed: 1)
    let other = Row(cells: [Cell(column: 1, timestampMicroseconds: 1, value: random.bytes(otherBytes))])
    try machine.store.write(mutation(partitionKey(0), [.row(clustering: [], other)], incarnation: someIncarnation + 1))
    for column: UInt16 in [1, 2] {
      for number in 0..<2_500 {
        let key = PartitionKey(token: Int64(number), bytes: [1])
        try machine.store.apply(mutation(key, [.row(clustering: [], liveRow("x", at: 1, column: column))]))
      }
      machine.store.endTick()
    }
    try machine.store.close()
    try machine.restart()
    return machine
  }

  /// - Returns: whether a rewrite was queued meanwhile.
  private func run(_ machine: Machine, untilTick tick: Int) -> Bool {
    while machine.store.maintenance.tick < tick, machine.timers.runNext() {
      if machine.store.rewriter.count > 0 { return true }
      machine.store.endTick()
    }
    return false
  }

  @Test func aRewriteThatFreesLittleOfTheDatabaseWaitsTenMinutes() throws {
    let machine = try machine(otherBytes: 3 << 20)
    #expect(!run(machine, untilTick: 1_000))
    #expect(machine.store.counters.reclaimedBytes > 0)
    #expect(run(machine, untilTick: 1_500))
  }

  @Test func aRewriteThatFreesMuchOfItDoesNotWait() throws {
    #expect(run(try machine(otherBytes: 1), untilTick: 300))
  }
}
