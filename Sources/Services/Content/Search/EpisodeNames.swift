// The episodes of a segment's series. Their words are kept apart from the titles', so that an episode which a viewer
// may not see cannot affect spelling corrections or the weight of a word.

struct EpisodeNames: Equatable, Sendable {
  /// Where each document's episodes begin in `ids` and `keys`, and the end of the last.
  var starts: [UInt32] = [0]
  var ids = TextTable()
  var numbers: [UInt32] = []
  /// The folded names (`Tokenizer.key`).
  var keys = TextTable()
  /// A posting's document is a series. Position 0 is the series' own title, and position n its nth episode.
  var postings = Postings()

  var byteCount: Int { (starts.count + numbers.count) * 4 + ids.byteCount + keys.byteCount + postings.byteCount }

  func range(of document: Int) -> Range<Int> { Int(starts[document])..<Int(starts[document + 1]) }

  /// Copies the episodes of another segment's document.
  mutating func append(_ document: Int, of other: EpisodeNames) {
    for episode in other.range(of: document) {
      ids.append(other.ids[episode])
      numbers.append(other.numbers[episode])
      keys.append(other.keys[episode])
    }
    starts.append(UInt32(ids.count))
  }

  mutating func finish(with postings: Postings) {
    self.postings = postings
    starts = starts.trimmed
    numbers = numbers.trimmed
    ids.trim()
    keys.trim()
  }
}

struct EpisodeNamesBuilder {
  private struct Place {
    var document: UInt16
    var position: UInt16
  }

  private var names = EpisodeNames()
  private var numbers = WordNumbers()
  /// By the number of the word.
  private var places: [[Place]] = []

  mutating func append(_ document: SearchDocument) {
    if !document.episodes.isEmpty { for name in [document.title] + document.otherNames { add(name, at: 0) } }
    for (index, episode) in document.episodes.prefix(SearchLimits.maxEpisodes).enumerated() {
      names.ids.append(episode.id.utf8)
      names.numbers.append(UInt32(episode.number))
      names.keys.append(Tokenizer.key(episode.title).prefix(SearchLimits.maxShortNameBytes))
      add(episode.title, at: index + 1)
    }
    names.starts.append(UInt32(names.ids.count))
  }

  private mutating func add(_ name: String, at position: Int) {
    let place = Place(document: UInt16(names.starts.count - 1), position: UInt16(position))
    for word in Tokenizer.words(ofShortName: name) {
      let number = numbers.number(of: word)
      if number == places.count { places.append([]) }
      places[number].append(place)
    }
  }

  consuming func finish() -> EpisodeNames {
    var builder = PostingsBuilder()
    for word in numbers.words.sortedOrder() {
      builder.begin(numbers.words[word])
      var rest = places[word][...]
      while let document = rest.first?.document {
        let own = rest.prefix { $0.document == document }
        builder.append(document, impact: 1, positions: own.map { Int($0.position) })
        rest = rest.dropFirst(own.count)
      }
    }
    names.finish(with: builder.finish())
    return names
  }
}
