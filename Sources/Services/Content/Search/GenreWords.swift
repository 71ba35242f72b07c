// Genres as words of a query. The index has the editors' names, and a query brings the viewer's translations, so a
// new language needs no reindexing.

/// The names of genres, and the words for films and series, in one language.
public struct LocalWords: Sendable {
  private struct Entry {
    var word: [UInt8]
    /// The `Tokenizer.key` of the editors' name.
    var genre: [UInt8]
  }

  private var entries: [Entry] = []
  /// The editors' names, by the `Tokenizer.key` of their translations.
  private(set) var genreNames: [[UInt8]: String] = [:]
  /// In the plural, and without its last letter: "filme" and "film".
  let films: [[UInt8]]
  let series: [[UInt8]]

  /// - Parameter genres: translations by the editors' names.
  public init(genres: [String: String] = [:], films: String = "", series: String = "") {
    func forms(_ plural: [UInt8]) -> [[UInt8]] { plural.count > 4 ? [plural, plural.dropLast()] : [plural] }
    self.films = forms(Tokenizer.key(films))
    self.series = forms(Tokenizer.key(series))
    for (name, translation) in genres.sorted(by: { $0.key < $1.key }) where name != translation {
      entries += Tokenizer.words(ofShortName: translation).map { Entry(word: $0, genre: Tokenizer.key(name)) }
      genreNames[Tokenizer.key(translation)] = name
    }
  }

  /// "horror" for "horrorfilme".
  func withoutFilms(_ word: [UInt8]) -> [UInt8] {
    word.dropLast(films.first { word.suffix($0.count).elementsEqual($0) }?.count ?? 0)
  }

  func genres(namedBy word: QueryWord) -> [[UInt8]] {
    entries.filter { word.mayStartGenre ? $0.word.starts(with: word.text) : $0.word == word.text }.map(\.genre)
  }
}

extension Postings {
  /// The documents of each genre, under each of its words and under its whole key. It has no positions.
  init(genres: Labels) {
    var numbers = WordNumbers()
    let wordsByGenre = genres.names.map { name in
      (Tokenizer.words(ofShortName: name) + [Tokenizer.key(name)]).map { numbers.number(of: $0) }
    }
    var documents = [[UInt16]](repeating: [], count: numbers.words.count)
    for (document, set) in genres.sets.enumerated() {
      for genre in genres[Int(set)] {
        for word in wordsByGenre[Int(genre)] where documents[word].last != UInt16(document) {
          documents[word].append(UInt16(document))
        }
      }
    }
    var builder = PostingsBuilder()
    for word in numbers.words.sortedOrder() {
      builder.begin(numbers.words[word])
      for document in documents[word] { builder.append(document, impact: Ranking.genreImpact, coded: []) }
    }
    self = builder.finish()
  }
}
