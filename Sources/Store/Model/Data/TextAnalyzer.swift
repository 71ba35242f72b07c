// The form in which an index with text options stores and compares text.

import Base
import ICU

public struct TextAnalyzer: Equatable, Sendable {
  public static let optionNames = ["case_sensitive", "normalize", "ascii"]

  private var lowercases = false
  private var uppercases = false
  private var normalizes = false
  private var foldsToASCII = false
  private var delimiter: [UInt8]?

  /// Nil if the index takes text as it is.
  public init?(of index: Index) {
    if index.splitsText {
      delimiter = Array((index.options["delimiter"] ?? ",").utf8)
      return
    }
    func option(_ name: String) -> String? {
      index.usedOptions.contains(name) ? index.options[name]?.lowercased() : nil
    }
    lowercases = option("case_sensitive") == "false" || option("normalize_lowercase") == "true"
    uppercases = option("normalize_uppercase") == "true"
    normalizes = option("normalize") == "true"
    foldsToASCII = option("ascii") == "true"
    guard lowercases || uppercases || normalizes || foldsToASCII else { return nil }
  }

  /// The distinct parts between delimiters, or else the whole text. Text without any part gives one empty term.
  public func terms(_ bytes: [UInt8]) -> [[UInt8]] {
    guard let delimiter else { return [self(bytes)] }
    var seen: Set<ArraySlice<UInt8>> = []
    let parts = bytes.split(separator: delimiter).filter { seen.insert($0).inserted }
    return parts.isEmpty ? [[]] : parts.map(Array.init)
  }

  public func callAsFunction(_ bytes: [UInt8]) -> [UInt8] {
    var text = String(decoding: bytes, as: UTF8.self)
    if lowercases { text = text.lowercased() }
    if uppercases { text = text.uppercased() }
    guard !bytes.allSatisfy({ $0 < 0x80 }) else { return Array(text.utf8) }
    if normalizes { text = NormalForm.nfc(text) }
    if foldsToASCII { text = Transliterator.latinToASCII(text) }
    return Array(text.utf8)
  }
}

extension Index {
  private static let sasiOptions = ["class_name", "mode", "analyzed", "analyzer_class"]

  public var splitsText: Bool { hasAnalyzer("DelimiterAnalyzer") }

  public func hasAnalyzer(_ name: String) -> Bool { options["analyzer_class"]?.hasSuffix(".\(name)") == true }

  /// The options that have an effect on this kind of index.
  public var usedOptions: [String] {
    guard kind == .sasi else { return TextAnalyzer.optionNames + ["class_name", "similarity_function"] }
    if splitsText { return Self.sasiOptions + ["delimiter"] }
    let normalizing = hasAnalyzer("NonTokenizingAnalyzer") ? ["normalize_lowercase", "normalize_uppercase"] : []
    return Self.sasiOptions + ["case_sensitive"] + normalizing
  }
}
