// The search index over the titles that the shelf lists, and what of it a viewer finds.

import Base
import Search
import Titles
import Viewers
import Web
import World

/// Loop-bound.
final class TitleSearch {
  private struct Audience: Hashable {
    var viewer: Viewer
    /// Whether titles must be playable, or must not be yet; nil: either.
    var isAvailable: Bool?
  }

  private static let segmentTitles = 4096
  /// Fewer are indexed on the loop.
  private static let smallTitles = 32

  let index = SearchIndex()
  private let shelf: Shelf
  private let world: World
  /// What each title was when it was set, in short.
  private var digests: [String: Int] = [:]
  /// Until `commit`; nil for what is taken out.
  private var pending: [String: SearchDocument?] = [:]
  /// In tenths of the most played title's, so that few titles move when the charts do.
  private var plays: [String: Int] = [:]
  private var masks = BoundedCache<Audience, Availability>(capacity: 256)
  private var changedAt = Instant(nanoseconds: 0)
  private var known = (chartsEpoch: 0, termsEpoch: 0)

  init(shelf: Shelf, world: World) {
    self.shelf = shelf
    self.world = world
  }

  /// - Parameter title: as the shelf has just been given it; nil where it is not to be found.
  func set(_ title: Title?, as id: String) {
    let tenths = plays[id] ?? 0
    let digest = title == nil ? nil : (shelf[id]?.card?.digest ?? 0) ^ tenths
    guard digests[id] != digest else { return }
    digests[id] = digest
    pending.updateValue(title.map { SearchDocument($0, played: Double(tenths) / 10) }, forKey: id)
  }

  /// Lets searches find what was set. What fails stays for the next time.
  func commit() async throws {
    guard !pending.isEmpty else {
      if world.clock.now - changedAt > .seconds(3), let merge = index.beginFullMerge() { try await run(merge) }
      return
    }
    changedAt = world.clock.now
    index.remove(pending.filter { $0.value == nil }.map(\.key))
    let documents = pending.values.compactMap(\.self).sorted { $0.id < $1.id }
    for start in stride(from: 0, to: documents.count, by: Self.segmentTitles) {
      let some = Array(documents[start...].prefix(Self.segmentTitles))
      if some.count <= Self.smallTitles {
        index.add(some)
      } else {
        index.add(try await world.workers.run { SearchSegment(some) })
      }
    }
    pending = [:]
    while let merge = index.beginMerge() { try await run(merge) }
  }

  private func run(_ merge: SegmentMerge) async throws {
    index.finish(merge, with: try await world.workers.run { merge.run() })
  }

  /// - Returns: the titles that are to be set again, since they are played more or less than they were.
  func takeCharts() -> [String] {
    guard known.chartsEpoch != shelf.chartsEpoch else { return [] }
    known.chartsEpoch = shelf.chartsEpoch
    let (before, top) = (plays, shelf.charts[Chart.world]?.top ?? [])
    plays = [:]
    for place in top { plays[place.videoID] = Int((10 * (place.plays / top[0].plays).squareRoot()).rounded()) }
    return Set(before.keys).union(plays.keys).filter { before[$0] != plays[$0] }
  }

  /// What the viewer is shown, besides by the index's own maturity; nil: everything.
  func availability(for viewer: Viewer, isAvailable: Bool?) -> Availability? {
    guard shelf.hasTerms || isAvailable != nil else { return nil }
    if known.termsEpoch != shelf.termsEpoch {
      known.termsEpoch = shelf.termsEpoch
      masks.removeAll()
    }
    let audience = Audience(viewer: viewer, isAvailable: isAvailable)
    if let mask = masks.get(audience) { return mask }
    let mask = Availability { [shelf] id in
      guard let number = shelf.number(of: id), shelf.filter(for: viewer)(number) else { return false }
      return isAvailable.map { $0 == shelf.isAvailable(number, to: viewer) } ?? true
    }
    masks.set(audience, mask)
    return mask
  }

  /// Asked at each search, so that a release or a licence needs no reindexing.
  func episodeCheck(for viewer: Viewer, mustBePlayable: Bool) -> SearchFilter.EpisodeCheck {
    { [shelf, now = world.clock.wallMilliseconds] episode, series in
      // The index can be a moment behind the shelf.
      guard shelf.series(of: episode) == series else { return false }
      let decision = shelf.decision(on: episode, for: viewer, at: now)
      return mustBePlayable ? decision.isPlayable : decision.isReleased
    }
  }
}

extension SearchDocument {
  /// - Parameter played: 0 to 1.
  fileprivate init(_ title: Title, played: Double) {
    let mildest = title.ratings.reduce(Maturity(rating: title.rating)) { mildest, rating in
      min(mildest, Maturity(rating: rating.value, country: rating.key))
    }
    let told = Double(title.popularity) / 1000
    self.init(
      id: title.id, title: title.title,
      // Its other names are found as people's are.
      people: title.people + title.translations.values.map(\.title).sorted(), synopsis: title.synopsis ?? "",
      genres: title.genres, languages: title.translations.keys.sorted(), year: Int(title.year ?? 0),
      kind: title.isSeries ? .series : .movie, maturity: UInt8(mildest.rawValue),
      popularity: told + (1 - told) * played,
      episodes: title.episodes.map { Episode(id: $0.id, title: $0.title) })
  }
}
