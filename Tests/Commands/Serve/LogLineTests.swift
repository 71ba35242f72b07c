// What a node logs can be read back.

import Testing

@testable import Serve

@Suite struct LogLineTests {
  @Test func factsAreReadAsTheyWereWritten() {
    let facts = [
      "time": "1", "event": "cannot start", "why": "a \"b\\\" = c\nd", "empty": "", "node": "127.0.0.1:9042",
    ]
    let line = LogLine.text(facts.map { ($0.key, $0.value) })
    #expect(!line.contains("\n"))
    #expect(LogLine.facts(of: line[...]) == facts)
    for length in 0..<line.count { _ = LogLine.facts(of: line.prefix(length)) }
  }

  @Test func jsonLinesHaveUniqueKeysAndAreReadBack() {
    let line = LogLine.json([("level", "info"), ("days left", "3"), ("level", "a\nb")])
    #expect(!line.contains("\n"))
    #expect(LogLine.facts(of: line[...]) == ["level": "info", "days_left": "3", "level_": "a\nb"])
    #expect(LogLine.facts(of: line.dropLast()) == [:])
  }

  @Test func otherLinesHaveNone() {
    #expect(LogLine.facts(of: "Fatal error: no") == [:])
    #expect(LogLine.facts(of: "") == [:])
  }
}
