// An inverted index: for each word, in order, the documents that hold it, how much it says about each, and where in
// each it stands. Words of names (titles and people) have one and words of synopses another, so that a search looks at
// the few names first. All words' postings lie behind one another, so those of all words with one prefix are one run.

struct Postings: Equatable, Sendable {
  /// Every how many postings `marks` says where positions begin.
  static let markInterval = 64

  /// Sorted.
  var words = TextTable()
  /// Where each word's postings begin, and the end of the last.
  var starts: [UInt32] = [0]
  /// Document numbers, ascending for each word.
  var documents: [UInt16] = []
  /// The word's weight in the document, 1...255 (`Ranking.impact`).
  var impacts: [UInt8] = []
  /// For each posting its positions: varints of the gap to the one before, doubled, plus 1 for the posting's last.
  var positions: [UInt8] = []
  /// Where the positions of every `markInterval`th posting begin.
  var marks: [UInt32] = []

  var byteCount: Int {
    words.byteCount + starts.count * 4 + documents.count * 3 + positions.count + marks.count * 4
  }

  /// The postings of some words that stand side by side.
  func range(words range: Range<Int>) -> Range<Int> {
    Int(starts[range.lowerBound])..<Int(starts[range.upperBound])
  }

  /// The same as `lowerBound`, quicker where the posting is among the next ones.
  func next(_ document: UInt16, in range: Range<Int>) -> Int {
    var step = 1
    var low = range.lowerBound
    while low + step < range.upperBound, documents[low + step] < document {
      low += step
      step *= 2
    }
    return lowerBound(of: document, in: low..<min(low + step + 1, range.upperBound))
  }

  /// The first posting of one word's whose document is not before `document`.
  @inline(__always)
  func lowerBound(of document: UInt16, in range: Range<Int>) -> Int {
    var low = range.lowerBound
    var high = range.upperBound
    while low < high {
      let middle = (low + high) / 2
      if documents[middle] < document { low = middle + 1 } else { high = middle }
    }
    return low
  }
}

/// Steps through positions, posting by posting.
struct PositionCursor {
  /// The posting whose positions come next.
  private(set) var posting: Int
  private(set) var offset: Int

  /// Before the positions of `posting`.
  init(_ postings: Postings, at posting: Int) {
    let mark = posting / Postings.markInterval
    self.posting = mark * Postings.markInterval
    offset = mark < postings.marks.count ? Int(postings.marks[mark]) : postings.positions.count
    skip(to: posting, in: postings)
  }

  /// Forward to the positions of `target`, by the marks where that is shorter.
  mutating func move(to target: Int, in postings: Postings) {
    if target / Postings.markInterval > posting / Postings.markInterval {
      self = PositionCursor(postings, at: target)
    } else {
      skip(to: target, in: postings)
    }
  }

  private mutating func skip(to target: Int, in postings: Postings) {
    while posting < target {
      let isLast = postings.positions[offset] & 1 == 1
      while postings.positions[offset] >= 0x80 { offset += 1 }
      offset += 1
      if isLast { posting += 1 }
    }
  }

  /// Appends the next posting's positions to `found`, ascending.
  mutating func read(_ postings: Postings, into found: inout [Int]) {
    var position = -1
    var isLast = false
    while !isLast {
      var byte = postings.positions[offset]
      var value = Int(byte & 0x7F)
      var shift = 7
      while byte >= 0x80 {
        offset += 1
        byte = postings.positions[offset]
        value |= Int(byte & 0x7F) << shift
        shift += 7
      }
      offset += 1
      isLast = value & 1 == 1
      position += value >> 1
      found.append(position)
    }
    posting += 1
  }
}

/// Makes postings out of words in their order and, for each, documents in theirs.
struct PostingsBuilder {
  private var postings = Postings()

  /// Postings that follow belong to this word.
  mutating func begin(_ word: some Collection<UInt8>) {
    postings.words.append(word)
    postings.starts.append(UInt32(postings.documents.count))
  }

  /// Positions ascend.
  mutating func append(_ document: UInt16, impact: UInt8, positions: some Collection<Int>) {
    add(document, impact: impact)
    var previous = -1
    var left = positions.count
    for position in positions {
      left -= 1
      var value = (position - previous) << 1 | (left == 0 ? 1 : 0)
      previous = position
      while value >= 0x80 {
        postings.positions.append(UInt8(truncatingIfNeeded: value) | 0x80)
        value >>= 7
      }
      postings.positions.append(UInt8(value))
    }
  }

  /// With positions as another index holds them.
  mutating func append(_ document: UInt16, impact: UInt8, coded: ArraySlice<UInt8>) {
    add(document, impact: impact)
    postings.positions.append(contentsOf: coded)
  }

  private mutating func add(_ document: UInt16, impact: UInt8) {
    if postings.documents.count % Postings.markInterval == 0 { postings.marks.append(UInt32(postings.positions.count)) }
    postings.documents.append(document)
    postings.impacts.append(impact)
    postings.starts[postings.starts.count - 1] += 1
  }

  consuming func finish() -> Postings {
    postings.words.trim()
    postings.starts = postings.starts.trimmed
    postings.documents = postings.documents.trimmed
    postings.impacts = postings.impacts.trimmed
    postings.positions = postings.positions.trimmed
    return postings
  }
}
