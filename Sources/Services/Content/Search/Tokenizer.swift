// Text into words, the same for documents and queries. Apostrophes fall out ("Schindler's" is "schindlers"), and so do
// the dots of initials ("E.T." is "et"); "&" is "and". Scripts without spaces give one pair of characters after the
// other, and the last character alone, so that each character begins a word and a search by prefix finds it.

import ICU

/// Walks through the words of a text.
struct Tokenizer {
  /// Alone, and joined with "and", "with", "so", "like" and "for".
  private static let arabicArticles =
    ["", "\u{648}", "\u{628}", "\u{641}", "\u{643}"].map {
      Array("\($0)\u{627}\u{644}".utf8)
    } + [Array("\u{644}\u{644}".utf8)]

  private let folded: FoldedText
  private let text: [UInt8]
  private var at = 0
  private var isAfterUnspaced = false
  /// The word, folded.
  private(set) var word: [UInt8] = []
  /// Which of the word's bytes an apostrophe stood before.
  private var apostrophe = 0
  /// Where it is in the folded text, in bytes.
  private(set) var range = 0..<0
  /// Whether it is one character of an unspaced script, with none behind it.
  private(set) var isLone = false
  /// Whether that character is also in the pair before it.
  private(set) var isTail = false

  init(_ text: some Sequence<UInt8>) {
    folded = FoldedText(text)
    self.text = folded.bytes
    word.reserveCapacity(SearchLimits.maxWordBytes)
  }

  init(_ text: String) { self.init(text.utf8) }

  /// Where the word is in the original text, in bytes.
  var source: Range<Int> { folded.original(range) }
  /// Whether nothing follows the word, not even a space.
  var isAtEnd: Bool { range.upperBound == text.count }

  /// What the word before this one, which ended at `end`, is also written together with: the rest of "Spider-Man", or
  /// in an unspaced script the character behind a space or a dot.
  func continuation(after end: Int, isLone: Bool) -> ArraySlice<UInt8>? {
    guard end > 0, range.lowerBound == end + 1 else { return nil }
    let length = isLone ? unspacedLength(at: range.lowerBound) : 0
    if length > 0 { return word[..<length] }
    return text[end] == UInt8(ascii: "-") ? word[...] : nil
  }

  /// What else a name is called: "schindler" for "Schindler's", "hara" for "O'Hara", an Arabic word without its
  /// article.
  var shortName: ArraySlice<UInt8>? {
    if word[0] >= 0x80, let article = Self.arabicArticles.first(where: word.starts), word.count >= article.count + 4 {
      return word[article.count...]
    }
    guard apostrophe > 0, apostrophe < word.count else { return nil }
    if word[apostrophe...].elementsEqual("s".utf8) { return word[..<apostrophe] }
    return apostrophe <= 2 && word.count - apostrophe > 2 ? word[apostrophe...] : nil
  }

  /// Steps to the next word; false at the text's end.
  mutating func next() -> Bool {
    word.removeAll(keepingCapacity: true)
    apostrophe = 0
    isLone = false
    isTail = false
    while at < text.count {
      let start = at
      let byte = text[at]
      if byte < 0x80 {
        if Self.lowercased(byte) != 0 { return finishWord(from: start) }
        at += 1
        isAfterUnspaced = false
        if byte == UInt8(ascii: "&") {
          word.append(contentsOf: [UInt8(ascii: "a"), UInt8(ascii: "n"), UInt8(ascii: "d")])
          range = start..<at
          return true
        }
        continue
      }
      let length = unspacedLength(at: at)
      return length > 0 ? finishPair(length) : finishWord(from: start)
    }
    return false
  }

  /// A letter or digit of ASCII in lower case; 0 for any other byte.
  @inline(__always)
  private static func lowercased(_ byte: UInt8) -> UInt8 {
    let lower = byte | 0x20
    if lower >= UInt8(ascii: "a") && lower <= UInt8(ascii: "z") { return lower }
    return byte >= UInt8(ascii: "0") && byte <= UInt8(ascii: "9") ? byte : 0
  }

  private mutating func finishWord(from start: Int) -> Bool {
    isAfterUnspaced = false
    var partStart = start
    while at < text.count {
      let byte = text[at]
      if byte < 0x80 {
        let letter = Self.lowercased(byte)
        if letter != 0 {
          word.append(letter)
        } else if byte == UInt8(ascii: "'") {
          apostrophe = word.count
          partStart = at + 1
        } else if isDotOfInitials(partStart) {
          partStart = at + 1
        } else {
          break
        }
        at += 1
      } else {
        guard unspacedLength(at: at) == 0 else { break }
        repeat {
          word.append(text[at])
          at += 1
        } while at < text.count && UTF8.isContinuation(text[at])
      }
    }
    range = start..<at
    if word.count > SearchLimits.maxWordBytes { word.removeLast(word.count - SearchLimits.maxWordBytes) }
    return true
  }

  /// Whether a dot stands behind one letter, and before one or none: "S.W.A.T.", but not "Mr.Smith".
  private func isDotOfInitials(_ partStart: Int) -> Bool {
    guard text[at] == UInt8(ascii: "."), at == partStart + 1, at + 1 < text.count else { return false }
    return Self.lowercased(text[at - 1]) > UInt8(ascii: "9") && Self.lowercased(text[at + 1]) > UInt8(ascii: "9")
      && (at + 2 == text.count || Self.lowercased(text[at + 2]) == 0)
  }

  private mutating func finishPair(_ length: Int) -> Bool {
    let secondLength = unspacedLength(at: at + length)
    range = at..<at + length + secondLength
    word.append(contentsOf: text[range])
    at += length
    isLone = secondLength == 0
    isTail = isLone && isAfterUnspaced
    isAfterUnspaced = true
    return true
  }

  /// The bytes of the character at `index` if its script is written without spaces, and otherwise 0.
  private func unspacedLength(at index: Int) -> Int {
    guard index < text.count, text[index] >= 0xE0 else { return 0 }
    let (scalar, length) = text.scalar(at: index)
    return scalar.breaksWithoutSpaces ? length : 0
  }
}

extension Tokenizer {
  /// The words by which an episode or a genre is found.
  static func words(ofShortName name: String) -> [[UInt8]] {
    var tokens = Tokenizer(name.utf8.prefix(SearchLimits.maxShortNameBytes))
    var words: [[UInt8]] = []
    while tokens.next() {
      words.append(tokens.word)
      if let short = tokens.shortName { words.append(Array(short)) }
    }
    return words
  }

  /// A text's words with a space between them: by it titles are sorted, and are equal.
  static func key(_ text: String) -> [UInt8] {
    var tokens = Tokenizer(text)
    var key: [UInt8] = []
    while tokens.next() {
      if tokens.isTail { continue }
      if !key.isEmpty { key.append(UInt8(ascii: " ")) }
      key.append(contentsOf: tokens.word)
    }
    return key
  }
}
