// The rules for one stream, which hold with and without a quorum.

import AccountRecords
import Base
import Sessions
import Viewers
import World

extension PlayingStream {
  private static let lateMilliseconds: Int64 = 2_000
  private static let maxWatchers = 8

  static func isTooOld(_ id: UUID, by clock: any Clock) -> Bool {
    guard let began = TimeUUIDs.milliseconds(of: id) else { return false }
    return began + StreamBudget.maxLifetimeSeconds * 1000 < clock.wallMilliseconds
  }

  /// A request that has waited in a socket looks new, but its client has hung up. One that was held up later has an
  /// older ID than its retry, by more than nodes' clocks differ.
  func isLate(after other: PlayingStream, by clock: any Clock) -> Bool {
    guard isSameDevice(as: other) else { return false }
    if RequestContext.current?.hasClientLeft == true { return true }
    guard let own = TimeUUIDs.milliseconds(of: id), let others = TimeUUIDs.milliseconds(of: other.id) else {
      return false
    }
    return own + Self.lateMilliseconds < others && others <= clock.wallMilliseconds
  }

  /// A start that needs the slot reads each watcher's journal. A metered stream has none, since its budget is read for
  /// each renewal.
  var hasRoomForWatcher: Bool { budget == nil && watchers.count < Self.maxWatchers }

  /// Whether it is metered, and has time and bytes left.
  func canResume(atMilliseconds now: Int64) -> Bool {
    budget.map { $0.bytes > 0 && now < $0.endsAtMilliseconds } ?? false
  }

  /// Reads nothing while the account's plan is the stream's.
  func compared(with cell: PlanCell?) async throws -> PlanChange {
    guard let plan, let current = try await cell?.entitlement(known: plan), current != plan else { return .same }
    guard current.limits.coversStreams(of: plan.limits) else { return .smaller }
    return plan.limits.coversStreams(of: current.limits) ? .equivalent(current) : .larger
  }
}

/// The account's plan, compared with the one that a stream began with.
enum PlanChange: Equatable {
  case same, larger, smaller
  /// Another plan, which allows the same streams.
  case equivalent(Entitlement)
}
