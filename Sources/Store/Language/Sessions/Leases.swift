// One holder at a time may change what a partition holds.
//
// What keeps another out is no clock but the fence, a number that grows with each holder. It stands in the guarded
// partition itself, and each write of the holder names it (`... IF fence = ?`): who was paused, and comes back when the
// lease is another's, is refused by its own write. Clocks say only how long others wait.
//
// A guarded table has the columns `fence bigint, holder text, held_until timestamp`, static where it has clustering
// columns.

import Base
import World

/// The right to change a partition.
public struct Lease: Equatable, Sendable {
  /// Names who has it, and nobody else.
  public var holder: String
  public var fence: Int64
  /// Since 1970, by the clock of the node that has granted it.
  var untilMilliseconds: Int64
}

public enum LeaseAnswer: Equatable, Sendable {
  case granted(Lease)
  /// Another has it.
  case held(Lease)
}

/// The leases of one table. Loop-bound.
public struct Leases {
  private static let maxTries = 16

  private let session: StrongSession
  private let clock: any Clock
  private let table: String
  private let key: String

  /// - Parameters:
  ///   - table: with its keyspace.
  ///   - key: its partition key's column.
  public init(session: StrongSession, clock: any Clock, table: String, key: String) {
    self.session = session
    self.clock = clock
    self.table = table
    self.key = key
  }

  /// Takes a partition's lease if nobody has it, or the holder does.
  /// - Throws: `request` where no quorum answers.
  public func acquire(
    _ partition: CQLValue, for holder: String, _ duration: Duration
  ) async throws(QueryFailure) -> LeaseAnswer {
    let failure = QueryFailure.request(.overloaded("too much contention for the lease on a partition of \(table)"))
    return try await retryingConflicts(maxTries: Self.maxTries, orThrow: failure) { () throws(QueryFailure) in
      let last = try await find(partition)
      if let last, last.holder != holder, last.untilMilliseconds > nowMilliseconds { return .done(.held(last)) }
      let lease = Lease(holder: holder, fence: (last?.fence ?? 0) + 1, untilMilliseconds: end(duration))
      let outcome = try await session.change(
        "UPDATE \(table) SET fence = ?, holder = ?, held_until = ? WHERE \(key) = ? IF fence = ?",
        [.int(lease.fence), .text(holder), .timestamp(lease.untilMilliseconds), partition, .int(last?.fence)])
      // Where nobody knows whether it is this holder's, it is asked for with another fence.
      if case .applied = outcome { return .done(.granted(lease)) }
      return .conflict
    }
  }

  /// Keeps a lease for longer.
  /// - Returns: nil where another has it by now.
  public func renew(
    _ lease: Lease, of partition: CQLValue, _ duration: Duration
  ) async throws(QueryFailure) -> Lease? {
    var lease = lease
    lease.untilMilliseconds = end(duration)
    return try await set(lease, partition) ? lease : nil
  }

  /// Gives a lease back; nothing happens where another has it by now.
  public func release(_ lease: Lease, of partition: CQLValue) async throws(QueryFailure) {
    var lease = lease
    lease.untilMilliseconds = 0
    _ = try await set(lease, partition)
  }

  private func set(_ lease: Lease, _ partition: CQLValue) async throws(QueryFailure) -> Bool {
    for _ in 0..<Self.maxTries {
      let outcome = try await session.change(
        "UPDATE \(table) SET held_until = ? WHERE \(key) = ? IF fence = ?",
        [.timestamp(lease.untilMilliseconds), partition, .int(lease.fence)])
      switch outcome {
      case .applied: return true
      case .refused: return false
      // Done twice it is the same.
      case .unknown: continue
      }
    }
    throw .request(.overloaded("the outcome of a lease update on a partition of \(table) is unknown"))
  }

  private func find(_ partition: CQLValue) async throws(QueryFailure) -> Lease? {
    let rows = try await session.read("SELECT fence, holder, held_until FROM \(table) WHERE \(key) = ?", [partition])
    guard let row = rows.first, let fence: Int64 = try row.optional("fence") else { return nil }
    return Lease(
      holder: try row.required("holder"), fence: fence, untilMilliseconds: try row.required("held_until"))
  }

  private var nowMilliseconds: Int64 { clock.wallMicroseconds / 1000 }

  private func end(_ duration: Duration) -> Int64 { nowMilliseconds + duration.wholeNanoseconds / 1_000_000 }
}
