// What `repair`, `compact` and `status` print about repair and compaction.

import Base
import Node
import Testing

@testable import CLI
@testable import Operate

private func parse(_ text: String) throws -> JSON { try JSON(parsing: Array(text.utf8)) }

@Suite struct RepairReportTests {
  private func report(done: Int = 100, failures: [(table: String, why: String)] = []) throws -> RepairReport {
    let list = failures.map { #"{"table": "\#($0.table)", "ranges": 2, "why": "\#($0.why)"}"# }.joined(separator: ",")
    let json = try parse(
      """
      {"id": "a", "is_done": true, "ranges": 100, "ranges_done": \(done), "ranges_repaired": 100, "rows_compared": 900,
       "rows_differing": 3, "rows_sent": 4, "bytes_sent": 2048, "failures": [\(list)]}
      """)
    return try #require(RepairReport(json))
  }

  @Test func aCompleteRepairTakesOneLine() throws {
    let result = try report().result(isDryRun: false)
    #expect(result.text == "Repaired 100 ranges: 900 rows compared, 3 differed, 4 sent (2.0 KiB).\n")
    #expect(result.status == 0)
    #expect(result.json["rows_sent"]?.integer == 4 && result.json["id"] == nil)
  }

  @Test func differencesDoNotFailADryRun() throws {
    let result = try report().result(isDryRun: true)
    #expect(result.text.hasPrefix("Compared 100 ranges: 900 rows compared, 3 differed.\nNothing was changed."))
    #expect(result.status == 0)
    #expect(try report(failures: [("k.a", "down")]).result(isDryRun: true).status == 1)
  }

  @Test func tablesThatShareAReasonShareALine() throws {
    let down = (0..<20).map { (table: "k.t\($0)", why: "b is down") }
    let result = try report(failures: down + [(table: "k.x", why: "c is overloaded")]).result(isDryRun: false)
    #expect(
      result.text == """
        Repaired 58 of 100 ranges: 900 rows compared, 3 differed, 4 sent (2.0 KiB).
        Not repaired:
          40 ranges of k.t0, k.t1, k.t2 and 17 more tables:
            b is down
          2 ranges of k.x:
            c is overloaded

        """)
    #expect(result.status == 1 && result.json["failures"]?.array?.count == 21)
  }

  @Test func anUnfinishedRepairSaysWhatIsLeft() throws {
    let unfinished = try report(done: 30, failures: [("k.a", "down")])
    #expect(unfinished.progress == "30 of 100 ranges, 900 rows compared, 3 differing")
    #expect(unfinished.remainder == "up to 72 of 100 ranges were not repaired")
    #expect(RepairReport(.null) == nil)
  }

  @Test func namesFollowCQL() throws {
    let expected = try parse(#"{"keyspace": "shop", "table": "Orders"}"#)
    #expect(try Command.tableSelection(["Shop", "\"Orders\""]).json == expected)
    #expect(try Command.tableSelection(["SHOP.\"Orders\""]).json == expected)
    #expect(try Command.tableSelection([]).json.members?.isEmpty == true)
    for words in [[""], ["a."], ["a.b", "c"]] {
      #expect(throws: UsageFailure.self) { try Command.tableSelection(words) }
    }
  }
}

@Suite struct CompactionReportTests {
  private func report(_ more: String) throws -> CompactionReport {
    let json = try parse(
      """
      {"id": "a", "is_done": true, "tables": 1, "bytes_before": 4096, "bytes_after": 1024, "tombstones_purged": 7,
       \(more)}
      """)
    return try #require(CompactionReport(json))
  }

  @Test func aCompleteCompactionTakesOneLine() throws {
    let complete = try report(#""failure": null"#)
    #expect(complete.result.text == "Compacted 1 table: 4.0 KiB before, 1.0 KiB after, 7 tombstones purged.")
    #expect(complete.result.status == 0 && complete.omissions.isEmpty)
  }

  @Test func omissionsAreNamedAndFailTheCommand() throws {
    for (field, words) in [
      (#""failure": "the disk is full""#, "disk is full"), (#""has_skipped": true"#, "quarantined"),
    ] {
      let partial = try report(field)
      #expect(partial.omissions.count == 1 && partial.omissions[0].contains(words))
      #expect(partial.result.status == 1 && partial.result.text.hasPrefix("Partly compacted"))
    }
  }
}

@Suite struct RepairStatusTests {
  /// `top` and `node` are further fields of the report and of its only node, each after a comma.
  private func report(_ top: String = "", node: String = "", status: String = "up") throws -> RingReport {
    let json = try parse(
      """
      {"cluster": "c", "schema_epoch": 1\(top), "nodes": [{"address": "10.0.0.1", "host_id": "a", "datacenter": "d",
       "rack": "r", "status": "\(status)", "tokens": [0]\(node)}]}
      """)
    return try #require(RingReport.apiValue(json))
  }

  private func table(_ name: String, deadMiB: Int, perRead: Double = 0) -> String {
    #"{"table": "\#(name)", "size_bytes": \#(100 << 20), "dead_bytes": \#(deadMiB << 20),"#
      + #" "tombstones_per_read": \#(perRead), "oldest_unrepaired_seconds": 5}"#
  }

  @Test func anOlderNodesReportAddsNothing() throws {
    let text = RingText(report: try report())
    #expect(text.repairSummary.isEmpty && !text.status.contains("Warning"))
  }

  @Test func theNewFieldsTravelAsJSON() throws {
    let full = try report(
      #", "purging_held_by": ["10.0.0.1"], "tables": [\#(table("k.a", deadMiB: 1, perRead: 2.5))]"#,
      node: #", "behind": true, "oldest_unrepaired_seconds": 600"#)
    #expect(RingReport.apiValue(try JSON(parsing: full.json.utf8)) == full)
    #expect(full.json["tables"]?[0]?["oldest_unrepaired_seconds"]?.integer == 5)
    #expect(RingText(report: full).status.contains("\nOldest unrepaired range: 10 min\n"))
  }

  @Test(arguments: ["up", "down"]) func nodesThatAreBehindOrHoldUpPurgingAreNamed(status: String) throws {
    let held = try report(#", "purging_held_by": ["10.0.0.1"]"#, node: #", "behind": true"#, status: status)
    let warnings = RingText(report: held).repairWarnings(about: held.lines[0])
    try #require(warnings.count == 2)
    #expect(warnings[0].contains("purging") && warnings[0].contains("is down") == (status == "down"))
    #expect(warnings[1].hasPrefix("10.0.0.1 is behind"))
    #expect(RingText(report: held).status.contains("purging"))
  }

  @Test func atMostFiveNotableTablesAreListed() throws {
    func summary(_ tables: [String]) throws -> String {
      RingText(report: try report(#", "tables": [\#(tables.joined(separator: ","))]"#)).repairSummary
    }
    #expect(try summary([table("k.fine", deadMiB: 19, perRead: 99)]).isEmpty)
    let wasteful = (1...6).map { table("k.t\($0)", deadMiB: 20 + $0) }
    #expect(
      try summary(wasteful + [table("k.queue", deadMiB: 1, perRead: 1500)]) == """
        Tables with much dead data on this node:
          Table    Size       Dead      Tombstones per read
          k.queue  100.0 MiB  1.0 MiB   1500.0
          k.t6     100.0 MiB  26.0 MiB  0.0
          k.t5     100.0 MiB  25.0 MiB  0.0
          k.t4     100.0 MiB  24.0 MiB  0.0
          k.t3     100.0 MiB  23.0 MiB  0.0

        """)
  }
}
