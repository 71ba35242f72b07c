// How much a word says about a document, and a document about a query: BM25F (Robertson, Zaragoza, Taylor 2004), whose
// fields are weighted before the saturation. Lengths are held against fixed means instead of the catalogue's, so that a
// document's numbers depend on nothing but itself: segments are merged without looking at it again.

import Glibc

enum Ranking {
  /// Weight, mean length in words, and how much the length counts, 0...1.
  struct Field {
    var weight: Float
    var meanWords: Float
    var lengthShare: Float
  }
  static let title = Field(weight: 8, meanWords: 3, lengthShare: 0.6)
  static let people = Field(weight: 3, meanWords: 8, lengthShare: 0.3)
  static let synopsis = Field(weight: 1, meanWords: 50, lengthShare: 0.5)
  /// BM25's k1: how many weighted occurrences give half of what endless ones would.
  private static let saturation: Float = 4

  /// How often a word stands in each field of a document, or how many words they have.
  struct Counts {
    var title = 0
    var otherName = 0
    var people = 0
    var synopsis = 0
  }

  /// 1...255.
  static func impact(_ count: Counts, in lengths: Counts) -> UInt8 {
    let name = max(
      weighted(count.title, of: lengths.title, title), weighted(count.otherName, of: lengths.otherName, title))
    let sum =
      name + weighted(count.people, of: lengths.people, people)
      + weighted(count.synopsis, of: lengths.synopsis, synopsis)
    return UInt8(max(1, min(255, (255 * sum / (saturation + sum)).rounded())))
  }

  private static func weighted(_ count: Int, of length: Int, _ field: Field) -> Float {
    guard count > 0 else { return 0 }
    let relative = Float(length) / field.meanWords
    return field.weight * Float(count) / (1 - field.lengthShare + field.lengthShare * relative)
  }

  /// By the impact of a synopsis' word, what it counts in a description: the same BM25, with a smaller k1.
  static let describingImpacts: [Float] = (0...255).map { impact in
    let occurrences = saturation * Float(impact) / max(1, 255 - Float(impact))
    return occurrences / (0.6 + occurrences)
  }

  /// What a word is worth that stands in `count` of `total` documents, in 256ths.
  static func worth(_ count: Int, of total: Int) -> Int32 {
    let count = Float(min(count, total))
    return max(1, Int32(256 * logf(1 + (Float(total) - count + 0.5) / (count + 0.5))))
  }

  /// The impact of a genre's word: above a synopsis', and the same for all titles, so that popularity orders them.
  static let genreImpact: UInt8 = 160
  /// How many series that match by an episode precede the matches by genre or synopsis. The others follow those, since
  /// most series have a "Pilot" or an "Episode 1".
  static let leadingEpisodes = 3

  /// The shortest name first, then the most popular series.
  static func episodeScore(nameBytes: Int, popularity: UInt8) -> Int32 { Int32(popularity) - Int32(nameBytes) * 256 }

  // What else a document gets, in 255ths of the most that all words of the query can give.

  /// Its title is the query.
  static let wholeTitle: UInt8 = 255
  /// Its title is the query behind an article.
  static let titleBehindArticle: UInt8 = 240
  /// Its title is the query in another form (`LooseNames`).
  static let looseTitle: UInt8 = 160
  /// Its title begins with the query, by the share of the title that is typed.
  static let titleStart: UInt8 = 100
  /// What the words count as in a title that begins with the query. Their own score would reorder such titles by what
  /// says nothing about which is meant: whether the last word is complete, and how often the synopsis repeats it.
  static let wordsOfTitleStart: UInt8 = 160
  /// It is the most popular of all.
  static let popularity: UInt8 = 40

  // How much a word counts that is not the query's own, in 256ths.

  static let prefixWeight = 200
  static let numeralWeight = 240
  static let formWeight = 220
  static func similarWeight(edits: Int) -> Int { edits == 1 ? 180 : 120 }
}
