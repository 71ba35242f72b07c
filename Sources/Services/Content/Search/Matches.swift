// Which documents of a segment hold all words of a query, and what each is worth. Word by word, the rarest first: a
// word's postings are laid over a table with a place for each document, and who is not there is out. A common word
// is rather looked up for each of few documents.

/// The tables that a search works in, kept from one to the next.
struct Matches {
  /// How many documents hold all words so far.
  private var count = 0
  /// These documents, and room for all of a segment.
  private var places: [UInt16] = []
  /// Their sums of worth times impact; whole numbers, so that the order of words cannot change them.
  private var sums: [Int32] = []
  /// How much the word at hand says about each document; 0 between words.
  private var impacts: [UInt8] = []
  /// What the query has cost so far, in postings visited.
  var work = 0

  var isCut: Bool { work >= SearchLimits.maxWork }
  var documents: ArraySlice<UInt16> { places[..<count] }
  var scores: ArraySlice<Int32> { sums[..<count] }

  /// Finds those that hold one of the alternatives for each word. `worths` are the words' own. Documents ascend, unless
  /// `inOrder` is false: that spares a single common word the table.
  mutating func find(_ words: [Alternatives], worths: [Int32], in segment: SearchSegment, inOrder: Bool = true) {
    reserve(segment.count)
    count = 0
    if words.contains(where: \.runs.isEmpty) { return }
    for (place, word) in words.indices.sorted(by: { words[$0].count < words[$1].count }).enumerated() {
      if place == 0 {
        begin(words[word], worth: worths[word], in: segment, inOrder: inOrder || words.count > 1)
      } else {
        narrow(by: words[word], worth: worths[word], in: segment)
      }
      if count == 0 { return }
    }
  }

  /// For each document of the segment, whether it matches.
  func flags(below end: Int) -> [Bool] {
    var flags = [Bool](repeating: false, count: end)
    for document in documents { flags[Int(document)] = true }
    return flags
  }

  /// Takes documents that were found without any postings.
  mutating func take(_ documents: [UInt16], of segment: SearchSegment) {
    reserve(segment.count)
    count = 0
    add(documents)
  }

  /// Adds some behind the others, unless they are there.
  mutating func add(_ more: [UInt16]) {
    let known = more.count > 8 && count > 0 ? flags(below: places.count) : nil
    let before = count
    for document in more where !(known?[Int(document)] ?? places[..<before].contains(document)) {
      places[count] = document
      sums[count] = 0
      count += 1
    }
  }

  private mutating func reserve(_ documents: Int) {
    guard impacts.count < documents else { return }
    impacts = [UInt8](repeating: 0, count: documents)
    places = [UInt16](repeating: 0, count: documents)
    sums = [Int32](repeating: 0, count: documents)
  }

  /// Keeps those for which `isKept` says so.
  @inline(__always)
  mutating func filter(_ isKept: (Int) -> Bool) {
    count = Self.filter(count, of: &places, with: &sums, isKept)
  }

  @inline(__always)
  private static func filter(
    _ count: Int, of places: inout [UInt16], with sums: inout [Int32], _ isKept: (Int) -> Bool
  ) -> Int {
    var kept = 0
    var places = places.mutableSpan
    var sums = sums.mutableSpan
    for index in 0..<count {
      let document = places[index]
      places[kept] = document
      sums[kept] = sums[index]
      kept += isKept(Int(document)) ? 1 : 0
    }
    return kept
  }

  private mutating func begin(_ word: Alternatives, worth: Int32, in segment: SearchSegment, inOrder: Bool) {
    // Bytes may lie about what is disjoint, but not about how many documents there are.
    guard word.isDisjoint, word.count <= segment.count, !inOrder || word.runs.count == 1 else {
      for run in word.runs { lay(run, in: segment) }
      collect(worth: worth, below: segment.count)
      return
    }
    for run in word.runs {
      let range = affordable(run.range)
      Self.copy(run, range, of: segment.postings(run.part), into: &places, with: &sums, from: count, worth: worth)
      count += range.count
    }
  }

  private static func copy(
    _ run: Run, _ range: Range<Int>, of postings: Postings, into places: inout [UInt16], with sums: inout [Int32],
    from start: Int, worth: Int32
  ) {
    let (documents, impacts) = (postings.documents, postings.impacts)
    var places = places.mutableSpan
    var sums = sums.mutableSpan
    for index in range {
      places[start + index - range.lowerBound] = documents[index]
      sums[start + index - range.lowerBound] = Int32(run.weighted(impacts[index])) * worth
    }
  }

