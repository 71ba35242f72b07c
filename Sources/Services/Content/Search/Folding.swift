// Which characters count as the same in a search. ICU's data decides: case, width and compatibility forms
// (NFKC_Casefold), optional marks (combining classes), Latin letters that do not decompose ("ø"), and traditional
// Chinese. The tables here add only the habits of typists that Unicode does not record.

import ICU
import Synchronization

/// Folds one scalar at a time, and remembers the results.
struct Folding {
  /// Shared by the threads that build segments and the one that searches.
  static let shared = Mutex(Folding())

  /// Only assigned scalars are kept, which bounds it.
  private var known: [Unicode.Scalar: String] = [:]
  private lazy var latinToASCII = Transliterator("Latin-ASCII")
  private lazy var simplifiedChinese = Transliterator("Traditional-Simplified")

  /// Lower-case letters and digits for a part of a word, ASCII punctuation or a space for a separator, and nothing for
  /// what is ignored.
  mutating func fold(_ scalar: Unicode.Scalar) -> String {
    if let folded = known[scalar] { return folded }
    let category = scalar.properties.generalCategory
    if category == .unassigned || category == .privateUse { return " " }
    let folded = Self.punctuation[scalar] ?? compute(scalar, category)
    known[scalar] = folded
    return folded
  }

  private mutating func compute(_ scalar: Unicode.Scalar, _ category: Unicode.GeneralCategory) -> String {
    // NFKC would make letters of "™", and a space and an accent of "¨".
    if category == .otherSymbol || category == .currencySymbol || category == .modifierSymbol { return " " }
    let parts = NormalForm.nfd(NormalForm.nfkcCasefold(String(scalar))).unicodeScalars
    let folded = NormalForm.nfc(parts.map { foldDecomposed($0) }.joined())
    // "8½", "Alien³" and "RockyⅡ" end in a word of their own.
    let isNumeral = category == .otherNumber || category == .letterNumber
    return isNumeral && folded.utf8.allSatisfy({ $0 < 0x80 }) ? " \(folded) " : folded
  }

  private mutating func foldDecomposed(_ scalar: Unicode.Scalar) -> String {
    if scalar.isASCII { return String(scalar) }
    if let replacement = Self.punctuation[scalar] ?? Self.letters[scalar] { return replacement }
    let properties = scalar.properties
    switch properties.generalCategory {
    case .nonspacingMark, .spacingMark: return Self.isOptional(properties.canonicalCombiningClass) ? "" : String(scalar)
    case .enclosingMark: return ""
    case .decimalNumber: return "\(Int(properties.numericValue ?? 0))"
    case .dashPunctuation: return "-"
    default: break
    }
    guard properties.isAlphabetic else { return " " }
    if scalar.isLatin { return latinToASCII(String(scalar)).lowercased() }
    if properties.isIdeographic { return simplifiedChinese(String(scalar)) }
    let kana = Self.hiragana(scalar)
    return Self.letters[kana] ?? String(kana)
  }

  /// Accents, Arabic and Hebrew vowel marks, the Indic nukta and Thai tones are optional. Indic, Thai, Lao and Tibetan
  /// vowels, the virama and the voicing marks of kana are part of the spelling.
  private static func isOptional(_ combiningClass: Unicode.CanonicalCombiningClass) -> Bool {
    switch combiningClass.rawValue {
    case 0, 8, 9, 84...103, 118, 129...132: false
    default: true
    }
  }

  /// Both syllabaries are encoded in the same order.
  private static func hiragana(_ scalar: Unicode.Scalar) -> Unicode.Scalar {
    switch scalar {
    case "ァ"..."ヶ", "ヽ": Unicode.Scalar(scalar.value - 0x60) ?? scalar
    default: scalar
    }
  }

  private static let punctuation: [Unicode.Scalar: String] = [
    "’": "'", "‘": "'", "´": "'", "ʻ": "'", "ʼ": "'", "\u{5F3}": "'",
    "·": "-",  // WALL·E
    "\u{200B}": " ",  // zero-width space
    "\u{200C}": "-",  // Persian's half space, for which people also type a space or nothing
    "゛": "\u{3099}", "゜": "\u{309A}",
  ]

  /// Letters that are commonly typed as another.
  private static let letters: [Unicode.Scalar: String] = [
    "ə": "e", "ǝ": "e",
    // Small kana
    "ぁ": "あ", "ぃ": "い", "ぅ": "う", "ぇ": "え", "ぉ": "お", "っ": "つ", "ゃ": "や", "ゅ": "ゆ", "ょ": "よ", "ゎ": "わ",
    "ゕ": "か", "ゖ": "け",
    // Arabic: tatweel, alef wasla, alef maksura, teh marbuta; Persian and Urdu forms of yeh, kaf and heh
    "\u{640}": "", "\u{671}": "\u{627}", "\u{649}": "\u{64A}", "\u{629}": "\u{647}",
    "\u{6CC}": "\u{64A}", "\u{6A9}": "\u{643}", "\u{6C1}": "\u{647}", "\u{6D5}": "\u{647}",
    // Hebrew: final forms; Yiddish ligatures
    "\u{5DA}": "\u{5DB}", "\u{5DD}": "\u{5DE}", "\u{5DF}": "\u{5E0}", "\u{5E3}": "\u{5E4}", "\u{5E5}": "\u{5E6}",
    "\u{5F0}": "\u{5D5}\u{5D5}", "\u{5F1}": "\u{5D5}\u{5D9}", "\u{5F2}": "\u{5D9}\u{5D9}",
  ]
}
