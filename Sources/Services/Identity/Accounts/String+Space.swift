// What keyboards and the clipboard add around an email address or a password.

extension String {
  /// Without white space and invisible formatting characters, such as direction marks, at either end.
  var withoutSurroundingSpace: String {
    func isVisible(_ scalar: Unicode.Scalar) -> Bool {
      !scalar.properties.isWhitespace && scalar.properties.generalCategory != .format
    }
    guard let first = unicodeScalars.firstIndex(where: isVisible), let last = unicodeScalars.lastIndex(where: isVisible)
    else { return "" }
    return String(unicodeScalars[first...last])
  }
}
