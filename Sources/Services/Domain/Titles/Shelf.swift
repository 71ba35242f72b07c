// What a node knows of all titles without asking anybody. The catalogue fills it, whoever counts plays brings the
// charts, and each service that offers titles looks here. It may be seconds behind the store, so it decides what is
// shown and never what is granted.

import Base
import Viewers
import Web
import World

/// Loop-bound.
public final class Shelf {
  /// All that is known under one id. Its number is the same as long as the node runs.
  public struct Slot: Sendable {
    public let id: String
    public fileprivate(set) var card: TitleCard?
    /// Whether it is live, and no episode.
    public fileprivate(set) var isListed = false
    public fileprivate(set) var isEncoded = false
    /// As the encoder has measured it.
    public fileprivate(set) var durationMilliseconds: Int64?
    /// Those of its encode's chapters.
    fileprivate(set) var markers: [Marker] = []
    /// Nil: it may be shown everywhere.
    public var rights: TitleRights? { restrictions.rights }
    public fileprivate(set) var restrictions = Restrictions()
    /// The number of the series whose episode it is.
    public fileprivate(set) var series: Int?
    fileprivate var hasEpisodes = false
    fileprivate var isCounted = false

    public var isEpisode: Bool { series != nil }
  }

  public static let notReady = Problem(
    503, "catalog", "The catalogue is still loading", "Try again shortly, or use another node.", retryAfterSeconds: 2)
  public static let noTitle = Problem(
    404, "no-title", "No such title", "No title has this video_id, or this profile may not see it.")
  public static let deleted = Problem(
    409, "title-deleted", "The title was deleted",
    "Undo the deletion first, in the desk or with marquee title undelete, or use another ID.")
  /// The most titles and episodes that edits, imports and encodes may bring the catalogue to.
  public static let maxEntries = 1_000_000

  public private(set) var slots: [Slot] = []
  /// Whether all that the store has was looked at since the node began.
  public var isWhole = false
  /// By region, and `Chart.world`.
  public var charts: [String: Chart] = [:] { didSet { chartsEpoch += 1 } }
  public private(set) var chartsEpoch = 0
  /// Grows when a title changes, comes or goes.
  public private(set) var titlesEpoch = 0
  /// Grows when rights, encodes or episodes change, and when a window or a schedule takes effect.
  public private(set) var termsEpoch = 0
  /// Whether any title has had rights or ratings by country.
  public private(set) var hasTerms = false
  private var numbers: [String: Int] = [:]
  /// Titles by the names of their cast and directors, in lower case.
  private var roles: [String: [Int]] = [:]
  private var nextWindowEdge = Int64.max
  private var countedSlots = 0
  /// The titles that this node has added, and not yet read back.
  private var expected: Set<String> = []
  public let maxEntries: Int
  /// Whether an ID was left out, as only plain CQL can cause.
  public private(set) var hasOverflowed = false
  private let clock: any Clock
  public let country: (_ address: String) -> String?

  /// - Parameter country: in which one an address is (ISO 3166); nil where nobody knows.
  public init(
    clock: any Clock, maxEntries: Int = Shelf.maxEntries,
    country: @escaping (_ address: String) -> String? = { _ in nil }
  ) {
    self.maxEntries = maxEntries
    self.clock = clock
    self.country = { $0 == InternetAddress.unknown ? Viewer.anywhere : country($0) }
  }

  // MARK: Looking

  public func number(of id: String) -> Int? { numbers[id] }

  public subscript(id: String) -> Slot? { numbers[id].map { slots[$0] } }

  /// The id of the series whose episode this is.
  public func series(of id: String) -> String? { numbers[id].flatMap { slots[$0].series }.map { slots[$0].id } }

  /// Itself or with its series.
  public func isDeleted(_ id: String) -> Bool {
    guard let slot = self[id] else { return false }
    return slot.restrictions.isDeleted || slot.series.map { slots[$0].restrictions.isDeleted } == true
  }

  func isTakenDown(_ id: String) -> Bool { hasTerms && numbers[id].flatMap { slots[$0].rights?.takeDown } != nil }

  public func isTakenDownItselfOrWithSeries(_ id: String) -> Bool {
    isTakenDown(id) || series(of: id).map(isTakenDown) == true
  }

