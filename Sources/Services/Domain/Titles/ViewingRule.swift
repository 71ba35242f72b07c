// The one rule for what counts as a viewing. Players report what they like, so a report alone proves nothing.
//
// - Licensors' minutes and the viewing history take a report only if the profile could play the title (`allows`).
// - The charts, the home page and training also need a real part of the title (`isRealPart`).
// - A title enters a chart, or is tied to others by viewings, once `minAccounts` accounts have watched it.

import Base
import Sessions
import Viewers
import Web
import World

/// A stream or a download that a profile was given.
public struct GrantedPlayback: Sendable {
  let id: UUID
  let profileID: UUID
  /// As it was requested: a film, a series or an episode.
  let videoID: String

  public init(id: UUID, profileID: UUID, videoID: String) {
    self.id = id
    self.profileID = profileID
    self.videoID = videoID
  }
}

/// What a player says that it has played.
public struct ReportedPlayback: Hashable, Sendable {
  /// A film's or a series'.
  let titleID: String
  let episodeID: String?
  /// Nil for a download, and for a player that names no `playback_session_id`.
  let id: UUID?

  public init(of titleID: String, episodeID: String?, id: UUID?) {
    self.titleID = titleID
    self.episodeID = episodeID
    self.id = id
  }
}

/// Loop-bound.
public final class ViewingRule {
  private struct Question: Hashable {
    let profileID: UUID
    let playback: ReportedPlayback
  }

  private struct Answer {
    let wasGranted: Bool
    let until: Instant
  }

  /// Fewer accounts could place a title, and others could tell what one of them has watched.
  public static let minAccounts = 3
  private static let realPartMilliseconds: Int64 = 120_000
  /// A stream is granted before its ID is known, so its answer changes only if a replica was behind.
  private static let maxAnswerAge = Duration.seconds(600)
  /// Without an ID, the next report may belong to a new grant.
  private static let maxUnnamedAnswerAge = Duration.seconds(60)

  private let session: AvailableSession
  private let shelf: Shelf
  private let clock: any Clock
  private let needsPlan: Bool
  private let grants: (_ userID: UUID) -> TableRead<[GrantedPlayback]>
  private var answers = BoundedCache<Question, Answer>(capacity: 65_536)

  /// - Parameter grants: what an account has lately been allowed to play or download.
  public init(
    session: AvailableSession, shelf: Shelf, clock: any Clock, needsPlan: Bool,
    grants: @escaping (UUID) -> TableRead<[GrantedPlayback]>
  ) {
    self.session = session
    self.shelf = shelf
    self.clock = clock
    self.needsPlan = needsPlan
    self.grants = grants
  }

  /// Two minutes, a quarter of a shorter film or episode, or its end.
  /// - Parameter duration: in milliseconds; nil if it is unknown.
  public static func isRealPart(_ position: Bookmark, of duration: Int64?) -> Bool {
    position.isCompleted || position.positionMilliseconds >= min(realPartMilliseconds, max(1, (duration ?? .max) / 4))
  }

  /// Whether the plan, the rating and the windows allow it now, or else it was granted. The first needs no I/O, and the
  /// second one read for a playback.
  /// - Parameter address: the client's IP address.
  public func allows(_ playback: ReportedPlayback, by profile: Profile, from address: String) async throws -> Bool {
    if isAllowedNow(playback, for: profile, from: address) { return true }
    let question = Question(profileID: profile.id, playback: playback)
    if let known = answers.get(question), clock.now < known.until { return known.wasGranted }
    let isGranted = try await wasGranted(playback, to: profile)
    let age = playback.id == nil ? Self.maxUnnamedAnswerAge : Self.maxAnswerAge
    answers.set(question, Answer(wasGranted: isGranted, until: clock.now + age))
    return isGranted
  }

  /// Reads the store each time.
  public func wasGranted(_ playback: ReportedPlayback, to profile: Profile) async throws -> Bool {
    try await session.read(grants(profile.userID)).contains { grant in
      guard grant.profileID == profile.id, (playback.id ?? grant.id) == grant.id else { return false }
      if grant.videoID == playback.titleID || grant.videoID == playback.episodeID { return true }
      return playback.episodeID == nil && shelf.series(of: grant.videoID) == playback.titleID
    }
  }

  private func isAllowedNow(_ playback: ReportedPlayback, for profile: Profile, from address: String) -> Bool {
    let lacksPlan = needsPlan && profile.isCustomer && !profile.hasPlan
    guard !lacksPlan else { return false }
    let viewer = shelf.viewer(profile, plan: profile.plan, country: profile.country, address: address)
    let episodeID = playback.episodeID.flatMap { shelf.series(of: $0) == playback.titleID ? $0 : nil }
    return shelf.decision(on: episodeID ?? playback.titleID, for: viewer).isReleased
  }
}
