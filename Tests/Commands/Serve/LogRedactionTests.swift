import Testing

@testable import Serve

@Suite struct LogRedactionTests {
  private let head = [("time", "2027-01-02T10:00:00.000Z"), ("level", "error"), ("event", "cannot start")]

  @Test(arguments: ["ada@example.org", "sk_live_4eC39HqLyjWDarjtT1zdp7dc", "Ada Lovelace", "a\" event=\"ada"])
  func noKeyKeepsPrivateText(text: String) {
    for key in ["why", "user", "node", "host", "count", "function", "version", "new"] {
      let facts = head + [(key, text)]
      let expected = LogLine.text(head + [(key, "[omitted]")])
      let lines = [LogLine.text(facts), LogLine.json(facts), "Jan 02 adas-laptop marquee[7]: " + LogLine.text(facts)]
      #expect(LogRedaction.redacted(lines.map { $0[...] }) == [expected, expected, expected])
    }
  }

  @Test func numbersNodesAndSystemErrorsAreKept() {
    let kept = head + [("count", "12"), ("node", "10.0.0.1")]
    let line = LogLine.text(kept + [("why", "/srv/ada: No space left on device")])
    #expect(LogRedaction.redacted([line[...]]) == [LogLine.text(kept + [("why", "[omitted] No space left on device")])])
  }

  @Test func aLineThatWasCutShortDoesNotCarryTheNext() {
    let start = LogLine.text(head.dropLast() + [("event", "stack")])
    let joined = "\(start) function=\"Foo\(start) account=ada@example.org why=\"a b\""
    #expect(!LogRedaction.redacted([joined[...]]).joined().contains("ada"))
  }

  @Test func dockersLinesAreUnwrapped() {
    let line = LogLine.json([("log", LogLine.text(head) + "\n"), ("stream", "stderr")])
    #expect(LogRedaction.redacted([line[...]]) == [LogLine.text(head)])
  }

  @Test func otherLinesAreOnlyCounted() {
    let lines: [Substring] = ["Fatal error: Duplicate key 'ada'", "time=1 event=\"Ada Lovelace\""]
    #expect(LogRedaction.redacted(lines) == ["(lines of another form, omitted: 2)"])
  }
}
