// The wrappers around ICU.

import ICU
import Testing

@Suite struct ICUTests {
  @Test func normalForms() {
    #expect(Array(NormalForm.nfc("e\u{301}ﬁ").utf8) == Array("\u{E9}ﬁ".utf8))
    #expect(Array(NormalForm.nfd("\u{E9}").utf8) == Array("e\u{301}".utf8))
    #expect(NormalForm.nfkc("Ａß") == "Aß" && NormalForm.nfkcCasefold("Ａß\u{AD}") == "ass")
    #expect(NormalForm.nfc("").isEmpty)
  }

  @Test func aResultMayBeMuchLongerThanItsText() {
    #expect(NormalForm.nfkc(String(repeating: "\u{FDFA}", count: 100)).unicodeScalars.count == 1800)
    #expect(Transliterator("Any-Hex")(String(repeating: "a", count: 50)) == String(repeating: "\\u0061", count: 50))
  }

  @Test func domainNames() {
    #expect(DomainName.ascii("MÜLLER。example") == "xn--mller-kva.example")
    #expect(DomainName.ascii("straße.example") == "xn--strae-oqa.example")
    for name in ["", "ü..example", "-ü.example", "ü x.example", String(repeating: "ü", count: 64) + ".example"] {
      #expect(DomainName.ascii(name) == nil, "\(name)")
    }
  }
}
