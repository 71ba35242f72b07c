// What players tell: how well titles play, for operators, and which are played, for the charts. No row here names a
// profile or an account.

import Base
import Crypto
import Query
import Titles
import Web
import World

/// Loop-bound.
public final class EventService {
  /// An account's, at one node, in the long run; ten full batches may come at once.
  private static let eventsPerSecond = 10

  /// Is told of each play besides.
  public var onPlay: (Play) async -> Void = { _ in }
  let popularity: Popularity
  let quality: Quality
  let shelf: Shelf
  private let world: World
  private let findTitle: FindTitle
  private var rates = RequestRates(perSecond: eventsPerSecond, burstSeconds: EventBatch.maxEvents)
  private var takenEvents = 0
  private var backgroundJobs: [BackgroundJob] = []

  /// - Parameter secrets: the same on all nodes.
  public init(
    session: AvailableSession, shelf: Shelf, secrets: SecretRing, world: World, cluster: Counting,
    findTitle: @escaping FindTitle
  ) {
    (self.shelf, self.world, self.findTitle) = (shelf, world, findTitle)
    popularity = Popularity(session: session, shelf: shelf, secrets: secrets, world: world, cluster: cluster)
    quality = Quality(session: session, world: world, cluster: cluster)
  }

  public func start() {
    backgroundJobs = [
      BackgroundJob("recount_plays", every: .seconds(3), world) { try await self.popularity.recount() },
      BackgroundJob("follow_charts", every: .seconds(2), world) { try await self.popularity.follow() },
      BackgroundJob("recount_quality", every: .seconds(10), world) { try await self.quality.recount() },
    ]
  }

  public func stop() { for job in backgroundJobs { job.stop() } }

  public var gauges: [ServiceGauge] {
    [ServiceGauge("playback_events_total", "Player events accepted, including duplicates.", takenEvents)]
  }

  /// Has a play counted for the charts; it may be told again.
  public func count(_ play: Play) async throws {
    // What its viewer is not shown he has not played. The shelf may not have a new title yet.
    if let number = shelf.number(of: play.videoID), shelf.slots[number].isListed,
      !shelf.filter(for: play.viewer)(number)
    {
      return
    }
    try await popularity.count(play)
    await onPlay(play)
  }

  func take(_ request: WebRequest) async throws {
    var batch = try EventBatch(request.json, now: world.clock.wallMilliseconds)
    guard rates.take(request.bearer?.subject ?? "", count: batch.events.count, now: world.clock.now) else {
      throw Problem(
        429, "rate", "Too many events",
        "The limit is \(Self.eventsPerSecond) events per second for each account. Resend these later.",
        retryAfterSeconds: EventBatch.maxEvents / Self.eventsPerSecond)
    }
    batch.videoID = try await title(holding: batch.videoID)
    let viewer = try shelf.viewer(of: request)
    try await quality.keep(batch, region: viewer.region)
    if batch.events.contains(where: { $0.kind == .start }) {
      try await count(
        Play(request.profile, videoID: batch.videoID, viewer: viewer, atMilliseconds: batch.beganMilliseconds))
    }
    takenEvents += batch.events.count
  }

  private func title(holding id: String) async throws -> String {
    // An encode of which the catalogue says nothing is played, too.
    if let slot = shelf[shelf.series(of: id) ?? id], slot.isListed || slot.card == nil && slot.isEncoded {
      return slot.id
    }
    guard let title = try await findTitle(id), title.hasBeenLive(atMilliseconds: world.clock.wallMilliseconds) else {
      throw Shelf.noTitle
    }
    return title.id
  }
}
