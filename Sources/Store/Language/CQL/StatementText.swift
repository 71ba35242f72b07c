// A statement as others may see it: what it does, without what it holds.

public enum StatementText {
  /// The text with `?` in place of each literal, without comments and line ends.
  /// - Parameter maxBytes: of the text; tokens that begin behind them are left out, and so is all behind what is none.
  public static func withoutLiterals(_ text: String, maxBytes: Int) -> String {
    // The longest literal that is no string, a UUID, is whole if it begins within them.
    var lexer = Lexer(Array(text.utf8.prefix(maxBytes + 36)))
    var shown: [UInt8] = []
    var end = 0
    do throws(CQLFailure) {
      while true {
        let token = try lexer.next()
        if token.kind == .end || token.start >= maxBytes { break }
        if token.start > end, !shown.isEmpty { shown.append(0x20) }
        end = token.end
        switch token.kind {
        case .identifier, .quotedIdentifier, .symbol, .end: shown += lexer.text[token.start..<token.end]
        case .string, .dollarString, .integer, .float, .duration, .uuid, .hex: shown.append(UInt8(ascii: "?"))
        }
      }
    } catch {
      // A string that is cut off, or no CQL: what is left of it may be anything.
    }
    return String(decoding: shown, as: UTF8.self)
  }
}
