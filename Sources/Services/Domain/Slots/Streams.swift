// How many may watch at once. A stream is a lease that its player renews; the limit is looked at and the stream added
// in one change of the account, so that of many who race no more than it are let in, on whatever node they ask.
//
// A lease ends by the clock, and nodes' clocks differ: others' are held to be there a while longer. Heartbeats
// extend it outside the account (StreamLeases.swift).
//
// A silent stream is removed when another needs its slot. A metered one stays in the account, without a slot, because
// its player cannot report a pause. It must pass the limit again to go on.

import AccountRecords
import Base
import Media
import Sessions
import Titles
import Viewers
import Web
import World

/// The part of `Streams` that playback uses, and that its tests replace.
public protocol StreamSlots {
  /// Starts the reads of `begin`.
  func readAhead(_ userID: UUID) -> AccountReadAhead?
  func begin(_ stream: PlayingStream, of userID: UUID, limit: Int, readAhead: AccountReadAhead?) async throws
  func renew(_ id: UUID, of account: Account, lease: String?, whenKnown: () -> Void) async throws
    -> StreamRenewal
  /// Whether a node gave out this lease for the stream, and it has not ended.
  func isCurrent(lease: String, of id: UUID) -> Bool
  func end(_ id: UUID, of userID: UUID) async throws
}

/// A stream that its account and plan allow.
struct CheckedStream {
  var stream: PlayingStream
  var isPlanLarger: Bool
}

/// Loop-bound.
public final class Streams: StreamSlots {
  /// A player renews each 20 s; who does not is gone within a minute.
  static let leaseMilliseconds: Int64 = 45_000
  /// As many as an account has devices.
  private static let maxPausedStreams = 30
  /// A prime, because the clock chooses the start.
  private static let startsPerTrim: Int64 = 17

  let store: AccountStore
  private let leases: StreamLeases
  private let watched: WatchedStreams
  private let session: StrongSession
  private let seller: (any PlanSeller)?
  private let takeDowns: TakeDowns
  let addresses: MediaAddresses
  let grace: OutageGrace
  public let provisional: ProvisionalStreams
  private let clock: any Clock
  /// Streams that fell silent and lost their place while their addresses were still good. Their players have crashed,
  /// or are cut off and play on beyond the limit: no node can tell which.
  public private(set) var surplus = 0

