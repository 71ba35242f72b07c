// A file or folder name as runs of letters and runs of digits. All naming rules match on these tokens.

/// `Show.S01E02` has the tokens `show`, `s`, `01`, `e` and `02`, which make two words.
struct NameTokens {
  struct Token {
    /// In lower case.
    let text: String
    /// The punctuation and spaces before it.
    let gap: String
    let range: Range<Int>
    let number: Int?
    /// Whether the last bracket before it is an opening one.
    let isInBrackets: Bool
  }

  /// The opening ones first.
  private static let brackets = Array("[({})]")

  private let characters: [Character]
  private var tokens: [Token] = []

  init(_ name: String) {
    characters = Array(name)
    var gapStart = 0
    var at = 0
    while at < characters.count {
      let start = at
      let first = characters[at]
      at += 1
      // Word processors and some scrapers write 2×08 for 2x08.
      let followsDigit = start > 0 && characters[start - 1].isASCIIDigit
      let isTimes = first == "×" && followsDigit && at < characters.count && characters[at].isASCIIDigit
      guard first.isLetter || first.isNumber || isTimes else { continue }
      while at < characters.count, Self.continuesRun(characters[at], after: first) { at += 1 }
      let text = isTimes ? "x" : String(characters[start..<at]).lowercased()
      let number = first.isASCIIDigit && text.utf8.count <= 9 ? Int(text) : nil
      let gap = characters[gapStart..<start]
      let bracket = gap.last(where: Self.brackets.contains)
      let isInBrackets = bracket.map(Self.brackets.prefix(3).contains) ?? tokens.last?.isInBrackets ?? false
      tokens.append(Token(text: text, gap: String(gap), range: start..<at, number: number, isInBrackets: isInBrackets))
      gapStart = at
    }
  }

  private static func continuesRun(_ character: Character, after first: Character) -> Bool {
    (character.isLetter || character.isNumber) && character.isASCIIDigit == first.isASCIIDigit
  }

  var count: Int { tokens.count }
  var indices: Range<Int> { tokens.indices }

  // An index out of range gives an empty result, so that rules can look ahead and behind freely.

  func text(_ at: Int) -> String { indices.contains(at) ? tokens[at].text : "" }
  func number(_ at: Int) -> Int? { indices.contains(at) ? tokens[at].number : nil }
  func isInBrackets(_ at: Int) -> Bool { indices.contains(at) && tokens[at].isInBrackets }
  func digits(_ at: Int) -> Int { number(at) == nil ? 0 : tokens[at].range.count }

  /// The gap before a token; at `count`, what follows the last one.
  func gap(_ at: Int) -> String {
    if at == count { return suffix(after: at - 1) }
    return indices.contains(at) ? tokens[at].gap : ""
  }

  /// Whether a token continues the word of the token before it.
  func isAttached(_ at: Int) -> Bool { at > 0 && at < count && tokens[at].gap.isEmpty }

  /// A number that is a word of its own, unlike those in `720p` and `x264`.
  func wholeNumber(_ at: Int) -> Int? { isAttached(at) || isAttached(at + 1) ? nil : number(at) }

  /// The index after the word that starts at `at`.
  func wordEnd(_ at: Int) -> Int {
    var end = at + 1
    while isAttached(end) { end += 1 }
    return end
  }

  func word(_ at: Int) -> String { (at..<wordEnd(at)).map(text).joined() }

  /// The word at `at` in its original case.
  func spelling(_ at: Int) -> String {
    String(characters[tokens[at].range.lowerBound..<tokens[wordEnd(at) - 1].range.upperBound])
  }

  func prefix(before at: Int) -> String {
    String(at < count ? characters[..<tokens[at].range.lowerBound] : characters[...])
  }

  func suffix(after at: Int) -> String {
    String(indices.contains(at) ? characters[tokens[at].range.upperBound...] : characters[...])
  }
}

extension Character {
  var isASCIIDigit: Bool { isASCII && isNumber }
}

extension StringProtocol {
  /// Its words with one space between them, and no control character.
  var singleLine: String {
    String(self).unicodeScalars.split { $0.properties.isWhitespace || $0.properties.generalCategory == .control }
      .map { String($0) }.joined(separator: " ")
  }
}

/// The words of a table that is written as one string.
func wordSet(_ text: String) -> Set<String> { Set(text.split(whereSeparator: \.isWhitespace).map(String.init)) }
