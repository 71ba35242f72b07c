// Ranks the titles of every row for one profile, without waiting for anything.

import Recommend
import Titles

struct RowMaker {
  private static let maxTopPicks = 48
  /// The genres' rows draw on so many of the profile's best titles.
  private static let maxRanked = 120
  /// The search for them ends here, for a viewer who may see very few.
  private static let maxExamined = 1200
  /// So many of a row's first titles are ranked.
  private static let rankedOfRow = 36
  private static let maxBecauseRows = 3
  private static let candidateGenres = 6
  /// What was left after a few minutes says little.
  private static let leastLiking: Float = 0.25
  /// The score of a shared row's first title, if nothing else speaks for it. The thirteenth has half of it.
  private static let sharedScore: Float = 0.0005

  let choices: Choices
  let viewer: Viewer
  let shelf: Shelf
  let common: CommonRows
  let scorer: Scorer
  private let admits: (Int) -> Bool

  init(
    _ choices: Choices, for viewer: Viewer, _ shelf: Shelf, _ common: CommonRows, _ scorer: Scorer
  ) {
    self.choices = choices
    self.viewer = viewer
    self.shelf = shelf
    self.common = common
    self.scorer = scorer
    admits = shelf.filter(for: viewer)
  }

  /// Without Continue Watching and My List.
  func make(by ranker: Ranker = .standard, interleaving: Interleaving? = nil) -> PersonalRows {
    var made = PersonalRows(
      commonVersion: common.version, seen: choices.seen, disliked: choices.disliked,
      passedOver: Set(choices.discounts.keys))
    let drafted = interleaving.map {
      $0.draft(self.ranked(by: $0.first), self.ranked(by: $0.second), count: Self.maxTopPicks)
    }
    // The scorer keeps these scores for all that follows.
    let ranked = self.ranked(by: ranker)
    let topPicks = drafted?.picks ?? Array(ranked.prefix(Self.maxTopPicks))
    made.sides = drafted?.sides ?? [:]
    made.rows = [
      Row(.forYou, filled(topPicks, like: choices.history.map(\.slot), where: isNext)),
      Row(.fromYourList, picks(like: choices.listed, besides: choices.allListed)),
    ]
    made.rows += becauseRows()
    let genres = favouredGenres()
    guard !genres.isEmpty || !choices.history.isEmpty || !choices.discounts.isEmpty else { return made }

    var shared = common.rows.filter { $0.kind != .top10 }.map(rankedShared)
    shared += (genres + common.genres.prefix(Page.minGenres).filter { !genres.contains($0) }).map { genre in
      let isOfGenre = scorer.model.filter(genre: genre)
      return headed(common.row(of: genre), by: ranked.filter { isOfGenre(Int($0)) })
    }
    if choices.history.isEmpty {
      made.genres = Array(genres.prefix(RowOrder.maxGenres))
    } else {
      made.order = RowOrder(made.rows + shared) { scorer[Int($0)] }.ids
      made.genres = shared.filter { $0.kind == .genre && made.order.contains($0.id) }.map(\.name)
    }
    for row in shared where row.kind != .genre || made.order.isEmpty || made.order.contains(row.id) {
      made.heads[row.id] = row.picks
    }
    return made
  }

  /// For a title's own page. It shows sequels, and what the profile has watched.
  func moreLike(_ number: Int, count: Int) -> [Int32] {
    func isOffered(_ other: Int) -> Bool {
      other != number && !choices.disliked.contains(Int32(other)) && isPlayable(other)
    }
    let found = scorer.titles(like: [number], limit: count, where: isOffered).map { Int32($0.slot) }
    return Array(filled(found, like: [number], where: isOffered).prefix(count))
  }

  // MARK: Titles

  private func isPlayable(_ number: Int) -> Bool { admits(number) && shelf.isAvailable(number, to: viewer) }
  private func isNew(_ number: Int) -> Bool { !choices.seen.contains(Int32(number)) && isPlayable(number) }
  private func isNext(_ number: Int) -> Bool { isNew(number) && firstUnwatched(before: number) == nil }

  /// The earliest film that the profile can play between this one and the last that it has seen of their franchise.
  private func firstUnwatched(before number: Int) -> Int? {
    var first: Int?
    var film = number
    while let earlier = scorer.model.predecessor(of: film), !choices.seen.contains(Int32(earlier)) {
      if isPlayable(earlier) { first = earlier }
      film = earlier
    }
    return first
  }

