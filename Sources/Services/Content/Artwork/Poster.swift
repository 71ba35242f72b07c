// A poster for titles that have none: its name in large letters below shapes that are its own, in its genre's colours.
// An SVG, so it is sharp on any screen and weighs a kilobyte. Browsers keep it for good: a change to the drawing
// needs a new `Title.posterDesign`.

import Base
import HTTP

struct Poster {
  private static let width = 400.0
  private static let height = 600.0
  private static let margin = 32.0
  /// The title is set between these heights, on a plain dark ground. Crops of the upper half show no letters.
  private static let titleTop = 305.0
  private static let titleBottom = 540.0
  /// The shapes fade out over so much height, and are gone where the title begins.
  private static let fadeHeight = 110.0

  /// Background above and below, shapes, letters.
  struct Palette {
    var top: String
    var bottom: String
    var shape: String
    var text = "#fff8ec"
  }

  static let palettes: [String: Palette] = [
    "action": Palette(top: "#7a1f1f", bottom: "#1c0b12", shape: "#f2803a"),
    "adventure": Palette(top: "#1f6b5c", bottom: "#0b2226", shape: "#f0b94a"),
    "animated": Palette(top: "#5b3fb0", bottom: "#1d1440", shape: "#ffcf56"),
    "comedy": Palette(top: "#d9822b", bottom: "#5a2a12", shape: "#ffe08a"),
    "crime": Palette(top: "#2c3440", bottom: "#0c0f14", shape: "#c93b3b"),
    "documentary": Palette(top: "#3b5b6b", bottom: "#12202a", shape: "#d8c59a"),
    "drama": Palette(top: "#3f2a56", bottom: "#130d20", shape: "#c98bb9"),
    "family": Palette(top: "#2e7fa8", bottom: "#0f2f47", shape: "#ffd166"),
    "fantasy": Palette(top: "#3a2f7d", bottom: "#0f0c2b", shape: "#7fd8be"),
    "horror": Palette(top: "#2a0d12", bottom: "#060305", shape: "#a3162a"),
    "musical": Palette(top: "#a02c6d", bottom: "#2d0c2b", shape: "#ffd37a"),
    "mystery": Palette(top: "#1f3350", bottom: "#080f1c", shape: "#8fb7d9"),
    "romance": Palette(top: "#a8324a", bottom: "#33101f", shape: "#f7b7a3"),
    "science fiction": Palette(top: "#0f4c6b", bottom: "#060f24", shape: "#5ee0e6"),
    "thriller": Palette(top: "#2b3a33", bottom: "#0a100d", shape: "#d6c24a"),
    "war": Palette(top: "#4d4a2c", bottom: "#16150c", shape: "#c7a15a"),
    "western": Palette(top: "#a35a2a", bottom: "#3a170c", shape: "#f3c877"),
  ]
  private static let plain = Palette(top: "#2f4a5e", bottom: "#0f1a24", shape: "#e0a458")

  var title: String
  var year: Int64?
  var genres: [String]
  /// What the shapes are drawn by.
  var id: String

  var svg: String {
    let palette = genres.lazy.compactMap { Self.palettes[$0.lowercased()] }.first ?? Self.plain
    let lineWidth = Self.width - 2 * Self.margin
    let lettering = PosterLettering(title, width: lineWidth, height: Self.titleBottom - Self.titleTop)
    let size = lettering.size
    let spacing = size * PosterLettering.lineSpacing
    let top = Self.titleBottom - spacing * Double(lettering.lines.count)
    let letters = lettering.lines.enumerated().map { row, line in
      let fit =
        line.width * size > lineWidth ? " textLength=\"\(Int(lineWidth))\" lengthAdjust=\"spacingAndGlyphs\"" : ""
      let y = Int(top + spacing * Double(row) + 0.9 * size)
      return "<text x=\"\(Int(Self.margin))\" y=\"\(y)\"\(fit)>\(line.text.escapedForMarkup)</text>"
    }
    let label = PosterLettering.shortened(title, to: 200).text
    let allFacts = [year.map { "\($0)" }, genres.first?.uppercased()].compactMap(\.self).joined(separator: " ")
    let facts = PosterLettering.shortened(allFacts, to: lineWidth / 18).text
    return """
      <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 400 600" role="img" aria-label="\(label.escapedForMarkup)">
      <defs><linearGradient id="g" x2="0" y2="1"><stop stop-color="\(palette.top)"/>\
      <stop offset="1" stop-color="\(palette.bottom)"/></linearGradient>\
      <linearGradient id="s" gradientUnits="userSpaceOnUse" x2="0" y1="\(Int(top - Self.fadeHeight))" y2="\(Int(top))">\
      <stop stop-color="\(palette.bottom)" stop-opacity="0"/>\
      <stop offset="1" stop-color="\(palette.bottom)"/></linearGradient></defs>
      <rect width="400" height="600" fill="url(#g)"/>
      <g fill="\(palette.shape)">\(shapes(above: Int(top)))</g>
      <rect width="400" height="600" fill="url(#s)"/>
      <g fill="\(palette.text)" font-family="Georgia,'Times New Roman',serif" font-weight="700" \
      font-size="\(Int(size))">\(letters.joined())</g>
      <text x="\(Int(Self.margin))" y="\(Int(Self.height - Self.margin))" fill="\(palette.text)" opacity=".7" \
      font-family="Helvetica,Arial,sans-serif" font-size="17" letter-spacing="2.4">\(facts.escapedForMarkup)</text>
      </svg>
      """
  }

  /// A low sun and a few bands, where the id has them. The sun is wholly above the title.
  private func shapes(above top: Int) -> String {
    var state = id.utf8.reduce(5381) { $0 &* 33 &+ UInt64($1) }
    func draw(_ range: Range<Int>) -> Int {
      state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      return range.lowerBound + Int(state >> 33) % range.count
    }
    let x = draw(90..<310)
    let wantedY = draw(130..<250)
    let radius = draw(70..<130)
    var text = "<circle cx=\"\(x)\" cy=\"\(min(wantedY, top - 30 - radius))\" r=\"\(radius)\" opacity=\".9\"/>"
    for _ in 0..<draw(2..<5) {
      let (y, rise, thickness) = (draw(180..<400), draw(-120..<120), draw(8..<70))
      text +=
        "<path d=\"M0 \(y)Q200 \(y - rise) 400 \(y + rise / 2)v\(thickness)Q200 \(y - rise + thickness) 0"
        + " \(y + thickness)z\" opacity=\".\(draw(12..<40))\"/>"
    }
    return text
  }
}
