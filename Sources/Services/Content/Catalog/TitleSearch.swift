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
    let digest = title == nil ? nil : shelf[id]?.card?.digest ?? 0
    guard digests[id] != digest else { return }
    digests[id] = digest
    pending.updateValue(title.map { SearchDocument($0, popularity: popularity(of: $0)) }, forKey: id)
  }

  /// An editor's figure, raised by the title's plays.
  private func popularity(of title: Title) -> Double {
    let stated = Double(title.popularity) / 1000
    return stated + (1 - stated) * Double(plays[title.id] ?? 0) / 10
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

  /// Reranks the titles that are played more or less than they were. That needs no read and no reindexing.
  func followCharts() {
    guard known.chartsEpoch != shelf.chartsEpoch else { return }
    known.chartsEpoch = shelf.chartsEpoch
    let (before, top) = (plays, shelf.charts[Chart.world]?.top ?? [])
    plays = [:]
    for place in top { plays[place.videoID] = Int((10 * (place.plays / top[0].plays).squareRoot()).rounded()) }
    for id in Set(before.keys).union(plays.keys) where before[id] != plays[id] {
      guard let title = shelf[id]?.card?.title else { continue }
      index.set(popularity: popularity(of: title), of: id)
      pending[id]??.popularity = popularity(of: title)
    }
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
  fileprivate init(_ title: Title, popularity: Double) {
    let mildest = title.ratings.reduce(Maturity(rating: title.rating)) { mildest, rating in
      min(mildest, Maturity(rating: rating.value, country: rating.key))
    }
    self.init(
      id: title.id, title: title.title,
      // Its other names are found as people's are.
      people: title.people + title.translations.values.map(\.title).sorted(), synopsis: title.synopsis ?? "",
      genres: title.genres, languages: title.translations.keys.sorted(), year: Int(title.year ?? 0),
      kind: title.isSeries ? .series : .movie, maturity: UInt8(mildest.rawValue),
      popularity: popularity,
      episodes: title.episodes.map { Episode(id: $0.id, title: $0.title) })
  }
}