  public init(
    store: AccountStore, leases: StreamLeases, watched: WatchedStreams, session: StrongSession,
    seller: (any PlanSeller)?, takeDowns: TakeDowns,
    addresses: MediaAddresses, grace: OutageGrace, outageStarts: OutageStarts?, clock: any Clock
  ) {
    self.store = store
    self.leases = leases
    self.watched = watched
    self.session = session
    self.seller = seller
    self.takeDowns = takeDowns
    self.addresses = addresses
    self.grace = grace
    self.clock = clock
    provisional = ProvisionalStreams(
      store: store, leases: leases, session: session, seller: seller, takeDowns: takeDowns, starts: outageStarts,
      clock: clock)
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

  /// In milliseconds since 1970.
  public func lastRenewal(of stream: PlayingStream) async -> Int64 {
    let extended = try? await leases.lastKnownHeldUntilMilliseconds(of: stream.id)
    return max(stream.heldUntilMilliseconds, extended ?? 0) - Self.leaseMilliseconds
  }

  private var leaseRowSeconds: Int64 { addresses.lifetimeSeconds + 2 * Self.leaseMilliseconds / 1000 }

  private func urlExpiryMilliseconds(heldUntil: Int64) -> Int64 {
    heldUntil - Self.leaseMilliseconds + addresses.lifetimeSeconds * 1000
  }

  private func canFetch(_ stream: PlayingStream) -> Bool {
    stream.budget == nil && urlExpiryMilliseconds(heldUntil: stream.heldUntilMilliseconds) > clock.wallMilliseconds
  }

  /// When the pass of a stream's last renewal expires, since 1970; 0 if none is known.
  func urlExpirySeconds(of id: UUID) async throws -> Int64 {
    func seconds(_ heldUntil: Int64?) -> Int64 { heldUntil.map { urlExpiryMilliseconds(heldUntil: $0) / 1000 } ?? 0 }
    return try await grace.run {
      seconds(try await leases.heldUntilMilliseconds(of: id))
    } orElse: {
      let end = seconds(try await leases.lastKnownHeldUntilMilliseconds(of: id))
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
      if others.count >= limit { (others, silent) = try await sort(others) }
      guard others.count < limit else { throw StreamRefusal.full(others) }
      var next = stream
      next.heldUntilMilliseconds = clock.wallMilliseconds + Self.leaseMilliseconds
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
  ///   - whenKnown: is called before the lease is written, if the node knows without a read that this device is signed
  ///     in and has the stream. Writes that it starts share their packets with that one.
  /// - Throws: as `begin`, and if the account has no plan or the title was taken down.
  public func renew(_ id: UUID, of account: Account, lease: String?, whenKnown: () -> Void = {}) async throws
    -> StreamRenewal
  {
    try await grace.run {
      do { return try await renewAtQuorum(id, of: account, lease: lease, whenKnown) } catch StreamRefusal.ended {
        let isUnconfirmed = await provisional.isUnconfirmed(id, of: account.userID, lease: lease)
        throw isUnconfirmed ? StreamRefusal.unconfirmed : StreamRefusal.ended
      }
    } orElse: {
      try await renewProvisionally(id, of: account)
    }
  }

  public func isCurrent(lease: String, of id: UUID) -> Bool { leases.isCurrent(lease, for: id) }

  /// The lease that it returns is not extended, so the first renewal after the outage checks the account again.
  private func renewProvisionally(_ id: UUID, of account: Account) async throws -> StreamRenewal? {
    let began = clock.wallMilliseconds
    guard let (stream, hasSlot) = try await provisional.stream(id, of: account.userID),
      stream.sessionID == account.sessionID,
      stream.budget == nil
    else { return nil }
    // A player that uses the new pass does not need this.
    try? await leases.publishToOneReplica(id, until: began + Self.leaseMilliseconds, keptSeconds: leaseRowSeconds)
    var renewed = renewal(of: CheckedStream(stream: stream, isPlanLarger: false), beganAt: began / 1000)
    renewed.isProvisional = true
    if !hasSlot { renewed.lease = ProvisionalStreams.unconfirmedLease }
    return renewed
  }

  private func renewAtQuorum(_ id: UUID, of account: Account, lease: String?, _ whenKnown: () -> Void) async throws
    -> StreamRenewal
  {
    let beganAt = clock.wallSeconds
    let watch = try await watched.watch(of: id, userID: account.userID, lease: lease)
    let known = watch?.checked?.stream.sessionID == account.sessionID ? watch?.checked : nil
    if known != nil { whenKnown() }
    let checked: CheckedStream
    if let known, let extended = try await extend(known) {
      checked = extended
    } else {
      checked = try await readAndExtend(id, of: account.userID, sessionID: account.sessionID, lease: lease)
    }
    let renewal = renewal(of: checked, beganAt: beganAt)
    if let watch {
      watch.checked = checked
      watch.lease = renewal.lease
    } else if checked.stream.budget == nil {
      watched.noteRenewal(of: id, userID: account.userID, lease: renewal.lease)
    }
    return renewal
  }

  /// For a metered stream, whose budget must be read each time.
  func renew(_ id: UUID, of userID: UUID, sessionID: UUID?, lease: String?) async throws -> StreamRenewal {
    let beganAt = clock.wallSeconds
    return renewal(of: try await readAndExtend(id, of: userID, sessionID: sessionID, lease: lease), beganAt: beganAt)
  }

  /// - Parameter beganAt: the pass counts from before the take-down was checked, however long the writes took.
  private func renewal(of checked: CheckedStream, beganAt: Int64) -> StreamRenewal {
    StreamRenewal(
      isPlanLarger: checked.isPlanLarger ? true : nil, heldUntilMilliseconds: checked.stream.heldUntilMilliseconds,
      mediaPass: addresses.pass(for: checked.stream.id, nowSeconds: beganAt), lease: leases.token(for: checked.stream))
  }

  /// - Returns: nil if the account has to be read.
  private func extend(_ known: CheckedStream) async throws -> CheckedStream? {
    let id = known.stream.id
    let until = clock.wallMilliseconds + Self.leaseMilliseconds
    guard !PlayingStream.isTooOld(id, by: clock) else { return nil }
    try await takeDowns.check(known.stream.videoID)
    let end = known.stream.heldUntilMilliseconds
    guard try await leases.extend(id, endingAt: end, until: until, keptSeconds: leaseRowSeconds) else { return nil }
    sometimes("stream renewed from memory")
    var extended = known
    extended.stream.heldUntilMilliseconds = until
    return extended
  }

  private func readAndExtend(_ id: UUID, of userID: UUID, sessionID: UUID?, lease: String?) async throws
    -> CheckedStream
  {
    let cell = seller == nil ? nil : try await planCell(of: userID)
    let stream = try await extend(id, of: userID, sessionID: sessionID, on: cell, lease: lease)
    return CheckedStream(stream: stream, isPlanLarger: try await stream.compared(with: cell) == .larger)
  }

  private func planCell(of userID: UUID) async throws -> PlanCell {
    try await PlanCell(userID, session, reading: .committed, seller: seller)
  }

  private func extend(
    _ id: UUID, of userID: UUID, sessionID: UUID?, on cell: PlanCell?, lease: String?
  ) async throws -> PlayingStream {
    let now = clock.wallMilliseconds
    guard !PlayingStream.isTooOld(id, by: clock) else { throw StreamRefusal.ended }
    let until = now + Self.leaseMilliseconds
    var isTitleChecked = false
    // Whatever is in doubt is decided below, which also names the reason for a refusal.
    if let lease, var stream = try await store.committedStream(id, of: userID), stream.sessionID == sessionID,
      try await [.same, .larger].contains(stream.compared(with: cell)),
      stream.budget == nil || stream.canResume(atMilliseconds: now)
    {
      try await takeDowns.check(stream.videoID)
      isTitleChecked = true
      if try await leases.extend(id, token: lease, until: until, keptSeconds: leaseRowSeconds) {
        sometimes("stream renewed without consensus")
        stream.heldUntilMilliseconds = until
        return stream
      }
    }
    let stream = try await extendInAccount(id, of: userID, sessionID: sessionID, on: cell, until: until)
    guard stream.budget == nil else { return stream }
    if !isTitleChecked { try await takeDowns.check(stream.videoID) }
    // The renewal is valid without this, and the next one tries again.
    let interval = addresses.lifetimeSeconds * 1000 / 10
    try? await leases.publish(stream, intervalMilliseconds: interval, keptSeconds: leaseRowSeconds)
    return stream
  }

  private func extendInAccount(
    _ id: UUID, of userID: UUID, sessionID: UUID?, on cell: PlanCell?, until: Int64
  ) async throws -> PlayingStream {
    try await store.change(userID) { record in
      try record.check(sessionID)
      // One place is not for two devices.
      guard var stream = record.streams.first(where: { $0.id == id && $0.sessionID == sessionID }) else {
        throw StreamRefusal.ended
      }
      let change = try await stream.compared(with: cell)
      guard change != .smaller else { throw StreamRefusal.planChanged }
      if case .equivalent(let current) = change { stream.plan = current }
      let displaced = stream.budget == nil ? [] : try await readmit(stream, to: record, of: userID)
      if stream.heldUntilMilliseconds >= until { return (stream, []) }
      stream.heldUntilMilliseconds = until
      return (stream, displaced.map { AccountStore.remove($0, of: userID) } + [AccountStore.put(stream, of: userID)])
    }
  }

  /// Checks that a metered stream may have a slot.
  /// - Returns: the silent streams that must go, because a heartbeat would revive them beyond the limit.
  private func readmit(
    _ stream: PlayingStream, to record: AccountRecord, of userID: UUID
  ) async throws -> [PlayingStream] {
    guard stream.canResume(atMilliseconds: clock.wallMilliseconds) else { throw StreamRefusal.ended }
    try await takeDowns.check(stream.videoID)
    let limit = try await planCell(of: userID).entitlement(known: stream.plan).limits.maxStreams
    let (live, silent) = try await sort(record.streams.filter { $0.id != stream.id })
    guard live.count < limit else { throw StreamRefusal.full(live) }
    return silent.filter { $0.budget == nil }.dropLast(limit - live.count - 1)
  }

  /// Ends a stream, whichever device of the account plays it.
  public func end(_ id: UUID, of userID: UUID) async throws {
    try await store.change(userID) { record in
      ((), record.streams.filter { $0.id == id }.map { AccountStore.remove($0, of: userID) })
    }
    try await provisional.starts?.end(id, of: userID)
  }

  public func playing(_ userID: UUID) async throws(QueryFailure) -> [PlayingStream] {
    try await sort(store.read(userID).streams).live
  }
}