  /// The numbers of the titles that somebody acts in or has directed.
  public func titles(with person: String) -> [Int] { roles[person.lowercased()] ?? [] }

  /// Who asks, on a route that looks its profile up with the account.
  public func viewer(of request: WebRequest) throws(Problem) -> Viewer {
    let profile = try request.profile
    return viewer(profile, plan: profile.plan, country: profile.country, address: request.host)
  }

  /// - Parameter billingCountry: counts if the IP address has no country.
  public func viewer(
    _ profile: Profile, plan: Plan, country: String?, address: String, billingCountry: String? = nil
  ) -> Viewer {
    Viewer(
      plan: plan, countries: [country, self.country(address) ?? billingCountry],
      maturity: Maturity(level: profile.maturityLevel))
  }

  /// Says of titles' numbers whether the viewer is shown them now. Good until the loop goes on.
  public func filter(for viewer: Viewer) -> (Int) -> Bool {
    { [slots, now = clock.wallMilliseconds] number in
      slots[number].isListed && WatchDecision.refusal(ofTitle: slots[number].restrictions, for: viewer, at: now) == nil
    }
  }

  /// For a film, or an episode within its series. A series has no video of its own.
  /// - Parameter time: since 1970; nil for now.
  public func decision(on id: String, for viewer: Viewer?, at time: Int64? = nil) -> WatchDecision {
    let slot = self[id] ?? Slot(id: id)
    return WatchDecision(
      slot.series.map { slots[$0].restrictions } ?? slot.restrictions,
      slot.isEpisode ? .episode(slot.restrictions) : .whole, hasVideo: slot.isEncoded, for: viewer,
      at: time ?? clock.wallMilliseconds)
  }

  /// Whether a title that is shown can be played yet: a series, once an episode can.
  /// - Parameter viewer: nil for anybody.
  public func isAvailable(_ number: Int, to viewer: Viewer? = nil) -> Bool {
    guard slots[number].hasEpisodes else { return slots[number].isEncoded }
    return slots[number].card?.title.episodes.contains { decision(on: $0.id, for: viewer).isPlayable } ?? false
  }

  /// Whether it or one of its episodes has an encode, in whatever state.
  public func hasVideo(_ number: Int) -> Bool {
    guard slots[number].hasEpisodes else { return slots[number].isEncoded }
    return slots[number].card?.title.episodes.contains { self[$0.id]?.isEncoded == true } ?? false
  }

  /// Whose images stand for a title, in order. A series without any shows an episode's that suits all its viewers.
  public func picturedIDs(of id: String) -> [String] {
    guard isWhole, let series = self[id] else { return [id] }
    let episode = series.card?.title.episodesFromStart.first { episode in
      decision(on: episode.id, for: nil).isPlayable
        && WatchDecision.isNoStricter(self[episode.id]?.restrictions ?? Restrictions(), than: series.restrictions)
    }
    return [id] + (episode.map { [$0.id] } ?? [])
  }

  /// The `Credit.id` under which reports record a viewing.
  public func creditedID(of titleID: String, episodeID: String?, at level: FeatureLevel) -> String {
    guard let episodeID, series(of: episodeID) == titleID else { return titleID }
    if level.allows(.episodeLicensors) { return Credit(titleID, episodeID: episodeID).id }
    return self[episodeID]?.card?.title.hasLicensor == true ? episodeID : titleID
  }

  public func episodesWithLicensors(of id: String) -> [String] {
    guard let slot = self[id], slot.hasEpisodes, let card = slot.card else { return [] }
    return card.title.episodes.lazy.map(\.id).filter { self[$0]?.card?.title.hasLicensor == true }
  }

  // MARK: The catalogue's size

  /// Titles, episodes, and encodes without either.
  public var entryCount: Int { countedSlots + expected.count }

  /// Whether the ID is one of `entryCount`.
  public func holds(_ id: String) -> Bool { self[id]?.isCounted == true || expected.contains(id) }

  /// Counts a new title before the change list brings it.
  public func expect(_ id: String) { if !holds(id) { expected.insert(id) } }

  public func hasRoom(for newEntries: Int) -> Bool { entryCount + newEntries <= maxEntries }

  public var full: Problem {
    Problem(
      409, "catalog-full", "The catalogue is full",
      "The limit is \(maxEntries) titles and episodes together. Delete some; they count until they are purged.")
  }

