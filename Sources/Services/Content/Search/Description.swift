// Ranks titles for a query that is no name: BM25 over the stems of its words, in which a title's word counts no more
// than a synopsis', plus the likeness in meaning where a model gives one. The weights were chosen on model-labelled
// descriptions (Cluster/Benchmarks/descriptions.tsv).

struct Description {
  /// What a word counts in a name and as a genre. In a synopsis of usual length it counts 0.63.
  private static let ofName: Float = 0.6
  private static let ofGenre: Float = 0.3
  private static let ofMeaning: Float = 1
  /// Unrelated sentences reach this cosine.
  private static let leastMeaning: Float = 0.3
  private static let ofPopularity: Float = 0.05
  /// A result has at least this share of the best one's score.
  private static let leastShare: Float = 0.5
  static let maxResults = 100

  struct Score {
    let document: UInt16
    let value: Int32
  }

  private let words: [QueryWord]
  private let meanings: [Float]

  /// - Parameter words: without stop words.
  init(_ words: [QueryWord], meanings: [Float]) {
    self.words = words
    self.meanings = meanings
  }

  /// For each segment, the documents that may be among the best.
  /// - Parameter similar: for each segment and word, the words that may have been meant.
  func scores(
    in segments: [LiveSegment], filters: [SegmentFilter], stemmers: [Stemmer],
    similar: (Int, QueryWord) -> [SimilarWord],
    work: inout Int
  ) -> [[Score]] {
    var sums = segments.map { [Float](repeating: 0, count: $0.segment.count) }
    let total = sums.reduce(0) { $0 + $1.count }
    var most: Float = 0
    for word in words {
      let forms = WordForms(word, stemmers)
      let alternatives = segments.enumerated().map { place, live in
        var found = live.segment.alternatives(for: word, reach: .described)
        for part in [Run.Part.names, .synopses] { live.segment.add(forms, in: part, to: &found, work: &work) }
        let isUnknown = found.runs.isEmpty
        return isUnknown ? live.segment.alternatives(for: word, reach: .similar, similar: similar(place, word)) : found
      }
      let count = alternatives.reduce(0) { $0 + $1.count }
      guard count > 0, work < SearchLimits.maxWork else { continue }
      work += count
      let worth = Float(Ranking.worth(count, of: total))
      most += worth
      for place in segments.indices {
        Self.add(alternatives[place], worth, of: segments[place].segment, to: &sums[place])
      }
    }
    for place in segments.indices { finish(&sums[place], of: segments[place], scale: 1 / max(1, most)) }
    return Self.best(of: sums, filters: filters)
  }

  /// A document counts its best form of the word.
  private static func add(_ word: Alternatives, _ worth: Float, of segment: SearchSegment, to sums: inout [Float]) {
    var best = [Float](repeating: 0, count: word.runs.isEmpty ? 0 : segment.count)
    let ofSynopsis = Ranking.describingImpacts
    for run in word.runs {
      let postings = segment.postings(run.part)
      let fixed = run.part == .names ? ofName : ofGenre
      let scale = run.weight < Ranking.formWeight ? worth * Float(run.weight) / 256 : worth
      for index in run.range {
        let document = Int(postings.documents[index])
        let value = scale * (run.part == .synopses ? ofSynopsis[Int(postings.impacts[index])] : fixed)
        sums[document] += max(0, value - best[document])
        best[document] = max(best[document], value)
      }
    }
  }

  private func finish(_ sums: inout [Float], of live: LiveSegment, scale: Float) {
    let facts = live.segment.facts
    for document in sums.indices {
      let number = Int(facts[document].number)
      let meaning = number < meanings.count ? max(0, meanings[number] - Self.leastMeaning) : 0
      let sum = scale * sums[document] + Self.ofMeaning * meaning
      sums[document] = sum > 0 ? sum + Self.ofPopularity * Float(live.popularity[document]) / 255 : 0
    }
  }

  /// The best score is that of a title which the viewer may see.
  private static func best(of sums: [[Float]], filters: [SegmentFilter]) -> [[Score]] {
    var best: Float = 0
    for (sums, filter) in zip(sums, filters) {
      for (document, sum) in sums.enumerated() where sum > best && filter.admits(document) { best = sum }
    }
    guard best > 0 else { return [] }
    return sums.map { sums in
      sums.indices.filter { sums[$0] >= leastShare * best }.map {
        Score(document: UInt16($0), value: Int32(sums[$0] * 100_000))
      }
    }
  }
}
