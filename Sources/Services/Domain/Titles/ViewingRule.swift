// The one rule for what counts as a viewing. Players report what they like, so a report alone proves nothing.
//
// - The viewing history takes a report only if the profile could play the title (`allows`).
// - Licensors' minutes also need the title to have a video (`earnsMinutes`).
// - The charts, the home page and training also need a real part of the title (`isRealPart`).
// - A title enters a chart, or is tied to others by viewings, once `minAccounts` accounts have watched it.

import Base
import Sessions
import Viewers
import Web
import World

/// What a player says that it has played.
public struct ReportedPlayback: Sendable {
  public enum Source: Hashable, Sendable {
    /// A stream or a download, by its `playback_session_id`.
    case session(UUID)
    /// A position without that ID.
    case unnamed
    /// A report of offline viewing.
    case download
  }

  /// A film's or a series'.
  let titleID: String
  let episodeID: String?
  let source: Source
  /// When it was played, since 1970. The report may come much later.
  let atMilliseconds: Int64

  public init(of titleID: String, episodeID: String?, source: Source, atMilliseconds: Int64) {
    self.titleID = titleID
    self.episodeID = episodeID
    self.source = source
    self.atMilliseconds = atMilliseconds
  }
}

/// Loop-bound.
public final class ViewingRule {
  private struct Question: Hashable {
    let profileID: UUID
    let titleID: String
    let episodeID: String?
    let source: ReportedPlayback.Source
  }

  /// When the last of the grants that match a report end, in milliseconds since 1970. Nil if there is none.
  private struct GrantEnds {
    var stream: Int64?
    var download: Int64?
  }

  /// Fewer accounts could place a title, and others could tell what one of them has watched.
  public static let minAccounts = 3
  private static let realPartMilliseconds: Int64 = 120_000
  /// A stream is granted before its ID is known, so its answer changes only if a replica was behind.
  private static let maxAnswerAge = Duration.seconds(600)
  /// Without an ID, the next report may belong to a new grant.
  private static let maxUnnamedAnswerAge = Duration.seconds(60)
  /// For a billing country, and for whether the store has a video.
  private static let maxFactAge = Duration.seconds(60)
  /// A player learns of its stream's end at the next heartbeat, and then reports what it has played.
  private static let lastReportMilliseconds: Int64 = 120_000

  private let session: AvailableSession
  private let shelf: Shelf
  private let clock: any Clock
  private let needsPlan: Bool
  private let seller: (any PlanSeller)?
  private let grants: (_ userID: UUID, AvailableSession) async throws -> [GrantedPlayback]
  private var answers = BoundedCache<Question, (ends: GrantEnds, until: Instant)>(capacity: 65_536)
  private var storedVideos = BoundedCache<String, (exists: Bool, until: Instant)>(capacity: 65_536)
  private var billingCountries = BoundedCache<UUID, (country: String?, until: Instant)>(capacity: 65_536)

  /// - Parameter grants: what an account has lately been allowed to play or download.
  public init(
    session: AvailableSession, shelf: Shelf, clock: any Clock, needsPlan: Bool, seller: (any PlanSeller)? = nil,
    grants: @escaping (UUID, AvailableSession) async throws -> [GrantedPlayback]
  ) {
    self.session = session
    self.shelf = shelf
    self.clock = clock
    self.needsPlan = needsPlan
    self.seller = seller
    self.grants = grants
  }

  /// Two minutes, a quarter of a shorter film or episode, or its end.
  /// - Parameter duration: in milliseconds; nil if it is unknown.
  public static func isRealPart(_ position: Bookmark, of duration: Int64?) -> Bool {
    position.isCompleted || position.positionMilliseconds >= min(realPartMilliseconds, max(1, (duration ?? .max) / 4))
  }

  /// Whether the plan, the rating and the windows allow it now, or else it was granted. The first needs no I/O unless
  /// the billing country matters. The second needs one read for a playback.
  /// - Parameter address: the client's IP address.
  public func allows(_ playback: ReportedPlayback, by profile: Profile, from address: String) async throws -> Bool {
    guard needsBillingCountry(playback, from: address) else {
      if isAllowedNow(playback, for: profile, from: address, billingCountry: nil) { return true }
      return try await hasCachedGrant(playback, profile)
    }
    // Grants come first, because billing needs a quorum and a running stream does not.
    if try await hasCachedGrant(playback, profile) { return true }
    let country = try await billingCountry(of: profile.userID)
    return isAllowedNow(playback, for: profile, from: address, billingCountry: country)
  }

  /// Whether it is allowed, and there is a video that can have been played.
  public func earnsMinutes(_ playback: ReportedPlayback, by profile: Profile, from address: String) async throws -> Bool
  {
    // A grant proves that there was one, though it may be gone now.
    guard try await hasVideo(playedID(of: playback)) else { return try await hasCachedGrant(playback, profile) }
    return try await allows(playback, by: profile, from: address)
  }

  /// Reads the store each time.
  public func wasGranted(_ playback: ReportedPlayback, to profile: Profile) async throws -> Bool {
    isInTime(playback, for: try await grantEnds(of: playback, profile), profile)
  }

