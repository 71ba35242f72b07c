// The form in which an index with text options stores and compares text.

import ICU

public struct TextAnalyzer: Equatable, Sendable {
  public static let optionNames = ["case_sensitive", "normalize", "ascii"]

  private let ignoresCase: Bool
  private let normalizes: Bool
  private let foldsToASCII: Bool

  /// Nil if the index takes text as it is.
  public init?(of index: Index) {
    func option(_ name: String) -> String? { index.options[name]?.lowercased() }
    ignoresCase = option("case_sensitive") == "false"
    normalizes = option("normalize") == "true"
    foldsToASCII = option("ascii") == "true"
    guard ignoresCase || normalizes || foldsToASCII else { return nil }
  }

  public func callAsFunction(_ bytes: [UInt8]) -> [UInt8] {
    var text = String(decoding: bytes, as: UTF8.self)
    if ignoresCase { text = text.lowercased() }
    guard !bytes.allSatisfy({ $0 < 0x80 }) else { return Array(text.utf8) }
    if normalizes { text = NormalForm.nfc(text) }
    if foldsToASCII { text = Transliterator.latinToASCII(text) }
    return Array(text.utf8)
  }
}
