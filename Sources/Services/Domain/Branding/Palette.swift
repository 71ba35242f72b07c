// All colours of both themes, derived from the two that an operator chooses. The defaults are those of style.css.

import Web

public struct Palette: Sendable {
  /// WCAG 2, level AA.
  private static let textContrast = 4.5
  private static let controlContrast = 3.0
  private static let standardAccent = Color(0xFFC14D)
  private static let standardBackground = Color(0x0E0D12)
  private static let lightRaised = Color(0xE8E8EA)
  private static let errorText = Color(0xFF9A90)

  public let accent: Color
  public let background: Color
  public let text = Color(0xF6F3EE)

  init(_ settings: IdentitySettings) {
    accent = settings.accent ?? Self.standardAccent
    background = settings.background ?? Self.standardBackground
  }

  public var isStandard: Bool { accent == Self.standardAccent && background == Self.standardBackground }

  /// One of black and white always has enough contrast.
  public var onAccent: Color { accent.contrast(with: .white) >= Self.textContrast ? .white : .black }

  /// The accent, darkened until it can be read on white and on the light theme's surfaces.
  public var accentOnWhite: Color {
    accent.moved(toward: .black) { $0.contrast(with: Self.lightRaised) >= Self.textContrast }
  }

  /// CSS custom properties, without their dashes.
  public var darkTheme: [String: Color] {
    let panel = background.mixed(with: .white, 0.05)
    return [
      "ground": background, "panel": panel, "raised": raised, "line": background.mixed(with: .white, 0.17),
      "hover": background.mixed(with: .white, 0.22), "edge": background.mixed(with: .white, 0.45), "ink": text,
      "soft": readable(background.mixed(with: .white, 0.68)), "accent": readable(accent),
      "tint": panel.mixed(with: accent, 0.1),
    ].merging(common) { own, _ in own }
  }

  public var lightTheme: [String: Color] {
    [
      "ground": Color(0xF8F8F9), "panel": .white, "raised": Self.lightRaised, "line": Color(0xD8D8DC),
      "hover": Color(0xCACACF), "edge": Color(0x85858C), "ink": Color(0x1B1820), "soft": Color(0x5C5C64),
      "accent": accentOnWhite, "tint": Color.white.mixed(with: accent, 0.1),
    ].merging(common) { own, _ in own }
  }

  /// It follows style.css, and has the same selectors.
  var styleSheet: String {
    func rule(_ selector: String, _ theme: [String: Color]) -> String {
      "\(selector) { \(theme.map { "--\($0): \($1.hex)" }.sorted().joined(separator: "; ")) }"
    }
    return """
      \(rule(":root, .screen, .billboard:not(.bone)", darkTheme))
      \(rule("[data-theme=light]", lightTheme))
      @media (prefers-color-scheme: light) { \(rule(":root:not([data-theme=dark])", lightTheme)) }
      :root { --glow: \(accent.hex)24; --shade: \(background.hex)d1; --deep-shade: \(background.hex)f5 }

      """
  }

  public var contrastChecks: [ContrastCheck] {
    let darker = background.moved(toward: .black) { Self.weakestText(on: $0) >= Self.textContrast }
    let lighter = accent.moved(toward: .white) { $0.contrast(with: darker) >= Self.controlContrast }
    let darken = "Choose a darker background, such as \(darker.hex)."
    return [
      ContrastCheck("Text on the background", Self.weakestText(on: background), Self.textContrast, remedy: darken),
      ContrastCheck(
        "Buttons on the background", accent.contrast(with: background), Self.controlContrast,
        remedy: lighter == accent ? darken : "Choose a lighter accent, such as \(lighter.hex)."),
      ContrastCheck("Text on buttons", onAccent.contrast(with: accent), Self.textContrast),
      ContrastCheck("Links in the light theme", accentOnWhite.contrast(with: Self.lightRaised), Self.textContrast),
    ]
  }

  private var common: [String: Color] {
    let hover = accent.mixed(with: onAccent == .white ? .black : .white, 0.18)
    return ["gold": accent, "on-gold": onAccent, "gold-hover": hover, "logo-ground": background]
  }

  private var raised: Color { Self.raised(on: background) }
  private static func raised(on background: Color) -> Color { background.mixed(with: .white, 0.12) }
  /// The darkest fixed text, on the lightest surface.
  private static func weakestText(on background: Color) -> Double { errorText.contrast(with: raised(on: background)) }

  private func readable(_ color: Color) -> Color {
    color.moved(toward: .white) { $0.contrast(with: raised) >= Self.textContrast }
  }
}

public struct ContrastCheck: APIObject {
  public static var blank: Self { Self("", 1, 1) }
  public private(set) var subject: String
  public private(set) var ratio: Double
  public private(set) var minimum: Double
  /// Nil if it passes.
  public private(set) var remedy: String?

  fileprivate init(_ subject: String, _ ratio: Double, _ minimum: Double, remedy: String = "Choose another accent.") {
    self.subject = subject
    self.ratio = (ratio * 10).rounded(.down) / 10
    self.minimum = minimum
    self.remedy = ratio < minimum ? remedy : nil
  }

  public mutating func list(_ field: inout APIFields) {
    field("subject", &subject)
    field("ratio", &ratio, "The contrast ratio, rounded down.")
    field("minimum", &minimum, "What level AA of WCAG 2 requires.")
    field("remedy", &remedy, "Absent if the check passes.")
  }
}
