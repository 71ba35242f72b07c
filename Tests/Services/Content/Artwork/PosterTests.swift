// Generated posters: where the title is set, and how it is broken into lines.

import Testing

@testable import Artwork

@Suite struct PosterTests {
  private static let titles = [
    "M", "Metropolis", "Dr. Strangelove or: How I Learned to Stop Worrying and Love the Bomb", "The Kid Who Came Back",
    String(repeating: "W", count: 500), String(repeating: "la ", count: 160), "劇場版 鬼滅の刃 無限列車編と千と千尋の神隠しの物語",
  ]

  private func number(_ pattern: Regex<(Substring, Substring)>, in svg: String) throws -> Double {
    let match = try #require(svg.firstMatch(of: pattern))
    return try #require(Double(match.1))
  }

  @Test(arguments: titles) func theTitleIsBelowTheDiscOnAPlainGround(title: String) throws {
    for id in 0..<20 {
      let svg = Poster(title: title, year: 1927, genres: ["Comedy"], id: "\(id)").svg
      let top = try number(/<text x="32" y="(\d+)"/, in: svg) - 0.8 * number(/font-size="(\d+)"/, in: svg)
      #expect(try number(/cy="(-?\d+)"/, in: svg) + number(/\br="(\d+)"/, in: svg) < top)
      #expect(try number(/y1="\d+" y2="(\d+)"/, in: svg) <= top && top >= 300)
    }
  }

  @Test func theTitleIsEscaped() {
    let svg = Poster(title: "Tom & <Jerry>", year: 1940, genres: ["Animated"], id: "a").svg
    #expect(svg.contains("Tom &amp;") && !svg.contains("<Jerry"))
  }

  @Test func everyPaletteHasEnoughContrast() throws {
    // Channels of at most 0x60 give these letters a contrast above 5:1.
    for genre in Array(Poster.palettes.keys) + ["other"] {
      let svg = Poster(title: "A", year: nil, genres: [genre], id: "a").svg
      let ground = try #require(
        svg.firstMatch(of: /offset="1" stop-color="#(..)(..)(..)"\/><\/linearGradient><\/defs>/))
      #expect([ground.1, ground.2, ground.3].allSatisfy { (Int($0, radix: 16) ?? 255) <= 0x60 }, "\(genre)")
    }
  }

  @Test(arguments: titles) func linesFitAndStayLarge(title: String) {
    let lettering = PosterLettering(title, width: 336, height: 235)
    #expect(lettering.size >= 30 && lettering.lines.allSatisfy { $0.width * lettering.size <= 336.01 })
    let shown = lettering.lines.map(\.text).joined().filter { $0 != " " }
    #expect(title.count > 100 ? shown.hasSuffix("…") : shown == title.filter { $0 != " " })
  }

  @Test func linesBreakBetweenWordsAndHaveNoControlCharacters() {
    func lines(_ title: String) -> [String] { PosterLettering(title, width: 336, height: 235).lines.map(\.text) }
    #expect(lines("Spider-Verse") == ["Spider-", "Verse"])
    #expect(lines("Battleship\u{1B}\nPotemkin") == ["Battleship", "Potemkin"])
    #expect(lines("千と千尋の、神隠し").allSatisfy { !$0.hasPrefix("、") })
  }
}
