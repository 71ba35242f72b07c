// The other forms of a query's word that an index has: those with the same stem, and its other spellings. Stems are
// compared while searching, among the words that begin alike, so the index needs no language.

struct WordForms {
  /// Shorter stems begin too many words.
  private static let minStemBytes = 3
  private static let maxEndingBytes = 7
  private static let maxCompared = 400
  /// What stemming a word costs, in postings.
  private static let workOfStem = 50

  private struct Stem {
    let bytes: [UInt8]
    /// What its words begin with: "happ" for "happi".
    let start: [UInt8]
    let stemmer: Stemmer
  }

  private let word: QueryWord
  private let spellings: [[UInt8]]
  private var stems: [Stem] = []

  init(_ word: QueryWord, _ stemmers: [Stemmer]) {
    self.word = word
    spellings = word.isQuoted ? [] : Vocabulary.otherSpellings(of: word.text)
    guard !word.isQuoted, !Vocabulary.stopWords.contains(word.text) else { return }
    for stemmer in stemmers {
      let stem = stemmer(word.text[...])
      let endsInVowel = stem.count > Self.minStemBytes && "ei".utf8.contains(stem[stem.count - 1])
      guard stem.count >= Self.minStemBytes else { continue }
      stems.append(Stem(bytes: stem, start: endsInVowel ? stem.dropLast() : stem, stemmer: stemmer))
    }
  }

  /// Their numbers, without those that the word itself matches.
  func indices(in words: TextTable, work: inout Int) -> [Int] {
    var found = spellings.compactMap(words.index)
    for stem in stems {
      let candidates = words.range(prefix: stem.start).lazy.filter { index in
        let other = words[index]
        return other.count <= stem.bytes.count + Self.maxEndingBytes
          && !(word.isPrefix ? other.starts(with: word.text) : other.elementsEqual(word.text))
      }
      for index in candidates.prefix(Self.maxCompared) where work < SearchLimits.maxWork {
        work += Self.workOfStem
        if stem.stemmer(words[index]) == stem.bytes, !found.contains(index) { found.append(index) }
      }
    }
    return found
  }
}
