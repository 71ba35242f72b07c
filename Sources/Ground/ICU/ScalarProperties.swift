// Character properties that the standard library lacks.

import CICU

extension Unicode.Scalar {
  /// The one scalar that NFC makes of this one and the next, if there is one.
  public func composed(with next: Unicode.Scalar) -> Unicode.Scalar? {
    let composite = icu_compose(Int32(value), Int32(next.value))
    return composite < 0 ? nil : Unicode.Scalar(UInt32(composite))
  }

  /// Whether a letter belongs to a script in which a line may break without a space (UAX #14): Han, kana, Hangul, Thai
  /// and its neighbours.
  public var breaksWithoutSpaces: Bool {
    switch ULineBreak(UInt32(icu_property(Int32(value), UCHAR_LINE_BREAK))) {
    case U_LB_IDEOGRAPHIC, U_LB_CONDITIONAL_JAPANESE_STARTER, U_LB_NONSTARTER, U_LB_H2, U_LB_H3, U_LB_COMPLEX_CONTEXT:
      true
    default: false
    }
  }

  public var isLatin: Bool { icu_property(Int32(value), UCHAR_SCRIPT) == USCRIPT_LATIN.rawValue }
}
