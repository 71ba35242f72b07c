// Traces as loggers and spreadsheets write them.

import Testing

@testable import ABR

@Suite struct TraceSampleTests {
  @Test(arguments: [
    "0 1\n2.5 1.25", "0,1\r\n2.5,1.25\r\n", "0, 1\n2.5, 1.25", "0;1\n2,5;1,25\n;\n", "0\t1\r2,5\t1,25", "0 1\n2,5 1,25",
    "\"0\",\"1\"\n\"2,5\",\"1,25\"", "Trip 3 of 12\n45 min ride\n\n0 1\n  \n# tunnel\n2.5 1.25 # out",
    "sep=;\nZeit;Rate\n0;1;\n2,5;1,25;", "time (ms) rate (kbit/s)\n0 1000\n2500 1250",
    "timeMs,bps\n0,1e6\n2500,1250000",
    "# time_ms kB/s\n0 125\n2500 156.25", "time,rate\nms,kbps\n0,1000\n2500,1250", ",0,1\n,2.5,1.25",
    "Mbps,cell,time\n1,a,0\n1.25,b,2.5", "time in ms rate in kbps\n0 1000\n2500 1250",
    "0 s,1000 kbps\n2500 ms,1.25 Mbit/s", "0 s 1 Mbps\n2.5 s 1250 kbit/s", "s,kbps\n0,\"1,000\"\n2.5,\"1,250.0\"",
    "s;kbps\n0;1.000\n2,5;1.250,0", "s;kbps\n0;1\u{A0}000\n2,5;1 250", "00:00:00,1\n00:00:02.5,1.25",
    "0|1\n2.5|1.25", "0 1.000\n2.500 1.250", " 0.0  1\n2.5 \t 1.25", "time (ms);rate (kbit/s)\n# up\n0;1000\n2500;1250",
    "throughput signal time\n1 -80 0\n1.25 -70 2.5", "kbps;Zeit\n1000;0\n1250;2,5",
    "```\n0 １\n2.5 1.25\n```",
  ])
  func everyFormGivesTheSameSamples(text: String) throws {
    let values = try TraceSample.all(in: text).flatMap { [$0.seconds, $0.megabits] }
    #expect(values.map { ($0 * 1e6).rounded() / 1e6 } == [0, 1, 2.5, 1.25])
  }

  @Test(arguments: [
    ("0 1\n\n5 x1", "line 3: the rate must be a number"), ("0 x1\n5 1\n9 1", "line 1: expected a time"),
    ("0 1\n5 1\n4 1", "line 3: times must increase"), ("0,1\n5,1,25", "line 2: expected 2 columns"),
    ("0,0,1,25\n5,0,1,25", "line 1: found 4 columns"), ("s;kbps\n0;900\n5;1,250", "line 3: 1,250 is ambiguous"),
    ("0 1.5\n5 1,250", "line 2: 1,250 is ambiguous"), ("0,1\n5,", "line 2: the rate must be a number"),
    ("s;kbps\n0;900\n5;1.250", "line 3: 1.250 is ambiguous"), ("s,Mbps\n#DIV/0!,1\n5,1", "line 2: expected a time"),
    ("time,rate\nunknown,1\n5,1", "line 2: expected a time"), ("0,1\n5,1 ms", "line 2: the rate must be a number"),
    ("0,1000 kbps\n5,2000", "line 2: the rate needs a unit"),
    ("0;1,200.5\n5;1,5", "line 2: 1,5 has another decimal mark"), ("0 1250\n5 2250", "the rates are high"),
  ])
  func aBadLineIsNamed(text: String, message: String) {
    let failure = #expect(throws: TraceFailure.self) { try Trace(text) }
    #expect(failure?.description.hasPrefix(message) == true)
  }

  @Test(arguments: ["", "000", "000000"]) func timesSince1970MayHaveAnyUnit(zeros: String) throws {
    let samples = try TraceSample.all(in: "timestamp,mbps\n1700000000\(zeros),1\n1700000005\(zeros),2")
    #expect(samples[1].seconds - samples[0].seconds == 5)
  }

  @Test func timesOfDayPassMidnight() throws {
    let samples = try TraceSample.all(in: "time,Mbps\n2026-01-01 23:59:58,1\n2026-01-02T00:00:03Z,2")
    #expect(samples[1].seconds - samples[0].seconds == 5)
  }

  @Test func segmentSizesAreWholeNumbers() throws {
    #expect(try SegmentSizes("bytes\r\n100\r\n\"200\"\r\n\r\n300 400").bytes == [100, 200, 300, 400])
    for text in ["1\n450.000", "1\n450,000", "x1\n2", "1\n0"] {
      #expect(throws: TraceFailure.self) { try SegmentSizes(text) }
    }
  }
}
