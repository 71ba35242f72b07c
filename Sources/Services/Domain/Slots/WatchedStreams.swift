// What this node remembers of the streams whose heartbeats keep coming to it, so that those need no read.
//
// It trusts its memory only within a second of reading its inbox (`AccountWatchers`). A node that cannot read the inbox
// reads the accounts again, so a failure never prolongs a stream.

import AccountRecords
import Base
import Sessions
import Web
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

  private static let maxInboxAge = Duration.seconds(1)
  /// A notice may arrive this much later than its time says: two clocks differ, and the write takes time.
  private static let overlapSeconds: Int64 = 20
  private static let maxGapSeconds: Int64 = 60
  /// As many heartbeats as a player sends during `AccountWatchers.maxWatch`.
  private static let maxUses = 15
  private static let maxStreamsPerAccount = 8

  private let store: AccountStore
  private let id: UUID
  private let clock: any Clock
  private let isReliable: () -> Bool
  /// A stream takes about 400 bytes, and at most 1 KiB.
  private var accounts = BoundedCache<UUID, [Watch]>(capacity: 32_768)
  /// Up to when it has been read, in seconds since 1970.
  private let inbox: TableFollower<Int64>

  /// - Parameter isReliable: whether this node's clock agrees with the others'.
  public init(store: AccountStore, world: World, isReliable: @escaping () -> Bool) {
    self.store = store
    self.isReliable = isReliable
    id = world.entropy.uuid()
    clock = world.clock
    inbox = TableFollower(maxAge: Self.maxInboxAge, clock: clock)
  }

  /// - Returns: nil unless this node made the stream's last renewal, and will hear of any change from now on.
  func watch(of streamID: UUID, userID: UUID, lease: String?) async throws -> Watch? {
    guard store.watchers.isEnabled, let watch = find(streamID, userID), watch.lease == lease else { return nil }
    let now = clock.now
    if inbox.isDue {
      if try await inbox.refresh({ _ in try await readInbox() }) == nil { accounts.removeAll() }
      guard find(streamID, userID) === watch else { return nil }
    }
    guard inbox.current != nil else { return nil }
    watch.uses += 1
    if let since = watch.registeredAt, now - since < AccountWatchers.maxWatch, watch.uses < Self.maxUses {
      return watch
    }
    let next = replace(streamID, userID)
    if watch.registeredAt == nil {
      guard try await store.addWatcher(id, toStream: streamID, of: userID) else { return nil }
    }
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

  private func readInbox() async throws -> Int64? {
    guard isReliable() else { return nil }
    let now = clock.wallSeconds
    let last = inbox.last.flatMap { (0...Self.maxGapSeconds).contains(now - $0) ? $0 : nil }
    if last != inbox.last { accounts.removeAll() }
    let since = (last ?? now) - Self.overlapSeconds
    guard let changed = try await store.watchers.changedAccounts(for: id, sinceSeconds: since) else { return nil }
    for userID in changed { accounts.remove(userID) }
    return now
  }
}
