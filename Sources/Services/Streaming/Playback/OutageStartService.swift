// Begins streams without a quorum, if the operator allows that, and checks each when the quorum returns. A player that
// is still running then has to request a new manifest.

import AccountRecords
import Base
import Sessions
import Slots
import Titles
import Viewers
import Web
import World

private struct ExportedStart: APIObject {
  static var blank: Self { Self() }

  var stream = PlayingStream.blank
  var country: String?

  mutating func list(_ field: inout APIFields) {
    field("playback_session_id", &stream.id)
    field("video_id", &stream.videoID)
    field("country", &country)
  }
}

/// Loop-bound.
public final class OutageStartService: Service {
  public static var tables: [ServiceTable] { [OutageStarts.table] }

  let isEnabled: Bool
  let grace: OutageGrace
  let streams: ProvisionalStreams
  private let starts: OutageStarts
  private let accounts: AccountStore
  private let seller: (any PlanSeller)?
  private let withholdsPlans: Bool
  private let shelf: Shelf
  private let session: AvailableSession
  private let world: World
  private let graceLeft: () -> Duration?
  private var confirmed = 0
  private var refused = 0

  public init(
    host: any ServiceHost, grace: OutageGrace, streams: ProvisionalStreams, accounts: AccountStore,
    seller: (any PlanSeller)?, withholdsPlans: Bool, shelf: Shelf
  ) {
    isEnabled = host.settings[PlaybackSettings.self].allowsOutageStarts
    let period = Duration.seconds(host.settings[PlaybackSettings.self].outageGraceSeconds)
    graceLeft = { host.outageAge.map { period - $0 } }
    session = host.availableSession
    world = host.world
    starts = OutageStarts(session: session)
    self.grace = grace
    self.streams = streams
    self.accounts = accounts
    self.seller = seller
    self.withholdsPlans = withholdsPlans
    self.shelf = shelf
  }

  /// It runs also where starts are not allowed, because an operator may allow them on the last node alone.
  public var jobs: [BackgroundJob] { [BackgroundJob("check_outage_starts", every: .seconds(60), round: checkAll)] }

  public var findings: [ServiceFinding] {
    guard let left = graceLeft() else { return [] }
    let state = left > .zero ? "ends in \(left.components.seconds / 60) min" : "has ended"
    let text = "accounts have no quorum, and the grace period \(state); running streams stop with it"
    return [ServiceFinding("nodes", text, remedy: "bring a majority of the replicas back")]
  }

  public var gauges: [ServiceGauge] {
    let help = "Streams that were begun without a quorum, by the result of their later check."
    return [
      ServiceGauge("outage_starts_total", help, confirmed, label: ("check", "confirmed")),
      ServiceGauge("outage_starts_total", help, refused, label: ("check", "refused")),
    ]
  }

  public func data(about person: Person, before milliseconds: Int64) async throws -> [JSON.Member] {
    var exported = try await starts.all(of: person.userID).map { ExportedStart(stream: $0.stream, country: $0.country) }
    return APIFields.members { $0("outage_starts", &exported) }
  }

  public func forget(account userID: UUID) async throws { try await starts.forget(userID) }

  private func checkAll(_ round: JobRound) async throws {
    guard round.owns("outage_starts") else { return }
    try await session.scan(OutageStarts.all, pageRows: 200, spawner: world.spawner) { page in
      for start in page { try await starts.check(start) { try await check(start) } }
      return true
    }
  }

  private func check(_ start: OutageStart) async throws {
    var refusal: Problem?
    do { try await decideAgain(start) } catch let error where Problem(error).status < 500 { refusal = Problem(error) }
    let why = refusal.map { "Begun without a quorum. It would now be refused: \($0.text)" }
    let text = why ?? "Begun without a quorum, and confirmed later."
    try await session.strong.settle(PlaybackDecision.explain(start.stream.id, of: start.userID, why: text))
    if refusal == nil { confirmed += 1 } else { refused += 1 }
  }

  private func decideAgain(_ start: OutageStart) async throws {
    let stream = start.stream
    guard let sessionID = stream.sessionID, try await accounts.isSignedIn(start.userID, sessionID) else {
      throw Problem.signedOut
    }
    let payer = try await Payer(
      start.userID, session.strong, seller: seller, withholdsPlans: withholdsPlans, world: world)
    let viewer = Viewer(
      plan: payer.entitlement.limits.tier, countries: [payer.country, start.country ?? payer.billingCountry])
    for case let id? in [stream.videoID, shelf.series(of: stream.videoID)] {
      let rights = try await session.strong.read(LicenceTable.rights(of: id))
      if let refusal = rights.refusal(of: viewer, nowMilliseconds: TimeUUIDs.milliseconds(of: stream.id) ?? 0) {
        throw refusal
      }
    }
  }
}
