// What a viewer is offered. A page that is warm asks the store nothing besides what the frame reads with the profile:
// its epoch says whether what this node keeps of the profile still holds.

import Base
import Branding
import Recommend
import Sessions
import Titles
import Viewers
import Web
import World

/// What a node keeps of a profile.
struct Visitor {
  var viewer: Viewer
  var language: String?
  var taste = Taste()
  /// The profile's epoch when its taste was last read or updated, and until when that is believed.
  var known: (epoch: ProfileEpoch, until: Instant)?
  var personal = PersonalRows()
  /// What those rows were made of besides the above, and when; nil where they are to be made.
  var made: (recommender: Int64?, rankings: Int, at: Instant)?
  /// The shelf's `epoch` up to which Continue Watching is current. That row follows episodes at once.
  var shelfEpoch = 0
  /// The seeds of the experiments that know of its visit.
  var experiments: [Int64] = []
}

/// Loop-bound.
public final class HomeService: PlayCounter, ShowcaseSource {
  /// Plain CQL changes no epoch, and is shown after so long.
  private static let maxTasteAge = Duration.seconds(600)
  /// A single replica may have the epoch before it has the change.
  private static let maxUnsureAge = Duration.seconds(5)
  /// So long a profile's own rows may miss a title that has come.
  private static let maxRowsAge = Duration.seconds(60)
  /// A second with fewer pages than these is off-peak, and so many profiles are prepared in it.
  private static let quietPages = 50
  /// After more changes of the shelf, a profile's titles are taken to be among them.
  private static let maxFollowedChanges = 256

  let shelf: Shelf
  let experiments: Experiments
  let collections: Collections
  let classes: ViewerClasses
  let recommender: () -> (version: Int64, recommender: Recommender)?
  private let session: AvailableSession
  private let world: World
  private let maxCacheBytes: Int
  private var visitors = S3FIFO<UUID, Visitor>()
  /// Who is expected, and has no rows by the newest recommender yet.
  private var expected: [UUID] = []
  private var expectedFor: Int64?
  private var counts = (warm: 0, cold: 0, partial: 0, prepared: 0, lately: 0)

  /// - Parameter recommender: the one that stands; nil while there is none.
  public init(
    session: AvailableSession, shelf: Shelf, world: World, brand: Brand, settings: HomeSettings = HomeSettings(),
    recommender: @escaping () -> (version: Int64, recommender: Recommender)?
  ) {
    (self.session, self.shelf, self.world, self.recommender) = (session, shelf, world, recommender)
    experiments = Experiments(session: session, world: world)
    collections = Collections(session: session, shelf: shelf, clock: world.clock)
    classes = ViewerClasses(shelf: shelf, collections: collections, brand: brand, world: world)
    maxCacheBytes = settings.cacheBytes
  }

  public static var tables: [ServiceTable] { Experiments.tables }

  public var jobs: [BackgroundJob] {
    [
      BackgroundJob("rank_titles", every: .milliseconds(500)) { _ in try await self.classes.update() },
      BackgroundJob("prepare_home_pages", every: .seconds(1), round: prepare),
      BackgroundJob("read_experiments", every: .seconds(3), acceptsOneReplica: true) { _ in
        try await self.experiments.read(maxAge: .seconds(1.5))
      },
      BackgroundJob("read_collections", every: .seconds(2), acceptsOneReplica: true) { _ in
        try await self.collections.refresh()
      },
    ]
  }

  /// Tells the experiments.
  public func count(_ play: Play) async { try? await experiments.notePlay(by: play.profile.id) }

  public func forget(profile profileID: UUID) async throws { try await experiments.forget(profileID) }

  public var gauges: [ServiceGauge] {
    [("warm", counts.warm), ("cold", counts.cold), ("partial", counts.partial), ("prepared", counts.prepared)].map {
      ServiceGauge("home_pages_total", "Home pages built, by cache outcome.", $1, label: ("made", $0))
    } + [
      ServiceGauge("home_cache_bytes", "Size of the per-profile home page cache, in bytes.", Int(visitors.usedBytes)),
      ServiceGauge(
        "home_common_rows_total", "Times that the rows shared by a country, plan and maturity level were built.",
        classes.counts.rows),
      ServiceGauge(
        "home_ranked_titles_total", "Titles put into the home page's rankings, at the start or after a change.",
        classes.counts.rankedTitles),
    ]
  }

  // MARK: A request

  /// - Parameter isDegraded: whether to use only what this node already knows of the profile.
  /// - Returns: also whether something of it is older than it should be, or missing.
  func page(for request: WebRequest, isDegraded: Bool = false) async throws -> (page: Page, isPartial: Bool) {
    try await awaitShelf()
    let (profile, viewer) = (try request.profile, try shelf.viewer(of: request))
    let common = try await classes.rows(for: [viewer])
    var visitor = visitors.get(profile.id) ?? Visitor(viewer: viewer)
    counts.lately += 1
    if (visitor.viewer, visitor.language) != (viewer, profile.language) {
      (visitor.viewer, visitor.language, visitor.made) = (viewer, profile.language, nil)
    }
    let isKnown = visitor.known.map { $0.epoch == profile.epoch && world.clock.now < $0.until } ?? false
    if !isKnown, isDegraded {
      visitor.known = nil
    } else if !isKnown {
      await read(profile, into: &visitor)
    }
    let seeds = profile.isCustomer ? experiments.running.map(\.seed) : []
    let hasChanged = followShelf(&visitor)
    if isKnown, hasRows(visitor), visitor.experiments == seeds {
      if hasChanged { keep(&visitor, as: profile.id, common) }
      counts.warm += 1
    } else {
      if visitor.experiments != seeds { world.spawner.spawn { try? await self.experiments.noteShown(to: profile.id) } }
      visitor.experiments = seeds
      await world.inShortTurn { self.keep(&visitor, as: profile.id, common) }
      if visitor.known == nil { counts.partial += 1 } else { counts.cold += 1 }
    }
    let page = Page(for: visitor, common, shelf, withheld: experiments.withheld(from: profile.id))
    return (page, visitor.known == nil || !classes.isWhole)
  }

