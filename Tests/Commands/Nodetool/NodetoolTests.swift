// nodetool's command line, and the layouts of states that the process tests do not reach.

import Base
import Node
import Testing
import Web

@testable import Nodetool

@Suite struct NodetoolTests {
  @Test func optionsMayComeBeforeOrAfterTheVerb() throws {
    let words = ["--port=10001", "getendpoints", "shop", "-h", "db1", "--", "orders", "-h"]
    let invocation = try NodetoolInvocation(words)
    #expect(invocation.words == ["shop", "orders", "-h"])
    #expect(try invocation.connectionArguments().options == ["--node": "db1", "--admin-port": "10001"])
    #expect(try NodetoolInvocation(["-p", "7199", "status"]).connectionArguments().options.isEmpty)
  }

  @Test func sizesHaveNoTrailingZeros() {
    let sizes: [Int64?] = [nil, 0, 1000, 1536, 158_188, 100 << 20]
    #expect(
      sizes.map { NodetoolFormat.size($0) } == ["?", "0 bytes", "1000 bytes", "1.5 KiB", "154.48 KiB", "100 MiB"])
  }

  @Test func percentilesAreBucketBounds() {
    var series = HistogramSeries(count: 1)
    #expect(LatencyHistogram(series[0]).rows == [0, 0, 0, 0, 0, 0, 0])
    for microseconds in Array(repeating: Int64(100), count: 96) + [1000, 1000, 1000, 60_000_000] {
      series.record(0, microseconds: microseconds)
    }
    let rows = LatencyHistogram(series[0]).rows.map { NodetoolFormat.decimal($0, digits: 0) }
    #expect(rows == ["128", "128", "128", "1024", "1024", "96", "NaN"])
  }

  @Test func statusShowsSingleTokensAndSharesWidthsBetweenDatacenters() {
    let ring = RingReport(
      clusterName: "shop", schemaEpoch: 1,
      lines: [
        .init(address: "10.0.0.1", hostID: "a", datacenter: "oslo", rack: "r1", isUp: true, loadBytes: 1, tokens: [-5]),
        .init(
          address: "10.0.0.200", hostID: "b", datacenter: "rome", rack: "r1", isUp: false, loadBytes: nil, tokens: [7]),
      ])
    let lines = NodetoolRing(ring: ring, node: .blank).status
    #expect(lines[4] == "--  Address     Load     Owns  Host ID  Token  Rack")
    #expect(lines[5] == "UN  10.0.0.1    1 bytes  ?     a        -5     r1  ")
    #expect(lines[12] == "DN  10.0.0.200  ?        ?     b        7      r1  ")
  }

  @Test func compactionStatsListsPendingAndActiveWork() throws {
    let json = try JSON(
      parsing: """
        {"compactions": {"pending": 2, "pending_by_table": {"shop.orders": 2},
         "jobs": [{"id": "1", "kind": "cleanup", "keyspace": "shop", "bytes_scanned": 9}]}}
        """)
    let lines = NodetoolVerb.compactionStats(NodeReport(response: json), isHumanReadable: false)
    let rows = lines.map { $0.split(separator: " ").joined(separator: " ") }
    #expect(rows[1...2] == ["pending tasks 2", "shop orders 2"])
    #expect(rows.dropLast().last == "1 Cleanup shop n/a 9 -1 bytes n/a")
  }

  @Test func everyVerbHasAnEquivalentAndAUsageThatFitsATerminal() {
    for verb in NodetoolVerb.all {
      #expect(NodetoolEquivalents.answer(to: verb.name) != nil, "\(verb.name)")
      for line in verb.usage.split(separator: "\n") { #expect(line.count <= 80, "\(line)") }
    }
  }
}
