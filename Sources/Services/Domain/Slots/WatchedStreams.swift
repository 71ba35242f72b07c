// What this node remembers of the streams whose heartbeats keep coming to it, so that those need no read.
//
// It trusts its memory only within a second of reading its inbox (`AccountWatchers`). A node that cannot read the inbox
// reads the accounts again, so a failure never prolongs a stream.

import AccountRecords
import Base
import Sessions
import World

/// Loop-bound.
public final class WatchedStreams {
  /// A notice detaches it. So a read that was under way then is stored where nothing finds it.
  final class Watch {
    fileprivate let streamID: UUID
    /// The token of this node's last renewal, and what that renewal has read.
    var lease = ""
    var checked: CheckedStream?
    fileprivate var registeredAt: Instant?
    fileprivate var uses = 0

    fileprivate init(streamID: UUID) { self.streamID = streamID }
  }

  private struct Reading {
    var beganAt: Instant
    var wallSeconds: Int64
  }

  private static let maxInboxAge = Duration.seconds(1)
  /// A notice may arrive this much later than its time says: two clocks differ, and the write takes time.
  private static let overlapSeconds: Int64 = 20
  private static let maxGapSeconds: Int64 = 60
  /// As many heartbeats as a player sends during `AccountWatchers.maxWatch`.
  private static let maxUses = 15
  private static let maxStreamsPerAccount = 8

  private let watchers: AccountWatchers
  private let id: UUID
  private let clock: any Clock
  private let isReliable: () -> Bool
  /// A stream takes about 400 bytes, and at most 1 KiB.
  private var accounts = BoundedCache<UUID, [Watch]>(capacity: 32_768)
  private var inbox: Reading?
  private var nextReadAt: Instant

  /// - Parameter isReliable: whether every member notifies watchers, and this node's clock agrees with theirs.
  public init(watchers: AccountWatchers, world: World, isReliable: @escaping () -> Bool) {
    self.watchers = watchers
    self.isReliable = isReliable
    id = world.entropy.uuid()
    clock = world.clock
    nextReadAt = clock.now
  }

  /// - Returns: nil unless this node made the stream's last renewal, and will hear of any change from now on.
  func watch(of streamID: UUID, userID: UUID, lease: String?) async throws(QueryFailure) -> Watch? {
    guard let watch = find(streamID, userID), watch.lease == lease else { return nil }
    let now = clock.exactNow
    if now >= nextReadAt {
      try await readInbox(at: now)
      guard find(streamID, userID) === watch else { return nil }
    }
    guard let inbox, now - inbox.beganAt < Self.maxInboxAge else { return nil }
    watch.uses += 1
    if let since = watch.registeredAt, now - since < AccountWatchers.maxWatch, watch.uses < Self.maxUses {
      return watch
    }
    let next = replace(streamID, userID)
    guard try await watchers.register(id, for: userID) else { return nil }
    next.registeredAt = now
    return next
  }

  /// For a renewal without a watch.
  func noteRenewal(of streamID: UUID, userID: UUID, lease: String) {
    (find(streamID, userID) ?? replace(streamID, userID)).lease = lease
  }

  private func find(_ streamID: UUID, _ userID: UUID) -> Watch? {
    accounts.get(userID)?.first { $0.streamID == streamID }
  }

  private func replace(_ streamID: UUID, _ userID: UUID) -> Watch {
    let watch = Watch(streamID: streamID)
    let others = accounts.get(userID)?.filter { $0.streamID != streamID } ?? []
    accounts.set(userID, others.suffix(Self.maxStreamsPerAccount - 1) + [watch])
    return watch
  }

  /// Early enough for the other heartbeats to go on with the last reading.
  private func readInbox(at now: Instant) async throws(QueryFailure) {
    nextReadAt = now + Self.maxInboxAge * 0.8
    guard isReliable() else { return forgetAll() }
    let seconds = clock.wallSeconds
    if let inbox, !(0...Self.maxGapSeconds).contains(seconds - inbox.wallSeconds) { forgetAll() }
    let since = (inbox?.wallSeconds ?? seconds) - Self.overlapSeconds
    guard let changed = try await watchers.changedAccounts(for: id, sinceSeconds: since) else { return forgetAll() }
    for userID in changed { accounts.remove(userID) }
    inbox = Reading(beganAt: now, wallSeconds: seconds)
  }

  private func forgetAll() {
    inbox = nil
    accounts.removeAll()
  }
}
