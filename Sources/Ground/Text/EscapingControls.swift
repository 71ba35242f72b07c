// Makes text safe to show in a terminal.

extension String {
  /// The text with control characters and changes of direction written as in JSON, so JSON keeps its meaning. Tabs and
  /// line ends (LF and CR LF) remain.
  public var escapingControls: String { escapingControls(keepsLayout: true) }

  /// The same for a cell of a table, where tabs and line ends are escaped too.
  public var escapingControlsAndLayout: String { escapingControls(keepsLayout: false) }

  private func escapingControls(keepsLayout: Bool) -> String {
    if utf8.allSatisfy({ (0x20..<0x7F).contains($0) || ($0 == 0x0A && keepsLayout) }) { return self }
    var text = ""
    var rest = unicodeScalars[...]
    while let scalar = rest.popFirst() {
      let isLayout = scalar == "\n" || scalar == "\t" || (scalar == "\r" && rest.first == "\n")
      if scalar.controlsTerminal, !(isLayout && keepsLayout) {
        text += "\\u" + String(0x10000 + scalar.value, radix: 16).dropFirst()
      } else {
        text.unicodeScalars.append(scalar)
      }
    }
    return text
  }
}

extension Unicode.Scalar {
  /// C0 and C1 controls, the line and paragraph separators, and Unicode's bidirectional controls.
  fileprivate var controlsTerminal: Bool {
    switch value {
    case ..<0x20, 0x7F...0x9F, 0x2028, 0x2029: true
    default: !isASCII && properties.isBidiControl
    }
  }
}
