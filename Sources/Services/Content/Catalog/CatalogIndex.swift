// Keeps the node's shelf and its search index as the store is: all titles, since asking other nodes would cost more
// than even a large catalogue weighs. Nothing of it is kept on disk: a node that starts reads the store.
//
// Three looks, each for what the one before may miss. The list of changes is followed twice a second. It is read once
// more a quarter of a minute behind, for what came late or by another clock. And all titles are swept when
// `SweepSchedule` says so. The first two looks are shared reads of IDs, and a node reads titles only for a new ID.

import Base
import Search
import Sessions
import Titles
import Web
import World

/// Loop-bound.
final class CatalogIndex {
  static let followInterval = Duration.milliseconds(500)
  /// Behind now, milliseconds: where the first look at the list begins again, and where the second one ends.
  private static let overlap: Int64 = 500
  private static let lateness: Int64 = 15_000
  /// Each look begins and ends at a multiple of its grid, in milliseconds, so that all nodes ask for the same rows.
  private static let firstGrid: Int64 = 5_000
  private static let secondGrid: Int64 = 2_000
  private static let maxSharedMilliseconds: Int64 = 250
  private static let pageChanges = 256
  /// Titles that are read again in one round.
  private static let maxReread = 512
  /// Titles and episodes that are taken in one turn of the loop, at up to 30 microseconds each.
  private static let entriesPerTurn = 128
  /// Up to this many starting nodes each scan for themselves.
  private static let maxUnsharedScans = 6

  let search: TitleSearch
  let shelf: Shelf
  let store: CatalogStore
  let world: World
  /// While a sweep is under way: the titles that were read again since it began, of which it may have older rows.
  var followed: ShardedDictionary<Bool>?
  var episodes = EpisodeKnowledge.none
  private var stale = StaleTitles()
  private var entriesSincePause = 0
  /// The changes that the first look has taken and the second has not passed yet.
  private var seen: Set<UUID> = []
  private var followedUntil: Int64
  private var checkedUntil: Int64
  private(set) var caughtUpAt: Instant
  private var sweeps: SweepSchedule
  private let digest = CatalogDigest()
  private let sweepSharers: () -> Int
  private let nodeCount: () -> Int
  /// As it was when the current round began.
  private lazy var isClusterLarge = nodeCount() > Self.maxUnsharedScans
  private let upheavals: () -> UInt64
  private var knownUpheavals: UInt64 = 0

  /// `CatalogService` describes the closures.
  init(
    store: CatalogStore, shelf: Shelf, world: World, upheavals: @escaping () -> UInt64,
    sweepSharers: @escaping () -> Int, nodeCount: @escaping () -> Int
  ) {
    self.nodeCount = nodeCount
    self.sweepSharers = sweepSharers
    (self.store, self.shelf, self.world, self.upheavals) = (store, shelf, world, upheavals)
    search = TitleSearch(shelf: shelf, world: world)
    (followedUntil, checkedUntil) = (world.clock.wallMilliseconds, world.clock.wallMilliseconds)
    caughtUpAt = world.clock.now
    sweeps = SweepSchedule(now: world.clock.now)
  }

  var sharesScans: Bool { !shelf.isWhole && isClusterLarge }

  /// One round. One replica may fill the shelf and keep it up, but the copy is then in doubt and publishes no digest.
  func update() async throws {
    if !shelf.isWhole { isClusterLarge = nodeCount() > Self.maxUnsharedScans }
    var isSure = false
    defer { if !isSure { doubt() } }
    let hadQuorum = try await OutagePolicy.acceptingOneReplica(keepUp).hadQuorum
    if sweeps.isHourOver(now: world.clock.now) { doubt() }
    // A single replica may know less than the shelf does.
    if shelf.isWhole, hadQuorum { try await compareWithLastSweep() }
    if !shelf.isWhole || (sweeps.isDue(now: world.clock.now) && hadQuorum) {
      var record = SweepRecord(beganMilliseconds: world.clock.wallMilliseconds)
      sweeps.began(now: world.clock.now)
      defer { sweeps.ended(now: world.clock.now) }
      if shelf.isWhole, sweepSharers() > 1 { try await record.publish(in: store.session) }
      // Shared pages are older than the record would claim.
      let wasShared = sharesScans
      guard try await OutagePolicy.acceptingOneReplica(sweep).hadQuorum, hadQuorum, !wasShared else { return }
      if sweepSharers() > 1 {
        record.digest = try await digest.value(with: shelf, workers: world.workers)
        try await record.publish(in: store.session)
      }
    }
    isSure = hadQuorum
  }

