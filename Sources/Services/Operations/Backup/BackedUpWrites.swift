// Shows the services what a backup has from after the restored second.

import Archive
import Base
import Data
import Web

/// Loop-bound.
final class BackedUpWrites: LaterWrites {
  private let work: SharedWork
  private let plan: RestorePlan
  private(set) var notes: [String] = []

  init(after plan: RestorePlan, work: SharedWork) {
    self.plan = plan
    self.work = work
  }

  func eachValue(of wanted: AccountColumn, _ visit: (UUID, String) async throws -> Void) async throws {
    guard let table = plan.definitions.schema.table(wanted.table.keyspace, wanted.table.name),
      let column = table.column(named: wanted.name)
    else { return }
    let progress = work.progress
    progress.begin("Reading later writes")
    var values = LaterValues(in: work.target, history: plan.base.history, since: plan.seconds) {
      try await progress.count(bytes: 0)
    }
    try await values.read(column, of: table, prefix: wanted.clustering.map { Array($0.utf8) }) { key, value in
      if let account = UUID(bytes: key.bytes) { try await visit(account, String(decoding: value, as: UTF8.self)) }
      try await progress.count(bytes: 0)
    }
    guard let example = values.skippedKeys.min() else { return }
    notes.append(
      "Later changes to \(table.keyspace).\(table.name), such as cancellations, may have been missed. Objects that"
        + " could not be read: \(values.skippedKeys.count), such as \(example).")
  }
}
