// What viewers do with their pages: takes the apps' impressions, and exports and erases what is kept of a profile.

import Base
import Sessions
import Viewers
import Web
import World

/// Loop-bound.
final class Feedback {
  /// An account's, at one node, in the long run. A minute's may come at once.
  private static let reportsPerSecond = 1
  private static let exportedReports = 500

  let takeRates: TakeRates
  private var rates = RequestRates(perSecond: reportsPerSecond, burstSeconds: 60)
  private let experiments: Experiments
  private let session: AvailableSession
  private let world: World

  init(session: AvailableSession, experiments: Experiments, takeRates: TakeRates, world: World) {
    self.session = session
    self.experiments = experiments
    self.takeRates = takeRates
    self.world = world
  }

  /// - Parameter id: of version 1.
  func save(_ report: ImpressionReport, id: UUID, of profile: Profile) async throws {
    guard rates.take("\(profile.userID)", now: world.clock.now) else {
      throw Problem(
        429, "rate", "Too many reports", "Send a visit's impressions together, at most once a second.",
        retryAfterSeconds: 1)
    }
    try await session.acting(for: .user(profile.userID)).acceptingOneReplica.skippingSync.write(
      ImpressionTable.insert(report, id: id, of: profile.id))
    if profile.isCustomer { takeRates.count(report.shown) }
  }

  func data(about person: Person, before milliseconds: Int64) async throws -> [JSON.Member] {
    let reads = person.profileIDs.map {
      ImpressionTable.reports(of: $0, before: milliseconds, limit: Self.exportedReports)
    }
    let pages = try await session.read(reads)
    // A page may have ended within a millisecond, whose reports the next one then has.
    var next = pages.filter { $0.count == Self.exportedReports }.compactMap { $0.last?.atMilliseconds }.max().map {
      $0 + 1
    }
    var reports = pages.joined().filter { $0.atMilliseconds >= (next ?? .min) }
    var parts: [JSON] = []
    for id in person.profileIDs { parts += try await experiments.parts(of: id) }
    return APIFields.members { field in
      field("impressions", &reports)
      field("impressions_continue_before_ms", &next)
    } + [JSON.Member("experiments", .array(parts))]
  }

  func forget(_ profileID: UUID) async throws {
    _ = try await session.execute(
      [ImpressionTable.delete(profileID)], timestampMicroseconds: Person.endMicroseconds(world.clock))
    try await experiments.forget(profileID)
  }
}
