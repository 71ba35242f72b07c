// Measures how unlike human text a string is. Text in the wrong encoding mixes scripts and alphabets within a word,
// changes case in the middle of one, and has symbols in place of letters.

enum Oddity {
  private enum Script {
    case latin, greek, cyrillic, hebrew, arabic, thai, eastAsian, other
  }

  private struct Letter {
    let scalar: Unicode.Scalar
    let script: Script
    let isUpper: Bool
    let isLower: Bool

    init?(_ scalar: Unicode.Scalar) {
      let properties = scalar.properties
      let isMark = properties.generalCategory == .nonspacingMark
      guard properties.isAlphabetic || isMark, !symbolLetters.contains(scalar) else { return nil }
      self.scalar = scalar
      isUpper = properties.isUppercase
      isLower = properties.isLowercase
      script =
        switch scalar.value {
        case ..<0x370, 0x1E00..<0x1F00: .latin
        case 0x370..<0x400: .greek
        case 0x400..<0x530: .cyrillic
        case 0x590..<0x600, 0xFB1D..<0xFB50: .hebrew
        case 0x600..<0x700: .arabic
        case 0xE00..<0xE80: .thai
        case 0x3000..<0x3100, 0x4E00..<0xA000, 0xAC00..<0xD7A4, 0xFF21..<0xFF5B: .eastAsian
        default: .other
        }
    }
  }

  private static let symbolLetters = Set("ªºµ".unicodeScalars)
  private static let joiners = Set(
    "’´·–—…\u{A0}\u{AD}\u{200C}\u{200E}\u{200F}،؛؟、。，！？：；・（）「」『』《》～\u{3000}".unicodeScalars)
  private static let punctuation = Set("‘“”„«»¡¿°ªº€£©®™•№♪".unicodeScalars)
  private static let openers = Set("¡¿£©".unicodeScalars)
  private static let suffixes = Set("¹²³¼½¾×†".unicodeScalars)
  private static let vowels = Set("aeiouáíúý".unicodeScalars)
  /// Western vowels that share their bytes with central European consonants, and seldom precede another vowel.
  private static let loneVowels = Set("èìòùæÈÆ".unicodeScalars)
  private static let finalLetters = Set("ςךםןףץة".unicodeScalars)
  /// Letters that are more often the result of a wrong encoding than meant.
  private static let rareLetters = Set("ðþýÿŕĺђѓѕќџґъ".unicodeScalars)

  /// Zero for ordinary text; 1 for each rarity, and more for each thing that hardly occurs.
  static func of(_ text: String, in language: WrittenLanguage?) -> Int {
    let scalars = Array(text.unicodeScalars)
    let letters = scalars.map(Letter.init)
    var total = 0
    for index in scalars.indices where letters[index] == nil && !scalars[index].isASCII {
      let followsLetter = index > 0 && letters[index - 1] != nil
      let precedesLetter = index + 1 < letters.count && letters[index + 1] != nil
      total += ofSymbol(scalars[index], followsLetter: followsLetter, precedesLetter: precedesLetter)
    }
    var alphabet: Set<Unicode.Scalar> = []
    for run in letters.split(whereSeparator: { $0 == nil }) {
      let word = run.compactMap(\.self)
      let special = specialLetters(in: word)
      total += ofShape(word) + ofSpelling(word, special: special, in: language)
      alphabet.formUnion(special)
    }
    // One language is likelier than several.
    return total + (WrittenLanguage.anyHas(alphabet) ? 0 : 1)
  }

  private static func ofSymbol(_ symbol: Unicode.Scalar, followsLetter: Bool, precedesLetter: Bool) -> Int {
    if [.control, .privateUse, .unassigned].contains(symbol.properties.generalCategory) { return 10 }
    if joiners.contains(symbol) { return 0 }
    if followsLetter && precedesLetter { return 4 }
    if followsLetter && openers.contains(symbol) { return 3 }
    if punctuation.contains(symbol) { return 0 }
    return precedesLetter || (followsLetter && !suffixes.contains(symbol)) ? 3 : 1
  }

  /// Judges each letter by the ones before it.
  private static func ofShape(_ word: [Letter]) -> Int {
    var total = word.first?.scalar.properties.generalCategory == .nonspacingMark ? 3 : 0
    total += 2 * word.count { $0.script == .other }
    for index in word.indices.dropFirst() {
      let previous = word[index - 1]
      let letter = word[index]
      if previous.scalar.isASCII && letter.scalar.isASCII { continue }
      if previous.script != letter.script {
        total += [previous.script, letter.script].contains(.eastAsian) ? 2 : 4
      } else if previous.isLower && letter.isUpper || finalLetters.contains(previous.scalar) {
        total += 4
      } else if index > 1, word[index - 2].isUpper, previous.isUpper, letter.isLower, letter.scalar != "ß" {
        total += 3
      } else if loneVowels.contains(previous.scalar), vowels.contains(letter.scalar) {
        total += 2
      } else if index > 1, word[index - 2...index].allSatisfy({ $0.script == .latin && !$0.scalar.isASCII }) {
        total += 1
      }
    }
    return total
  }

  /// The Latin and Cyrillic letters beyond ASCII, in lower case.
  private static func specialLetters(in word: [Letter]) -> [Unicode.Scalar] {
    word.filter { !$0.scalar.isASCII && ($0.script == .latin || $0.script == .cyrillic) }
      .compactMap { $0.scalar == "İ" ? "İ" : $0.scalar.properties.lowercaseMapping.unicodeScalars.first }
  }

  /// Whether one alphabet has all the letters of a word. Each word may be in another language, as in a list of titles.
  private static func ofSpelling(_ word: [Letter], special: [Unicode.Scalar], in language: WrittenLanguage?) -> Int {
    if special.isEmpty || language?.letters.isSuperset(of: special) == true { return 0 }
    var total = special.count(where: rareLetters.contains)
    if language != nil { total += 1 }
    if !WrittenLanguage.anyHas(special) { total += 3 }
    if word.count > 1, word.allSatisfy({ $0.script == .latin && !$0.scalar.isASCII }) { total += word.count }
    return total
  }
}
