// The season in the name of a folder: `Season 01`, `Saison 1 (2019)`, `3. Staffel`, `Show.S04.1080p`, `Specials`.

struct SeasonName {
  static let words = wordSet(
    """
    season series serie série séria seria saison staffel stagione temporada seizoen säsong sæson sesong seasong kausi
    sezon sezona sezóna sezonul évad řada сезон σεζόν עונה الموسم シーズン 시즌
    """)
  private static let specials = wordSet("specials special especiales speciali spéciaux")

  let number: Int
  /// What precedes the season: the name of the series, or nothing.
  let prefix: String

  init?(_ name: String) {
    let tokens = NameTokens(name)
    if tokens.count == 1, Self.specials.contains(tokens.text(0)) {
      self.init(number: 0, prefix: "")
    } else if let season = tokens.indices.lazy.compactMap({ Self(tokens, at: $0) }).first {
      self = season
    } else {
      return nil
    }
  }

  private init(number: Int, prefix: String) {
    self.number = number
    self.prefix = prefix.contains { $0.isLetter || $0.isNumber } ? prefix : ""
  }

  private init?(_ tokens: NameTokens, at: Int) {
    guard !tokens.isAttached(at), let number = Self.numberAfterWord(tokens, at) ?? Self.numberBeforeWord(tokens, at)
    else { return nil }
    self.init(number: number, prefix: tokens.prefix(before: at))
  }

  /// `Season 1`, `S01`, `第1季`. A number in parentheses is a year or a count.
  private static func numberAfterWord(_ tokens: NameTokens, _ at: Int) -> Int? {
    guard let number = tokens.number(at + 1), tokens.digits(at + 1) <= 4 else { return nil }
    if tokens.text(at) == "第" { return ["季", "期"].contains(tokens.text(at + 2)) ? number : nil }
    guard !tokens.isAttached(at + 2), !tokens.gap(at + 1).contains("(") else { return nil }
    let isLetter = tokens.text(at) == "s" && (tokens.isAttached(at + 1) || tokens.count == 2)
    return isLetter || words.contains(tokens.text(at)) ? number : nil
  }

  /// `3. Staffel`, `2nd Season`, `1ª Temporada`.
  private static func numberBeforeWord(_ tokens: NameTokens, _ at: Int) -> Int? {
    let isOrdinal = ["st", "nd", "rd", "th", "ª", "a", "e"].contains(tokens.text(at + 1)) && tokens.isAttached(at + 1)
    let word = at + (isOrdinal ? 2 : 1)
    guard tokens.digits(at) <= 2, words.contains(tokens.text(word)) else { return nil }
    // In `Babylon 5 Season 2`, the number after the word counts.
    return isOrdinal || (at == 0 && numberAfterWord(tokens, word) == nil) ? tokens.number(at) : nil
  }
}
