// A text's words as the search splits them, for code that compares whole titles.

public enum Keywords {
  /// The start of a synopsis says what a title is about.
  private static let maxTextBytes = 1024
  private static let maxCount = 96

  /// The hashes of a text's first distinct words.
  public static func hashes(in text: String) -> [UInt32] {
    var tokens = Tokenizer(text.utf8.prefix(maxTextBytes))
    var hashes: [UInt32] = []
    while hashes.count < maxCount, tokens.next() {
      let hash = hash(tokens.word)
      if !tokens.isTail, !hashes.contains(hash) { hashes.append(hash) }
    }
    return hashes
  }

  /// Without case, accents and punctuation.
  public static func words(of text: some StringProtocol) -> [String] {
    var tokens = Tokenizer(text.utf8.prefix(maxTextBytes))
    var words: [String] = []
    while tokens.next() {
      if !tokens.isTail { words.append(String(decoding: tokens.word, as: UTF8.self)) }
    }
    return words
  }

  /// FNV-1a, which is the same in every process.
  public static func hash(_ bytes: some Sequence<UInt8>) -> UInt32 {
    bytes.reduce(2_166_136_261) { ($0 ^ UInt32($1)) &* 16_777_619 }
  }
}
