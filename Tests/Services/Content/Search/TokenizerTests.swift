import Testing

@testable import Search

private func words(_ text: String) -> [String] {
  var tokens = Tokenizer(text)
  var words: [String] = []
  while tokens.next() { words.append(String(decoding: tokens.word, as: UTF8.self)) }
  return words
}

@Suite struct TokenizerTests {
  @Test(arguments: [
    ("Schindler's List", "schindlers list"), ("Rock ’n’ Roll", "rock n roll"), ("O’Brien", "obrien"),
    ("E.T. the Extra-Terrestrial", "et the extra terrestrial"), ("S.W.A.T", "swat"), ("Mr.Smith", "mr smith"),
    ("2.0", "2 0"),
    ("J.Edgar", "j edgar"), ("Fast & Furious", "fast and furious"), ("Æon Flux", "aeon flux"), ("Straße", "strasse"),
    ("Łódź", "lodz"), ("Phở Việt", "pho viet"), ("e\u{301}te\u{301}", "ete"), ("Ελλάς", "ελλασ"), ("Ёлки", "елки"),
    ("８½", "8 1 2"), ("M*A*S*H", "m a s h"), ("  –…!", ""), ("", ""), ("東京 2020", "东京 京 2020"), ("カメラ・男", "かめ めら ら 男"),
    ("AKB東京", "akb 东京 京"), ("\u{301}", ""),
  ])
  func wordsOf(_ text: String, _ expected: String) {
    #expect(words(text).joined(separator: " ") == expected)
  }

  @Test func longWordsAreCut() {
    #expect(words(String(repeating: "a", count: 500)) == [String(repeating: "a", count: SearchLimits.maxWordBytes)])
  }

  /// Bytes that are no UTF-8 give some words or none.
  @Test func anyBytesAreTaken() {
    for lead in UInt8(0x80)...0xFF {
      for text in [[lead], [0x61, lead], [lead, 0x80], [lead, 0x80, 0x80], [lead, 0xBF, 0xBF, 0xBF, 0x61]] {
        var tokens = Tokenizer(text)
        var steps = 0
        while tokens.next() { steps += 1 }
        #expect(steps <= text.count)
      }
    }
  }
}
