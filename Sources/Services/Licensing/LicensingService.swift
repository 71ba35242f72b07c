// The rights of titles. They are strong data (Cluster/docs/design.md, "Strong and available data"): each answer is a
// serial read, so that what was taken down is begun nowhere any more, and without a quorum nothing is.

import Base
import Query
import Titles
import Web
import World

/// Loop-bound.
public final class LicensingService {
  static let maxWindows = 200
  private static let table = "marquee_strong.licences"

  private let session: StrongSession
  private let available: AvailableSession
  private let country: (_ address: String) -> String?
  private let world: World

  /// - Parameter country: in which one an address is, by ISO 3166's two letters; nil where nobody knows.
  public init(
    session: Session, world: World, country: @escaping (_ address: String) -> String?
  ) {
    self.session = StrongSession(session: session)
    available = AvailableSession(session: session, clock: world.clock)
    self.country = country
    self.world = world
  }

  // MARK: Asking

  /// - Parameters:
  ///   - country: the account's.
  ///   - address: whence the viewer asks.
  /// - Throws: `LicenceRefusal` where the title may not be begun; `request` where no quorum answers.
  public func check(_ videoID: String, plan: Plan, country: String?, address: String) async throws {
    let viewer = Viewer(plan: plan, countries: [country, self.country(address)])
    let now = world.clock.wallMicroseconds / 1000
    if let refusal = try await rights(of: videoID).refusal(of: viewer, nowMilliseconds: now) { throw refusal }
  }

  /// The same for what plays already: it ends where the title is taken down, and not because a window does.
  public func checkGoingOn(_ videoID: String) async throws {
    if try await rights(of: videoID).takeDown != nil { throw LicenceRefusal.takenDown }
  }

  func rights(of videoID: String) async throws(QueryFailure) -> TitleRights {
    try TitleRights(await session.read("SELECT * FROM \(Self.table) WHERE video_id = ?", [.text(videoID)]))
  }

  // MARK: Changing

  /// - Returns: false where the title has as many as it may.
  func add(_ window: RightsWindow, to videoID: String) async throws(QueryFailure) -> Bool {
    guard try await rights(of: videoID).windows.count < Self.maxWindows else { return false }
    // Refused it would be itself, from a try before.
    _ = try await session.settle(
      "INSERT INTO \(Self.table) (video_id, id, is_blackout, territories, plans, starts_at, ends_at)"
        + " VALUES (?, ?, ?, ?, ?, ?, ?) IF NOT EXISTS",
      [
        .text(videoID), .uuid(window.id), .boolean(window.isBlackout), .texts(set: window.territories),
        .texts(set: window.plans), .timestamp(window.startsAt), .timestamp(window.endsAt),
      ])
    return true
  }

  /// - Returns: whether there was one.
  func remove(_ windowID: UUID, of videoID: String) async throws(QueryFailure) -> Bool {
    try await session.settle(
      "DELETE FROM \(Self.table) WHERE video_id = ? AND id = ? IF EXISTS", [.text(videoID), .uuid(windowID)])
  }

  /// - Parameter why: nil: it may be shown again.
  func takeDown(_ videoID: String, why: String?) async throws(QueryFailure) {
    let now = why == nil ? nil : world.clock.wallMicroseconds / 1000
    _ = try await session.settle(
      "UPDATE \(Self.table) SET taken_down_at = ?, taken_down_why = ? WHERE video_id = ? IF taken_down_at != ?",
      [.timestamp(now), .text(why), .text(videoID), .timestamp(now)])
  }

  func isPublished(_ videoID: String) async throws(QueryFailure) -> Bool {
    try await !available.execute("SELECT video_id FROM marquee.encodes WHERE video_id = ?", [.text(videoID)]).isEmpty
  }
}
