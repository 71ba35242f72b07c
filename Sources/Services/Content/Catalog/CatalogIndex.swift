// Keeps the node's shelf and its search index as the store is: all titles, since asking other nodes would cost more
// than even a large catalogue weighs. Nothing of it is kept on disk: a node that starts reads the store.
//
// Three looks, each for what the one before may miss. The list of changes is followed twice a second. It is read once
// more a quarter of a minute behind, for what came late or by another clock. And all titles are swept where somebody is
// in doubt, after a restart, a lost quorum or hints, and each hour anyway.

import Base
import Query
import Titles
import Web
import World

/// Loop-bound.
final class CatalogIndex {
  static let followInterval = Duration.milliseconds(500)
  /// Behind now, milliseconds: where the first look at the list begins again, and where the second one ends.
  private static let overlap: Int64 = 500
  private static let lateness: Int64 = 15_000
  private static let minSweepPause = Duration.seconds(20)
  private static let maxSweepPause = Duration.seconds(3600)
  private static let pageChanges = 256
  /// Titles that are read again in one round.
  private static let maxReread = 512

  let search: TitleSearch
  let shelf: Shelf
  let store: CatalogStore
  let world: World
  /// While a sweep is under way: the titles that were read again since it began, of which it may have older rows.
  var followed: Set<String>?
  var episodes = EpisodeKnowledge.none
  /// Titles that are live from some time on, milliseconds since 1970.
  private var scheduled: [String: Int64] = [:]
  /// Titles that are to be read again.
  private var stale: Set<String> = []
  /// The changes that the first look has taken and the second has not passed yet.
  private var seen: Set<UUID> = []
  private var followedUntil: Int64
  private var checkedUntil: Int64
  private(set) var caughtUpAt: Instant
  private var sweptAt: Instant
  private var isInDoubt = false
  private let upheavals: () -> UInt64
  private var knownUpheavals: UInt64 = 0

  /// - Parameter upheavals: see `CatalogService`.
  init(store: CatalogStore, shelf: Shelf, world: World, upheavals: @escaping () -> UInt64) {
    (self.store, self.shelf, self.world, self.upheavals) = (store, shelf, world, upheavals)
    search = TitleSearch(shelf: shelf, world: world)
    (followedUntil, checkedUntil) = (world.clock.wallMilliseconds, world.clock.wallMilliseconds)
    (caughtUpAt, sweptAt) = (world.clock.now, world.clock.now)
  }

  /// One round.
  func update() async throws {
    var isDone = false
    defer { if !isDone || RequestContext.hasLackedQuorum { isInDoubt = true } }
    try await keepUp()
    let isDue = world.clock.now - sweptAt >= (isInDoubt ? Self.minSweepPause : Self.maxSweepPause)
    // A single replica may know less than the shelf does.
    if !shelf.isWhole || isDue && !RequestContext.hasLackedQuorum {
      defer { sweptAt = world.clock.now }
      isInDoubt = false
      try await sweep()
    }
    isDone = true
  }

  /// For who takes longer than a round should.
  func keepUpIfDue() async throws {
    if world.clock.now - caughtUpAt >= Self.followInterval { try await keepUp() }
  }

  private func keepUp() async throws {
    shelf.keepTime()
    if knownUpheavals != upheavals() {
      knownUpheavals = upheavals()
      store.changes.owe(TitleChange.all)
    }
    try await follow()
    await store.changes.tell()
    let now = world.clock.wallMilliseconds
    stale.formUnion(scheduled.filter { $0.value <= now }.keys)
    stale.formUnion(search.takeCharts())
    try await reread(Array(stale.sorted().prefix(Self.maxReread)))
    try await search.commit()
    caughtUpAt = world.clock.now
  }

  // MARK: What changes

  private func follow() async throws {
    let now = world.clock.wallMilliseconds
    if abs(now - followedUntil) > 4 * Self.lateness {
      // The clock has jumped, or the store was away for long.
      (followedUntil, checkedUntil, seen, isInDoubt) = (now, now - Self.lateness, [], true)
    }
    try await read(from: followedUntil - Self.overlap, until: now + Self.overlap, isSecondLook: false) {
      seen.insert($0).inserted
    }
    followedUntil = now
    guard now - checkedUntil >= Self.lateness + 2_000 else { return }
    try await read(from: checkedUntil, until: now - Self.lateness, isSecondLook: true) { seen.remove($0) == nil }
    checkedUntil = now - Self.lateness
  }

  private func read(from: Int64, until: Int64, isSecondLook: Bool, isNew: (UUID) -> Bool) async throws {
    var stretch = ChangeList.Stretch(next: TimeUUIDs.first(atMilliseconds: from), hasMore: true)
    while stretch.hasMore {
      let start = stretch.next
      stretch = try await store.changes.read(
        after: start, until: until, limit: Self.pageChanges, withTitles: !isSecondLook)
      // The first look has taken nearly all changes, so the second seldom needs their titles.
      if isSecondLook, !stretch.found.allSatisfy({ seen.contains($0.id) }) {
        stretch = try await store.changes.read(after: start, until: until, limit: Self.pageChanges)
      }
      for change in stretch.found where isNew(change.id) { take(change) }
    }
  }

  /// A new title is taken as its change has it. Of two that differ only the store knows which stands.
  private func take(_ change: TitleChange) {
    let known = shelf[change.videoID]?.card
    if change.videoID == TitleChange.all {
      isInDoubt = true
    } else if let title = change.title, known.map({ $0.digest == title.hashValue }) ?? true {
      set(title, as: title.id)
    } else {
      stale.insert(change.videoID)
    }
  }

  func reread(_ ids: [String]) async throws {
    let titles = Dictionary(try await store.titles(ids).map { ($0.id, $0) }) { first, _ in first }
    let (encoded, rights) = (try await store.encoded(ids), try await store.rights(ids))
    stale.subtract(ids)
    followed?.formUnion(ids)
    for (id, rights) in zip(ids, rights) {
      shelf.set(rights: rights, isEncoded: encoded[id] != nil, durationMilliseconds: encoded[id] ?? nil, of: id)
      set(titles[id], as: id)
    }
  }

  func set(_ title: Title?, as id: String) {
    stale.formUnion(shelf.set(title, as: id).filter { shelf[$0]?.card != nil })
    search.set(shelf[id]?.isListed == true ? title : nil, as: id)
    let isWaiting = title?.state == .live && title?.isLive(atMilliseconds: world.clock.wallMilliseconds) == false
    scheduled[id] = isWaiting ? title?.liveFromMilliseconds : nil
  }
}
