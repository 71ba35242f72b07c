// Players give each line the direction of its first letter, which is wrong for Hebrew or Arabic that starts with a
// Latin word. In a track that is mostly right-to-left, such a line gets a right-to-left mark.

enum TextDirection {
  private static let mark = "\u{200F}"

  static func addMarks(to cues: inout [Cue]) {
    let candidates = cues.indices.filter { cues[$0].text.unicodeScalars.contains(where: isRightToLeft) }
    guard !candidates.isEmpty else { return }
    let letters = cues.flatMap { $0.text.unicodeScalars.filter(\.properties.isAlphabetic) }
    guard letters.count(where: isRightToLeft) * 2 > letters.count else { return }
    for index in candidates {
      cues[index].text = cues[index].text.split(separator: "\n").map(marked).joined(separator: "\n")
    }
  }

  private static func marked(_ line: Substring) -> String {
    let first = line.unicodeScalars.first { $0.properties.isAlphabetic || $0.properties.isBidiControl }
    guard let first, !isRightToLeft(first), !first.properties.isBidiControl else { return String(line) }
    return mark + String(line)
  }

  /// The blocks from Hebrew to Arabic Extended-A, and their presentation forms.
  private static func isRightToLeft(_ scalar: Unicode.Scalar) -> Bool {
    switch scalar.value {
    case 0x0590...0x08FF, 0xFB1D...0xFDFF, 0xFE70...0xFEFC: true
    default: false
    }
  }
}
