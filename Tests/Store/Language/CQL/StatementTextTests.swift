import CQL
import Testing

@Suite struct StatementTextTests {
  @Test(arguments: [
    ("SELECT * FROM k.t WHERE a=1 AND b IN ('x', $$y'$$)", "SELECT * FROM k.t WHERE a=? AND b IN (?, ?)"),
    ("INSERT INTO \"T\" (a)\n  VALUES (?) -- for 'ada'\n USING TTL 5", "INSERT INTO \"T\" (a) VALUES (?) USING TTL ?"),
    (
      "UPDATE t SET a=0xCAFE, b=-1.5e3, c=2h WHERE d=5b3d1e2a-94d3-4f6e-8a8e-5f1f0f1c9a01",
      "UPDATE t SET a=?, b=-?, c=? WHERE d=?"
    ),
    ("SELECT 'not ended", "SELECT"), ("ü", ""), ("", ""),
  ])
  func showsWhatAStatementDoesAndNotWhatItHolds(text: String, shown: String) {
    #expect(StatementText.withoutLiterals(text, maxBytes: 1000) == shown)
  }

  /// Wherever a text is cut, no part of a literal is left.
  @Test func aCutTextShowsNoLiteral() {
    let text = "SELECT a FROM t WHERE a = 5b3d1e2a-94d3-4f6e-8a8e-5f1f0f1c9a01 AND b = 'f00d' AND c = 0xf00d"
    let whole = StatementText.withoutLiterals(text, maxBytes: 1000)
    for length in 0...text.utf8.count {
      #expect(whole.hasPrefix(StatementText.withoutLiterals(text, maxBytes: length)), "cut at \(length)")
    }
  }
}
