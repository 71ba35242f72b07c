// A text with placeholders in braces. It is filled in one pass, so a value is never taken for a placeholder.

public struct TextTemplate: Sendable {
  /// One more than `placeholders`.
  private var literals: [String] = []
  public private(set) var placeholders: [String] = []

  public init(_ text: String) {
    let bytes = Array(text.utf8)
    var start = 0
    var open: Int?
    for (index, byte) in bytes.enumerated() {
      if byte == UInt8(ascii: "{") {
        open = index
      } else if byte == UInt8(ascii: "}"), let first = open.take() {
        literals.append(String(decoding: bytes[start..<first], as: UTF8.self))
        placeholders.append(String(decoding: bytes[(first + 1)..<index], as: UTF8.self))
        start = index + 1
      }
    }
    literals.append(String(decoding: bytes[start...], as: UTF8.self))
  }

  /// A placeholder without a value stays as it is.
  public func filled(_ value: (String) -> String?) -> String {
    var text = literals[0]
    for (name, literal) in zip(placeholders, literals.dropFirst()) {
      text += value(name) ?? "{\(name)}"
      text += literal
    }
    return text
  }
}
