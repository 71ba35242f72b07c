// An index over some documents that never changes: it can be built, merged, written and read on any thread, and is then
// handed to the `SearchIndex` on its own. Documents are numbered in the order of their ids.

public final class SearchSegment: Sendable {
  /// Sorted; a document's place is its number.
  let ids: TextTable
  let titles: TextTable
  let otherNames: OtherNames
  let facts: [Facts]
  let genres: Labels
  let languages: Labels
  /// Words that stand in one of a document's names or among its people, with all their places in that document.
  let names: Postings
  /// Words that stand in its synopsis alone.
  let synopses: Postings
  let genreWords: Postings
  /// The genres' names, by their folded letters without spaces.
  let genresByLetters: [[UInt8]: [String]]
  let episodes: EpisodeNames
  let order: TitleOrder
  let looseNames: LooseNames
  /// What the words of `names` are spelt with (`Spelling.letters`).
  let letters: [UInt32]

  init(_ parts: consuming Parts) {
    ids = parts.ids
    titles = parts.titles
    otherNames = parts.otherNames
    facts = parts.facts
    genres = parts.genres
    languages = parts.languages
    names = parts.names
    synopses = parts.synopses
    genreWords = Postings(genres: parts.genres)
    genresByLetters = Dictionary(grouping: parts.genres.names) { Tokenizer.key($0).filter { $0 != UInt8(ascii: " ") } }
    episodes = parts.episodes
    order = TitleOrder(parts.titles, parts.otherNames)
    looseNames = LooseNames(order)
    let words = parts.names.words
    letters = (0..<words.count).map { Spelling.letters(words[$0]) }
  }

  /// What stands in its bytes; the rest follows from it.
  struct Parts {
    var ids = TextTable()
    var titles = TextTable()
    var otherNames = OtherNames()
    var facts: [Facts] = []
    var genres = Labels()
    var languages = Labels()
    var names = Postings()
    var synopses = Postings()
    var episodes = EpisodeNames()
  }

  var count: Int { ids.count }

  /// What it takes in memory.
  public var byteCount: Int {
    let ofTitles =
      ids.byteCount + titles.byteCount + facts.count * MemoryLayout<Facts>.stride + genres.byteCount
      + languages.byteCount + names.byteCount + synopses.byteCount + order.byteCount + letters.count * 4
    return ofTitles + genreWords.byteCount + episodes.byteCount + otherNames.byteCount + looseNames.byteCount
  }
}
