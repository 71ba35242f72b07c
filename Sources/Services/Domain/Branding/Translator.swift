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

  /// The usual genres' translations, by their English names. Editors may use any others.
  public var genres: [String: String] {
    let t = self
    return [
      "Adventure": t("Adventure"), "Animated": t("Animated"), "Biography": t("Biography"), "Comedy": t("Comedy"),
      "Crime": t("Crime"), "Documentary": t("Documentary"), "Family": t("Family"), "Historical": t("Historical"),
      "Romance": t("Romance"), "Science Fiction": t("Science Fiction"), "War": t("War"),
    ]
  }

  public func genre(_ name: String) -> String { genres[name] ?? name }

  /// Fills in `{service}`, `{0}`, `{1}` and so on. The result is plain text.
  public func callAsFunction(_ english: String, _ values: String...) -> String {
    TextTemplate(texts[english] ?? english).filled { name in
      if name == "service" { return service }
      return Int(name).flatMap { values.indices.contains($0) ? values[$0] : nil }
    }
  }
}
