// The verbs that show statistics: tablestats, tablehistograms, proxyhistograms, compactionstats and netstats.

import Node

extension NodetoolVerb {
  private static let exclude = NodetoolOption("-i", "Shows all tables except the named ones.")

  static var statisticsVerbs: [NodetoolVerb] {
    let json = "GET /tables/KEYSPACE/TABLE on the admin listener returns the figures as JSON."
    return [
      NodetoolVerb(
        name: "tablestats", summary: "Shows the tables' sizes, reads and writes on the node.",
        positions: "[KEYSPACE[.TABLE]...]", wordCount: 0...Int.max,
        options: [exclude, .humanReadable, .unsupported("-F --format -s --sort -t --top", json)], run: tableStats),
      NodetoolVerb(
        name: "tablehistograms", summary: "Shows a table's latency percentiles.",
        positions: "[KEYSPACE TABLE | KEYSPACE.TABLE]", wordCount: 0...2, run: tableHistograms),
      NodetoolVerb(name: "proxyhistograms", summary: "Shows the coordinator's latency percentiles.") {
        proxyHistograms(try NodetoolTarget($0).node)
      },
      NodetoolVerb(
        name: "compactionstats", summary: "Shows running and pending compactions.",
        options: [.humanReadable, .unsupported("-V --vtable", "Omit it for the usual layout.")]
      ) { compactionStats(try NodetoolTarget($0).node, isHumanReadable: $0.has(.humanReadable)) },
      NodetoolVerb(
        name: "netstats", summary: "Shows the node's mode, streaming and internode requests.",
        options: [.ignored("-H --human-readable")]
      ) { try netStats(NodetoolTarget($0)) },
      clientsVerb,
    ]
  }

  private static func tableStats(_ invocation: NodetoolInvocation) throws -> [String] {
    let target = try NodetoolTarget(invocation)
    let named = Set(try invocation.words.flatMap(target.tables(named:)))
    let tables = target.allTables.filter { invocation.words.isEmpty || named.contains($0) != invocation.has(exclude) }
    let entries = try tables.map { NodetoolTableStats.Entry(table: $0, statistics: try target.statistics(of: $0)) }
    return NodetoolTableStats(entries: entries, isHumanReadable: invocation.has(.humanReadable)).lines
  }

  private static func tableHistograms(_ invocation: NodetoolInvocation) throws -> [String] {
    let target = try NodetoolTarget(invocation)
    let name = invocation.words.joined(separator: ".")
    return try (name.isEmpty ? target.allTables : target.tables(named: name)).flatMap { table -> [String] in
      let statistics = try target.statistics(of: table)
      let columns = [
        HistogramColumn("Read Latency", statistics.reads), HistogramColumn("Write Latency", statistics.writes),
        HistogramColumn("SSTables", nil, unit: ""), HistogramColumn("Partition Size", nil, unit: "(bytes)"),
        HistogramColumn("Cell Count", nil, unit: ""),
      ]
      return HistogramColumn.lines("\(table.keyspace)/\(table.name)", columns, width: 18)
    }
  }

  /// Range reads and lightweight transactions count as reads and writes.
  private static func proxyHistograms(_ node: NodeReport) -> [String] {
    let columns = [
      HistogramColumn("Read Latency", node.reads), HistogramColumn("Write Latency", node.writes),
      HistogramColumn("Range Latency", nil), HistogramColumn("CAS Read Latency", nil),
      HistogramColumn("CAS Write Latency", nil), HistogramColumn("View Write Latency", .blank),
    ]
    return HistogramColumn.lines("proxy", columns, width: 19)
  }

  static func compactionStats(_ node: NodeReport, isHumanReadable: Bool) -> [String] {
    let figures = node.compactions
    let size = { NodetoolFormat.size($0, isHumanReadable: isHumanReadable) }
    let perHour = NodetoolFormat.decimal(Double(figures.completed) * 3600 / Double(node.uptimeSeconds), digits: 2)
    var rows = [["concurrent compactors", "1"], ["pending tasks", "\(figures.pending)"]]
    for (name, count) in figures.pendingByTable.sorted(by: { $0.key < $1.key }) {
      rows.append(name.split(separator: ".").map(String.init) + ["\(count)"])
    }
    rows += [
      ["compactions completed", "\(figures.completed)"], ["data compacted", size(figures.bytesScanned)],
      ["compactions aborted", NodetoolFormat.unknown], ["compactions reduced", "0"],
      ["sstables dropped from compaction", "0"], ["15 minute rate", "NaN/minute"], ["mean rate", "\(perHour)/hour"],
      ["compaction throughput (MiB/s)", NodetoolFormat.unknownDecimal],
    ]
    guard !figures.jobs.isEmpty else { return NodetoolFormat.table(rows) }
    rows.append(["id", "compaction type", "keyspace", "table", "completed", "total", "unit", "progress"])
    for job in figures.jobs {
      let kind = job.kind.rawValue.prefix(1).uppercased() + job.kind.rawValue.dropFirst()
      rows.append([
        job.id, kind, job.keyspace ?? "n/a", job.table ?? "n/a", size(job.bytesScanned), size(-1), "bytes", "n/a",
      ])
    }
    return NodetoolFormat.table(rows + [["active compaction remaining time", "n/a"]])
  }

  /// Marquee does not sort messages by size, so all requests count as small ones.
  private static func netStats(_ target: NodetoolTarget) throws -> [String] {
    let node = target.node
    let ring = try target.ring()
    let streams = ring.movement.map { [$0] + ring.waits.map { "    \($0)" } } ?? ["Not sending any streams."]
    let pools = [
      ["Pool Name", "Active", "Pending", "Completed", "Dropped"], ["Large messages", "n/a", "n/a", "n/a", "n/a"],
      ["Small messages", "n/a", "n/a", "\(node.peerRequests)", "\(node.failedPeerRequests)"],
      ["Gossip messages", "n/a", "n/a", "n/a", "n/a"],
    ]
    let repairs = [
      "Read Repair Statistics:", "Attempted: \(node.digestMismatches)", "Mismatch (Blocking): \(node.digestMismatches)",
      "Mismatch (Background): 0",
    ]
    let table = pools.map { row -> String in
      NodetoolFormat.left(row[0], 25) + zip(row.dropFirst(), [10, 10, 15, 10]).map(NodetoolFormat.right).joined()
    }
    return ["Mode: \(node.mode.rawValue.uppercased())"] + streams + repairs + table
  }
}

private struct HistogramColumn {
  /// From the heading down.
  private let cells: [String]

  /// - Parameter histogram: nil if Marquee does not measure this.
  init(_ title: String, _ histogram: LatencyHistogram?, unit: String = "(micros)") {
    let values = histogram?.rows ?? LatencyHistogram.rowNames.map { _ in Double.nan }
    cells = [title, unit] + values.map { NodetoolFormat.decimal($0, digits: 2) }
  }

  static func lines(_ subject: String, _ columns: [Self], width: Int) -> [String] {
    let rows = (["Percentile", ""] + LatencyHistogram.rowNames).enumerated().map { index, name -> String in
      NodetoolFormat.left(name, 10) + columns.map { NodetoolFormat.right($0.cells[index], width) }.joined()
    }
    return ["\(subject) histograms"] + rows + [""]
  }
}
