// A job's leases on the partitions of one table, which has the columns that `Leases` needs.

import Base
import Sessions
import World

/// Loop-bound.
public final class JobLease {
  private let leases: Leases
  private let holder: String
  private let duration: Duration
  private let clock: any Clock
  /// Those that `holds` has taken, and when they end.
  private var taken: [(partition: CQLValue, until: Instant)] = []
  /// The one that `acquire` has taken.
  private var renewed: (partition: CQLValue, lease: Lease)?

  /// - Parameters:
  ///   - key: the table's partition key column.
  ///   - holder: names this node.
  public init(
    on table: ServiceTable, key: String, holder: String, duration: Duration, session: StrongSession, clock: any Clock
  ) {
    leases = Leases(session: session, clock: clock, table: table.qualifiedName, key: key)
    self.holder = holder
    self.duration = duration
    self.clock = clock
  }

  /// For short steps, where a lease only spares duplicate work. Takes the lease unless this node still has it.
  public func holds(_ partition: CQLValue) async throws -> Bool {
    let now = clock.now
    taken.removeAll { $0.until <= now }
    if taken.contains(where: { $0.partition == partition }) { return true }
    guard case .granted = try await leases.acquire(partition, for: holder, duration) else { return false }
    taken.append((partition, now + duration))
    return true
  }

  /// For long work, whose writes name the lease's fence. `renewal` keeps the lease until `stopRenewing`.
  /// - Returns: nil if another node has it.
  public func acquire(_ partition: CQLValue) async throws -> Lease? {
    guard case .granted(let lease) = try await leases.acquire(partition, for: holder, duration) else { return nil }
    renewed = (partition, lease)
    return lease
  }

  public func stopRenewing() { renewed = nil }

  public func renewal(named name: String) -> BackgroundJob {
    BackgroundJob(name, every: duration / 3) { [self] _ in
      if let renewed { _ = try await leases.renew(renewed.lease, of: renewed.partition, duration) }
    }
  }
}