  /// A sequel gives its place to the first unwatched film, unless that was passed over.
  func ranked(by ranker: Ranker) -> [Int32] {
    scorer.score(choices.history, by: ranker)
    for (number, discount) in choices.discounts { scorer.scale(Int(number), by: discount) }
    var picks: [Int32] = []
    for number in scorer.best().prefix(Self.maxExamined) where isNew(number) {
      let offered = Int32(firstUnwatched(before: number) ?? number)
      guard offered == number || choices.discounts[offered] == nil, !picks.contains(offered) else { continue }
      picks.append(offered)
      if picks.count == Self.maxRanked { break }
    }
    return picks
  }

  /// The most alike, in an order that the profile's whole taste has a part in.
  private func picks(like sources: [Int], besides known: Set<Int32> = []) -> [Int32] {
    guard !sources.isEmpty else { return [] }
    func isOffered(_ number: Int) -> Bool { !known.contains(Int32(number)) && isNext(number) }
    let scored = scorer.titles(like: sources, limit: Self.rankedOfRow, where: isOffered).map { slot, likeness in
      (Int32(slot), likeness * choices.discounts[Int32(slot), default: 1] + scorer[slot])
    }
    return filled(Self.bestFirst(scored), like: sources, where: isOffered)
  }

  /// Where the model finds too few that the viewer may play, the popular titles of the same genres follow.
  private func filled(_ picks: [Int32], like sources: [Int], where isOffered: (Int) -> Bool) -> [Int32] {
    guard picks.count < Page.rowTitles else { return picks }
    let genres = sources.prefix(3).flatMap { shelf.card(ofSlot: $0)?.title.genres.prefix(3) ?? [] }
    let others = genres.lazy.flatMap { common.row(of: $0).picks }.map(Int.init)
    return picks + others.picks(Self.rankedOfRow) { !picks.contains(Int32($0)) && isOffered($0) }
  }

  private static func bestFirst(_ scored: [(number: Int32, score: Float)]) -> [Int32] {
    scored.sorted { $0.score > $1.score }.prefix(rankedOfRow).map(\.number)
  }

  // MARK: Rows

  private func becauseRows() -> [Row] {
    let watched = choices.history.filter { $0.age != nil }
    let stayedWith = watched.filter { $0.weight >= Self.leastLiking }
    return (stayedWith.isEmpty ? watched.prefix(1) : stayedWith.prefix(Self.maxBecauseRows)).compactMap { one in
      guard let id = shelf.card(ofSlot: one.slot)?.title.id else { return nil }
      var row = Row(.becauseYouWatched, of: id, picks(like: [one.slot]))
      row.cause = one.slot
      return row
    }
  }

  private func favouredGenres() -> [String] {
    var weights: [String: Float] = [:]
    for one in choices.history.prefix(30) + choices.listed.map({ SeenTitle(slot: $0) }) {
      for genre in shelf.card(ofSlot: one.slot)?.title.genres ?? [] { weights[genre, default: 0] += one.weight }
    }
    return weights.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.prefix(Self.candidateGenres).map(\.key)
  }

  /// With only the titles that come first for the profile.
  private func rankedShared(_ row: Row) -> Row {
    if row.kind == .newReleases {
      return headed(row, by: scorer.bestNewReleases().picks(Self.rankedOfRow, where: isNew))
    }
    var ranked = row
    ranked.picks = reordered(row.picks) {
      max(scorer[Int($0)], scorer.tasteScore(of: Int($0)) * choices.discounts[$0, default: 1])
    }
    return ranked
  }

  /// The row's own order follows a short head, but for the titles that were passed over.
  private func headed(_ row: Row, by head: [Int32]) -> Row {
    var ranked = row
    ranked.picks = Array(head.prefix(Self.rankedOfRow))
    if head.count < Self.rankedOfRow, !choices.discounts.isEmpty {
      ranked.picks += reordered(row.picks.filter { !head.contains($0) }) { _ in 0 }
    }
    return ranked
  }

  private func reordered(_ picks: [Int32], score: (Int32) -> Float) -> [Int32] {
    var scored: [(number: Int32, score: Float)] = []
    for (place, number) in picks.enumerated() {
      let own = score(number)
      guard own > 0 || !choices.discounts.isEmpty, !choices.seen.contains(number) else { continue }
      let shared = Self.sharedScore * Float(Page.rowTitles) / Float(Page.rowTitles + place)
      scored.append((number, own + shared * choices.discounts[number, default: 1]))
    }
    return Self.bestFirst(scored)
  }
}
