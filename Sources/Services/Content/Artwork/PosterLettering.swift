// Breaks a title into lines for a generated poster. The viewer's device picks the font, so widths are estimates for a
// wide bold serif.

struct PosterLettering {
  struct Line {
    var text: String
    /// In font sizes.
    var width: Double
  }

  /// What a line is not broken within.
  private struct Word {
    var text = ""
    var width = 0.0
    var followsSpace: Bool
  }

  static let lineSpacing = 1.12
  private static let largestSize = 66.0
  /// Smaller letters cannot be read on a phone's card, so a longer title is shortened instead.
  private static let smallestSize = 30.0
  private static let spaceWidth = 0.35
  /// A word may be this much wider than a line, and is squeezed. A longer one is broken.
  private static let maxSqueeze = 1.3

  let lines: [Line]
  let size: Double

  /// The largest letters with which the title fits into a box.
  init(_ title: String, width: Double, height: Double) {
    let words = Self.words(of: title, maxWidth: Self.maxSqueeze * width / Self.smallestSize)
    var size = Self.largestSize
    while true {
      let lines = Self.wrap(words, at: width / size)
      let maxLines = Int(height / (size * Self.lineSpacing))
      let fits = lines.count <= maxLines && lines.allSatisfy { $0.width <= width / size }
      if fits || size <= Self.smallestSize {
        var kept = Array(lines.prefix(maxLines))
        if lines.count > maxLines, let last = kept.popLast() {
          kept.append(Self.shortened(last.text + "…", to: width / size))
        }
        self.lines = kept
        self.size = size
        return
      }
      size -= 4
    }
  }

  /// One line of at most `width` font sizes, which ends with an ellipsis if something was left out.
  static func shortened(_ text: String, to width: Double) -> Line {
    var characters = text.filter { !$0.isControl }
    var total = characters.reduce(0) { $0 + $1.estimatedWidth }
    guard total > width else { return Line(text: characters, width: total) }
    total += Character("…").estimatedWidth
    while total > width, let last = characters.popLast() { total -= last.estimatedWidth }
    return Line(text: characters + "…", width: total)
  }

  private static func words(of title: String, maxWidth: Double) -> [Word] {
    var words: [Word] = []
    for spaced in title.split(whereSeparator: { $0.isWhitespace || $0.isControl }) {
      var parts = [Word(followsSpace: true)]
      var previous: Character?
      for character in spaced {
        if let previous, character.mayBeginLine(after: previous) { parts.append(Word(followsSpace: false)) }
        parts[parts.count - 1].text.append(character)
        parts[parts.count - 1].width += character.estimatedWidth
        previous = character
      }
      for part in parts {
        guard part.width > maxWidth else {
          words.append(part)
          continue
        }
        words += part.text.enumerated().map { index, character in
          Word(text: String(character), width: character.estimatedWidth, followsSpace: index == 0 && part.followsSpace)
        }
      }
    }
    return words
  }

  private static func wrap(_ words: [Word], at width: Double) -> [Line] {
    var lines: [Line] = []
    for word in words {
      let added = word.width + (word.followsSpace ? spaceWidth : 0)
      if let last = lines.last, last.width + added <= width {
        lines[lines.count - 1].text += word.followsSpace ? " " + word.text : word.text
        lines[lines.count - 1].width += added
      } else {
        lines.append(Line(text: word.text, width: word.width))
      }
    }
    return lines
  }
}

extension Character {
  private var firstScalar: UInt32 { unicodeScalars.first?.value ?? 0 }

  /// XML allows none of these in a text, apart from white space.
  fileprivate var isControl: Bool { firstScalar < 0x20 || firstScalar == 0xFFFE || firstScalar == 0xFFFF }

  /// Chinese and Japanese have no spaces between words.
  private var isUnspaced: Bool {
    (0x3000...0x9FFF).contains(firstScalar) || (0x20000...0x3FFFF).contains(firstScalar)
  }

  fileprivate func mayBeginLine(after previous: Character) -> Bool {
    guard isLetter || isNumber, !"ーっゃゅょッャュョァィゥェォ々".contains(self) else { return false }
    if "-–—/".contains(previous) { return true }
    return (isUnspaced || previous.isUnspaced) && !"「『（(《〈".contains(previous)
  }

  /// In font sizes.
  fileprivate var estimatedWidth: Double {
    if firstScalar >= 0x1F000, !isUnspaced { return 1.25 }
    if firstScalar >= 0x2E80 { return 1 }
    if isASCII {
      if " ijlftI.,:;!'()-".utf8.contains(UInt8(firstScalar)) { return 0.42 }
      if "mMW@%".utf8.contains(UInt8(firstScalar)) { return 1.1 }
      return isUppercase || self == "w" || self == "&" ? 0.84 : 0.67
    }
    if "…—ЖШЩЮЫМФжшщюÆŒæœ".contains(self) { return 1.2 }
    // A syllable of an Indic script is one character of several letters.
    let letters = unicodeScalars.count { ![.nonspacingMark, .format].contains($0.properties.generalCategory) }
    return Double(letters) * (isUppercase ? 0.88 : 0.7)
  }
}
