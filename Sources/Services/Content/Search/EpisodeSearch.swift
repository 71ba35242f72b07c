// Finds the series of a segment in which one episode has all words of a query. Some of the words may be in the series'
// title instead.

struct EpisodeSearch {
  struct Match {
    var document: UInt16
    /// Its number in the segment's `EpisodeNames`.
    var episode: Int
  }

  /// One bit for each word of the query (`SearchLimits.maxQueryWords`).
  private typealias WordSet = UInt32

  private let segment: SearchSegment
  private let words: [Alternatives]
  private let phrases: [[[UInt8]]]
  private let admitsEpisode: SearchFilter.EpisodeCheck

  /// Nil if no episode can match.
  init?(_ query: QueryWords, filter: SearchFilter, in segment: SearchSegment) {
    guard let admitsEpisode = filter.admitsEpisode else { return nil }
    var words: [Alternatives] = []
    for word in query.words {
      let alternatives = segment.episodeAlternatives(for: word)
      if alternatives.runs.isEmpty { return nil }
      words.append(alternatives)
    }
    self.segment = segment
    self.words = words
    self.admitsEpisode = admitsEpisode
    phrases = query.phrases.map { phrase in phrase.map { query.words[$0].text } }
  }

  /// For each series the admitted episode with the shortest name, which is the closest to the query.
  func find(using matches: inout Matches, among isWanted: (Int) -> Bool) -> [Match] {
    matches.find(words, worths: words.map { _ in 1 }, in: segment)
    matches.filter(isWanted)
    let series = Array(matches.documents)
    guard !series.isEmpty else { return [] }
    var starts = [0]
    for document in series { starts.append(starts[starts.count - 1] + 1 + episodes(of: document).count) }
    let sets = wordSets(of: series, starts: starts, work: &matches.work)
    return series.indices.compactMap { best(of: series[$0], sets: sets[starts[$0]..<starts[$0 + 1]]) }
  }

  private func episodes(of document: UInt16) -> Range<Int> { segment.episodes.range(of: Int(document)) }

  /// The query's words at each position of each series. A series' positions begin at its entry in `starts`.
  private func wordSets(of series: [UInt16], starts: [Int], work: inout Int) -> [WordSet] {
    let postings = segment.episodes.postings
    var startOfDocument = [Int32](repeating: -1, count: segment.count)
    for (document, start) in zip(series, starts) { startOfDocument[Int(document)] = Int32(start) }
    var sets = [WordSet](repeating: 0, count: starts[series.count])
    var positions: [Int] = []
    for (number, word) in words.enumerated() {
      for run in word.runs {
        var cursor = PositionCursor(postings, at: run.range.lowerBound)
        for posting in run.range {
          let start = Int(startOfDocument[Int(postings.documents[posting])])
          guard start >= 0, work < SearchLimits.maxWork else { continue }
          positions.removeAll(keepingCapacity: true)
          cursor.move(to: posting, in: postings)
          cursor.read(postings, into: &positions)
          for position in positions { sets[start + position] |= 1 << number }
          work += positions.count * (phrases.isEmpty ? 1 : SearchLimits.maxShortNameBytes)
        }
      }
    }
    return sets
  }

  private func best(of document: UInt16, sets: ArraySlice<WordSet>) -> Match? {
    let all: WordSet = (1 << words.count) - 1
    let ofTitle = sets[sets.startIndex]
    var best: Match?
    var shortest = Int.max
    for (episode, own) in zip(episodes(of: document), sets.dropFirst()) where own != 0 && (own | ofTitle) == all {
      let length = segment.episodes.keys.length(episode)
      guard length < shortest, hasPhrases(episode),
        admitsEpisode(Int(segment.episodes.numbers[episode]), Int(segment.facts[Int(document)].number))
      else { continue }
      best = Match(document: document, episode: episode)
      shortest = length
    }
    return best
  }

  private func hasPhrases(_ episode: Int) -> Bool {
    guard !phrases.isEmpty else { return true }
    let name = segment.episodes.keys[episode].split(separator: UInt8(ascii: " ")).map { Array($0) }
    return phrases.allSatisfy { phrase in name.indices.contains { name[$0...].starts(with: phrase) } }
  }
}
