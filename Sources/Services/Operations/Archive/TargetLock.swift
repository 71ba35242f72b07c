// Keeps pruning apart from everything else that uses a target. A running backup relies on chunks that no manifest names
// yet, so a prune must not run beside it.
//
// Each side writes its lock and then lists the others, so at least one of two sees the other. A lock expires unless it
// is renewed. Its holder gives up two minutes earlier, which allows for clocks that differ.

import Base
import World

/// Loop-bound.
public final class TargetLock {
  /// One process of one node. The locks of a node's earlier processes are void.
  public struct Holder {
    let hostID: String
    let process: String

    public init(hostID: UUID, entropy: any Entropy) {
      self.hostID = Hex.encode(hostID.bytes)
      process = Hex.encode(entropy.bytes(4))
    }
  }

  public enum Kind: String { case shared, exclusive }

  static let folder = "locks"
  private static let lifetimeSeconds: Int64 = 300
  private static let trustedFor = Duration.seconds(180)
  private static let renewalInterval = Duration.seconds(30)

  public let id: String
  private let target: BackupTarget
  private let kind: Kind
  private let holder: Holder
  private var name: String?
  private var writtenAt: Instant
  private var isRenewing = false

  private init(_ kind: Kind, of target: BackupTarget, by holder: Holder) {
    self.target = target
    self.kind = kind
    self.holder = holder
    id = Hex.encode(target.world.entropy.bytes(4))
    writtenAt = target.world.clock.now
  }

  /// A shared lock waits for a prune to end. An exclusive one fails at once if the target is in use.
  /// - Parameter isWaiting: called while it waits.
  public static func take(
    _ kind: Kind, of target: BackupTarget, by holder: Holder, isWaiting: () -> Void = {}
  ) async throws -> TargetLock {
    let lock = TargetLock(kind, of: target, by: holder)
    do {
      try await lock.write()
      while try await lock.hasRival() {
        sometimes("a backup and a prune meet")
        guard kind == .shared else {
          throw BackupFailure(
            "a backup, restore or prune is using \(target.address): try again when it has ended."
              + " The lock of a node that died expires within \(lifetimeSeconds / 60) minutes")
        }
        isWaiting()
        try await target.world.spawner.sleep(.seconds(1))
        try await lock.keep()
      }
    } catch {
      await lock.release()
      throw error
    }
    return lock
  }

  /// Shows another node that it sees the same target, and not a folder of that name on its own machine.
  public static func isHeld(_ id: String, in target: BackupTarget) async throws -> Bool {
    try await target.store.list(folder).contains { $0.hasSuffix("-\(id)") }
  }

  /// Must be called often, and before each step that relies on the lock.
  /// - Throws: if the lock may have expired, or the task is cancelled.
  public func keep() async throws {
    try Task.checkCancellation()
    let age = target.world.clock.now - writtenAt
    guard age < Self.trustedFor else {
      throw BackupFailure("the node stalled for minutes, and lost its lock on \(target.address): try again")
    }
    guard age >= Self.renewalInterval, !isRenewing else { return }
    isRenewing = true
    defer { isRenewing = false }
    let deadline = writtenAt + Self.trustedFor
    try await write()
    guard target.world.clock.now < deadline else {
      throw BackupFailure("\(target.address) took minutes to renew a lock: try again")
    }
  }

  public func release() async {
    if let name { try? await target.store.remove("\(Self.folder)/\(name)") }
    name = nil
  }

  private func write() async throws {
    let began = target.world.clock.now
    let expiry = target.world.clock.wallSeconds + Self.lifetimeSeconds
    let old = name
    // The object is empty, so that a full disk can still be locked and pruned.
    let new = [expiry.padded, kind.rawValue, holder.hostID, holder.process, id].joined(separator: "-")
    // A put that fails may still have left the object.
    if old == nil { name = new }
    try await target.store.put("\(Self.folder)/\(new)", [])
    name = new
    writtenAt = began
    if let old, old != new { try? await target.store.remove("\(Self.folder)/\(old)") }
  }

  /// Also removes the void locks.
  private func hasRival() async throws -> Bool {
    var hasRival = false
    for other in try await target.store.list(Self.folder) {
      let parts = other.split(separator: "-")
      guard parts.count == 5, let expiry = Int64(seconds: parts[0]), parts[4] != id else { continue }
      if expiry < target.world.clock.wallSeconds || (parts[2] == holder.hostID && parts[3] != holder.process) {
        try? await target.store.remove("\(Self.folder)/\(other)")
      } else if kind == .exclusive || parts[1] == Kind.exclusive.rawValue {
        hasRival = true
      }
    }
    return hasRival
  }
}
