// Renews streams with a quorum. It is the shell of `RenewalCore`.

import AccountRecords
import Base
import Crypto
import Sessions
import Titles
import Viewers
import Web
import World

/// Loop-bound.
public final class StreamRenewals {
  struct Request {
    let id: UUID
    let userID: UUID
    let sessionID: UUID?
    let lease: String?
    var isHeartbeat = false
  }

  /// Memory is trusted only so soon after reading the inbox, so a failure never prolongs a stream.
  private static let maxInboxAge = Duration.seconds(1)
  /// A notice may arrive this much later than its time says: two clocks differ, and the write takes time.
  private static let overlapSeconds: Int64 = 20
  private static let maxGapSeconds: Int64 = 60
  private static let publishedAtOnce = 64

  let store: AccountStore
  let leases: StreamLeases
  let session: StrongSession
  let seller: (any PlanSeller)?
  let takeDowns: TakeDowns
  private let secrets: SecretRing
  private let world: World
  private let isClockRight: () -> Bool
  private var core: RenewalCore
  /// Up to when it has been read, in seconds since 1970.
  private let inbox: TableFollower<Int64>
  private let inboxReads: SharedWork<Bool, Void>
  private var isReadingInbox = false
  private var transactions = 0

  var clock: any Clock { world.clock }

  /// - Parameter isClockRight: whether this node's clock agrees with the others'.
  public init(
    store: AccountStore, leases: StreamLeases, session: StrongSession, seller: (any PlanSeller)?, takeDowns: TakeDowns,
    secrets: SecretRing, world: World, isClockRight: @escaping () -> Bool
  ) {
    self.store = store
    self.leases = leases
    self.session = session
    self.seller = seller
    self.takeDowns = takeDowns
    self.secrets = secrets
    self.world = world
    self.isClockRight = isClockRight
    core = RenewalCore(journalID: leases.journal.id, passSeconds: leases.addresses.lifetimeSeconds)
    inbox = TableFollower(maxAge: Self.maxInboxAge, clock: world.clock)
    inboxReads = SharedWork(spawner: world.spawner)
  }

  /// - Parameter whenKnown: is called if the stream is found before a transaction is needed.
  func renew(_ request: Request, whenKnown: () -> Void = {}) async throws -> StreamRenewal {
    guard !PlayingStream.isTooOld(request.id, by: clock) else { throw StreamRefusal.ended }
    // From the request's arrival, or one that has waited at a paused node would hold a silent player's slot.
    let waited = RequestContext.current?.began.map { clock.exactNow - $0 } ?? .zero
    let began = clock.wallMilliseconds - Int64(waited / .milliseconds(1))
    let until = began + StreamLeases.milliseconds
    let end = isClockRight() ? leaseEnd(request.lease, of: request.id) : 0
    let known = clock.wallMilliseconds < end ? try await check(request) : nil
    if let known {
      whenKnown()
      try await takeDowns.check(known.stream.videoID)
    }
    let mayBatch = request.isHeartbeat && known?.stream.budget == nil && leases.journal.currentPeriod != nil
    let way = core.way(toRenew: known?.stream, until: until, mayBatch: mayBatch, transactions: transactions)
    if case .write(let place) = way, var checked = known {
      let isInJournal = place == .journal ? await leases.writeToJournal(request.id, until: until) : false
      let isStored = isInJournal ? true : try await leases.writeToRow(request.id, until: until)
      // Once the lease has ended, its slot may be another's.
      if isStored, clock.wallMilliseconds < end {
        if isInJournal { sometimes("stream renewed in a batch") } else { sometimes("stream renewed without consensus") }
        checked.stream.heldUntilMilliseconds = until
        core.didRenew(checked.stream, isInRow: !isInJournal, now: clock.now)
        if place == .row(takesOver: true) {
          takeOver(request, until: until)
          checked.stream.watchers.append(leases.journal.id)
        }
        return renewal(of: checked, beganAt: began)
      }
    }
    return renewal(of: try await renewInAccount(request, until: until, namingNode: mayBatch), beganAt: began)
  }

  /// In milliseconds since 1970; 0 unless a node gave this lease out for the stream.
  func leaseEnd(_ lease: String?, of id: UUID) -> Int64 {
    guard let token = lease.flatMap(LeaseToken.init), token.isSigned(for: id, secrets: secrets) else { return 0 }
    return token.endMilliseconds
  }

  /// - Parameter beganAt: the pass counts from before the take-down was checked, however long the writes took.
  func renewal(of checked: CheckedStream, beganAt: Int64) -> StreamRenewal {
    let stream = checked.stream
    let hostID = stream.watchers.contains(leases.journal.id) ? leases.journal.hostID : nil
    let token = LeaseToken(
      for: stream.id, endMilliseconds: stream.heldUntilMilliseconds, hostID: hostID, secrets: secrets)
    return StreamRenewal(
      isPlanLarger: checked.isPlanLarger ? true : nil, heldUntilMilliseconds: stream.heldUntilMilliseconds,
      mediaPass: leases.addresses.pass(for: stream.id, nowSeconds: beganAt / 1000), lease: token.text)
  }

  /// If that fails, their URLs expire a few minutes early.
  func publishSilentStreams() async throws {
    _ = try await world.spawner.map(core.removeSilent(now: clock.now), atOnce: Self.publishedAtOnce) { [leases] in
      try await leases.publish($0.id, until: $0.heldUntil)
    }
  }

