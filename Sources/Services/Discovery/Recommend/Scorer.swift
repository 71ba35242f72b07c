// Scores titles for one profile at a time. The work depends on the profile's history, and not on the catalogue's size.
// Titles are named by their slots.

/// Loop-bound: it reuses its memory.
public final class Scorer {
  /// In viewings.
  private static let halfLife: Float = 3
  /// The latest titles whose successors and lookalikes count.
  private static let sequenceLength = 12
  private static let lookalikeLength = 30
  /// A new release has no viewings to follow, so a profile's lasting taste finds it best.
  private static let lastingHalfLife: Float = 8
  private static let lastingFloor: Float = 0.3
  /// What metadata counts in a title's likeness. Viewings outweigh it once some dozens of profiles agree.
  private static let likenessOfMetadata: Float = 0.15

  public let model: CatalogModel
  private var scores: ScoreSheet
  private var likenesses: ScoreSheet
  private var terms: ScoreSheet
  /// The sum of the profile's titles' vectors, and the score of a title whose product with it is 1.
  private var taste: ScoreSheet
  private var tasteScale: Float = 0
  private var lookalikes: Lookalikes
  private var isNewRelease: [Bool]

  public init(_ model: CatalogModel) {
    self.model = model
    scores = ScoreSheet(count: model.slots.count)
    likenesses = ScoreSheet(count: model.slots.count)
    terms = ScoreSheet(count: model.index.vectors.columnCount)
    taste = terms
    lookalikes = model.lookalikes
    isNewRelease = Array(repeating: false, count: model.slots.count)
    for number in model.newReleases { isNewRelease[number] = true }
  }

  // MARK: A profile

  /// Replaces the scores with those of a profile.
  /// - Parameter history: the most telling first. Titles that the model lacks say nothing. Without any, no title has
  ///   a score.
  public func score(_ history: [SeenTitle], by ranker: Ranker = .standard) {
    let blend = ranker.blend
    let recommender = model.recommender
    scores.clear()
    taste.clear()
    for one in history {
      guard let number = model.number(ofSlot: one.slot), number < recommender.titles.count else { continue }
      let weight = blend.weights * one.weight(halfLife: Self.halfLife, floor: blend.floor)
      if weight > 0 { scores.add(recommender.weights, row: number, times: weight) }
      guard let age = one.age, age < Self.sequenceLength, blend.successors > 0 else { continue }
      scores.add(
        recommender.successors, row: number, times: blend.successors * one.weight(halfLife: Self.halfLife, floor: 0))
    }
    if blend.metadata > 0 {
      addLookalikes(of: history, blend)
      addNewReleases(for: history, blend)
    }
    guard blend.popularity > 0, !history.isEmpty, let first = model.popular.first else { return }
    let scale = blend.popularity / recommender.popularity[first]
    for number in model.popular { scores.add(scale * recommender.popularity[number], to: number) }
  }

  private func addLookalikes(of history: [SeenTitle], _ blend: Ranker.Blend) {
    for one in history.prefix(Self.lookalikeLength) {
      guard let number = model.number(ofSlot: one.slot) else { continue }
      let row = lookalikes.row(of: number)
      likenesses.add(lookalikes.rows, row: row, times: one.weight(halfLife: Self.halfLife, floor: blend.floor))
    }
    for number in likenesses.touched where !isNewRelease[number] {
      scores.add(blend.metadata * model.appeal[number] * likenesses[number], to: number)
    }
    likenesses.clear()
  }

  /// Each is compared with the sum of the profile's vectors, since it may be no title's nearest.
  private func addNewReleases(for history: [SeenTitle], _ blend: Ranker.Blend) {
    let vectors = model.index.vectors
    var usual: Float = 0
    var lasting: Float = 0
    for one in history {
      guard let number = model.number(ofSlot: one.slot) else { continue }
      let weight = one.weight(halfLife: Self.lastingHalfLife, floor: Self.lastingFloor)
      taste.add(vectors, row: number, times: weight)
      usual += one.weight(halfLife: Self.halfLife, floor: blend.floor)
      lasting += weight
    }
    guard lasting > 0 else { return }
    tasteScale = blend.metadata * usual / lasting
    for number in model.newReleases { scores.add(scoreByTaste(number), to: number) }
  }

