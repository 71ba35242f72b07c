// status and ring as nodetool lays them out.

import Base
import Node
import Testing

@testable import Operate

private let report = RingReport(
  clusterName: "film", schemaEpoch: 3,
  lines: [
    .init(
      address: "127.0.0.1", hostID: "a", datacenter: "datacenter1", rack: "rack1", isUp: true, loadBytes: 1536,
      tokens: [0]),
    .init(
      address: "127.0.0.2", hostID: "b", datacenter: "datacenter1", rack: "rack1", isUp: false, loadBytes: nil,
      tokens: [-0x4000_0000_0000_0000]),
  ])

@Suite struct RingTextTests {
  @Test func statusHasALineANode() {
    #expect(
      RingText(report: report).status == """
        Datacenter: datacenter1
        =======================
        Status=Up/Down
        |/ State=Normal/Leaving/Joining/Moving
        --  Address    Load     Tokens  Owns   Host ID  Rack
        UN  127.0.0.1  1.5 KiB  1       25.0%  a        rack1
        DN  127.0.0.2  ?        1       75.0%  b        rack1


        """)
  }

  @Test func aLargeClusterIsShownByMachine() {
    let lines = (0..<128).map { node in
      RingReport.Line(
        address: "10.0.\(node / 32).\(node % 32)", hostID: "id\(node)", datacenter: "dc", rack: "m\(node / 32)",
        isUp: node != 40 && node < 96, loadBytes: 1024, tokens: [Int64(node - 64) << 57])
    }
    var large = RingReport(clusterName: "film", schemaEpoch: 3, lines: lines)
    for node in 96..<128 { large.lines[node].isBehind = true }
    #expect(
      RingText(report: large).status == """
        Datacenter: dc
        ==============
        Status=Up/Down
        |/ State=Normal/Leaving/Joining/Moving
        --  Machine (rack)  Nodes up  Load      Owns
        UN  m0              32/32     32.0 KiB  25.0%
        **  m1              31/32     32.0 KiB  25.0%
        UN  m2              32/32     32.0 KiB  25.0%
        DN  m3              0/32      32.0 KiB  25.0%

        ** Its nodes differ. These are not UN:
        DN  10.0.1.8  id40  m1

        Warning: 10.0.3.0 is behind: it has missed writes, and catches up when it is
                 back.
        Warning: m3 has warnings about 31 more nodes.


        """)
    #expect(RingText(report: large).status(by: .node).split(separator: "\n").count { $0.hasPrefix("UN") } == 95)
  }

  @Test func ringHasALineAToken() {
    #expect(
      RingText(report: report).ring == """
        Datacenter: datacenter1
        =======================
        Address    Rack   Status  State   Load     Owns   Token
                                                          0
        127.0.0.2  rack1  Down    Normal  ?        75.0%  -4611686018427387904
        127.0.0.1  rack1  Up      Normal  1.5 KiB  25.0%  0


        """)
  }

  @Test func whoFetchesItsShareIsJoining() {
    var growing = report
    growing.lines[0].state = .joining
    #expect(RingText(report: growing).status.contains("\nUJ  127.0.0.1"))
    #expect(RingText(report: growing).ring.contains("Up      Joining"))
  }

  @Test func seedsThatRefuseStandFirst() {
    var alone = report
    alone.seedTroubles = ["127.0.0.9:7000: gone"]
    #expect(
      RingText(report: alone).status.hasPrefix(
        "This node cannot connect to these seeds:\n  127.0.0.9:7000: gone\n\nDatacenter: "))
  }

  @Test func whoIsWaitedForStandsUnderTheTable() {
    var growing = report
    growing.movement = "127.0.0.4 joins"
    growing.waits = ["127.0.0.4 joins; it waits for 127.0.0.2, which does not answer"]
    let text = RingText(report: growing).status
    #expect(text.hasPrefix("Moving: 127.0.0.4 joins\n"))
    #expect(text.hasSuffix("b        rack1\n\n127.0.0.4 joins; it waits for 127.0.0.2, which does not answer\n\n"))
  }

  @Test func whoStaysOwnsWhatTheOthersOwned() {
    #expect(
      RingText(report: report).shares(without: ["b"]) == """
        Datacenter   Address    Owns   Would own
        datacenter1  127.0.0.1  25.0%  100.0%
        datacenter1  127.0.0.2  75.0%  leaves

        """)
  }

  @Test func whoIsRefusedSaysWhy() {
    var alone = report
    alone.joinTrouble = "Host b is away"
    #expect(RingText(report: alone).status.hasPrefix("This node cannot join: Host b is away\n\nDatacenter: "))
  }

  @Test func whatIsWaitedForLongIsSaidOnce() {
    var notes = WaitingNotes()
    var waiting = report
    func lines(_ waits: [String], at second: Int64) -> [String] {
      waiting.waits = waits
      return notes.lines(of: waiting, now: Instant(nanoseconds: second * 1_000_000_000))
    }
    #expect(lines(["a"], at: 0).isEmpty)
    #expect(lines(["a", "b"], at: 9).isEmpty)
    #expect(lines(["a", "b"], at: 10) == ["a"])
    #expect(lines(["a"], at: 15).isEmpty, "said before")
    #expect(lines(["b"], at: 19).isEmpty, "it was not waited for meanwhile")
    #expect(lines(["b"], at: 29) == ["b"])
  }

  /// Copies are spread within each, and its nodes' tokens stand right beside the other's.
  @Test func sharesAreOfADatacenter() {
    var two = report
    for (index, line) in report.lines.enumerated() {
      var other = line
      other.address = "127.0.0.\(index + 3)"
      other.datacenter = "datacenter2"
      other.tokens = line.tokens.map { $0 + 1 }
      two.lines.append(other)
    }
    #expect(
      RingText(report: two).ownership.mapValues { $0.rounded() }
        == ["127.0.0.1": 25, "127.0.0.2": 75, "127.0.0.3": 25, "127.0.0.4": 75])
  }

  @Test func oneTokenOwnsAll() {
    var alone = report
    alone.lines.removeLast()
    #expect(RingText(report: alone).ownership == ["127.0.0.1": 100])
  }

  @Test func reportsTravelAsJSON() throws {
    var report = report
    report.lines[0].state = .joining
    report.dataDirectory = "/data"
    report.seedTroubles = ["a: b"]
    report.waits = ["a waits for b"]
    #expect(RingReport.apiValue(try JSON(parsing: report.json.utf8)) == report)
    #expect(RingReport.apiValue(.object(["cluster": "film"])) == nil)
  }

  @Test func sizesAreInTheUnitThatFits() {
    #expect(
      [0, 1023, 1024, 5 << 20, 3 << 40].map { RingText.size($0) } == [
        "0 bytes", "1023 bytes", "1.0 KiB", "5.0 MiB", "3.0 TiB",
      ])
  }
}
