// The service's name, colours and images.

import Base
import Crypto
import Web

/// What is nil keeps its default.
public struct IdentitySettings: APIObject, Sendable {
  public static var blank: Self { Self() }
  public var name: String?
  public var tagline: String?
  public var accent: Color?
  public var background: Color?

  public mutating func list(_ field: inout APIFields) {
    field("name", &name, "The service's name, up to 40 characters.") { try Self.line($0, maxCharacters: 40) }
    field("tagline", &tagline, "A sentence for the sign-in page and the storefront, up to 100 characters.") {
      try Self.line($0, maxCharacters: 100)
    }
    field(
      "accent", &accent, "The colour of buttons and links, as #rrggbb.", option: .named("--accent", value: "RRGGBB"))
    field(
      "background", &background, "The background of the dark theme and of the logo, as #rrggbb.",
      option: .named("--background", value: "RRGGBB"))
  }

  private static func line(_ value: RequestValue, maxCharacters: Int) throws -> String {
    let text = try value.text(maxBytes: 8 * maxCharacters).split(whereSeparator: \.isWhitespace).joined(separator: " ")
    guard text.count <= maxCharacters, text.contains(where: { $0.isLetter || $0.isNumber }) else {
      throw value.refused("Expected up to \(maxCharacters) characters, with at least one letter or digit.")
    }
    guard !text.unicodeScalars.contains(where: { $0.properties.generalCategory == .control }) else {
      throw value.refused("Control characters are not allowed.")
    }
    return text
  }
}

public struct Identity: Sendable {
  public let name: String
  public let isNamed: Bool
  public let tagline: String?
  public let palette: Palette
  /// A PNG for a dark background.
  public internal(set) var logo: [UInt8]?
  public internal(set) var logoPath: String?
  /// A square PNG of 512 pixels.
  public internal(set) var iconPath: String?

  public init(_ settings: IdentitySettings = .blank) {
    name = settings.name ?? "Marquee"
    isNamed = settings.name != nil
    tagline = settings.tagline
    palette = Palette(settings)
  }

  /// What the names of downloaded files start with. It is ASCII.
  public var fileName: String {
    let words = name.lowercased().split { !($0.isASCII && ($0.isLetter || $0.isNumber)) }
    let losesLetters = name.contains { $0.isLetter && !$0.isASCII }
    return words.isEmpty || losesLetters ? "account" : words.joined(separator: "-")
  }

  /// The logo or the name, for a white page that fetches nothing. Serve it with `WebResponse(brandedPage:)`.
  public var letterhead: String {
    guard let logo else {
      let color = palette.isStandard ? "#a8321f" : palette.accentOnWhite.hex
      return #"<b style="color:\#(color);letter-spacing:.18em">\#(name.uppercased().escapedForMarkup)</b>"#
    }
    return """
      <img alt="\(name.escapedForMarkup)" src="data:image/png;base64,\(Base64URL.padded(logo))" style="max-height:2rem;
      max-width:12rem;padding:.5rem .75rem;border-radius:.4rem;background:\(palette.background.hex);
      -webkit-print-color-adjust:exact;print-color-adjust:exact">
      """
  }
}

extension WebResponse {
  /// A page with its styles and images inside. It runs no script and fetches nothing.
  public init(brandedPage: String) {
    self.init(200, contentType: "text/html; charset=utf-8", bytes: Array(brandedPage.utf8))
    head.add(
      "Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'; img-src data:; frame-ancestors 'none'")
    head.add("Referrer-Policy", "no-referrer")
    head.add("Cache-Control", "no-store")
  }
}
