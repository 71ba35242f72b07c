// The search index over the titles that the shelf lists.

import Base
import Search
import Titles
import Viewers
import Web
import World

/// Loop-bound.
final class TitleSearch {
  /// Adding a segment looks each of its titles up in all others, on the loop.
  private static let segmentTitles = 1024
  /// Fewer titles and episodes are indexed on the loop.
  private static let smallEntries = 32

  let index = SearchIndex()
  /// Counts the changes of its titles.
  private(set) var version = 0
  private let shelf: Shelf
  private let world: World
  /// What each title was when it was set, in short.
  private var digests = ShardedDictionary<Int>()
  /// Until `commit`; nil for what is taken out.
  private var pending: [String: SearchDocument?] = [:]
  /// In tenths of the most played title's, so that few titles move when the charts do.
  private var plays: [String: Int] = [:]
  private var changedAt = Instant(nanoseconds: 0)
  private var chartsEpoch = 0

  init(shelf: Shelf, world: World) {
    self.shelf = shelf
    self.world = world
  }

  /// - Parameter title: as the shelf has just been given it; nil where it is not to be found.
  func set(_ title: Title?, as id: String) {
    let episodes = title?.episodes.flatMap(names) ?? []
    let digest = title == nil ? nil : (shelf[id]?.card?.digest ?? 0) ^ episodes.map(\.title).hashValue
    guard digests[id] != digest else { return }
    digests[id] = digest
    pending.updateValue(
      title.map { SearchDocument($0, popularity: popularity(of: $0), episodes: episodes, shelf) }, forKey: id)
  }

  /// One for each of its languages.
  private func names(of episode: Title.Episode) -> [SearchDocument.Episode] {
    guard let number = shelf.number(of: episode.id) else { return [] }
    let translated = shelf.slots[number].card?.title.translations.values.map(\.title).sorted() ?? []
    return ([episode.title] + translated).map { SearchDocument.Episode(id: episode.id, number: number, title: $0) }
  }

  /// An editor's figure, raised by the title's plays.
  private func popularity(of title: Title) -> Double {
    let stated = Double(title.popularity) / 1000
    return stated + (1 - stated) * Double(plays[title.id] ?? 0) / 10
  }

  /// Keeps what waits for `commit` to about one segment.
  func commitIfFull() async throws { if pending.count >= Self.segmentTitles { try await commit() } }

  /// Lets searches find what was set. What fails stays for the next time.
  func commit() async throws {
    guard !pending.isEmpty else {
      if world.clock.now - changedAt > .seconds(3), let merge = index.beginFullMerge() { try await run(merge) }
      return
    }
    changedAt = world.clock.now
    let ids = pending.keys.sorted()
    for start in stride(from: 0, to: ids.count, by: Self.segmentTitles) {
      try await commit(ids[start...].prefix(Self.segmentTitles))
      while let merge = index.beginMerge() { try await run(merge) }
    }
  }

  private func commit(_ ids: ArraySlice<String>) async throws {
    let batch = ids.map { (id: $0, document: pending[$0] ?? nil) }
    let documents = batch.compactMap(\.document)
    index.remove(batch.filter { $0.document == nil }.map(\.id))
    if documents.reduce(0, { $0 + 1 + $1.episodes.count }) <= Self.smallEntries,
      !documents.contains(where: \.needsLatinForms)
    {
      index.add(documents)
    } else {
      index.add(try await world.workers.run { SearchSegment(documents) })
    }
    version += 1
    for (id, document) in batch where pending[id] == .some(document) { pending.removeValue(forKey: id) }
  }

  private func run(_ merge: SegmentMerge) async throws {
    index.finish(merge, with: try await world.workers.run { merge.run() })
  }

  /// Reranks the titles that are played more or less than they were. That needs no read and no reindexing.
  func followCharts() {
    guard chartsEpoch != shelf.chartsEpoch else { return }
    chartsEpoch = shelf.chartsEpoch
    let (before, top) = (plays, shelf.charts[Chart.world]?.top ?? [])
    plays = [:]
    for place in top { plays[place.videoID] = Int((10 * (place.plays / top[0].plays).squareRoot()).rounded()) }
    for id in Set(before.keys).union(plays.keys) where before[id] != plays[id] {
      guard let title = shelf[id]?.card?.title else { continue }
      index.set(popularity: popularity(of: title), of: id)
      pending[id]??.popularity = popularity(of: title)
    }
  }
}

extension SearchDocument {
  fileprivate init(_ title: Title, popularity: Double, episodes: [Episode], _ shelf: Shelf) {
    let mildest = title.ratings.reduce(Maturity(rating: title.rating)) { mildest, rating in
      min(mildest, Maturity(rating: rating.value, country: rating.key))
    }
    self.init(
      id: title.id, number: shelf.number(of: title.id) ?? 0, title: title.title,
      people: title.people, synopsis: title.synopsis ?? "", genres: title.genres,
      languages: title.translations.keys.sorted(), year: Int(title.year ?? 0), kind: title.isSeries ? .series : .movie,
      maturity: UInt8(mildest.rawValue), popularity: popularity, episodes: episodes)
    let translations = title.translations.sorted { $0.key < $1.key }.map(\.value)
    otherNames = [title.originalTitle].compactMap(\.self) + title.aliases + translations.map(\.title)
    translatedSynopses = translations.compactMap(\.synopsis)
  }
}
