// What `marquee status` says about repair, missed writes and dead data.

import CLI
import Node

extension RingText {
  private static let maxNotableTables = 5
  private static let notableDeadBytes: Int64 = 1 << 20
  private static let notableTombstonesPerRead = 100.0

  /// Empty if no node reports an age and no table stands out.
  var repairSummary: String {
    var text = ""
    if let age = report.lines.compactMap(\.oldestUnrepairedSeconds).max() {
      text += "Oldest unrepaired range: \(TextTable.duration(seconds: age))\n"
    }
    let rows = notableTables.map { table in
      [
        table.name, Self.size(table.sizeBytes), Self.size(table.deadBytes),
        TextTable.number(table.tombstonesPerRead, digits: 1),
      ]
    }
    guard !rows.isEmpty else { return text }
    let lines = TextTable.lines([["Table", "Size", "Dead", "Tombstones per read"]] + rows)
    return text + "Tables with much dead data on this node:\n" + lines.map { "  \($0)\n" }.joined()
  }

  /// Those whose reads meet many tombstones come first, then those of which a fifth or more is dead.
  private var notableTables: [RingReport.TableLine] {
    let slow = report.tables.filter { $0.tombstonesPerRead >= Self.notableTombstonesPerRead && $0.sizeBytes > 0 }
    let wasteful = report.tables.filter {
      $0.deadBytes >= max(Self.notableDeadBytes, $0.sizeBytes / 5) && !slow.contains($0)
    }
    let all =
      slow.sorted { $0.tombstonesPerRead > $1.tombstonesPerRead } + wasteful.sorted { $0.deadBytes > $1.deadBytes }
    return Array(all.prefix(Self.maxNotableTables))
  }

  func repairWarnings(about line: RingReport.Line) -> [String] {
    var warnings: [String] = []
    if report.purgingHeldBy.contains(line.address), line.isUp || line.ailments.isEmpty {
      warnings.append(
        line.isUp
          ? "\(line.address) holds up the purging of tombstones in its ranges until it has rebuilt its rows."
          : "\(line.address) is down and holds up the purging of tombstones in its ranges: start, replace or remove it."
      )
    }
    if line.isBehind, line.rows == .whole, line.ailments.isEmpty {
      warnings.append(
        line.isUp
          ? "\(line.address) is behind: it has missed writes. Hinted handoff or automatic repair delivers them if"
            + " enabled. If it stays behind, run marquee repair without a keyspace."
          : "\(line.address) is behind: it has missed writes, and catches up when it is back.")
    }
    return warnings
  }
}