  // MARK: Allowed now

  private func isAllowedNow(
    _ playback: ReportedPlayback, for profile: Profile, from address: String, billingCountry: String?
  ) -> Bool {
    guard !lacksPlan(profile) else { return false }
    let viewer = shelf.viewer(
      profile, plan: profile.plan, country: profile.country, address: address, billingCountry: billingCountry)
    return shelf.decision(on: playedID(of: playback), for: viewer).isReleased
  }

  private func lacksPlan(_ profile: Profile) -> Bool { needsPlan && profile.isCustomer && !profile.hasPlan }

  /// An episode that is not one of the title's is ignored.
  private func playedID(of playback: ReportedPlayback) -> String {
    playback.episodeID.flatMap { shelf.series(of: $0) == playback.titleID ? $0 : nil } ?? playback.titleID
  }

  /// The shelf may be behind, so only the store can say no.
  private func hasVideo(_ id: String) async throws -> Bool {
    if shelf.number(of: id).map(shelf.hasVideo) == true { return true }
    if let known = storedVideos.get(id), clock.now < known.until { return known.exists }
    let exists = try await session.read(EncodeTable.read(.length, of: id)) != nil
    storedVideos.set(id, (exists, clock.now + Self.maxFactAge))
    return exists
  }

  private func needsBillingCountry(_ playback: ReportedPlayback, from address: String) -> Bool {
    guard shelf.hasTerms, seller != nil else { return false }
    let dependsOnCountry = [playback.titleID, playedID(of: playback)].contains {
      shelf[$0]?.restrictions.dependsOnCountry == true
    }
    return dependsOnCountry && shelf.country(address) == nil
  }

  private func billingCountry(of userID: UUID) async throws -> String? {
    if let known = billingCountries.get(userID), clock.now < known.until { return known.country }
    let country = try await seller?.stampedPlan(of: userID)?.billingCountry
    billingCountries.set(userID, (country, clock.now + Self.maxFactAge))
    return country
  }

  // MARK: Granted

  private func hasCachedGrant(_ playback: ReportedPlayback, _ profile: Profile) async throws -> Bool {
    let question = Question(
      profileID: profile.id, titleID: playback.titleID, episodeID: playback.episodeID, source: playback.source)
    if let known = answers.get(question), clock.now < known.until {
      return isInTime(playback, for: known.ends, profile)
    }
    let ends = try await grantEnds(of: playback, profile)
    let age = if case .session = playback.source { Self.maxAnswerAge } else { Self.maxUnnamedAnswerAge }
    answers.set(question, (ends, clock.now + age))
    return isInTime(playback, for: ends, profile)
  }

  private func grantEnds(of playback: ReportedPlayback, _ profile: Profile) async throws -> GrantEnds {
    let matching = try await grants(profile.userID, session).filter {
      $0.profileID == profile.id && isSource($0, of: playback) && coversVideo($0, of: playback, profile)
    }
    return GrantEnds(
      stream: matching.filter { $0.kind == .stream }.map(\.endMilliseconds).max(),
      download: matching.filter { $0.kind == .download }.map(\.endMilliseconds).max())
  }

  private func isSource(_ grant: GrantedPlayback, of playback: ReportedPlayback) -> Bool {
    if playback.source == .download { return grant.kind == .download }
    // What an earlier release granted may have been a stream, so only offline viewing takes it for a download.
    if grant.kind == .download, grant.playedID == nil { return false }
    return playback.source == .unnamed || playback.source == .session(grant.id)
  }

  private func coversVideo(_ grant: GrantedPlayback, of playback: ReportedPlayback, _ profile: Profile) -> Bool {
    let grantedID = grant.playedID ?? grant.requestedID
    guard grantedID == playback.titleID else {
      let isInSeries = grant.requestedID == playback.titleID || shelf.series(of: grantedID) == playback.titleID
      return isInSeries && (playback.episodeID ?? grantedID) == grantedID
    }
    let reportedID = playedID(of: playback)
    if reportedID == grantedID { return true }
    // An earlier release recorded only the series. The episode can have been any that suits the profile.
    let viewer = Viewer(
      plan: profile.plan, countries: [profile.country], maturity: Maturity(level: profile.maturityLevel))
    return grant.playedID == nil && shelf[reportedID].map { WatchDecision.suits($0.restrictions, viewer) } == true
  }

  /// A take-down does not shorten a download, since a device without a network plays on.
  private func isInTime(_ playback: ReportedPlayback, for ends: GrantEnds, _ profile: Profile) -> Bool {
    if let end = ends.download, playback.atMilliseconds <= end { return true }
    guard var end = ends.stream else { return false }
    for id in [playback.titleID, playedID(of: playback)] {
      end = min(end, shelf[id]?.rights?.takeDown?.atMilliseconds ?? .max)
    }
    if case .session = playback.source {
      end += Self.lastReportMilliseconds
    } else if lacksPlan(profile) {
      // Streams end with the plan, and nothing ties this report to one.
      return false
    }
    return playback.atMilliseconds < end && clock.wallMilliseconds < end + EventBatch.maxAgeHours * 3_600_000
  }
}
