// Titles that begin with what is typed: "lord of" for "The Lord of the Rings", too.

struct TitleStarts {
  /// The first is none.
  static let articles = ["", "the ", "a ", "an "].map { Array($0.utf8) }
  private static let localArticles = [
    "de": "der die das ein eine", "es": "el la los las", "fr": "le la les un une", "it": "il lo la le gli",
    "nl": "de het een", "pt": "o os as",
  ].mapValues { articles + Vocabulary.words($0).map { $0 + [UInt8(ascii: " ")] } }

  /// With the English ones.
  static func articles(in language: String?) -> [[UInt8]] {
    language.flatMap { localArticles[String($0.prefix { $0 != "-" })] } ?? articles
  }

  /// What its title adds to each document, in 255ths of what words can give; empty when no title begins so.
  private(set) var bonuses: [UInt8] = []

  /// With `isGuess` a title has to be the whole key: many more begin with a word that was not typed.
  init(_ key: [UInt8], in segment: SearchSegment, language: String?, isGuess: Bool = false) {
    guard !key.isEmpty else { return }
    for article in Self.articles(in: language) {
      let ranks = segment.order.keys.range(prefix: article + key)
      guard !ranks.isEmpty else { continue }
      if bonuses.isEmpty { bonuses = [UInt8](repeating: 0, count: segment.count) }
      let whole = article.isEmpty ? Ranking.wholeTitle : Ranking.titleBehindArticle
      let start = isGuess ? 0 : Ranking.titleStart
      lay(ranks, of: segment.order, typedBytes: key.count, articleBytes: article.count, whole: whole, start: start)
    }
  }

  func bonus(of document: UInt16) -> UInt8 { bonuses.isEmpty ? 0 : bonuses[Int(document)] }

  /// - Parameter documents: those with a name that is loosely the query.
  mutating func add(loose documents: [UInt16], in segment: SearchSegment) {
    if bonuses.isEmpty, !documents.isEmpty { bonuses = [UInt8](repeating: 0, count: segment.count) }
    for document in documents { bonuses[Int(document)] = max(bonuses[Int(document)], Ranking.looseTitle) }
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
