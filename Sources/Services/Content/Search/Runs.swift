// Where a word of a query leads: to which postings, and how much these count.

/// How far a search goes for each word. It goes further while results are missing, and what is found nearer comes
/// first.
enum Reach: CaseIterable {
  /// Every word stands in a name or among the people, or a whole name is loosely the query.
  case names
  /// A whole name is the query but for one letter.
  case alike
  /// The best few of `episodes`.
  case leadingEpisodes
  /// As `names`, with the words' other forms, and with their spaces elsewhere.
  case forms
  /// Every word is in the names, the genres or the synopsis.
  case anywhere
  /// Every word is in one episode's name, or in its series' title.
  case episodes
  /// Every word or one that is spelt like it.
  case similar
  /// Some of the words in any form, or their meaning.
  case described

  var allowsEdits: Bool { self == .alike || self == .similar || self == .described }
  var isOfNames: Bool { self == .names || self == .forms }
}

/// Postings that stand for a word of the query.
struct Run {
  enum Part { case names, synopses, genres, episodes }
  var part: Part
  var range: Range<Int>
  /// In 256ths: less where the word is not the query's own.
  var weight = 256
  /// Whether documents ascend; those of several words do so for each.
  var isSorted = true
  /// Whether they are those of the query's own word.
  var isOfWord = true

  /// 1...255, as impacts are.
  @inline(__always)
  func weighted(_ impact: UInt8) -> UInt8 { UInt8(truncatingIfNeeded: (Int(impact) * weight + 255) >> 8) }
}

/// All that stands for one word of the query in one segment.
struct Alternatives {
  var runs: [Run] = []
  /// How many postings the runs have.
  var count = 0
  /// Whether no document is in two of them: a word has a document in names or in synopses.
  var isDisjoint: Bool { runs.count == 1 && runs[0].isSorted || runs.allSatisfy(\.isOfWord) }

  mutating func add(_ run: Run) {
    guard !run.range.isEmpty else { return }
    runs.append(run)
    count += run.range.count
  }
}

extension SearchSegment {
  func postings(_ part: Run.Part) -> Postings {
    switch part {
    case .names: names
    case .synopses: synopses
    case .genres: genreWords
    case .episodes: episodes.postings
    }
  }

  /// `similar` are words that may have been meant by it.
  func alternatives(for word: QueryWord, reach: Reach, similar: [SimilarWord] = []) -> Alternatives {
    var found = Alternatives()
    add(word, in: .names, to: &found)
    if !reach.isOfNames { add(word, in: .synopses, to: &found) }
    if !reach.isOfNames, !word.isQuoted { addGenres(of: word, to: &found) }
    if let index = word.numeral.flatMap(names.words.index) {
      let range = names.range(words: index..<index + 1)
      found.add(Run(part: .names, range: range, weight: Ranking.numeralWeight, isOfWord: false))
    }
    for one in similar {
      let range = names.range(words: one.index..<one.index + 1)
      found.add(Run(part: .names, range: range, weight: Ranking.similarWeight(edits: one.edits), isOfWord: false))
    }
    return found
  }

  func add(_ forms: WordForms, in part: Run.Part, to found: inout Alternatives, work: inout Int) {
    let postings = postings(part)
    for index in forms.indices(in: postings.words, work: &work) {
      let range = postings.range(words: index..<index + 1)
      found.add(Run(part: part, range: range, weight: Ranking.formWeight, isOfWord: false))
    }
  }

  func episodeAlternatives(for word: QueryWord) -> Alternatives {
    var found = Alternatives()
    add(word, in: .episodes, to: &found)
    return found
  }

  private func addGenres(of word: QueryWord, to found: inout Alternatives) {
    func add(_ words: Range<Int>) {
      found.add(Run(part: .genres, range: genreWords.range(words: words), isSorted: words.count == 1, isOfWord: false))
    }
    func add(key: [UInt8]) {
      if let index = genreWords.words.index(of: key) { add(index..<index + 1) }
    }
    if word.mayStartGenre { add(genreWords.words.range(prefix: word.text)) } else { add(key: word.text) }
    for key in word.translatedGenres { add(key: key) }
  }

  private func add(_ word: QueryWord, in part: Run.Part, to found: inout Alternatives) {
    let postings = postings(part)
    let exact = postings.words.index(of: word.text)
    if let exact { found.add(Run(part: part, range: postings.range(words: exact..<exact + 1))) }
    guard word.isPrefix else { return }
    // The word itself stands before all that go on after it.
    let words = postings.words.range(prefix: word.text).dropFirst(exact == nil ? 0 : 1)
    found.add(
      Run(
        part: part, range: postings.range(words: words), weight: Ranking.prefixWeight, isSorted: words.count == 1,
        isOfWord: false))
  }
}
