// A query's text into words and phrases.

/// A word as it was typed, folded.
struct QueryWord: Equatable {
  var text: [UInt8]
  /// Whether it may go on.
  var isPrefix = false
  /// Whether it stands in quotes: then it is meant as it is spelt.
  var isQuoted = false
  /// The same number written the other way: "ii" for "2".
  var numeral: [UInt8]?
  /// Whether it is an article, a preposition or the like in the viewer's language, where that is not English.
  var isLocalStopWord = false
  /// The keys of the genres that it names in the viewer's language.
  var translatedGenres: [[UInt8]] = []

  /// A shorter prefix would match much of the catalogue.
  var mayStartGenre: Bool { isPrefix && text.count >= 4 }
}

struct QueryWords {
  /// Each once, in the order of the text.
  var words: [QueryWord] = []
  /// Numbers of words that must follow one another.
  var phrases: [[Int]] = []
  /// All the text as titles are sorted (`Tokenizer.key`).
  var key: [UInt8] = []

  /// Whether these are not the words as they were typed.
  private(set) var isOtherReading = false
  /// Whether each is taken as the beginning of a word, which only a title may match.
  var isShortened = false

  init(_ query: SearchQuery) {
    let text = query.text.utf8.prefix(SearchLimits.maxQueryBytes)
    let parts = text.split(separator: UInt8(ascii: "\""), omittingEmptySubsequences: false)
    for (index, part) in parts.enumerated() {
      add(part, isQuoted: index % 2 == 1, isOpen: index == parts.count - 1 && !query.isComplete)
    }
    let stopWords = Vocabulary.stopWords(of: query.language)
    for index in words.indices {
      words[index].translatedGenres = query.localWords.genres(namedBy: words[index])
      words[index].isLocalStopWord = stopWords.contains(words[index].text)
    }
    key = Tokenizer.key(String(decoding: text, as: UTF8.self))
  }

  /// Another reading of a query, which has no quotes.
  init(_ words: [QueryWord]) {
    self.words = words
    isOtherReading = true
    key = Array(words.map(\.text).joined(separator: [UInt8(ascii: " ")]))
  }

  var hasQuotes: Bool { words.contains(where: \.isQuoted) }

  /// With `isOpen` the text may still be typed: a word at its very end is a prefix.
  private mutating func add(_ part: Substring.UTF8View.SubSequence, isQuoted: Bool, isOpen: Bool) {
    var tokens = Tokenizer(part)
    var phrase: [Int] = []
    while words.count < SearchLimits.maxQueryWords, tokens.next() {
      if tokens.isTail { continue }
      let isLast = isOpen && !isQuoted && tokens.isAtEnd
      var word = QueryWord(text: tokens.word, isPrefix: isLast || tokens.isLone, isQuoted: isQuoted)
      if !isQuoted, !words.isEmpty { word.numeral = Vocabulary.otherNumeral(of: word.text) }
      if let known = words.firstIndex(where: { $0.text == word.text }) {
        words[known].isPrefix = words[known].isPrefix && word.isPrefix
        words[known].isQuoted = words[known].isQuoted || isQuoted
        phrase.append(known)
      } else {
        phrase.append(words.count)
        words.append(word)
      }
    }
    if isQuoted, phrase.count > 1 { phrases.append(phrase) }
  }
}
