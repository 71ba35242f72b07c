// What was probably meant: for each word the ones that are spelt like it, and the whole query with the likeliest of
// them.

struct Correction {
  /// For each segment and each word of the query what may have been meant by it. Where some words stand nowhere, only
  /// these are taken for misspelt.
  private(set) var similar: [[[SimilarWord]]] = []
  /// The query with the likeliest word in the place of each that stands nowhere, as titles are sorted
  /// (`Tokenizer.key`).
  private(set) var key: [UInt8] = []
  private(set) var isChanged = false

  init(_ query: QueryWords, in segments: [LiveSegment], work: inout Int) {
    let isUnknown = query.words.map { !$0.isQuoted && !Self.isKnown($0, in: segments) }
    let isAnyUnknown = isUnknown.contains(true)
    for live in segments {
      similar.append(
        zip(query.words, isUnknown).map { word, isUnknown in
          guard !word.isQuoted, isUnknown || !isAnyUnknown else { return [] }
          return live.segment.similarWords(to: word.text, isPrefix: word.isPrefix, work: &work)
        })
    }
    for part in query.key.split(separator: UInt8(ascii: " ")) {
      let word = query.words.firstIndex { $0.text.elementsEqual(part) }
      let better = word.flatMap { isUnknown[$0] ? likeliest($0, in: segments) : nil }
      if better != nil { isChanged = true }
      if !key.isEmpty { key.append(UInt8(ascii: " ")) }
      key += better ?? Array(part)
    }
  }

  private static func isKnown(_ word: QueryWord, in segments: [LiveSegment]) -> Bool {
    var typed = word
    typed.numeral = nil
    return segments.contains { live in
      !live.segment.alternatives(for: typed, reach: .anywhere, similar: []).runs.isEmpty
    }
  }

  /// By fewest edits, then by how many titles it is found at, then by the alphabet.
  private func likeliest(_ word: Int, in segments: [LiveSegment]) -> [UInt8]? {
    var candidates: [[UInt8]: (edits: Int, count: Int)] = [:]
    for (live, similar) in zip(segments, similar) {
      let names = live.segment.names
      for one in similar[word] {
        let count = names.range(words: one.index..<one.index + 1).count
        candidates[Array(names.words[one.index]), default: (one.edits, 0)].count += count
      }
    }
    return candidates.min { a, b in
      let (first, second) = ((a.value.edits, -a.value.count), (b.value.edits, -b.value.count))
      return first == second ? a.key.lexicographicallyPrecedes(b.key) : first < second
    }?.key
  }
}
