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
  var taste = Taste()
  /// The profile's epoch when its taste was last read or updated, and until when that is believed.
  var known: (epoch: ProfileEpoch, until: Instant)?
  var personal = PersonalRows()
  /// What those rows were made of besides the above, and when; nil where they are to be made.
  var made: (sources: RowSources, at: Instant)?
  /// Impressions have changed the ranking. The rows follow at the next visit, and not while the viewer scrolls.
  var hasNewDiscounts = false
  /// The shelf's `epoch` up to which Continue Watching is current. That row follows episodes at once.
  var shelfEpoch = 0
  /// The seeds of the experiments that know of its visit.
  var experiments: [Int64] = []
}

/// The versions of what all profiles' rows are made of.
struct RowSources: Equatable {
  var recommender: Int64?
  var model: Int
  var rankings: Int
  var charts: Int
}

/// Loop-bound.
public final class HomeService: ShowcaseSource {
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
  let model: CurrentModel
  let feedback: Feedback
  private let session: AvailableSession
  private let world: World
  private let brand: Brand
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
    self.session = session
    self.shelf = shelf
    self.world = world
    self.brand = brand
    model = CurrentModel(shelf: shelf, world: world, recommender: recommender)
    experiments = Experiments(session: session, world: world)
    collections = Collections(session: session, shelf: shelf, clock: world.clock)
    classes = ViewerClasses(shelf: shelf, collections: collections, world: world)
    let takeRates = TakeRates(session: session, shelf: shelf, collections: collections, world: world) { [classes] in
      classes.rankings.genres
    }
    feedback = Feedback(session: session, experiments: experiments, takeRates: takeRates, world: world)
    maxCacheBytes = settings.cacheBytes
  }

  public static var tables: [ServiceTable] { Experiments.tables + [ImpressionTable.table, TakeRates.table] }

  public var jobs: [BackgroundJob] {
    [
      BackgroundJob("rank_titles", every: .milliseconds(500)) { _ in try await self.classes.update() },
      BackgroundJob("model_titles", every: .milliseconds(500)) { _ in try await self.model.update() },
      BackgroundJob("write_take_counts", every: .seconds(5), acceptsOneReplica: true) { _ in
        try await self.feedback.takeRates.writeIfDue()
      },
      BackgroundJob("prepare_home_pages", every: .seconds(1), round: prepare),
      BackgroundJob("read_experiments", every: .seconds(3), acceptsOneReplica: true) { _ in
        try await self.experiments.read(maxAge: .seconds(1.5))
      },
      BackgroundJob("read_collections", every: .seconds(2), acceptsOneReplica: true) { _ in
        try await self.collections.refresh()
      },
    ]
  }

  public func flush() async { try? await feedback.takeRates.write() }

  public func data(about person: Person, before milliseconds: Int64) async throws -> [JSON.Member] {
    try await feedback.data(about: person, before: milliseconds)
  }

  public func forget(profile profileID: UUID) async throws {
    _ = visitors.remove(profileID)
    try await feedback.forget(profileID)
  }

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

  /// - Parameters:
  ///   - isDegraded: whether to use only what this node already knows of the profile.
  ///   - isNewVisit: whether the request is for the top of the page.
  /// - Returns: also whether something of it is older than it should be, or missing.
  func page(for request: WebRequest, isDegraded: Bool = false, isNewVisit: Bool = false) async throws
    -> (page: Page, visitor: Visitor, isPartial: Bool)
  {
    let profile = try request.profile
    var (visitor, common, isKnown) = try await visitor(profile, shelf.viewer(of: request), isDegraded: isDegraded)
    counts.lately += 1
    let seeds = profile.isCustomer ? experiments.running.map(\.seed) : []
    if visitor.experiments != seeds {
      world.spawner.spawn { try? await self.experiments.noteShown(to: profile.id) }
      visitor.experiments = seeds
      visitor.made = nil
    }
    if isNewVisit, visitor.hasNewDiscounts, !isDegraded { visitor.made = nil }
    let hasChanged = followShelf(&visitor)
    if isKnown, hasRows(visitor) {
      if hasChanged { keep(&visitor, as: profile.id, common) }
      counts.warm += 1
    } else {
      await world.inShortTurn { self.keep(&visitor, as: profile.id, common) }
      if visitor.known == nil { counts.partial += 1 } else { counts.cold += 1 }
    }
    let language = request.language
    let words = RowWords(language: language, t: brand.translator(for: language), shelf: shelf)
    let page = Page(
      visitor.personal, common, for: visitor.viewer, words,
      layout: experiments.layout(for: profile.id))
    return (page, visitor, visitor.known == nil || !classes.isWhole)
  }

  /// - Returns: also whether it needed no read.
  private func visitor(_ profile: Profile, _ viewer: Viewer, isDegraded: Bool = false) async throws
    -> (visitor: Visitor, common: CommonRows, isKnown: Bool)
  {
    try await awaitShelf()
    let common = try await classes.rows(for: [viewer])
    var visitor = visitors.get(profile.id) ?? Visitor(viewer: viewer)
    if visitor.viewer != viewer {
      visitor.viewer = viewer
      visitor.made = nil
    }
    let isKnown = visitor.known.map { $0.epoch == profile.epoch && world.clock.now < $0.until } ?? false
    if !isKnown, isDegraded {
      visitor.known = nil
    } else if !isKnown {
      await read(profile, into: &visitor)
    }
    return (visitor, common, isKnown)
  }

  /// For a title's own page.
  func titles(like videoID: String, count: Int, _ request: WebRequest) async throws -> [Int32] {
    let profile = try request.profile
    let viewer = try shelf.viewer(of: request)
    let (visitor, common, isKnown) = try await visitor(
      profile, viewer, isDegraded: RequestContext.current?.shouldDegrade == true)
    if !isKnown { store(visitor, as: profile.id) }
    guard let number = shelf.number(of: videoID), shelf.filter(for: viewer)(number) else { return [] }
    let disliked =
      visitor.made != nil
      ? visitor.personal.disliked
      : Set(visitor.taste.marks.thumbs.filter { $1 == .down }.keys.compactMap(shelf.number).map(Int32.init))
    return RowMaker(Choices(disliked: disliked), for: viewer, shelf, common, model.scorer)
      .moreLike(number, count: count)
  }

  /// Other nodes learn of it when they next read the whole profile.
  func note(_ report: ImpressionReport, of profileID: UUID) {
    guard var visitor = visitors.peek(profileID) else { return }
    let before = visitor.taste.passed.discounts
    visitor.taste.passed.add(report, shelf)
    if visitor.taste.passed.discounts != before { visitor.hasNewDiscounts = true }
    store(visitor, as: profileID)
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

  private var sources: RowSources {
    RowSources(
      recommender: model.recommenderVersion, model: model.version, rankings: classes.version, charts: shelf.chartsEpoch)
  }

  private func hasRows(_ visitor: Visitor) -> Bool {
    guard let made = visitor.made, made.sources.recommender == model.recommenderVersion else { return false }
    if visitor.personal.lacksTitles, made.sources.model != model.version { return false }
    return made.sources == sources || world.clock.now - made.at < Self.maxRowsAge
  }

  /// Makes its rows where they are due.
  private func keep(_ visitor: inout Visitor, as profileID: UUID, _ common: CommonRows) {
    if !hasRows(visitor) {
      visitor.personal = personalRows(of: visitor, profileID, common)
      visitor.made = classes.isWhole ? (sources, world.clock.now) : nil
      visitor.hasNewDiscounts = false
    } else if let index = visitor.personal.rows.firstIndex(where: { $0.kind == .continueWatching }) {
      visitor.personal.rows[index] = visitor.taste.continueWatching(for: visitor.viewer, shelf)
    }
    visitor.shelfEpoch = shelf.epoch
    store(visitor, as: profileID)
  }

  private func store(_ visitor: Visitor, as profileID: UUID) {
    visitors.set(profileID, visitor, bytes: Int64(512 + visitor.taste.byteCount + visitor.personal.byteCount))
    visitors.evict(downTo: Int64(maxCacheBytes))
  }

  private func personalRows(of visitor: Visitor, _ profileID: UUID, _ common: CommonRows) -> PersonalRows {
    let taste = visitor.taste
    let admits = shelf.filter(for: visitor.viewer)
    var choices = Choices(taste, shelf, admits: admits)
    let list = taste.myList(for: visitor.viewer, shelf)
    choices.allListed = Set(list.picks)
    let salt = Int64(choices.seen.count)
    var made = RowMaker(choices, for: visitor.viewer, shelf, common, model.scorer)
      .make(interleaving: visitor.experiments.isEmpty ? nil : experiments.interleaving(for: profileID, salt: salt))
    made.rows += [taste.continueWatching(for: visitor.viewer, shelf), list]
    let latest = [taste.watched.first?.videoID, taste.marks.list.first?.videoID].compactMap(\.self)
    made.lacksTitles =
      latest.contains { shelf.number(of: $0).map { admits($0) && model.scorer.knows($0) } != true }
      || choices.history.contains { !model.scorer.knows($0.slot) }
    return made
  }

  // MARK: The storefront

  public var showcaseEpoch: Int { classes.version + collections.epoch }
  public var playableTitles: [Int] { classes.rankings[.popular] }

  public func showcase(for viewers: [Viewer], language: String) async throws -> Showcase {
    let common = try await classes.rows(for: viewers)
    return Showcase(common, language: language, admits: shelf.filter(forAnyOf: viewers))
  }

  // MARK: Beside requests

  /// Scores the pages that a recommender would give, by the viewings that it was not taught.
  public func evaluate(_ recommender: Recommender, on profiles: [HeldOutProfile]) async throws -> [Evaluation] {
    let scorer = try await model.scorer(with: recommender)
    return try await PageEvaluation(scorer: scorer, shelf: shelf, classes: classes, session: session).run(on: profiles)
  }

  /// A new recommender makes all rows old. Those of profiles that have come more than once are made off-peak.
  private func prepare(_ round: JobRound) async throws {
    if expectedFor != model.recommenderVersion {
      expected = visitors.reusedKeys
      expectedFor = model.recommenderVersion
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

extension HomeService: PlayCounter, OriginCounter {
  /// Tells the experiments.
  public func count(_ play: Play) async { try? await experiments.notePlay(of: play.videoID, by: play.profile.id) }

  public func count(startOf titleID: String, from origin: PlayOrigin, _ request: WebRequest) {
    guard let profile = try? request.profile, profile.isCustomer else { return }
    feedback.takeRates.count(playOf: titleID, from: origin)
    guard origin.row == Row.Kind.forYou.rawValue || origin.row == "billboard",
      experiments.interleaving(for: profile.id, salt: 0) != nil, let viewer = try? shelf.viewer(of: request),
      let number = shelf.number(of: titleID)
    else { return }
    world.spawner.spawn { [self] in
      // The draft is the same on every node, so one that has not served the page can repeat it.
      guard case (var visitor, let common, _)? = try? await visitor(profile, viewer) else { return }
      visitor.experiments = experiments.running.map(\.seed)
      guard let side = personalRows(of: visitor, profile.id, common).sides[Int32(number)] else { return }
      try? await experiments.noteStart(of: titleID, from: side, by: profile.id)
    }
  }
}
