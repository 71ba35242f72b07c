// How many may watch at once. A stream is a lease that its player renews; the limit is looked at and the stream added
// in one change of the account, so that of many who race no more than it are let in, on whatever node they ask.
//
// A lease ends by the clock, and nodes' clocks differ: others' are held to be there a while longer. Heartbeats
// extend it outside the account (`StreamRenewals`).
//
// A silent stream is removed when another needs its slot. A metered one stays in the account, without a slot, because
// its player cannot report a pause. It must pass the limit again to go on.

import AccountRecords
import Base
import Media
import Sessions
import Web
import World

/// The part of `Streams` that playback uses, and that its tests replace.
public protocol StreamSlots {
  /// Starts the reads of `begin`.
  func readAhead(_ userID: UUID) -> AccountReadAhead?
  func begin(_ stream: PlayingStream, of userID: UUID, limit: Int, readAhead: AccountReadAhead?) async throws
  func renew(_ id: UUID, of account: Account, lease: String?, isHeartbeat: Bool, whenKnown: () -> Void) async throws
    -> StreamRenewal
  /// Whether a node gave out this lease for the stream, and it has not ended.
  func isCurrent(lease: String, of id: UUID) -> Bool
  func end(_ id: UUID, of userID: UUID) async throws
  /// Those that hold a slot.
  func playing(_ userID: UUID) async throws -> [PlayingStream]
}

/// Loop-bound.
public final class Streams: StreamSlots {
  /// As many as an account has devices.
  private static let maxPausedStreams = 30
  /// A prime, because the clock chooses the start.
  private static let startsPerTrim: Int64 = 17

  let renewals: StreamRenewals
  let grace: OutageGrace
  public let provisional: ProvisionalStreams
  /// Streams that fell silent and lost their place while their addresses were still good. Their players have crashed,
  /// or are cut off and play on beyond the limit: no node can tell which.
  public private(set) var surplus = 0

  var store: AccountStore { renewals.store }
  var addresses: MediaAddresses { leases.addresses }
  private var leases: StreamLeases { renewals.leases }
  private var clock: any Clock { renewals.clock }

  public init(renewals: StreamRenewals, grace: OutageGrace, outageStarts: OutageStarts?) {
    self.renewals = renewals
    self.grace = grace
    provisional = ProvisionalStreams(
      store: renewals.store, leases: renewals.leases, session: renewals.session, seller: renewals.seller,
      takeDowns: renewals.takeDowns, starts: outageStarts, clock: renewals.clock)
  }

  public var job: BackgroundJob {
    BackgroundJob("publish_leases", every: .seconds(5)) { _ in try await self.renewals.publishSilentStreams() }
  }

  /// In milliseconds since 1970.
  public func lastRenewal(of stream: PlayingStream) async -> Int64 {
    ((try? await leases.lastKnownEnd(of: stream)) ?? stream.heldUntilMilliseconds) - StreamLeases.milliseconds
  }

  private func canFetch(_ stream: PlayingStream) -> Bool {
    let expiry = leases.urlExpiryMilliseconds(heldUntil: stream.heldUntilMilliseconds)
    return stream.budget == nil && expiry > clock.wallMilliseconds
  }

  /// When the pass of a stream's last published renewal expires, since 1970; 0 if none is known.
  func urlExpirySeconds(of id: UUID) async throws -> Int64 {
    try await grace.run {
      try await leases.urlExpirySeconds(of: id, isLastKnown: false)
    } orElse: {
      let end = try await leases.urlExpirySeconds(of: id, isLastKnown: true)
      return end > clock.wallSeconds ? end : nil
    }
  }

  public func readAhead(_ userID: UUID) -> AccountReadAhead? { store.readAhead(userID) }

