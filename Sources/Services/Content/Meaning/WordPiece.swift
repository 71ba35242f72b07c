// The tokeniser of uncased BERT models: words without case and accents, each split into the longest known pieces.

import ICU

struct WordPiece: Sendable {
  /// What the default model was trained with.
  private static let maxTokens = 128
  private static let maxWordScalars = 100

  private let numbers: [String: Int64]
  private let unknown: Int64
  private let start: Int64
  private let end: Int64

  /// - Parameter vocabulary: a piece on each line. Nil if it lacks BERT's special tokens.
  init?(vocabulary: [UInt8]) {
    let lines = vocabulary.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
    let pieces = lines.map { String(decoding: $0.last == UInt8(ascii: "\r") ? $0.dropLast() : $0, as: UTF8.self) }
    numbers = Dictionary(zip(pieces, 0...)) { first, _ in first }
    guard let unknown = numbers["[UNK]"], let start = numbers["[CLS]"], let end = numbers["[SEP]"] else { return nil }
    self.unknown = unknown
    self.start = start
    self.end = end
  }

  func tokens(of text: String) -> [Int64] {
    [start] + Self.words(of: text).lazy.flatMap(pieces).prefix(Self.maxTokens - 2) + [end]
  }

  /// A punctuation mark or an ideograph is a word of its own.
  private static func words(of text: String) -> [[Unicode.Scalar]] {
    var words: [[Unicode.Scalar]] = [[]]
    for scalar in NormalForm.nfd(text.lowercased()).unicodeScalars {
      let character = Character(scalar)
      if character.isWhitespace {
        words.append([])
      } else if character.isPunctuation || (scalar.isASCII && character.isSymbol) || scalar.properties.isIdeographic {
        words += [[scalar], []]
      } else if ![.nonspacingMark, .control, .format].contains(scalar.properties.generalCategory) {
        words[words.count - 1].append(scalar)
      }
    }
    return words.filter { !$0.isEmpty }
  }

  private func pieces(of word: [Unicode.Scalar]) -> [Int64] {
    guard word.count <= Self.maxWordScalars else { return [unknown] }
    var pieces: [Int64] = []
    var rest = word[...]
    while !rest.isEmpty {
      let mark = pieces.isEmpty ? "" : "##"
      func number(_ length: Int) -> Int64? { numbers[mark + String(String.UnicodeScalarView(rest.prefix(length)))] }
      guard let length = (1...rest.count).last(where: { number($0) != nil }), let piece = number(length) else {
        return [unknown]
      }
      pieces.append(piece)
      rest = rest.dropFirst(length)
    }
    return pieces
  }
}
