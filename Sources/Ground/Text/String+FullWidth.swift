// East Asian keyboards type digits and punctuation in full-width forms.

extension StringProtocol {
  /// With full-width forms replaced by ASCII.
  public var withoutFullWidthForms: String {
    let scalars = unicodeScalars.map { scalar in
      (0xFF01...0xFF5E).contains(scalar.value) ? Unicode.Scalar(UInt8(scalar.value - 0xFEE0)) : scalar
    }
    return String(String.UnicodeScalarView(scalars))
  }
}
