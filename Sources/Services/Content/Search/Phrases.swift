// Words that must follow one another. Documents come in ascending order, so each word's postings are walked through
// once, and positions between those that are needed are skipped, or jumped over by their marks.

/// Says of one document after the other whether it holds a phrase.
struct PhraseCheck {
  /// A word's postings in names or in synopses; a document is in one of them.
  private struct Source {
    /// Which word of the phrase it is.
    var place: Int
    var postings: Postings
    var rest: Range<Int>
    var cursor: PositionCursor

    /// Appends the word's positions in the document to `found`; false if it does not stand there.
    mutating func read(_ document: UInt16, into found: inout [Int]) -> Bool {
      rest = postings.next(document, in: rest)..<rest.upperBound
      guard !rest.isEmpty, postings.documents[rest.lowerBound] == document else { return false }
      cursor.move(to: rest.lowerBound, in: postings)
      cursor.read(postings, into: &found)
      return true
    }
  }
  private var sources: [Source] = []
  private let count: Int
  private var starts: [Int] = []
  private var next: [Int] = []

  init(_ phrase: [QueryWord], in segment: SearchSegment) {
    count = phrase.count
    for (place, word) in phrase.enumerated() {
      for part in [Run.Part.names, .synopses] {
        let postings = segment.postings(part)
        guard let index = postings.words.index(of: word.text) else { continue }
        let range = postings.range(words: index..<index + 1)
        let cursor = PositionCursor(postings, at: range.lowerBound)
        sources.append(Source(place: place, postings: postings, rest: range, cursor: cursor))
      }
    }
  }

  /// Adds the positions that it reads to `work`.
  mutating func holds(_ document: UInt16, work: inout Int) -> Bool {
    starts.removeAll(keepingCapacity: true)
    var place = 0
    for index in sources.indices where sources[index].place == place {
      next.removeAll(keepingCapacity: true)
      guard sources[index].read(document, into: &next) else { continue }
      work += next.count + 1
      if place == 0 { swap(&starts, &next) } else { keepFollowed(by: place) }
      if starts.isEmpty { return false }
      place += 1
    }
    return place == count
  }

  /// Keeps the places of the first word that the word at hand follows at its distance; both ascend.
  private mutating func keepFollowed(by distance: Int) {
    var at = 0
    var kept = 0
    for index in starts.indices {
      let start = starts[index]
      while at < next.count, next[at] < start + distance { at += 1 }
      guard at < next.count else { break }
      if next[at] == start + distance {
        starts[kept] = start
        kept += 1
      }
    }
    starts.removeLast(starts.count - kept)
  }
}
