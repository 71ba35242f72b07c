// Words that were meant. Each word of a name has the set of its letters in 32 bits; an edit changes at most two of
// them, so most of the vocabulary is passed over by a few instructions a word, and no table of misspellings is kept.

enum Spelling {
  /// Edits that a word of `count` bytes may have: one from 4 on, two from 8 on. One of 3 may lack a letter of a word of
  /// 4. Letters beyond ASCII have two bytes, and an edit of one changes one or both.
  static func maxEdits(_ count: Int) -> Int { count < 3 ? 0 : count < 8 ? 1 : 2 }
  static let leastCorrected = 4

  /// As "trommel" is of "Blechtrommel".
  static func isLastPart(_ part: [UInt8], of word: ArraySlice<UInt8>) -> Bool {
    part.count >= 5 && word.count >= part.count + 3 && word.suffix(part.count).elementsEqual(part)
  }

  /// The letters of a word as a set; digits share bits with some of them.
  static func letters(_ word: some Sequence<UInt8>) -> UInt32 {
    word.reduce(0) { $0 | 1 << UInt32($1 & 31) }
  }

  /// The places of the sets of letters of which at most `count` of `mask` differ from `mine`.
  static func near(_ mine: UInt32, mask: UInt32, atMost count: Int, among all: [UInt32]) -> [Int] {
    var places: [Int] = []
    flags(mine, mask: mask, atMost: count, among: all).eachNonzero(below: all.count) { places.append($0) }
    return places
  }

  /// For each set of letters 1 where at most `count` of `mask` differ from `mine`, else 0. Nothing in it branches, so
  /// the compiler takes several sets at once.
  private static func flags(_ mine: UInt32, mask: UInt32, atMost count: Int, among all: [UInt32]) -> [UInt8] {
    unsafe [UInt8](unsafeUninitializedCapacity: all.count) { flags, initialized in
      initialized = all.count
      unsafe all.withUnsafeBufferPointer { all in
        switch count {
        case 1: for index in 0..<all.count { unsafe flags[index] = isNear((all[index] ^ mine) & mask, 1) }
        case 2: for index in 0..<all.count { unsafe flags[index] = isNear((all[index] ^ mine) & mask, 2) }
        default: for index in 0..<all.count { unsafe flags[index] = isNear((all[index] ^ mine) & mask, 4) }
        }
      }
    }
  }

  @inline(__always)
  private static func isNear(_ different: UInt32, _ count: Int) -> UInt8 {
    var rest = different
    for _ in 0..<count { rest &= rest &- 1 }
    return rest == 0 ? 1 : 0
  }
}

/// A word of the index that may have been meant.
struct SimilarWord {
  var index: Int
  /// 1 or 2.
  var edits: Int
}

extension SearchSegment {
  /// Words of names that `word` may be a misspelling of, or the beginning of such a word. Each word looked at is work.
  func similarWords(to word: [UInt8], isPrefix: Bool, work: inout Int) -> [SimilarWord] {
    let edits = Spelling.maxEdits(word.count)
    guard edits > 0 else { return [] }
    var found: [SimilarWord] = []
    let distance = EditDistance(word, isPrefix: isPrefix)
    let mine = Spelling.letters(word)
    // What a prefix does not have may stand behind it.
    let near = Spelling.near(
      mine, mask: isPrefix ? mine : ~0, atMost: isPrefix ? edits : 2 * edits, among: letters)
    work += letters.count / 4
    for index in near {
      let range = names.words.range(index)
      if isPrefix, Spelling.isLastPart(word, of: names.words[index]) {
        found.append(SimilarWord(index: index, edits: 2))
        continue
      }
      guard range.count >= max(Spelling.leastCorrected, word.count - edits),
        isPrefix || range.count <= word.count + edits
      else { continue }
      let measured = distance.measure(names.words.bytes, range, max: edits)
      if measured > 0, measured <= edits { found.append(SimilarWord(index: index, edits: measured)) }
    }
    return found
  }
}

extension TitleOrder {
  /// Shorter titles are alike by chance, and `EditDistance` takes no longer ones.
  private static let comparedBytes = 6...64

  /// Documents with a whole name that is `key` but for one letter, ascending.
  func documents(alike key: [UInt8], work: inout Int) -> [UInt16] {
    guard Self.comparedBytes.contains(key.count) else { return [] }
    let distance = EditDistance(key, isPrefix: false)
    let near = Spelling.near(Spelling.letters(key), mask: ~0, atMost: 2, among: letters)
    work += letters.count / 4
    let ranks = near.filter { rank in
      guard abs(keys.length(rank) - key.count) <= 1 else { return false }
      return distance.measure(keys.bytes, keys.range(rank), max: 1) == 1
    }
    return Set(ranks.map { documents[$0] }).sorted()
  }
}

/// How many letters must be put in, left out, exchanged or swapped with their neighbour, each edited once, to make one
/// word of another. A column of the usual table is kept as bits of a few numbers (Hyyrö 2003, "A bit-vector algorithm
/// for computing Levenshtein and Damerau edit distances"), so a letter costs some twenty instructions.
struct EditDistance {
  /// For each byte where it stands in the word.
  private var places = [UInt64](repeating: 0, count: 256)
  private let count: Int
  private let isPrefix: Bool

  /// Words have at most 64 bytes. With `isPrefix` the other word may go on after it.
  init(_ word: [UInt8], isPrefix: Bool) {
    precondition(word.count <= 64, "a word of \(word.count) bytes")
    for (index, byte) in word.enumerated() { places[Int(byte)] |= 1 << UInt64(index) }
    count = word.count
    self.isPrefix = isPrefix
  }

  /// The distance to the text at `range` of `bytes`, or more than `max` where it is larger.
  func measure(_ bytes: [UInt8], _ range: Range<Int>, max: Int) -> Int {
    guard count > 0 else { return isPrefix ? 0 : range.count }
    let last: UInt64 = 1 << UInt64(count - 1)
    // Where a cell is one more or one less than the one above it, and where it equals its neighbour across.
    var (more, less, same) = (~0 as UInt64, 0 as UInt64, 0 as UInt64)
    var before: UInt64 = 0
    var distance = count
    var best = count
    // A longer beginning is too far from the word by its length alone.
    let range = isPrefix ? range.prefix(count + max) : range
    for index in range {
      let here = places[Int(bytes[index])]
      let swapped = ((~same & here) << 1) & before
      same = (((here & more) &+ more) ^ more) | here | less | swapped
      var across = less | ~(same | more)
      var back = same & more
      distance &+= (across & last != 0 ? 1 : 0) &- (back & last != 0 ? 1 : 0)
      best = min(best, distance)
      // Each letter that is left takes one off at most.
      if distance - (range.upperBound - index - 1) > max, !isPrefix || best > max { return max + 1 }
      across = across << 1 | 1
      back <<= 1
      more = back | ~(same | across)
      less = across & same
      before = here
    }
    return isPrefix ? best : distance
  }
}