  private func doubt() {
    sweeps.doubt(clock: world.clock, sharers: sweepSharers(), random: world.entropy.next)
  }

  private func compareWithLastSweep() async throws {
    guard sweeps.shouldCompare(now: world.clock.now) else { return }
    let covering = try await SweepRecord.latest(in: store.session).filter {
      sweeps.covers(beganMilliseconds: $0.beganMilliseconds, nowMilliseconds: world.clock.wallMilliseconds)
    }
    guard let published = covering.compactMap(\.digest).first else {
      if !covering.isEmpty { sweeps.waitForOther(now: world.clock.now, random: world.entropy.next) }
      return
    }
    guard try await published == digest.value(with: shelf, workers: world.workers) else { return }
    sometimes("catalogue confirmed by another node's sweep")
    sweeps.began(now: world.clock.now)
    sweeps.ended(now: world.clock.now)
  }

  /// For who takes longer than a round should.
  func keepUpIfDue() async throws {
    if world.clock.now - caughtUpAt >= Self.followInterval { try await keepUp() }
    try await search.commitIfFull()
  }

  /// Counts work, and leaves the loop to others after a turn's share.
  func pace(entries: Int = 1) async throws {
    entriesSincePause += entries
    guard entriesSincePause >= Self.entriesPerTurn else { return }
    entriesSincePause = 0
    try await world.spawner.sleep(.zero)
  }

  private func keepUp() async throws {
    try await keepTime()
    if knownUpheavals != upheavals() {
      knownUpheavals = upheavals()
      store.changes.owe(TitleChange.all)
    }
    try await follow()
    await store.changes.tell()
    search.followCharts()
    try await reread(stale.latest(Self.maxReread))
    try await search.commit()
    caughtUpAt = world.clock.now
  }

  // MARK: What changes

  /// A title whose schedule has come is read again, since the index needs its synopsis.
  private func keepTime() async throws {
    while case let due = shelf.keepTime(), !due.isEmpty {
      for slot in due.lazy.map({ self.shelf.slots[$0] }) where !slot.isEpisode {
        let isLive = slot.card?.title.isLive(atMilliseconds: world.clock.wallMilliseconds) ?? false
        if isLive != slot.isListed { stale.insert(slot.id) }
      }
      try await pace(entries: due.count)
    }
  }

  private func follow() async throws {
    let now = world.clock.wallMilliseconds
    if abs(now - followedUntil) > 4 * Self.lateness {
      // The clock has jumped, or the store was away for long.
      followedUntil = now
      checkedUntil = now - Self.lateness
      seen = []
      doubt()
    }
    let from = (followedUntil - Self.overlap - Self.maxSharedMilliseconds) / Self.firstGrid * Self.firstGrid
    let until = ((now + Self.overlap) / Self.firstGrid + 1) * Self.firstGrid
    try await read(from: from, until: until, maxAge: .milliseconds(Self.maxSharedMilliseconds)) {
      seen.insert($0).inserted
    }
    followedUntil = now
    let settled = (now - Self.lateness) / Self.secondGrid * Self.secondGrid
    guard settled > checkedUntil else { return }
    try await read(from: checkedUntil, until: settled, maxAge: .seconds(1)) { seen.remove($0) == nil }
    checkedUntil = settled
  }

