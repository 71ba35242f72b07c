// Documents into a segment: words get numbers, occurrences are put in order by word (a counting sort, which keeps
// documents and positions ascending), and each word's are written out in the order of words.

extension SearchSegment {
  /// The last one counts of documents with the same id. Takes about 15 us a document; beyond `maxSegmentDocuments` the
  /// rest is left out, so a larger catalogue comes in several.
  public convenience init(_ documents: [SearchDocument]) {
    // By bytes: Strings are equal that are written differently.
    var last: [[UInt8]: Int] = [:]
    for (index, document) in documents.enumerated() { last[Array(document.id.utf8)] = index }
    let chosen = last.sorted { $0.key.lexicographicallyPrecedes($1.key) }.map(\.value)
    var builder = SegmentBuilder()
    for index in chosen.prefix(SearchLimits.maxSegmentDocuments) { builder.append(documents[index]) }
    self.init(builder.finish())
  }
}

private struct SegmentBuilder {
  /// A word at a place: the document's number above the position, 16 bits each.
  typealias Place = UInt32

  var parts = SearchSegment.Parts()
  var genres = LabelsBuilder()
  var languages = LabelsBuilder()
  var episodes = EpisodeNamesBuilder()
  var numbers = WordNumbers()
  /// Every occurrence in the order of the text: its word and its place.
  var words: [UInt32] = []
  var places: [Place] = []
  /// Words in each field of each document.
  var lengths: [Ranking.Counts] = []
  /// Where each document's fields begin, after its title.
  var fieldStarts: [(otherNames: Int, people: Int, synopsis: Int)] = []

  /// Documents come in the order of their ids.
  mutating func append(_ document: SearchDocument) {
    let number = parts.ids.count
    parts.ids.append(document.id.utf8)
    var title = String.UnicodeScalarView()
    title.append(contentsOf: document.title.unicodeScalars.prefix(SearchLimits.maxTitleScalars))
    parts.titles.append(String(title).utf8)
    parts.facts.append(Facts(document))
    genres.append(document.genres)
    languages.append(document.languages)
    episodes.append(document)
    var length = Ranking.Counts()
    // A position stays free between fields and between people, so that no phrase spans them.
    var position = 0
    length.title = append(document.title, at: &position, of: number, isName: true)
    let others = position
    let names = parts.otherNames.append(document)
    for name in names { length.otherName += append(name, at: &position, of: number, isName: true) }
    length.otherName /= max(1, names.count)
    let people = position
    for person in document.people { length.people += append(person, at: &position, of: number, isName: true) }
    // "Dune 2021": the year is among the names, but makes them no longer.
    if document.year > 0 { _ = append("\(document.year)", at: &position, of: number, isName: false) }
    let synopsis = position
    length.synopsis = append(document.synopsis, at: &position, of: number, isName: false)
    for text in document.translatedSynopses {
      length.synopsis = max(length.synopsis, append(text, at: &position, of: number, isName: false))
    }
    lengths.append(length)
    fieldStarts.append((others, people, synopsis))
  }

  /// Returns how many words there are. What is a name is also found as others write it: "Spider-Man" as "spiderman",
  /// and by its `shortName`.
  private mutating func append(_ text: String, at position: inout Int, of document: Int, isName: Bool) -> Int {
    var tokens = Tokenizer(text)
    let start = position
    var before: [UInt8] = []
    var end = 0
    var wasLone = false
    while position < SearchLimits.maxDocumentWords, tokens.next() {
      add(tokens.word, at: position, of: document)
      if isName {
        if let short = tokens.shortName { add(Array(short), at: position, of: document) }
        if let rest = tokens.continuation(after: end, isLone: wasLone) {
          let joined = (before + rest).prefix(SearchLimits.maxWordBytes)
          add(Array(joined), at: position - 1, of: document)
        }
        before = tokens.word
        end = tokens.range.upperBound
        wasLone = tokens.isLone
      }
      position += 1
    }
    let count = position - start
    if position < SearchLimits.maxDocumentWords { position += 1 }
    return count
  }

  private mutating func add(_ word: [UInt8], at position: Int, of document: Int) {
    words.append(UInt32(numbers.number(of: word)))
    places.append(Place(document) << 16 | Place(position))
  }

  consuming func finish() -> SearchSegment.Parts {
    let (starts, sorted) = sortedPlaces()
    var names = PostingsBuilder()
    var synopses = PostingsBuilder()
    for word in numbers.words.sortedOrder() {
      let places = sorted[starts[word]..<starts[word + 1]]
      write(places, of: numbers.words[word], to: &names, and: &synopses)
    }
    parts.names = names.finish()
    parts.synopses = synopses.finish()
    parts.genres = genres.finish()
    parts.languages = languages.finish()
    parts.episodes = episodes.finish()
    parts.ids.trim()
    parts.titles.trim()
    return parts
  }

  /// All places, word by word, and where each word's begin.
  private func sortedPlaces() -> (starts: [Int], places: [Place]) {
    var starts = [Int](repeating: 0, count: numbers.words.count + 1)
    for word in words { starts[Int(word) + 1] += 1 }
    for index in 1..<starts.count { starts[index] += starts[index - 1] }
    var next = starts
    var sorted = [Place](repeating: 0, count: places.count)
    for (word, place) in zip(words, places) {
      sorted[next[Int(word)]] = place
      next[Int(word)] += 1
    }
    return (starts, sorted)
  }

  private func write(
    _ places: ArraySlice<Place>, of word: ArraySlice<UInt8>, to names: inout PostingsBuilder,
    and synopses: inout PostingsBuilder
  ) {
    var (isNamed, isTold) = (false, false)
    var at = places.startIndex
    while at < places.endIndex {
      let document = places[at] >> 16
      let start = at
      var count = Ranking.Counts()
      while at < places.endIndex, places[at] >> 16 == document {
        let position = Int(places[at] & 0xFFFF)
        let field = fieldStarts[Int(document)]
        if position < field.otherNames {
          count.title += 1
        } else if position < field.people {
          // A word that many translations share is no more important for that.
          count.otherName = 1
        } else if position < field.synopsis {
          count.people += 1
        } else {
          count.synopsis += 1
        }
        at += 1
      }
      let impact = Ranking.impact(count, in: lengths[Int(document)])
      let positions = places[start..<at].lazy.map { Int($0 & 0xFFFF) }
      if count.title + count.otherName + count.people > 0 {
        if !isNamed { names.begin(word) }
        isNamed = true
        names.append(UInt16(document), impact: impact, positions: positions)
      } else {
        if !isTold { synopses.begin(word) }
        isTold = true
        synopses.append(UInt16(document), impact: impact, positions: positions)
      }
    }
  }
}