  private mutating func narrow(by word: Alternatives, worth: Int32, in segment: SearchSegment) {
    for run in word.runs {
      if run.isSorted, run.range.count > count * 8 { look(up: run, in: segment) } else { lay(run, in: segment) }
    }
    count = Self.keep(count, of: &places, with: &sums, by: impacts, worth: worth)
    clear(below: segment.count)
  }

  /// Drops documents without an impact; returns how many are left.
  private static func keep(
    _ count: Int, of places: inout [UInt16], with sums: inout [Int32], by impacts: [UInt8], worth: Int32
  ) -> Int {
    var kept = 0
    var places = places.mutableSpan
    var sums = sums.mutableSpan
    for index in 0..<count {
      let impact = impacts[Int(places[index])]
      places[kept] = places[index]
      sums[kept] = sums[index] + Int32(impact) * worth
      kept += impact > 0 ? 1 : 0
    }
    return kept
  }

  /// As much of a run as the query may still visit.
  private mutating func affordable(_ range: Range<Int>) -> Range<Int> {
    let count = min(range.count, max(0, SearchLimits.maxWork - work))
    work += range.count
    return range.lowerBound..<range.lowerBound + count
  }

  /// Notes a run's documents, each with the best impact of all runs.
  private mutating func lay(_ run: Run, in segment: SearchSegment) {
    let range = affordable(run.range)
    let postings = segment.postings(run.part)
    let (documents, given) = (postings.documents, postings.impacts)
    var table = impacts.mutableSpan
    for index in range {
      let document = Int(documents[index])
      table[document] = max(table[document], run.weighted(given[index]))
    }
  }

  /// Does the same, but only for documents that are still in.
  private mutating func look(up run: Run, in segment: SearchSegment) {
    work += count * 4
    let postings = segment.postings(run.part)
    var rest = run.range
    for document in documents {
      rest = postings.lowerBound(of: document, in: rest)..<rest.upperBound
      guard !rest.isEmpty else { return }
      if postings.documents[rest.lowerBound] == document {
        impacts[Int(document)] = max(impacts[Int(document)], run.weighted(postings.impacts[rest.lowerBound]))
      }
    }
  }

  private mutating func collect(worth: Int32, below end: Int) {
    count = Self.collect(impacts, below: end, into: &places, with: &sums, worth: worth)
    clear(below: end)
  }

  /// Takes over what was laid out, in the order of documents.
  private static func collect(
    _ impacts: [UInt8], below end: Int, into places: inout [UInt16], with sums: inout [Int32], worth: Int32
  ) -> Int {
    var count = 0
    var places = places.mutableSpan
    var sums = sums.mutableSpan
    impacts.eachNonzero(below: end) { document in
      places[count] = UInt16(document)
      sums[count] = Int32(impacts[document]) * worth
      count += 1
    }
    return count
  }

  private mutating func clear(below end: Int) {
    unsafe impacts.withUnsafeMutableBufferPointer { unsafe $0[..<end].update(repeating: 0) }
  }
}

extension [UInt8] {
  /// Visits the places of the bytes that are not 0, in order. Which they are cannot be foretold, so 64 at a time become
  /// the bits of one number, without a branch.
  @inline(__always)
  func eachNonzero(below end: Int, _ visit: (Int) -> Void) {
    precondition(end <= count, "\(end) of \(count) bytes")
    let low: UInt64 = 0x7F7F_7F7F_7F7F_7F7F
    let bytes = unsafe span.bytes
    for start in stride(from: 0, to: end & ~63, by: 64) {
      var bits: UInt64 = 0
      for place in 0..<8 {
        let eight = unsafe bytes.unsafeLoadUnaligned(fromUncheckedByteOffset: start &+ 8 &* place, as: UInt64.self)
          .littleEndian
        let highBits = ((eight & low) &+ low | eight) & ~low
        // The product has those eight bits in its highest byte.
        bits |= ((highBits &* 0x0002_0408_1020_4081) >> 56) &<< UInt64(8 &* place)
      }
      while bits != 0 {
        visit(start &+ bits.trailingZeroBitCount)
        bits &= bits &- 1
      }
    }
    for place in end & ~63..<end where self[place] != 0 { visit(place) }
  }
}
