// A crowd of serial readers of one row, beside the writers of `SwapWorkload`, whose history checks them all.

import Base
import Checkers
import Frames
import Ring
import World

final class HotRowWorkload: Workload {
  static let name = WorkloadRunner.hotRowWorkload
  static let oneRunIn = 0

  private static let key: Int32 = 0
  private static let readerCount = 1_000
  private static let stepsBetweenCrowds = 50

  private unowned let runner: WorkloadRunner
  private let swaps: SwapWorkload
  private var stepsUntilCrowd = 1
  private var activeReaders = 0
  private var reads = 0
  private var failedReads = 0

  init(_ runner: WorkloadRunner) {
    self.runner = runner
    swaps = SwapWorkload(runner, table: "hot_row")
  }

  var bearsClockJumps: Bool { true }
  var figures: [(name: String, count: Int)] {
    swaps.figures + [("failed reads", failedReads), ("serial reads", reads)]
  }
  func suffered(_ damage: Damage, at time: Int64) { swaps.suffered(damage, at: time) }
  func setUp(_ client: WorkloadClient) async -> Bool { await swaps.setUp(client) }

  func step(_ client: WorkloadClient) async {
    if activeReaders == 0 { stepsUntilCrowd -= 1 }
    if stepsUntilCrowd == 0 { startCrowd() }
    await swaps.swap(Self.key, client)
  }

  func check(_ client: WorkloadClient) async {
    while activeReaders > 0 { try? await runner.world.spawner.sleep(.milliseconds(100)) }
    await swaps.check(client)
  }

  /// All read at once, each over its own connection. Their second reads are spread out, to arrive during rounds.
  private func startCrowd() {
    stepsUntilCrowd = Self.stepsBetweenCrowds
    activeReaders = Self.readerCount
    for number in 1...Self.readerCount {
      runner.world.spawner.spawn { [self, runner] in
        let client = WorkloadClient(number: number, runner: runner)
        await read(client)
        try? await runner.world.spawner.sleep(.milliseconds(runner.random.below(500)))
        await read(client)
        client.close()
        activeReaders -= 1
      }
    }
  }

  private func read(_ client: WorkloadClient) async {
    // Reads with different limits cannot share a round, so their rounds run side by side.
    let select = "SELECT value FROM \(swaps.table) WHERE id = ? LIMIT \(client.number.isMultiple(of: 10) ? 2 : 1)"
    let node = client.number % runner.options.nodes.count
    reads += 1
    guard let answer = await client.read(select, [.int(Self.key)], level: .serial, node: node) else {
      failedReads += 1
      return
    }
    swaps.saw(Self.key, answer.rows.first.flatMap { integer($0, 0) }, answer.span)
  }
}
