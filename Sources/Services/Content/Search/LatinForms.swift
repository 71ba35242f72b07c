// How a name in another script is typed on a Latin keyboard, or by its initial consonants on a Korean one.

import ICU
import Synchronization

enum LatinForms {
  /// Opening it takes a tenth of a second, and a name up to a millisecond.
  private static let transliterator = Mutex(Transliterator("Any-Latin; Latin-ASCII"))
  private static let maxScalars = 100
  private static let hiragana: ClosedRange<Unicode.Scalar> = "\u{3040}"..."\u{309F}"
  private static let katakana: ClosedRange<Unicode.Scalar> = "\u{30A0}"..."\u{30FF}"
  private static let initialJamo: ClosedRange<Unicode.Scalar> = "\u{1100}"..."\u{1112}"

  static func isNeeded(for name: String) -> Bool {
    name.unicodeScalars.contains { $0.value >= 0x370 && $0.properties.isAlphabetic && !$0.isLatin }
  }

  static func forms(of name: String) -> [String] {
    guard isNeeded(for: name) else { return [] }
    let scalars = NormalForm.nfkc(String(name.unicodeScalars.prefix(maxScalars))).unicodeScalars
    let initials = NormalForm.nfd(String(scalars)).unicodeScalars.filter(initialJamo.contains)
    let text = inWords(scalars)
    return [transliterator.withLock { $0(text) }, String(initials)].filter { !Tokenizer.key($0).isEmpty }
  }

  /// In Japanese a word ends where the script changes. Its kanji are left out, since ICU reads them as Chinese.
  private static func inWords(_ scalars: String.UnicodeScalarView) -> String {
    guard scalars.contains(where: { hiragana.contains($0) || katakana.contains($0) }) else { return String(scalars) }
    var text = String.UnicodeScalarView()
    for scalar in scalars {
      if let last = text.last, katakana.contains(last) != katakana.contains(scalar) { text.append(" ") }
      text.append(scalar.properties.isIdeographic ? " " : scalar)
    }
    return String(text)
  }
}
