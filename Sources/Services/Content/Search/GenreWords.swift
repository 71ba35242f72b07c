// Genres as words of a query. The index has the editors' names, and a query brings the viewer's translations, so a
// new language needs no reindexing.

/// The names of genres in one language.
public struct GenreTranslations: Sendable {
  private struct Entry {
    var word: [UInt8]
    /// The `Tokenizer.key` of the editors' name.
    var genre: [UInt8]
  }

  private var entries: [Entry] = []

  /// - Parameter names: translations by the editors' names.
  public init(_ names: [String: String] = [:]) {
    for (name, translation) in names where name != translation {
      entries += Tokenizer.words(ofShortName: translation).map { Entry(word: $0, genre: Tokenizer.key(name)) }
    }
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
