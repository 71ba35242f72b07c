// Titles that begin with what is typed: "lord of" for "The Lord of the Rings", too.

struct TitleStarts {
  static let articles = ["", "the ", "a ", "an "].map { Array($0.utf8) }

  /// What its title adds to each document, in 255ths of what words can give; empty when no title begins so.
  private(set) var bonuses: [UInt8] = []

  /// With `isGuess` a title has to be the whole key: many more begin with a word that was not typed.
  init(_ key: [UInt8], in segment: SearchSegment, isGuess: Bool = false) {
    guard !key.isEmpty else { return }
    for article in Self.articles {
      let ranks = segment.order.keys.range(prefix: article + key)
      guard !ranks.isEmpty else { continue }
      if bonuses.isEmpty { bonuses = [UInt8](repeating: 0, count: segment.count) }
      let whole = article.isEmpty ? Ranking.wholeTitle : Ranking.titleBehindArticle
      let start = isGuess ? 0 : Ranking.titleStart
      lay(ranks, of: segment.order, typedBytes: key.count, articleBytes: article.count, whole: whole, start: start)
    }
  }

  /// Titles that are typed in full get `whole`, others the share of `start` that is typed. An article that was left
  /// out is not typed.
  private mutating func lay(
    _ ranks: Range<Int>, of order: TitleOrder, typedBytes: Int, articleBytes: Int, whole: UInt8, start: UInt8
  ) {
    let (documents, inverses) = (order.documents, Self.inverses)
    let typed = Int(start) * min(typedBytes, inverses.count - 1)
    var bonuses = bonuses.mutableSpan
    for rank in ranks {
      let length = order.keys.length(rank)
      let share = UInt8((typed * inverses[min(length, inverses.count - 1)]) >> 16)
      let bonus = length == articleBytes + typedBytes ? whole : share
      let document = Int(documents[rank])
      bonuses[document] = max(bonuses[document], bonus)
    }
  }

  /// 65,536 by each length, so that thousands of titles need no division.
  private static let inverses = [0] + (1...255).map { 65_536 / $0 }
}
