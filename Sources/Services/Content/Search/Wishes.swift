// The words of a query that ask for a kind of title, and name none: a decade, a genre, "movies".

struct Wishes {
  private typealias Word = Vocabulary.Word

  private static let filmWords = Set(Vocabulary.words("movie movies film films flicks"))
  private static let seriesWords = Set(Vocabulary.words("series shows show tv"))
  /// They are dropped beside a wish.
  private static let fillers = Set(
    Vocabulary.words("a about all an and best by directed featuring for from good great in of starring the top with"))
  /// They are wishes by themselves.
  private static let creditWords = Set(Vocabulary.words("directed featuring starring"))
  private static let decadeWords = Vocabulary.words(
    "twenties thirties forties fifties sixties seventies eighties nineties")
  private static let decadeEndings = Vocabulary.words("s er ern")
  /// Each line has one genre's names, without their spaces.
  private static let synonyms = [
    "sciencefiction scifi", "horror scary", "comedy funny romcom", "romance romantic romcom",
    "animated animation cartoon", "historical history", "documentary doc docu", "biography biopic", "sports sport",
    "family kids children",
  ].map(Vocabulary.words)

  /// The words that are left.
  private(set) var rest: [QueryWord] = []
  private(set) var years: ClosedRange<Int>?
  private var kind: SearchDocument.Kind?
  private var genres: [[String]] = []

  /// Nil if the query has none.
  init?(_ query: QueryWords, local: LocalWords, genres known: GenreNames, stemmers: [Stemmer]) {
    var words = query.words[...]
    var hasWish = false
    while let word = words.first {
      let pair = words.count > 1 && !words.prefix(2).contains(where: \.isQuoted) ? words.prefix(2).map(\.text) : []
      if case let named = Self.genres(named: pair, local, known, stemmers), !named.isEmpty {
        genres += named
        words.removeFirst()
      } else if word.isQuoted || !take(word.text, local, known, stemmers) {
        rest.append(words.removeFirst())
        continue
      }
      hasWish = true
      words.removeFirst()
    }
    guard hasWish else { return nil }
    // Such a word alone is searched for as any other, which also finds a genre by its own name.
    let isPlain = years == nil && kind == nil && (genres.isEmpty || !known.names(query.key).isEmpty)
    if query.words.count == 1, isPlain { return nil }
    rest.removeAll { !$0.isQuoted && ($0.isLocalStopWord || Self.fillers.contains($0.text)) }
  }

  private mutating func take(_ word: Word, _ local: LocalWords, _ known: GenreNames, _ stemmers: [Stemmer]) -> Bool {
    if let first = Self.decade(word) {
      years = min(first, years?.lowerBound ?? first)...max(first + 9, years?.upperBound ?? first)
    } else if Self.filmWords.contains(word) || local.films.contains(word) {
      // "Tom Hanks movies" is no reason to hide his series.
      kind = nil
    } else if Self.seriesWords.contains(word) || local.series.contains(word) {
      kind = .series
    } else if case let named = Self.genres(named: [local.withoutFilms(word)], local, known, stemmers), !named.isEmpty {
      genres += named
    } else {
      return Self.creditWords.contains(word)
    }
    return true
  }

  /// The request's own decade and kind stand.
  func narrowing(_ filter: SearchFilter) -> SearchFilter {
    var narrowed = filter
    narrowed.years = filter.years ?? years
    narrowed.kind = filter.kind ?? kind
    narrowed.namedGenres = genres
    return narrowed
  }

  /// The first year of "80s", "1980s", "80er" or "eighties". "20s" are those of this century.
  private static func decade(_ word: Word) -> Int? {
    if let index = decadeWords.firstIndex(of: word) { return 1920 + 10 * index }
    let digits = word.prefix { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
    let ending = word[digits.endIndex...]
    guard [2, 4].contains(digits.count), decadeEndings.contains(Word(ending)),
      let number = Int(String(decoding: digits, as: UTF8.self)), number % 10 == 0
    else { return nil }
    if digits.count == 4 { return (1880...2190).contains(number) ? number : nil }
    return number + (number <= 20 ? 2000 : 1900)
  }

  /// A list of the catalogue's names for each genre that the words ask for: a romcom is two.
  private static func genres(named words: [Word], _ local: LocalWords, _ known: GenreNames, _ stemmers: [Stemmer])
    -> [[String]]
  {
    guard !words.isEmpty else { return [] }
    let joined = Word(words.joined())
    let forms = [joined] + singulars(of: joined)
    let meant = synonyms.filter { $0.contains(where: forms.contains) }.map { $0.flatMap(known.names) }
    if meant.contains(where: { !$0.isEmpty }) { return meant.filter { !$0.isEmpty } }
    var names = forms.flatMap(known.names)
    if names.isEmpty, let stemmer = stemmers.last, !local.genreNames.isEmpty {
      let key = Word(words.joined(separator: [UInt8(ascii: " ")]))
      let stem = stemmer(key[...])
      names = local.genreNames.filter { $0.key.first == key.first && stemmer($0.key[...]) == stem }.values.sorted()
    }
    return names.isEmpty ? [] : [names]
  }

  /// A stemmer would also make "animals" animated.
  private static func singulars(of word: Word) -> [Word] {
    guard word.last == UInt8(ascii: "s") else { return [] }
    return [word.dropLast()]
      + (word.suffix(3).elementsEqual("ies".utf8) ? [word.dropLast(3) + [UInt8(ascii: "y")]] : [])
  }
}

/// The genres of an index, by their letters without spaces.
struct GenreNames {
  let segments: [LiveSegment]

  func names(_ letters: [UInt8]) -> [String] { segments.flatMap { $0.segment.genresByLetters[letters] ?? [] } }
}
