// How many may watch at once. A stream is a lease that its player renews; the limit is looked at and the stream added
// in one change of the account, so that of many who race no more than it are let in, on whatever node they ask.
//
// A lease ends by the clock, and nodes' clocks differ: others' are held to be there a while longer. Heartbeats
// extend it outside the account (StreamLeases.swift).

import AccountRecords
import Base
import Media
import Query
import Titles
import Viewers
import Web
import World

/// The part of `Streams` that playback uses, and that its tests replace.
public protocol StreamSlots {
  func begin(_ stream: PlayingStream, of userID: UUID, limit: Int) async throws
  func renew(_ id: UUID, of account: Account, lease: String?) async throws -> StreamRenewal
}

/// Loop-bound.
public final class Streams: StreamSlots {
  /// A player renews each 20 s; who does not is gone within a minute.
  static let leaseMilliseconds: Int64 = 45_000
  /// A playback keeps the pictures of the plan that it began with, so it ends some day.
  private static let maxPlaybackMilliseconds: Int64 = 24 * 3_600_000

  private let store: AccountStore
  private let leases: StreamLeases
  private let session: StrongSession
  private let seller: (any PlanSeller)?
  private let takeDowns: TakeDowns
  private let addresses: MediaAddresses
  private let clock: any Clock
  /// Streams that fell silent and lost their place while their addresses were still good. Their players have crashed,
  /// or are cut off and play on beyond the limit: no node can tell which.
  public private(set) var surplus = 0

  public init(
    store: AccountStore, leases: StreamLeases, session: StrongSession, seller: (any PlanSeller)?, takeDowns: TakeDowns,
    addresses: MediaAddresses, clock: any Clock
  ) {
    self.store = store
    self.leases = leases
    self.session = session
    self.seller = seller
    self.takeDowns = takeDowns
    self.addresses = addresses
    self.clock = clock
  }

  /// Sorts streams by whether they hold their slots. The silent ones come with the real ends of their leases.
  private func sort(
    _ streams: [PlayingStream]
  ) async throws(QueryFailure) -> (live: [PlayingStream], silent: [PlayingStream]) {
    // Taken before the leases are read, so that every extension that was in time is seen.
    let limit = clock.wallMilliseconds - AccountStore.skewMilliseconds
    var live: [PlayingStream] = []
    var silent: [PlayingStream] = []
    for var stream in streams {
      if stream.heldUntilMilliseconds <= limit, let extended = try await leases.heldUntilMilliseconds(of: stream.id) {
        stream.heldUntilMilliseconds = max(stream.heldUntilMilliseconds, extended)
      }
      if stream.heldUntilMilliseconds > limit { live.append(stream) } else { silent.append(stream) }
    }
    return (live, silent)
  }

  private func canFetch(_ stream: PlayingStream) -> Bool {
    stream.heldUntilMilliseconds - Self.leaseMilliseconds + addresses.lifetimeSeconds * 1000 > clock.wallMilliseconds
  }

  /// Lets a device play.
  /// - Parameter limit: how many may at once.
  /// - Throws: `StreamRefusal`; `request` where no quorum answers.
  public func begin(_ stream: PlayingStream, of userID: UUID, limit: Int) async throws {
    var displaced = 0
    try await store.change(userID) { record in
      try record.check(stream.sessionID)
      if record.streams.contains(where: { $0.id == stream.id }) { return ((), []) }
      // A device plays one thing at a time: the next takes the place of the last.
      let (others, silent) = try await sort(record.streams.filter { !$0.isSameDevice(as: stream) })
      guard others.count < limit else { throw StreamRefusal.full(others) }
      var next = stream
      next.heldUntilMilliseconds = clock.wallMilliseconds + Self.leaseMilliseconds
      let gone = silent + record.streams.filter { $0.isSameDevice(as: stream) }
      displaced = silent.count(where: canFetch)
      return ((), gone.map { AccountStore.remove($0, of: userID) } + [AccountStore.put(next, of: userID)])
    }
    surplus += displaced
  }

  /// Renews a stream's slot and its media URLs.
  /// - Parameter lease: from the last renewal. With one that has not ended, no consensus round is needed.
  /// - Throws: as `begin`, and if the account has no plan or the title was taken down.
  public func renew(_ id: UUID, of account: Account, lease: String?) async throws -> StreamRenewal {
    let plan = try await purchasedPlan(of: account.userID)
    let stream = try await extend(id, of: account.userID, sessionID: account.sessionID, on: plan, lease: lease)
    try await takeDowns.check(stream.videoID)
    let isPlanLarger = (plan?.rank ?? 0) > (stream.plan?.rank ?? .max)
    return StreamRenewal(
      isPlanLarger: isPlanLarger ? true : nil, heldUntilMilliseconds: stream.heldUntilMilliseconds,
      mediaPass: addresses.pass(for: stream.id, nowSeconds: clock.wallSeconds), lease: leases.token(for: stream))
  }

  /// Nil if plans are not sold.
  private func purchasedPlan(of userID: UUID) async throws -> Plan? {
    guard let seller else { return nil }
    let user = try await session.acting(for: .user(userID)).readCommitted(UserTable.terms(of: userID))
    return try Payer(user, seller: seller).plan
  }

  private func extend(
    _ id: UUID, of userID: UUID, sessionID: UUID?, on plan: Plan?, lease: String?
  ) async throws -> PlayingStream {
    if let began = TimeUUIDs.milliseconds(of: id), began + Self.maxPlaybackMilliseconds < clock.wallMilliseconds {
      throw StreamRefusal.ended
    }
    let until = clock.wallMilliseconds + Self.leaseMilliseconds
    // Whatever is in doubt is decided below, which also names the reason for a refusal.
    if let lease, var stream = try await store.committedStream(id, of: userID), stream.sessionID == sessionID,
      stream.isCovered(by: plan),
      try await leases.extend(
        id, token: lease, until: until, keptSeconds: addresses.lifetimeSeconds + 2 * Self.leaseMilliseconds / 1000)
    {
      sometimes("stream renewed without consensus")
      stream.heldUntilMilliseconds = until
      return stream
    }
    return try await store.change(userID) { record in
      try record.check(sessionID)
      // One place is not for two devices.
      guard var stream = record.streams.first(where: { $0.id == id && $0.sessionID == sessionID }) else {
        throw StreamRefusal.ended
      }
      guard stream.isCovered(by: plan) else { throw StreamRefusal.planChanged }
      if stream.heldUntilMilliseconds >= until { return (stream, []) }
      stream.heldUntilMilliseconds = until
      return (stream, [AccountStore.put(stream, of: userID)])
    }
  }

  /// Ends a stream, whichever device of the account plays it.
  public func end(_ id: UUID, of userID: UUID) async throws {
    try await store.change(userID) { record in
      ((), record.streams.filter { $0.id == id }.map { AccountStore.remove($0, of: userID) })
    }
  }

  public func playing(_ userID: UUID) async throws(QueryFailure) -> [PlayingStream] {
    try await sort(store.read(userID).streams).live
  }
}

extension PlayingStream {
  /// Whether the account's plan is no smaller than the one that it began with.
  fileprivate func isCovered(by current: Plan?) -> Bool {
    guard let current, let plan else { return true }
    return current.rank >= plan.rank
  }
}
