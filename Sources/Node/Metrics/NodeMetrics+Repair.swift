// The metrics of repair and compaction, for the node and by table.

import Data
import Metadata
import Repair
import Replica
import Storage
import Web

extension NodeMetrics {
  func repair(_ lines: inout MetricLines) {
    let counters = node.repairs.counters
    lines.gauge(
      "repair_oldest_unrepaired_seconds", "Time since this node's least recently repaired range was repaired.",
      Int(node.age(ofRepairAt: node.repairs.oldestRepairSeconds) ?? 0))
    lines.counter("repair_rounds_total", "Complete repair rounds that this node has driven.", counters.rounds)
    lines.counter("repair_failures_total", "Repair rounds of this node that failed.", counters.failures)
    lines.counter(
      "repair_rows_compared_total", "Rows compared by this node's repairs.", UInt64(counters.totals.rowsCompared))
    lines.counter(
      "repair_rows_differing_total", "Rows that differed between replicas in this node's repairs.",
      UInt64(counters.totals.rowsDiffering))
    lines.counter(
      "repair_rows_sent_total", "Rows sent between replicas by this node's repairs.", UInt64(counters.totals.rowsSent))
    lines.gauge(
      "replica_behind", "1 if this node has missed writes that hinted handoff or repair has yet to deliver.",
      node.repairs.missedWrites.behind.contains(node.metadata.snapshot.localHostID) ? 1 : 0)
    lines.counter(
      "rollbacks_total", "Times that this node's data directory was found to have gone back in time.",
      node.rollbacks.rollbacks)
    lines.counter(
      "expired_writes_total", "Delayed writes refused because they are older than the range's purge limit.",
      node.replica.expiredWrites)
  }

  func compaction(_ lines: inout MetricLines) {
    let counters = node.store.counters
    lines.counter("storage_purged_tombstones_total", "Tombstones purged by compaction.", counters.purgedTombstones)
    lines.counter(
      "storage_swept_bytes_total", "Uncompressed bytes read by compaction and its sampling.", counters.sweptBytes)
    lines.counter(
      "storage_reclaimed_bytes_total", "Uncompressed bytes of dead data removed by compaction.",
      counters.reclaimedBytes)
  }

  func tables(_ lines: inout MetricLines) {
    let tables = node.reportedTables
    let usages = tables.map { node.store.usage(incarnation: $0.incarnation) }
    func family(_ name: String, _ type: String, _ help: String, _ values: [UInt64]) {
      lines.family(name, type, help)
      for (table, value) in zip(tables, values) {
        lines.sample(name, labels: ["keyspace": table.keyspace, "table": table.name], "\(value)")
      }
    }
    family("table_size_bytes", "gauge", "Estimated disk space used by a table on this node.", usages.map(\.sizeBytes))
    family(
      "table_dead_bytes", "gauge", "Estimated disk space used by tombstones and overwritten, deleted or expired data.",
      usages.map(\.deadBytes))
    family(
      "table_local_reads_total", "counter", "Reads of a table on this node that the row cache did not answer.",
      usages.map(\.reads))
    family(
      "table_tombstones_read_total", "counter", "Tombstones and dead rows scanned by local reads of a table.",
      usages.map(\.tombstonesRead))
    family(
      "table_oldest_unrepaired_seconds", "gauge",
      "Time since a table's least recently repaired range on this node was repaired.",
      tables.map { UInt64(node.age(ofRepairAt: node.oldestRepairSeconds(of: $0)) ?? 0) })
  }
}