  private func recount(_ number: Int) {
    let isCounted = slots[number].card != nil || slots[number].isEncoded || slots[number].isEpisode
    guard isCounted != slots[number].isCounted else { return }
    slots[number].isCounted = isCounted
    countedSlots += isCounted ? 1 : -1
    expected.remove(slots[number].id)
  }

  // MARK: Filling

  private func place(_ id: String, isNeeded: Bool = true) -> Int? {
    if let known = numbers[id] { return known }
    guard isNeeded else { return nil }
    // The margin takes what several nodes add at the same moment, and the slots of IDs that are gone.
    guard slots.count < 2 * maxEntries else {
      hasOverflowed = true
      return nil
    }
    numbers[id] = slots.count
    slots.append(Slot(id: id))
    return slots.count - 1
  }

  /// Puts a title in, or with nil takes it away. The same again lists one whose time has come.
  /// - Returns: the ids that have become episodes of it, or are none any more.
  @discardableResult
  public func set(_ title: Title?, as id: String) -> [String] {
    expected.remove(id)
    guard let number = place(id, isNeeded: title != nil) else { return [] }
    defer { list(number) }
    let old = slots[number].card
    guard old?.digest != title?.hashValue else { return [] }
    titlesEpoch += 1
    slots[number].card = title.map(TitleCard.init)
    slots[number].hasEpisodes = title?.episodes.isEmpty == false
    slots[number].restrictions = Restrictions(title, rights: slots[number].rights)
    if title?.ratings.isEmpty == false { hasTerms = true }
    if slots[number].isEpisode || title?.isSeries == true { termsEpoch += 1 }
    nextWindowEdge = min(nextWindowEdge, slots[number].restrictions.nextChange(after: clock.wallMilliseconds))
    for name in old?.title.people ?? [] {
      let rest = titles(with: name).filter { $0 != number }
      roles[name.lowercased()] = rest.isEmpty ? nil : rest
    }
    for name in title?.people ?? [] { roles[name.lowercased(), default: []].append(number) }
    let (before, after) = (old?.title.episodes.map(\.id) ?? [], title?.episodes.map(\.id) ?? [])
    for episode in before where series(of: episode) == id { link(episode, to: nil) }
    for episode in after { link(episode, to: id) }
    return Set(before).symmetricDifference(after).sorted()
  }

  /// Says whose episode an id is; nil: nobody's.
  public func link(_ episodeID: String, to seriesID: String?) {
    guard episodeID != seriesID, let number = place(episodeID) else { return }
    let series = seriesID.flatMap { place($0) }
    slots[number].series = series
    list(number)
  }

  private func list(_ number: Int) {
    recount(number)
    let isLive = slots[number].card?.title.isLive(atMilliseconds: clock.wallMilliseconds) ?? false
    let isListed = isLive && slots[number].series == nil
    guard isListed != slots[number].isListed else { return }
    slots[number].isListed = isListed
    titlesEpoch += 1
  }

  public func set(rights: TitleRights?, isEncoded: Bool, durationMilliseconds: Int64? = nil, of id: String) {
    let rights = rights == TitleRights() ? nil : rights
    guard let number = place(id, isNeeded: rights != nil || isEncoded),
      slots[number].rights != rights || slots[number].isEncoded != isEncoded
        || slots[number].durationMilliseconds != durationMilliseconds
    else { return }
    slots[number].restrictions.rights = rights
    slots[number].isEncoded = isEncoded
    slots[number].durationMilliseconds = durationMilliseconds
    recount(number)
    termsEpoch += 1
    guard let rights else { return }
    hasTerms = true
    nextWindowEdge = min(nextWindowEdge, rights.nextChange(after: clock.wallMilliseconds))
  }

  public func set(rights: TitleRights?, encode: EncodeSummary?, of id: String) {
    set(rights: rights, isEncoded: encode != nil, durationMilliseconds: encode?.durationMilliseconds, of: id)
    if let number = numbers[id] { slots[number].markers = encode?.markers ?? [] }
  }

  /// Notices windows and schedules that have taken effect.
  public func keepTime() {
    let now = clock.wallMilliseconds
    guard now >= nextWindowEdge else { return }
    termsEpoch += 1
    nextWindowEdge = slots.lazy.map { $0.restrictions.nextChange(after: now) }.min() ?? .max
  }
}