  /// A node that has just begun answers with the titles that it has read so far, once there are some.
  func awaitShelf() async throws {
    for _ in 0..<100 {
      if classes.isWhole || !classes.rankings[.popular].isEmpty || !classes.rankings[.upcoming].isEmpty { return }
      if shelf.isWhole, shelf.slots.isEmpty { return }
      try await world.spawner.sleep(.milliseconds(50))
    }
    throw Shelf.notReady
  }

  private func read(_ profile: Profile, into visitor: inout Visitor) async {
    let before = visitor.taste
    let session = session.acting(for: .user(profile.userID))
    // A catalogue that is still loading may lack a series that the profile has begun.
    let hasAllTitles = shelf.isWhole
    var until = Instant.never
    let isWhole = await OutagePolicy.acceptingOneReplica {
      if let known = visitor.known, world.clock.now < known.until,
        await visitor.taste.update(profile, since: known.epoch, session, shelf)
      {
        until = known.until
      } else if await !visitor.taste.read(profile.id, session, shelf) {
        return false
      }
      return await visitor.taste.readDetours(profile.id, session, shelf, spawner: world.spawner)
    }
    let age = isWhole.hadQuorum && hasAllTitles ? Self.maxTasteAge : Self.maxUnsureAge
    visitor.known = isWhole.value ? (profile.epoch, min(until, world.clock.now + age)) : nil
    if visitor.taste != before { visitor.made = nil }
  }

  /// - Returns: whether a title that the profile has watched, or listed last, has changed since its rows were kept.
  private func followShelf(_ visitor: inout Visitor) -> Bool {
    guard visitor.made != nil, visitor.shelfEpoch != shelf.epoch else { return false }
    if let changed = shelf.changes(since: visitor.shelfEpoch, limit: Self.maxFollowedChanges) {
      let ids = Set(changed.map { shelf.slots[$0].id })
      let listed = visitor.taste.marks.list.first?.videoID
      guard listed.map(ids.contains) == true || visitor.taste.watched.contains(where: { ids.contains($0.videoID) })
      else { return false }
    }
    if visitor.personal.lacksTitles { visitor.made = nil }
    return true
  }

  private func hasRows(_ visitor: Visitor) -> Bool {
    guard let made = visitor.made, made.recommender == recommender()?.version else { return false }
    return made.rankings == classes.version || world.clock.now - made.at < Self.maxRowsAge
  }

  /// Makes its rows where they are due.
  private func keep(_ visitor: inout Visitor, as profileID: UUID, _ common: CommonRows) {
    if !hasRows(visitor) {
      visitor.personal = rowMaker(for: visitor, common).make()
      visitor.made = classes.isWhole ? (recommender()?.version, classes.version, world.clock.now) : nil
    } else if let index = visitor.personal.rows.firstIndex(where: { $0.kind == .continueWatching }) {
      visitor.personal.rows[index] = rowMaker(for: visitor, common).continueWatching()
    }
    visitor.shelfEpoch = shelf.epoch
    visitors.set(profileID, visitor, bytes: Int64(512 + visitor.taste.byteCount + visitor.personal.byteCount))
    visitors.evict(downTo: Int64(maxCacheBytes))
  }

  func rowMaker(for visitor: Visitor, _ common: CommonRows) -> RowMaker {
    RowMaker(
      taste: visitor.taste, viewer: visitor.viewer, language: visitor.language, shelf: shelf,
      admits: shelf.filter(for: visitor.viewer),
      common: common, recommender: recommender()?.recommender,
      nowMilliseconds: world.clock.wallMilliseconds)
  }

  // MARK: The storefront

  public var showcaseEpoch: Int { classes.version + collections.epoch }
  public var playableTitles: [Int] { classes.rankings[.popular] }

  public func showcase(for viewers: [Viewer], language: String) async throws -> Showcase {
    let common = try await classes.rows(for: viewers)
    return Showcase(common, language: language, admits: shelf.filter(forAnyOf: viewers))
  }

  // MARK: Beside requests

  /// A new recommender makes all rows old. Those of profiles that have come more than once are made off-peak.
  private func prepare(_ round: JobRound) async throws {
    if expectedFor != recommender()?.version {
      expected = visitors.reusedKeys
      expectedFor = recommender()?.version
    }
    let spare = Self.quietPages - counts.lately
    counts.lately = 0
    for _ in 0..<min(max(0, spare), expected.count) {
      let id = expected.removeLast()
      guard let viewer = visitors.peek(id)?.viewer else { continue }
      let common = try await classes.rows(for: [viewer])
      guard var visitor = visitors.peek(id), visitor.viewer == viewer, !hasRows(visitor) else { continue }
      keep(&visitor, as: id, common)
      counts.prepared += 1
      try await round.throttle(for: .milliseconds(10))
    }
  }
}
