// One answer: the weights of all that was seen are added up, the best scores win, and what is missing then is popular.

/// A title that a profile has watched or picked.
public struct SeenTitle: Equatable, Sendable {
  public var id: String
  /// What it says of the viewer's liking, as in `Viewings.add`.
  public var weight: Float

  public init(_ id: String, weight: Float = 1) {
    self.id = id
    self.weight = weight
  }
}

/// A title that a profile may like.
public struct Recommendation: Equatable, Sendable {
  public var id: String
  /// How much what was seen speaks for it: about 1 for what is as good as seen, 0 for what is only popular.
  public var score: Float
  /// The seen title that speaks most for it ("Because you watched"); nil for what is only popular.
  public var reason: String?
}

extension Recommender {
  /// The best titles for a profile, none of which it has seen.
  /// - Parameters:
  ///   - seen: ids that the recommender does not know say nothing. With none that it knows, popular titles come.
  ///   - admits: whether a title may be shown to this viewer now. Asked of few titles.
  public func recommendations(
    after seen: [SeenTitle], limit: Int, where admits: (String) -> Bool = { _ in true }
  ) -> [Recommendation] {
    let known = known(seen)
    if known.count == 1, let found = strongest(after: known[0], limit: limit, where: admits) { return found }
    var scores = [Float](repeating: 0, count: titles.count)
    for one in known { weights.add(one, to: &scores) }
    for one in known { scores[one.number] = -.infinity }
    var best = BestTitles(limit: limit)
    best.choose(among: scores.span) { admits(titles[$0]) }
    let reasons = weights.reasons(for: best.found.map(\.title), among: known)
    var found = zip(best.found, reasons).map { one, reason in
      Recommendation(id: titles[one.title], score: one.score, reason: reason.map { titles[$0] })
    }
    addPopular(to: &found, scores: &scores, chosen: best, limit: limit, where: admits)
    return found
  }

  /// The same for one title alone, of its own row, without a score for each of all others; nil where that has too few.
  private func strongest(after one: Weights.Seen, limit: Int, where admits: (String) -> Bool) -> [Recommendation]? {
    guard case .sparse(let rows) = weights else { return nil }
    var best = BestTitles(limit: limit)
    for index in rows[one.number] {
      let (title, score) = (Int(rows.columns[index]), one.weight * rows.values[index])
      if score > best.least, title != one.number, admits(titles[title]) { best.insert(title, score) }
    }
    guard best.found.count == limit else { return nil }
    return best.found.map { Recommendation(id: titles[$0.title], score: $0.score, reason: titles[one.number]) }
  }

  /// What was seen, by number and each title once, so that neither order nor repetition changes an answer.
  private func known(_ seen: [SeenTitle]) -> [Weights.Seen] {
    var found = seen.compactMap { one in numbers[one.id].map { Weights.Seen(number: $0, weight: one.weight) } }
    found.sort { $0.number == $1.number ? $0.weight > $1.weight : $0.number < $1.number }
    var known: [Weights.Seen] = []
    for one in found where one.number != known.last?.number { known.append(one) }
    return known
  }

  private func addPopular(
    to found: inout [Recommendation], scores: inout [Float], chosen: BestTitles, limit: Int,
    where admits: (String) -> Bool
  ) {
    guard found.count < limit else { return }
    for one in chosen.found { scores[one.title] = -.infinity }
    for title in ranking where scores[title] > -.infinity && admits(titles[title]) {
      found.append(Recommendation(id: titles[title], score: 0, reason: nil))
      if found.count == limit { return }
    }
  }

  /// Titles to show somebody of whom nothing is known, so that a few picks say much: popular ones, each of them not
  /// what the others would lead to. What is picked goes into `recommendations(after:)`.
  public func firstPicks(_ count: Int, where admits: (String) -> Bool = { _ in true }) -> [String] {
    var candidates: [Int] = []
    for title in ranking where candidates.count < Self.maxFirstPicks && admits(titles[title]) {
      candidates.append(title)
    }
    var scores = [Float](repeating: 0, count: titles.count)
    var picks: [String] = []
    while picks.count < count {
      let worths = candidates.map { popularity[$0] * (1 - min(max(scores[$0], 0), 1)) }
      guard let best = worths.indices.max(by: { worths[$0] < worths[$1] || worths[$0] == worths[$1] && $0 > $1 })
      else { break }
      let title = candidates.remove(at: best)
      weights.add(Weights.Seen(number: title, weight: 1), to: &scores)
      picks.append(titles[title])
    }
    return picks
  }
  /// First picks are among so many of the most watched titles.
  private static let maxFirstPicks = 500
}

/// The highest scores above 0, the best first; among equals the first that came.
private struct BestTitles {
  let limit: Int
  private(set) var found: [(title: Int, score: Float)] = []
  /// What a score must exceed to be among them.
  private(set) var least: Float

  init(limit: Int) {
    self.limit = limit
    least = limit > 0 ? 0 : .infinity
  }

  /// Most scores are far too low, so a stretch of them is looked at closely only when one of them is not.
  mutating func choose(among scores: Span<Float>, where admits: (Int) -> Bool) {
    let stretch = 64
    for start in stride(from: 0, to: scores.count, by: stretch) {
      let range = start..<min(start + stretch, scores.count)
      // In a constant, and without a check for overflow, so that several are compared at once.
      var high: UInt32 = 0
      let bar = least
      for title in range { high &+= unsafe scores[unchecked: title] > bar ? 1 : 0 }
      guard high > 0 else { continue }
      for title in range where scores[title] > least && admits(title) { insert(title, scores[title]) }
    }
  }

  mutating func insert(_ title: Int, _ score: Float) {
    if found.count == limit { found.removeLast() }
    var place = found.count
    while place > 0, found[place - 1].score < score { place -= 1 }
    found.insert((title, score), at: place)
    if found.count == limit { least = found[limit - 1].score }
  }
}
