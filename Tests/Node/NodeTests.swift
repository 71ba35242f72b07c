import Base
import Testing
import Web

@testable import Node

@Suite struct MetricLinesTests {
  @Test func linesAreOfPrometheusTextFormat() {
    var lines = MetricLines()
    lines.counter("a_total", "How many.", 3)
    lines.family("b", "gauge", "By level.")
    lines.sample("b", labels: ["level": "0"], "1")
    #expect(
      lines.text == """
        # HELP marquee_a_total How many.
        # TYPE marquee_a_total counter
        marquee_a_total 3
        # HELP marquee_b By level.
        # TYPE marquee_b gauge
        marquee_b{level="0"} 1

        """)
  }

  @Test func histogramsAreCumulativeAndInSeconds() {
    var series = HistogramSeries(count: 1)
    for microseconds in [50, 70, 100, 560, 20_000_000] as [Int64] { series.record(0, microseconds: microseconds) }
    var lines = MetricLines()
    lines.histogram("a_seconds", ["table": "x\"y"], series[0], isCoarse: true)
    let shown = lines.text.split(separator: "\n")
    #expect(shown.first == #"marquee_a_seconds_bucket{table="x\"y",le="6.4e-05"} 1"#)
    #expect(shown.contains(#"marquee_a_seconds_bucket{table="x\"y",le="0.001024"} 4"#))
    #expect(
      shown.suffix(3) == [
        #"marquee_a_seconds_bucket{table="x\"y",le="+Inf"} 5"#, #"marquee_a_seconds_sum{table="x\"y"} 20.00078"#,
        #"marquee_a_seconds_count{table="x\"y"} 5"#,
      ])
    #expect(shown.count == 22)
  }
}

@Suite struct RingReportTests {
  @Test func survivesJSON() throws {
    let report = RingReport(
      clusterName: "c", schemaEpoch: 7,
      lines: [
        .init(
          address: "127.0.0.1", hostID: "id", datacenter: "d", rack: "r", isUp: false, loadBytes: nil,
          tokens: [.min, 5])
      ])
    let text = try JSON(parsing: report.json.utf8)
    #expect(text["schema_epoch"] == .integer(7))
    #expect(text["nodes"]?[0]?["status"] == .string("down"))
    #expect(text["nodes"]?[0]?["tokens"] == .array([.integer(.min), .integer(5)]))
  }
}
