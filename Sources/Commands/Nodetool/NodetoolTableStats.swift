// The layout of `nodetool tablestats`. All tables share one memtable and one set of SSTables, so most figures about
// those are unknown for a single table.

import Node

struct NodetoolTableStats {
  struct Entry {
    var table: NodetoolTable
    var statistics: TableStatistics
  }

  private static let rule = "----------------"

  var entries: [Entry]
  var isHumanReadable: Bool

  var lines: [String] {
    var text = ["Total number of tables: \(entries.count)", Self.rule]
    for (keyspace, group) in Dictionary(grouping: entries, by: \.table.keyspace).sorted(by: { $0.key < $1.key }) {
      let all = group.map(\.statistics)
      text += [
        "Keyspace: \(keyspace)", "\tRead Count: \(all.reduce(0) { $0 + $1.localReads })",
        "\tRead Latency: \(Self.mean(of: all.map(\.reads))) ms",
        "\tWrite Count: \(all.reduce(0) { $0 + $1.localWrites })",
        "\tWrite Latency: \(Self.mean(of: all.map(\.writes))) ms", "\tPending Flushes: \(NodetoolFormat.unknown)",
      ]
      for entry in group {
        let rows = [("Table", entry.table.name)] + sizes(entry.statistics) + requests(entry.statistics)
        text += rows.map { "\t\t\($0): \($1)" } + [""]
      }
      text.append(Self.rule)
    }
    return text
  }

  private static func mean(of histograms: [LatencyHistogram]) -> String {
    var all = LatencyHistogram.blank
    for histogram in histograms {
      all.sumMicroseconds += histogram.sumMicroseconds
      all.buckets += histogram.buckets
    }
    return NodetoolFormat.decimal(all.meanMilliseconds, digits: 6)
  }

  private func size(_ bytes: Int64?) -> String { NodetoolFormat.size(bytes ?? -1, isHumanReadable: isHumanReadable) }

  private func sizes(_ table: TableStatistics) -> [(String, String)] {
    let unknown = NodetoolFormat.unknown
    return [
      ("SSTable count", unknown), ("Old SSTable count", unknown), ("Max SSTable size", "\(unknown)B"),
      ("Space used (live)", size(table.diskBytes)), ("Space used (total)", size(table.diskBytes)),
      ("Space used by snapshots (total)", size(nil)), ("Off heap memory used (total)", size(nil)),
      ("SSTable Compression Ratio", "-1.00000"), ("Number of partitions (estimate)", "\(table.partitions ?? -1)"),
      ("Memtable cell count", unknown), ("Memtable data size", size(table.memtableBytes)),
      ("Memtable off heap memory used", size(nil)), ("Memtable switch count", unknown),
    ]
  }

  private func requests(_ table: TableStatistics) -> [(String, String)] {
    let unknown = NodetoolFormat.unknown
    let nan = NodetoolFormat.unknownDecimal
    let ratio = table.localWrites == 0 ? 0 : Double(table.localReads) / Double(table.localWrites)
    let tombstones = NodetoolFormat.decimal(table.localReads == 0 ? nil : table.tombstonesPerRead, digits: 1)
    return [
      ("Speculative retries", unknown), ("Local read count", "\(table.localReads)"),
      ("Local read latency", NodetoolFormat.decimal(table.reads.meanMilliseconds, digits: 3) + " ms"),
      ("Local write count", "\(table.localWrites)"),
      ("Local write latency", NodetoolFormat.decimal(table.writes.meanMilliseconds, digits: 3) + " ms"),
      ("Local read/write ratio", NodetoolFormat.decimal(ratio, digits: 5)), ("Pending flushes", unknown),
      ("Percent repaired", nan), ("Bytes repaired", "\(unknown)B"), ("Bytes unrepaired", "\(unknown)B"),
      ("Bytes pending repair", "\(unknown)B"), ("Bloom filter false positives", unknown),
      ("Bloom filter false ratio", nan), ("Bloom filter space used", size(nil)),
      ("Bloom filter off heap memory used", size(nil)), ("Index summary off heap memory used", size(nil)),
      ("Compression metadata off heap memory used", size(nil)), ("Compacted partition minimum bytes", unknown),
      ("Compacted partition maximum bytes", unknown),
      ("Compacted partition mean bytes", "\(table.meanPartitionBytes ?? -1)"),
      ("Average live cells per slice (last five minutes)", nan),
      ("Maximum live cells per slice (last five minutes)", unknown),
      ("Average tombstones per slice (last five minutes)", tombstones),
      ("Maximum tombstones per slice (last five minutes)", unknown), ("Droppable tombstone ratio", nan),
    ]
  }
}
