// Small operations on the text of cells and column names.

extension Unicode.Scalar {
  /// White space, and what exports leave beside it: NUL, Ctrl-Z, zero-width spaces and byte order marks.
  fileprivate var isPadding: Bool {
    if (0x21..<0x7F).contains(value) { return false }
    return properties.isWhitespace || [0, 0x1A, 0x200B, 0xFEFF].contains(value)
  }
}

extension StringProtocol {
  public var withoutPadding: String {
    var scalars = Substring(self).unicodeScalars
    while scalars.first?.isPadding == true { scalars = scalars.dropFirst() }
    while scalars.last?.isPadding == true { scalars = scalars.dropLast() }
    return String(scalars)
  }
}

extension String {
  /// Short enough for a message, and on one line.
  public var shortened: String {
    let head = unicodeScalars.prefix(60)
    let text = String(String.UnicodeScalarView(head.map { $0 == "\n" || $0 == "\t" ? " " : $0 }))
    return head.endIndex == unicodeScalars.endIndex ? text : text + "..."
  }
}
