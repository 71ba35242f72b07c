// One answer: the weights of all that was seen are added up, the best scores win, and what is missing then is popular.

import Base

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
  ///   - admits: whether a title may be shown to this viewer now. The search ends when it has refused 1,000.
  public func recommendations(
    after seen: [SeenTitle], limit: Int, where admits: (String) -> Bool = { _ in true }
  ) -> [Recommendation] {
    let known = known(seen)
    var search = Search(titles: titles)
    if known.count == 1, case .sparse(let rows) = weights {
      // One title's own row needs no score for each of all others.
      let one = known[0]
      let best = search.best(limit, where: admits) { best in
        for index in rows[one.number] where Int(rows.columns[index]) != one.number {
          best.offer(Int(rows.columns[index]), one.weight * rows.values[index])
        }
      }
      let found = best.map { Recommendation(id: titles[$0.title], score: $0.score, reason: titles[one.number]) }
      return found + popular(limit - best.count, besides: known, best, &search, where: admits)
    }
    var scores = [Float](repeating: 0, count: titles.count)
    for one in known { weights.add(one, to: &scores) }
    for one in known { scores[one.number] = -.infinity }
    let best = search.best(limit, where: admits) { $0.choose(among: scores.span) }
    let reasons = weights.reasons(for: best.map(\.title), among: known)
    let found = zip(best, reasons).map { one, reason in
      Recommendation(id: titles[one.title], score: one.score, reason: reason.map { titles[$0] })
    }
    return found + popular(limit - best.count, besides: known, best, &search, where: admits)
  }

  /// What was seen, by number and each title once, so that neither order nor repetition changes an answer.
  private func known(_ seen: [SeenTitle]) -> [Weights.Seen] {
    var found = seen.compactMap { one in numbers[one.id].map { Weights.Seen(number: $0, weight: one.weight) } }
    found.sort { $0.number == $1.number ? $0.weight > $1.weight : $0.number < $1.number }
    var known: [Weights.Seen] = []
    for one in found where one.number != known.last?.number { known.append(one) }
    return known
  }

  private func popular(
    _ count: Int, besides seen: [Weights.Seen], _ chosen: [ScoredTitle], _ search: inout Search,
    where admits: (String) -> Bool
  ) -> [Recommendation] {
    guard count > 0 else { return [] }
    let taken = Set(seen.map(\.number) + chosen.map(\.title))
    let found = search.first(count, of: ranking.lazy.filter { !taken.contains($0) }, number: \.self, where: admits)
    return found.map { Recommendation(id: titles[$0], score: 0, reason: nil) }
  }

  /// Titles to show somebody of whom nothing is known, so that a few picks say much: popular ones, each of them not
  /// what the others would lead to. What is picked goes into `recommendations(after:)`.
  public func firstPicks(_ count: Int, where admits: (String) -> Bool = { _ in true }) -> [String] {
    var search = Search(titles: titles)
    var candidates = search.first(Self.maxFirstPicks, of: ranking, number: \.self, where: admits)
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

private typealias ScoredTitle = (title: Int, score: Float)

/// Looks for admitted titles, the best first. It gives up for a viewer who may see very few, so that an answer's cost
/// does not grow with the catalogue.
private struct Search {
  let titles: [String]
  private(set) var refusalsLeft = 1000

  mutating func first<Candidate>(
    _ count: Int, of candidates: some Sequence<Candidate>, number: (Candidate) -> Int, where admits: (String) -> Bool
  ) -> [Candidate] {
    var found: [Candidate] = []
    for candidate in candidates {
      guard found.count < count, refusalsLeft > 0 else { break }
      if admits(titles[number(candidate)]) { found.append(candidate) } else { refusalsLeft -= 1 }
    }
    return found
  }

  /// - Parameter offer: offers all scores. It is called a second time if one of the best is refused.
  mutating func best(_ count: Int, where admits: (String) -> Bool, offer: (inout BestTitles) -> Void) -> [ScoredTitle] {
    var best = BestTitles(limit: count)
    offer(&best)
    let found = first(count, of: best.found, number: \.title, where: admits)
    guard found.count < count, best.found.count == count else { return found }
    best = BestTitles(limit: 2 * count + refusalsLeft)
    offer(&best)
    return found + first(count - found.count, of: best.found.dropFirst(count), number: \.title, where: admits)
  }
}

/// The highest scores above 0, the best first; among equals the first that came.
private struct BestTitles {
  let limit: Int
  private(set) var found: [ScoredTitle] = []
  /// What a score must exceed to be among them.
  private var least: Float

  init(limit: Int) {
    self.limit = limit
    least = limit > 0 ? 0 : .infinity
  }

  /// Most scores are far too low, so a stretch of them is looked at closely only when one of them is not.
  mutating func choose(among scores: Span<Float>) {
    let stretch = 64
    for start in stride(from: 0, to: scores.count, by: stretch) {
      let range = start..<min(start + stretch, scores.count)
      // In a constant, and without a check for overflow, so that several are compared at once.
      var high: UInt32 = 0
      let bar = least
      for title in range { high &+= unsafe scores[unchecked: title] > bar ? 1 : 0 }
      guard high > 0 else { continue }
      for title in range { offer(title, scores[title]) }
    }
  }

  mutating func offer(_ title: Int, _ score: Float) {
    guard score > least else { return }
    if found.count == limit { found.removeLast() }
    found.insert((title, score), at: found.partitionPoint { $0.score >= score })
    if found.count == limit { least = found[limit - 1].score }
  }
}
