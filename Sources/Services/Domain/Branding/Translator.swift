// Looks texts up by their English, as `t` in Site/frame/texts.js does.

/// Name it `t`, and call it with one string literal: a test finds the texts that way.
public struct Translator: Sendable {
  private static let rightToLeft: Set<Substring> = ["ar", "ckb", "dv", "fa", "he", "ps", "sd", "ug", "ur", "yi"]

  /// A BCP 47 tag.
  public let language: String
  let texts: [String: String]
  private let service: String

  public init(language: String = "en", texts: [String: String] = [:], service: String) {
    self.language = language
    self.texts = texts
    self.service = service
  }

  public var isRightToLeft: Bool {
    let parts = language.split(separator: "-")
    return parts.contains("Arab") || (Self.rightToLeft.contains(parts.first ?? "") && !parts.contains("Latn"))
  }

  /// For the `html` element.
  public var htmlAttributes: String { "lang=\"\(language)\"" + (isRightToLeft ? " dir=\"rtl\"" : "") }

  /// Under which text a genre's translation is stored. "History" is also a page of the app.
  public static func key(ofGenre name: String) -> String {
    BuiltInTexts.german[name] == nil ? name : name + " (genre)"
  }

  public func genre(_ name: String) -> String { texts.isEmpty ? name : texts[name + " (genre)"] ?? texts[name] ?? name }

  /// A text of the operator's, such as the tagline. It has no placeholders.
  public func own(_ text: String) -> String { texts[text] ?? text }

  /// Fills in `{service}`, `{0}`, `{1}` and so on. The result is plain text.
  public func callAsFunction(_ english: String, _ values: String...) -> String {
    TextTemplate(texts[english] ?? english).filled { name in
      if name == "service" { return service }
      return Int(name).flatMap { values.indices.contains($0) ? values[$0] : nil }
    }
  }
}
