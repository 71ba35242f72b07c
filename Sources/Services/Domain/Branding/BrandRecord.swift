// What an operator has set, as it is stored.

import Web

public struct BrandRecord: APIObject {
  public static var blank: Self { Self() }
  public var identity = IdentitySettings()
  /// The stored file of each image, by `BrandImage`.
  public var images: [String: String] = [:]
  /// The stored file of each uploaded language, by its tag: a JSON object from English texts to translations.
  public var languages: [String: String] = [:]
  /// By `LegalPage`, the oldest first. The first is version 1.
  public var legal: [String: [LegalVersion]] = [:]

  public mutating func list(_ field: inout APIFields) {
    field("identity", &identity)
    field("images", &images)
    field("languages", &languages)
    field("legal", &legal)
  }

  public func versions(of page: LegalPage) -> [LegalVersion] { legal[page.rawValue] ?? [] }

  /// The files that are deleted when they are replaced.
  var replaceableFiles: Set<String> { Set(images.values).union(languages.values) }
}

public enum BrandImage: String, CaseIterable, Sendable {
  case logo = "logo.png"
  case smallIcon = "icon-192.png"
  case largeIcon = "icon-512.png"
}

public enum LegalPage: String, CaseIterable, Sendable, APIValue {
  case terms, privacy, contact

  public var path: String { "/legal/\(rawValue)" }

  public func title(_ t: Translator) -> String {
    switch self {
    case .terms: t("Terms of Service")
    case .privacy: t("Privacy Policy")
    case .contact: t("Contact")
    }
  }
}

public struct LegalVersion: APIObject {
  public static var blank: Self { Self(id: "", publishedMilliseconds: 0) }
  public private(set) var id: String
  public private(set) var publishedMilliseconds: Int64

  public init(id: String, publishedMilliseconds: Int64) {
    self.id = id
    self.publishedMilliseconds = publishedMilliseconds
  }

  public mutating func list(_ field: inout APIFields) {
    field("id", &id)
    field("published_at_ms", &publishedMilliseconds)
  }

  public var markdownFile: String { id + ".md" }
  /// Rendered once, so that a version keeps reading as it did when it was accepted.
  public var htmlFile: String { id + ".html" }
}
