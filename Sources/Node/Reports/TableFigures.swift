// What `/ring` reports about this node's tables.

import Base
import Coordinator
import Data
import Metadata
import Repair
import Storage
import World

/// Loop-bound.
final class TableFigures {
  /// Finding a table's oldest repair visits all its ranges, and commands poll `/ring` many times a second.
  private static let lifetime = Duration.seconds(1)

  private unowned let node: Node
  private var repairSeconds: [UUID: Int64] = [:]
  private var expiry = Instant(nanoseconds: .min)

  init(node: Node) { self.node = node }

  var lines: [RingReport.TableLine] {
    let tables = node.reportedTables
    if node.world.clock.now >= expiry {
      expiry = node.world.clock.now + Self.lifetime
      repairSeconds = [:]
      for table in tables { repairSeconds[table.id] = node.oldestRepairSeconds(of: table) }
    }
    return tables.map { table in
      let usage = node.store.usage(incarnation: table.incarnation)
      return RingReport.TableLine(
        name: "\(table.keyspace).\(table.name)", sizeBytes: Int64(clamping: usage.sizeBytes),
        deadBytes: Int64(clamping: usage.deadBytes), tombstonesPerRead: (usage.tombstonesPerRead * 10).rounded() / 10,
        oldestUnrepairedSeconds: node.age(ofRepairAt: repairSeconds[table.id]))
    }
  }
}

extension Node {
  private static let maxReportedTables = 100

  /// The tables that `/ring` and the metrics describe.
  var reportedTables: [Table] { Array(metadata.snapshot.schema.tables.prefix(Self.maxReportedTables)) }

  /// A Unix time; nil if this node has no range of the table.
  func oldestRepairSeconds(of table: Table) -> Int64? { repairs.oldestRepairSeconds(of: table) }

  /// In seconds, by the cluster's clock.
  func age(ofRepairAt seconds: Int64?) -> Int64? { seconds.map { max(0, coordinator.nowSeconds - $0) } }
}
