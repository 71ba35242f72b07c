// The audit of the billing ledger, as a workload's client runs it.

import Base
import Checkers
import World

extension WorkloadClient {
  /// - Parameter node: all statements go to it, over this client's one connection.
  /// - Returns: nil if a read was not answered.
  func auditLedger(through node: Int, parallelism: Int) async -> BooksAudit? {
    let spawner = runner.world.spawner
    let scan = TokenScan(parallelism: parallelism) {
      _ = await spawner.concurrently($0)
    } read: { statement, isSerial, take in
      let answer = await self.read(
        statement, [], level: isSerial ? .serial : .quorum, pageSize: 500, node: node, attempts: 5)
      guard let answer else { throw CancellationError() }
      try await take(answer.rows.map { try JSON(parsing: text($0, 0) ?? "") })
    }
    return try? await BooksAudit.run(scan)
  }
}
