// What a node knows of the ring and of its own load, for reports.

import Base
import Membership
import Metadata
import Repair
import Storage
import Web

extension Node {
  /// Data that moves between nodes: for a change of the ring, or to rebuild what this node has lost.
  var streams: [WorkItem] {
    let report = ringReport
    var items: [WorkItem] = []
    if let movement = report.movement {
      items.append(WorkItem(.stream, "ring", .running, detail: ([movement] + report.waits).joined(separator: ". ")))
    }
    if store.quarantine.hasGaps {
      items.append(WorkItem(.stream, "rebuild", .running, detail: "fetching quarantined ranges"))
    }
    return items
  }

  /// Without the tables.
  var ringReport: RingReport {
    let local = metadata.snapshot.localHostID
    var report = RingReport(metadata, awaited: metadataService.transitions.awaited) { [membership] host in
      host == local ? loadBytes : membership.loadBytes(of: host)
    }
    if metadataService.joiner.isKeptOut {
      // What this node knows of its joining is over.
      report.joinTrouble = joinTrouble
      report.movement = joinTrouble == nil ? "\(metadata.snapshot.local.address) asks to join" : nil
      report.waits = []
    }
    for (index, line) in report.lines.enumerated() {
      guard let host = UUID(line.hostID) else { continue }
      report.lines[index].skewMilliseconds = membership.vitals.skewMicroseconds(of: host).map { $0 / 1_000 }
      report.lines[index].isBehind = repairs.missedWrites.behind.contains(host)
      let repaired = host == local ? repairs.oldestRepairSeconds : repairs.missedWrites.oldestRepairSeconds(of: host)
      report.lines[index].oldestUnrepairedSeconds = age(ofRepairAt: repaired)
      report.lines[index].crashedAtMilliseconds = recentCrashMilliseconds(of: host)
      report.lines[index].ailments = health.ailments(of: host)
      guard let vitals = membership.vitals.vitals(of: host) else { continue }
      report.lines[index].isClockRefused = vitals.isClockRefused
      report.lines[index].rows = vitals.rows == .whole ? .whole : vitals.rows == .lost ? .lost : .rebuilding
    }
    report.purgingHeldBy = report.lines.filter { !$0.isUp || $0.rows == .rebuilding }.map(\.address)
    report.dataDirectory = configuration.dataDirectory
    report.seedTroubles = membership.seedTroubles.map { "\($0.seed): \($0.why)" }
    return report
  }

  private func recentCrashMilliseconds(of host: UUID) -> Int64? {
    let week: Int64 = 7 * 86_400
    let isLocal = host == metadata.snapshot.localHostID
    guard let seconds = isLocal ? services?.lastCrashSeconds : membership.vitals.vitals(of: host)?.lastCrashSeconds,
      seconds > 0, abs(world.clock.wallSeconds - seconds) < week
    else { return nil }
    return seconds * 1_000
  }

  /// Sent to other nodes and received from them since the start.
  public var internodeBytes: UInt64 { peers.traffic.sentBytes + peers.traffic.receivedBytes }

  /// About how many bytes of the tables' rows are stored here.
  var loadBytes: Int64 {
    metadata.snapshot.schema.tables.reduce(Int64(clamping: store.unflushedBytes)) { sum, table in
      sum + Int64(clamping: store.approximateBytes(incarnation: table.incarnation))
    }
  }
}
