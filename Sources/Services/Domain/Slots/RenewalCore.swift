// Decides how a stream is renewed, and what this node may remember of it so that a heartbeat needs no read.
//
// There are two ways. While the lease runs, a plain write extends it: to the journal if the account names this node,
// and otherwise to the stream's own row. Everything else is a lightweight transaction on the account.

import AccountRecords
import Base
import World

/// A stream that its account and plan allow.
struct CheckedStream {
  var stream: PlayingStream
  var isPlanLarger: Bool
}

struct RenewalCore: Core {
  enum Way: Equatable {
    case write(to: Place)
    case transaction
  }

  enum Place: Equatable {
    case journal
    /// - Parameter takesOver: whether the account is to name this node afterwards.
    case row(takesOver: Bool)
  }

  /// A read of an account, numbered among the notices.
  struct Read {
    fileprivate let userID: UUID
    fileprivate let number: Int
    fileprivate let beganAt: Instant
  }

  struct Renewed {
    let id: UUID
    /// In milliseconds since 1970: the lease's end, and the end that the stream's own row has.
    fileprivate(set) var heldUntil: Int64
    fileprivate var publishedUntil: Int64
    fileprivate var heardAt: Instant
    fileprivate var isNamed = false
    fileprivate var memory: (checked: CheckedStream, read: Read, uses: Int)?
  }

  /// Each takes about 400 bytes, and at most 1 KiB.
  private static let maxStreams = 131_072
  private static let maxNotices = 32_768
  /// As many heartbeats as a player sends during `AccountWatchers.maxWatch`, in case the clock stands still.
  private static let maxUses = 15
  /// When a datacenter fails, all its streams arrive within seconds. The others wait for a later heartbeat.
  private static let maxTakeOvers = 16
  private static let silence = Duration.milliseconds(StreamLeases.milliseconds)

  private let journalID: UUID
  /// How far the stream's own row may lag: it is written before half of a media pass is spent.
  private let maxLagMilliseconds: Int64
  private var streams = BoundedCache<UUID, Renewed>(capacity: maxStreams)
  /// The number of each account's latest notice.
  private var notices = BoundedCache<UUID, Int>(capacity: maxNotices)
  private var lastNotice = 0
  /// No read that began before this notice is trusted.
  private var firstTrusted = 0

  init(journalID: UUID, passSeconds: Int64) {
    self.journalID = journalID
    maxLagMilliseconds = passSeconds * 1000 / 2 - 40_000
  }

  // MARK: Memory

  /// Only valid while this node has just read its notices.
  mutating func remembered(_ id: UUID, of userID: UUID, now: Instant) -> CheckedStream? {
    guard var renewed = streams.get(id), let (checked, read, uses) = renewed.memory, read.userID == userID,
      uses < Self.maxUses, now - read.beganAt < AccountWatchers.maxWatch,
      read.number >= max(firstTrusted, notices.get(userID) ?? 0)
    else { return nil }
    renewed.memory?.uses += 1
    streams.set(id, renewed)
    return checked
  }

  mutating func isNamed(in id: UUID) -> Bool { streams.get(id)?.isNamed == true }

  func beginRead(of userID: UUID, now: Instant) -> Read { Read(userID: userID, number: lastNotice, beganAt: now) }

  mutating func remember(_ checked: CheckedStream, from read: Read) {
    guard var renewed = streams.get(checked.stream.id), renewed.isNamed else { return }
    renewed.memory = (checked, read, 1)
    streams.set(renewed.id, renewed)
    assertInvariants()
  }

  /// - Parameter userIDs: nil if any account may have changed.
  mutating func notice(_ userIDs: [UUID]?) {
    lastNotice += 1
    if userIDs == nil { firstTrusted = lastNotice }
    for userID in userIDs ?? [] {
      if let (_, evicted) = notices.set(userID, lastNotice) { firstTrusted = max(firstTrusted, evicted) }
    }
    assertInvariants()
  }

  // MARK: Renewing

  /// - Parameters:
  ///   - stream: nil if its lease has ended, or anything else is in doubt.
  ///   - mayBatch: whether it is a heartbeat, and the journal takes entries.
  ///   - transactions: how many this node has under way.
  mutating func way(toRenew stream: PlayingStream?, until: Int64, mayBatch: Bool, transactions: Int) -> Way {
    guard let stream else { return .transaction }
    if mayBatch, stream.watchers.contains(journalID) {
      return .write(to: isRowDue(stream.id, until: until) ? .row(takesOver: false) : .journal)
    }
    return .write(to: .row(takesOver: mayBatch && stream.hasRoomForWatcher && transactions < Self.maxTakeOvers))
  }

  /// A manifest's own pass counts as the first row.
  mutating func isRowDue(_ id: UUID, until: Int64) -> Bool {
    until - (streams.get(id)?.publishedUntil ?? Self.firstEnd(of: id)) >= maxLagMilliseconds
  }

  mutating func didRenew(_ stream: PlayingStream, isInRow: Bool, now: Instant) {
    let first = min(Self.firstEnd(of: stream.id), stream.heldUntilMilliseconds)
    var renewed = streams.get(stream.id) ?? Renewed(id: stream.id, heldUntil: 0, publishedUntil: first, heardAt: now)
    renewed.heardAt = now
    renewed.heldUntil = max(renewed.heldUntil, stream.heldUntilMilliseconds)
    renewed.isNamed = renewed.isNamed || stream.watchers.contains(journalID)
    if isInRow { renewed.publishedUntil = max(renewed.publishedUntil, stream.heldUntilMilliseconds) }
    streams.set(stream.id, renewed)
    assertInvariants()
  }

  /// Forgets the streams that have fallen silent.
  /// - Returns: those of them whose own rows are behind.
  mutating func removeSilent(now: Instant) -> [Renewed] {
    var behind: [Renewed] = []
    while let oldest = streams.oldestValue, now - oldest.heardAt > Self.silence {
      streams.remove(oldest.id)
      if oldest.publishedUntil < oldest.heldUntil { behind.append(oldest) }
    }
    return behind
  }

  private static func firstEnd(of id: UUID) -> Int64 {
    (TimeUUIDs.milliseconds(of: id) ?? 0) + StreamLeases.milliseconds
  }

  /// It checks only the oldest stream, which each becomes in turn.
  func checkInvariants() throws(BrokenInvariant) {
    try mustHold(firstTrusted <= lastNotice, "reads are distrusted up to a notice that has not come")
    guard let renewed = streams.oldestValue else { return }
    try mustHold(renewed.publishedUntil <= renewed.heldUntil, "the row of \(renewed.id) is ahead of its lease")
    guard let (checked, read, _) = renewed.memory else { return }
    try mustHold(renewed.isNamed, "\(renewed.id) is remembered, but its account does not name this node")
    try mustHold(checked.stream.budget == nil, "\(renewed.id) is remembered, but its budget must be read each time")
    try mustHold(read.number <= lastNotice, "\(renewed.id) was read after a notice that has not come")
  }
}
