// Keeps a migration from bringing erased accounts back. It copies what the target lacks, and keeps what only the
// target has, so an outdated copy of the accounts on either side would undo erasures.

import Client
import World

struct StaleAccounts {
  /// A write may reach the source's replicas so long after its timestamp.
  private static let slackMicroseconds: Int64 = 60_000_000

  let source: TableReader
  let target: TableReader
  let world: World

  static func holdsAccounts(_ table: MovedTable) -> Bool { table.keyspace == "marquee" && table.name == "users" }

  /// - Parameter copiedMicroseconds: when a pass began that has copied all accounts. Nil if the target's accounts are
  ///   not from this migration.
  func check(copiedMicroseconds: Int64?) async throws(MigrationFailure) {
    let sourceRows = RowStream(source, TokenSlice(0, of: 1), world: world)
    let targetRows = RowStream(target, TokenSlice(0, of: 1), world: world)
    var inSource = try await sourceRows.row()
    var inTarget = try await targetRows.row()
    while inSource != nil || inTarget != nil {
      var order = inSource == nil ? 1 : -1
      if let inSource, let inTarget { order = source.order.compare(inSource.place, inTarget.place) }
      if order != 0, copiedMicroseconds == nil {
        throw MigrationFailure(
          "the target has other accounts than the source, and this migration has not copied them."
            + " Merging the two could bring erased accounts back. If the target's are from an earlier move, drop its"
            + " keyspaces marquee and marquee_strong first. Otherwise leave those out of --keyspaces")
      }
      if order < 0, let copiedMicroseconds, let written = inSource?.row.cells.map(\.writtenMicroseconds).max(),
        written < copiedMicroseconds - Self.slackMicroseconds
      {
        throw MigrationFailure(
          "the target has erased accounts that the source still has, so the source is outdated. Leave"
            + " marquee and marquee_strong out of --keyspaces, or remove the state file if the target was emptied")
      }
      if order <= 0 { inSource = try await sourceRows.row() }
      if order >= 0 { inTarget = try await targetRows.row() }
    }
  }
}
