// Keeps this node's `CatalogModel` current. A worker thread builds another when a recommender is published, or when a
// title's metadata has changed. A change of rights needs none.

import Base
import Recommend
import Titles
import World

/// Loop-bound.
final class CurrentModel {
  private struct Build: Sendable {
    let model: CatalogModel
    /// By slot, what it was built from.
    let digests: [Int]
  }

  /// The pause after a build, so that a stream of edits takes about a twentieth of a core.
  private static let restPerTitle = Duration.microseconds(200)
  /// Titles stop being new.
  private static let maxAge = Duration.seconds(3600)

  private(set) var scorer = Scorer(CatalogModel([], recommender: nil, now: 0))
  /// Counts the builds.
  private(set) var version = 0
  private(set) var recommenderVersion: Int64?
  private var digests: [Int] = []
  private var checkedEpoch = 0
  private var builtAt: Instant?
  private let shelf: Shelf
  private let world: World
  private let recommender: () -> (version: Int64, recommender: Recommender)?

  init(shelf: Shelf, world: World, recommender: @escaping () -> (version: Int64, recommender: Recommender)?) {
    self.shelf = shelf
    self.world = world
    self.recommender = recommender
  }

  func update() async throws {
    guard shelf.isWhole else { return }
    let published = recommender()
    let age = builtAt.map { world.clock.now - $0 } ?? Self.maxAge
    let isOutdated = published?.version != recommenderVersion || age >= Self.maxAge
    guard isOutdated || (checkedEpoch != shelf.epoch && age >= Self.restPerTitle * digests.count) else { return }
    let epoch = shelf.epoch
    let changed = isOutdated ? nil : shelf.changes(since: checkedEpoch)
    let build = try await shelf.read(on: world.workers) { [digests] slots -> Build? in
      func isSame(_ slot: Int) -> Bool {
        Self.digest(of: slot, in: slots) == (slot < digests.count ? digests[slot] : 0)
      }
      if changed?.allSatisfy(isSame) == true { return nil }
      var model = Self.model(of: slots, published?.recommender)
      // After each of a stream of edits, it would cost more than it saves.
      if isOutdated { model.prepare() }
      return Build(model: model, digests: slots.indices.map { Self.digest(of: $0, in: slots) })
    }
    checkedEpoch = epoch
    guard let build else { return }
    scorer = Scorer(build.model)
    digests = build.digests
    recommenderVersion = published?.version
    builtAt = world.clock.now
    version += 1
  }

  /// For a recommender that is not published yet.
  func scorer(with recommender: Recommender) async throws -> Scorer {
    Scorer(try await shelf.read(on: world.workers) { Self.model(of: $0, recommender) })
  }

  private static func digest(of slot: Int, in slots: Shelf.Snapshot) -> Int {
    guard let standing = Standing(slot, in: slots) else { return 0 }
    return (slots[slot].card?.digest ?? 0) ^ Int(standing.playableSince ?? -1)
  }

  private static func model(of slots: Shelf.Snapshot, _ recommender: Recommender?) -> CatalogModel {
    let listed = slots.indices.compactMap { slot -> TitleMetadata? in
      guard let standing = Standing(slot, in: slots), let card = slots[slot].card else { return nil }
      var metadata = TitleMetadata(slot: slot, id: card.title.id)
      metadata.name = card.title.title
      metadata.isFilm = !card.title.isSeries
      metadata.year = card.title.year
      metadata.genres = card.title.genres
      metadata.people = card.title.directors + card.title.cast.filter { !card.title.directors.contains($0) }
      metadata.keywords = card.keywords
      metadata.popularity = card.title.popularity
      metadata.newSince = standing.playableSince
      return metadata
    }
    return CatalogModel(listed, recommender: recommender, now: slots.nowMilliseconds)
  }
}
