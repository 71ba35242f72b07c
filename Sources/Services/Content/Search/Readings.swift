// A query's words with their spaces elsewhere ("tom hanks" for "tomhanks", "ghostbusters" for "ghost busters"), or as
// the beginnings of a title's words ("term salvation").

struct Readings {
  private static let maxCount = 3
  private static let maxWords = 6
  private static let splitBytes = 5...32
  private static let maxParts = 5
  private static let minShortenedBytes = 4

  let segments: [LiveSegment]

  func others(of query: QueryWords) -> [QueryWords] {
    let words = query.words
    guard !query.hasQuotes, words.count <= Self.maxWords else { return [] }
    var readings: [QueryWords] = []
    if let index = words.firstIndex(where: { Self.splitBytes.contains($0.text.count) && !isKnown($0) }),
      let parts = split(words[index].text)
    {
      var reading = QueryWords(words[..<index] + parts.map { QueryWord(text: $0) } + words[(index + 1)...])
      // A misspelt word can often be split too, but its parts then stand together nowhere.
      reading.phrases = [Array(index..<index + parts.count)]
      readings.append(reading)
    }
    for index in words.indices.dropLast() {
      let joined = QueryWord(text: words[index].text + words[index + 1].text, isPrefix: words[index + 1].isPrefix)
      if isKnown(joined) { readings.append(QueryWords(words[..<index] + [joined] + words[(index + 2)...])) }
    }
    return readings.prefix(Self.maxCount) + [shortened(words)].compactMap { $0 }
  }

  private func shortened(_ typed: [QueryWord]) -> QueryWords? {
    var words = typed
    for index in words.indices where words[index].text.count >= Self.minShortenedBytes { words[index].isPrefix = true }
    guard words.count > 1, words != typed, words.allSatisfy(isKnown) else { return nil }
    var reading = QueryWords(words)
    reading.isShortened = true
    return reading
  }

  private func isKnown(_ word: QueryWord) -> Bool {
    segments.contains { live in
      let words = live.segment.names.words
      return word.isPrefix ? !words.range(prefix: word.text).isEmpty : words.index(of: word.text) != nil
    }
  }

  /// Into the fewest words of names, and of such splits the one whose rarest word is the most common.
  private func split(_ text: [UInt8]) -> [[UInt8]]? {
    var best: [(parts: [[UInt8]], rarest: Int)?] = [([], .max)] + repeatElement(nil, count: text.count)
    for start in text.indices {
      guard let before = best[start], before.parts.count < Self.maxParts else { continue }
      for end in start + 1...text.count {
        let part = Array(text[start..<end])
        guard isKnown(QueryWord(text: part, isPrefix: true)) else { break }
        let rarest = min(before.rarest, count(of: part))
        guard rarest > 0 else { continue }
        if let known = best[end], (known.parts.count, rarest) <= (before.parts.count + 1, known.rarest) { continue }
        best[end] = (before.parts + [part], rarest)
      }
    }
    return best[text.count]?.parts
  }

  private func count(of word: [UInt8]) -> Int {
    segments.reduce(0) { sum, live in
      let names = live.segment.names
      return sum + (names.words.index(of: word).map { names.range(words: $0..<$0 + 1).count } ?? 0)
    }
  }
}