  /// Lets a device play.
  /// - Parameter limit: how many may at once.
  /// - Throws: `StreamRefusal`; `request` where no quorum answers.
  public func begin(_ stream: PlayingStream, of userID: UUID, limit: Int, readAhead: AccountReadAhead? = nil)
    async throws
  {
    var displaced = 0
    try await store.change(userID, readAhead: readAhead) { record in
      try record.check(stream.sessionID)
      if record.streams.contains(where: { $0.id == stream.id }) { return ((), []) }
      if record.streams.contains(where: { stream.isLate(after: $0, by: clock) }) {
        throw StreamRefusal.superseded
      }
      // A device plays one thing at a time: the next takes the place of the last.
      var others = record.streams.filter { !$0.isSameDevice(as: stream) }
      var silent: [PlayingStream] = []
      // Finding the silent ones takes a read, which is needed only if the slots may all be taken.
      if others.count >= limit { (others, silent) = try await leases.sort(others) }
      guard others.count < limit else { throw StreamRefusal.full(others) }
      var next = stream
      next.heldUntilMilliseconds = clock.wallMilliseconds + StreamLeases.milliseconds
      let paused = silent.filter { $0.canResume(atMilliseconds: clock.wallMilliseconds) }.suffix(Self.maxPausedStreams)
      let gone = silent.filter { !paused.contains($0) } + record.streams.filter { $0.isSameDevice(as: stream) }
      displaced = silent.count(where: canFetch)
      var changes = gone.map { AccountStore.remove($0, of: userID) } + [AccountStore.put(next, of: userID)]
      if let budget = stream.budget { changes.append(AccountStore.set(budget, ofStream: stream.id, of: userID)) }
      if next.heldUntilMilliseconds % Self.startsPerTrim == 0,
        let trim = AccountStore.trimStreams(before: others + paused + [next], of: userID)
      {
        changes.append(trim)
      }
      return ((), changes)
    }
    surplus += displaced
  }

  /// Renews a stream's slot and its media URLs.
  /// - Parameters:
  ///   - lease: from the last renewal. With one that has not ended, no consensus round is needed.
  ///   - isHeartbeat: whether this node may come to batch the stream's renewals.
  ///   - whenKnown: is called before the lease is written, if the node finds without a transaction that this device is
  ///     signed in and has the stream. What it adds to the journal shares the lease's batch.
  /// - Throws: as `begin`, and if the account has no plan or the title was taken down.
  public func renew(
    _ id: UUID, of account: Account, lease: String?, isHeartbeat: Bool = false, whenKnown: () -> Void = {}
  ) async throws -> StreamRenewal {
    let request = StreamRenewals.Request(
      id: id, userID: account.userID, sessionID: account.sessionID, lease: lease, isHeartbeat: isHeartbeat)
    return try await grace.run {
      do { return try await renewals.renew(request, whenKnown: whenKnown) } catch StreamRefusal.ended {
        let isUnconfirmed = await provisional.isUnconfirmed(id, of: account.userID, lease: lease)
        throw isUnconfirmed ? StreamRefusal.unconfirmed : StreamRefusal.ended
      }
    } orElse: {
      try await renewProvisionally(id, of: account)
    }
  }

  public func isCurrent(lease: String, of id: UUID) -> Bool {
    clock.wallMilliseconds < renewals.leaseEnd(lease, of: id)
  }

  /// The lease that it returns is not extended, so the first renewal after the outage checks the account again.
  private func renewProvisionally(_ id: UUID, of account: Account) async throws -> StreamRenewal? {
    let began = clock.wallMilliseconds
    guard let (stream, hasSlot) = try await provisional.stream(id, of: account.userID),
      stream.sessionID == account.sessionID,
      stream.budget == nil
    else { return nil }
    // A player that uses the new pass does not need this.
    try? await leases.publishToOneReplica(id, until: began + StreamLeases.milliseconds)
    var renewed = renewals.renewal(of: CheckedStream(stream: stream, isPlanLarger: false), beganAt: began)
    renewed.isProvisional = true
    if !hasSlot { renewed.lease = ProvisionalStreams.unconfirmedLease }
    return renewed
  }

  /// Ends a stream, whichever device of the account plays it.
  public func end(_ id: UUID, of userID: UUID) async throws {
    try await store.change(userID) { record in
      ((), record.streams.filter { $0.id == id }.map { AccountStore.remove($0, of: userID) })
    }
    try await provisional.starts?.end(id, of: userID)
  }

  public func playing(_ userID: UUID) async throws -> [PlayingStream] {
    try await leases.sort(store.read(userID).streams).live
  }
}
