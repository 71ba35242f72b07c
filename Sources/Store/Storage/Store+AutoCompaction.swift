// What operators see and control of automatic compaction. LevelDB's own merging of levels, erasures and the deletion of
// dropped tables cannot be disabled.

import Base
import Data

extension Store {
  /// IDs of the tables that are compacted only on request. It is not kept over a restart.
  public var tablesWithoutAutoCompaction: Set<UUID> {
    get { maintenance.pausedTables }
    set {
      maintenance.pausedTables = newValue
      // A compaction that is running ends after its current step.
      if let running = maintenance.compacting, isPaused(running.incarnation) { maintenance.compacting = nil }
      for queue in [\MaintenanceState.urgentSweeps, \MaintenanceState.sweeps] {
        let kept = maintenance[keyPath: queue].filter { $0.job != nil || !isPaused($0.span.incarnation) }
        maintenance[keyPath: queue] = kept
      }
    }
  }

  func isPaused(_ incarnation: UInt32) -> Bool {
    guard !maintenance.pausedTables.isEmpty, let id = table(incarnation)?.id else { return false }
    return maintenance.pausedTables.contains(id)
  }

  /// The incarnation of each compaction that is running or queued.
  public var pendingCompactions: [UInt32] {
    let sweeps = (maintenance.urgentSweeps + maintenance.sweeps).map(\.span.incarnation)
    return sweeps + (maintenance.compacting.map { [$0.incarnation] } ?? [])
  }

  /// The other background work that is running or queued: rewrites of files, and deletions of tables and ranges.
  public var pendingRewritesAndDeletions: Int {
    maintenance.rewrites.count + dropped.count + (maintenance.strays.isEmpty ? 0 : 1)
  }
}