  /// Rereads the titles that have changed since a time, in milliseconds since 1970.
  func replayChanges(since: Int64) async throws {
    let from = (since - Self.lateness) / Self.firstGrid * Self.firstGrid
    let until = ((world.clock.wallMilliseconds + Self.overlap) / Self.firstGrid + 1) * Self.firstGrid
    try await read(from: from, until: until, maxAge: .zero) { _ in true }
    while case let ids = stale.latest(Self.maxReread), !ids.isEmpty { try await reread(ids) }
  }

  private func read(from: Int64, until: Int64, maxAge: Duration, isNew: (UUID) -> Bool) async throws {
    var stretch = ChangeList.Stretch(next: TimeUUIDs.first(atMilliseconds: from), hasMore: true)
    while stretch.hasMore {
      let start = stretch.next
      stretch = try await store.changes.read(
        after: start, until: until, limit: Self.pageChanges, withTitles: false, maxAge: maxAge)
      if !stretch.found.allSatisfy({ seen.contains($0.id) || $0.videoID == TitleChange.all }) {
        stretch = try await store.changes.read(after: start, until: until, limit: Self.pageChanges)
      }
      for change in stretch.found where isNew(change.id) { try await take(change) }
    }
  }

  /// A new title is taken as its change has it. Of two that differ only the store knows which stands.
  private func take(_ change: TitleChange) async throws {
    let known = shelf[change.videoID]?.card
    if change.videoID == TitleChange.all {
      doubt()
    } else if sharesScans {
      // A replayed change may have been undone since.
      stale.insert(change.videoID)
      followed?[change.videoID] = true
    } else if let title = change.title, known.map({ $0.digest == title.hashValue }) ?? true {
      try await set(title, as: title.id)
      // Only the job commits, and a request may replay changes.
      if episodes == .whole { try await search.commitIfFull() }
    } else {
      stale.insert(change.videoID)
      try await pace()
    }
  }

  func reread(_ ids: [String]) async throws {
    let linked = ids.map { shelf[$0]?.episodes ?? [] }
    let titles = Dictionary(try await store.titles(ids).map { ($0.id, $0) }) { first, _ in first }
    let encoded = try await store.encoded(ids)
    let rights = try await store.rights(ids)
    let stamps = try await store.read(each: ids, ImageStampRow.read)
    for (index, id) in ids.enumerated() {
      stale.remove(id)
      followed?[id] = true
      shelf.set(rights: rights[index], encode: encoded[id], of: id)
      shelf.imageStamps.set(stamps[index], of: id)
      try await set(titles[id], as: id, linkedBefore: linked[index])
    }
  }

  /// - Parameter linkedBefore: the numbers of its episodes before it was read. An edit links its episodes at once, so
  ///   one that is removed before this node reads the series was never on a card.
  func set(_ title: Title?, as id: String, linkedBefore: [Int] = []) async throws {
    let before = shelf[id]?.card?.digest
    let translations = shelf[id]?.card?.title.translations ?? [:]
    let moved = shelf.set(title, as: id, keywords: Keywords.hashes(in: title?.synopsis ?? ""))
    for episode in moved where shelf[episode]?.card != nil { stale.insert(episode) }
    if shelf[id]?.card?.digest != before, let number = shelf.number(of: id) { digest.set(title, number: number) }
    // An episode's names are indexed with its series.
    if translations != shelf[id]?.card?.title.translations ?? [:], let series = shelf.series(of: id) {
      stale.insert(series)
    }
    search.set(shelf[id]?.isListed == true ? title : nil, as: id)
    let listed = Set(linkedBefore.isEmpty ? [] : title?.episodes.map(\.id) ?? [])
    let removed = linkedBefore.map { shelf.slots[$0].id }.filter { !listed.contains($0) }
    for episode in removed.sorted() where shelf.series(of: episode) == id {
      shelf.link(episode, to: nil)
      stale.insert(episode)
    }
    try await pace(entries: 1 + max(linkedBefore.count, title?.episodes.count ?? 0))
  }
}