  // MARK: Without consensus

  /// - Returns: nil if anything is in doubt. The transaction then also names the reason for a refusal.
  private func check(_ request: Request) async throws -> CheckedStream? {
    // The account names this node before it is read, so any later change leaves a notice.
    let hearsOfChanges = core.isNamed(in: request.id) ? try await hasCurrentInbox() : false
    if hearsOfChanges, let known = core.remembered(request.id, of: request.userID, now: clock.now) {
      sometimes("stream renewed from memory")
      return known.stream.sessionID == request.sessionID ? known : nil
    }
    let read = core.beginRead(of: request.userID, now: clock.now)
    let cell = world.spawner.begin { try await self.planCell(of: request.userID) }
    guard let stream = try await store.committedStream(request.id, of: request.userID),
      stream.sessionID == request.sessionID,
      stream.budget == nil || stream.canResume(atMilliseconds: clock.wallMilliseconds)
    else { return nil }
    let change = try await stream.compared(with: cell.result().get())
    guard change == .same || change == .larger else { return nil }
    let checked = CheckedStream(stream: stream, isPlanLarger: change == .larger)
    if hearsOfChanges { core.remember(checked, from: read) }
    return checked
  }

  private func hasCurrentInbox() async throws -> Bool {
    // The rest of a group of heartbeats waits for the first one's read, rather than read their accounts.
    if inbox.isDue || (isReadingInbox && inbox.current == nil) {
      try await inboxReads.read(for: true) { [self] in
        isReadingInbox = true
        defer { isReadingInbox = false }
        try await inbox.refresh { _ in try await readInbox() }
      }
    }
    return inbox.current != nil
  }

  private func readInbox() async throws -> Int64? {
    let now = clock.wallSeconds
    let last = inbox.last.flatMap { (0...Self.maxGapSeconds).contains(now - $0) ? $0 : nil }
    if last == nil { core.notice(nil) }
    let since = (last ?? now) - Self.overlapSeconds
    let changed = try await store.watchers.changedAccounts(for: leases.journal.id, sinceSeconds: since)
    core.notice(changed)
    return changed == nil ? nil : now
  }

  private func planCell(of userID: UUID) async throws -> PlanCell? {
    seller == nil ? nil : try await PlanCell(userID, session, reading: .committed, seller: seller)
  }

  // MARK: By a transaction

  /// The player does not wait for it, since the stream's last node may hang, and hold transactions up. If it fails, the
  /// next heartbeat tries again.
  private func takeOver(_ request: Request, until: Int64) {
    RequestContext(id: "take-over", priority: .streaming).starting {
      _ = world.spawner.spawn { _ = try? await self.renewInAccount(request, until: until, namingNode: true) }
    }
  }

  private func renewInAccount(_ request: Request, until: Int64, namingNode: Bool) async throws -> CheckedStream {
    transactions += 1
    defer { transactions -= 1 }
    let userID = request.userID
    let journalID = leases.journal.id
    let cell = try await planCell(of: userID)
    let checked: CheckedStream = try await store.change(userID) { record in
      try record.check(request.sessionID)
      guard var stream = record.streams.first(where: { $0.id == request.id && $0.sessionID == request.sessionID })
      else { throw StreamRefusal.ended }
      let change = try await stream.compared(with: cell)
      guard change != .smaller else { throw StreamRefusal.planChanged }
      if case .equivalent(let current) = change { stream.plan = current }
      let displaced = stream.budget == nil ? [] : try await readmit(stream, to: record, of: userID)
      var changes: [SimpleStatement] = []
      if stream.heldUntilMilliseconds < until {
        stream.heldUntilMilliseconds = until
        changes = displaced.map { AccountStore.remove($0, of: userID) } + [AccountStore.put(stream, of: userID)]
      }
      if namingNode, stream.hasRoomForWatcher, !stream.watchers.contains(journalID) {
        stream.watchers.append(journalID)
        changes.append(AccountStore.add(watcher: journalID, toStream: stream.id, of: userID))
      }
      return (CheckedStream(stream: stream, isPlanLarger: change == .larger), changes)
    }
    guard checked.stream.budget == nil else { return checked }
    try await takeDowns.check(checked.stream.videoID)
    // The renewal is valid without the row, and the next one tries again.
    let isDue = core.isRowDue(request.id, until: until)
    let isInRow = isDue ? (try? await leases.publish(request.id, until: until)) != nil : false
    core.didRenew(checked.stream, isInRow: isInRow, now: clock.now)
    return checked
  }

  /// Checks that a metered stream may have a slot.
  /// - Returns: the silent streams that must go, because a heartbeat would revive them beyond the limit.
  private func readmit(
    _ stream: PlayingStream, to record: AccountRecord, of userID: UUID
  ) async throws -> [PlayingStream] {
    guard stream.canResume(atMilliseconds: clock.wallMilliseconds) else { throw StreamRefusal.ended }
    try await takeDowns.check(stream.videoID)
    let cell = try await PlanCell(userID, session, reading: .committed, seller: seller)
    let limit = try await cell.entitlement(known: stream.plan).limits.maxStreams
    let (live, silent) = try await leases.sort(record.streams.filter { $0.id != stream.id })
    guard live.count < limit else { throw StreamRefusal.full(live) }
    return silent.filter { $0.budget == nil }.dropLast(limit - live.count - 1)
  }
}