  private func scoreByTaste(_ number: Int) -> Float {
    tasteScale * model.appeal[number] * taste.product(with: model.index.vectors, row: number)
  }

  /// By metadata alone. Unlike its score, it is above 0 for a title that is only somewhat like the profile's.
  public func tasteScore(of slot: Int) -> Float { model.number(ofSlot: slot).map(scoreByTaste) ?? 0 }

  public func knows(_ slot: Int) -> Bool { model.number(ofSlot: slot) != nil }

  /// At least 0.
  public subscript(slot: Int) -> Float { model.number(ofSlot: slot).map { max(0, scores[$0]) } ?? 0 }

  public func scale(_ slot: Int, by factor: Float) {
    if let number = model.number(ofSlot: slot) { scores.add((factor - 1) * scores[number], to: number) }
  }

  /// All that have a score, the best first. The profile's own titles are among them.
  public func best() -> some Sequence<Int> { slots(of: scores.best()) }

  /// Those that have a score, the best first.
  public func bestNewReleases() -> some Sequence<Int> {
    defer { likenesses.clear() }
    for number in model.newReleases { likenesses.add(scores[number], to: number) }
    return slots(of: likenesses.best())
  }

  /// The title of a history that speaks most for another; nil if none does.
  public func reason(for slot: Int, among history: [SeenTitle]) -> Int? {
    guard let number = model.number(ofSlot: slot) else { return nil }
    let recommender = model.recommender
    let blend = Ranker.standard.blend
    terms.add(model.index.vectors, row: number, times: blend.metadata * model.appeal[number])
    defer { terms.clear() }
    var best: (slot: Int?, share: Float) = (nil, 0)
    for one in history {
      guard let seen = model.number(ofSlot: one.slot) else { continue }
      var share = terms.product(with: model.index.vectors, row: seen)
      if seen < recommender.titles.count {
        share += recommender.weights.value(row: seen, column: number)
        share += blend.successors * recommender.successors.value(row: seen, column: number)
      }
      share *= one.weight(halfLife: Self.halfLife, floor: blend.floor)
      if share > best.share { best = (one.slot, share) }
    }
    return best.slot
  }

  // MARK: A title

  /// The titles that are most like some others, by viewings and by metadata. It leaves the scores as they are.
  public func titles(like sources: [Int], limit: Int, where admits: (Int) -> Bool) -> [(slot: Int, likeness: Float)] {
    defer { likenesses.clear() }
    for number in sources.compactMap(model.number) {
      if number < model.recommender.titles.count { likenesses.add(model.recommender.weights, row: number, times: 1) }
      let row = lookalikes.row(of: number)
      likenesses.add(lookalikes.rows, row: row, times: Self.likenessOfMetadata)
    }
    var found: [(slot: Int, likeness: Float)] = []
    for number in likenesses.best() {
      guard found.count < limit else { break }
      let slot = Int(model.slots[number])
      if slot >= 0, !sources.contains(slot), admits(slot) { found.append((slot, likenesses[number])) }
    }
    return found
  }

  /// Titles to show somebody of whom nothing is known, so that a few picks say much: popular ones, each of them not
  /// what the others would lead to.
  public func firstPicks(_ count: Int, where admits: (Int) -> Bool) -> [Int] {
    defer { likenesses.clear() }
    let recommender = model.recommender
    var candidates = model.popular.filter { admits(Int(model.slots[$0])) }
    var picks: [Int] = []
    while picks.count < count {
      let worths = candidates.map { recommender.popularity[$0] * (1 - min(max(likenesses[$0], 0), 1)) }
      guard let best = worths.max().flatMap(worths.firstIndex) else { break }
      let number = candidates.remove(at: best)
      likenesses.add(recommender.weights, row: number, times: 1)
      picks.append(Int(model.slots[number]))
    }
    return picks
  }

  private func slots(of numbers: BestFirst) -> some Sequence<Int> {
    numbers.lazy.compactMap { [slots = model.slots] in slots[$0] < 0 ? nil : Int(slots[$0]) }
  }
}
