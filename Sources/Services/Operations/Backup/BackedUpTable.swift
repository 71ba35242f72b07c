// A table as a backup has it, with the plan that reads its rows.

import Archive
import Data
import Restoring

/// Loop-bound.
public struct BackedUpTable {
  public let plan: RestorePlan
  public let table: Table
  let keyspace: Keyspace

  init(plan: RestorePlan, table: Table, keyspace: Keyspace) {
    self.plan = plan
    self.table = table
    self.keyspace = keyspace
  }

  /// The table of this name that existed last in the plan; nil if none did.
  public init?(_ name: TableName, in plan: RestorePlan) async throws {
    guard let last = try await plan.lastTable(name.keyspace, name.table) else { return nil }
    self.init(plan: plan, table: last.table, keyspace: last.keyspace)
  }

  /// For the operator, if the table no longer existed at the plan's second.
  public var droppedNote: String? {
    guard plan.definitions.schema.table(id: table.id) == nil else { return nil }
    return "\(TableName(table)) had been dropped by then. It has the rows that it had when it was dropped."
  }
}
