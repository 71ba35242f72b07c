// A list of ranges to repair, and how far that has come.

import Base

/// Loop-bound.
public final class RepairJob {
  enum Cause {
    case operatorRequest(isDryRun: Bool)
    /// This node has missed writes. A retry only compares rows, which a wrong clock, for one, does not prevent.
    case missedWrites(isRetry: Bool)
    /// Tombstones wait for a repair.
    case deadData
    case schedule
  }

  struct Item: Equatable {
    var table: UUID
    var range: TokenRange
  }

  /// Ranges of one table that were not repaired, for one reason.
  public struct Failure: Equatable, Sendable {
    /// With its keyspace.
    public var table: String
    public var ranges: Int
    public var why: String
  }

  let cause: Cause
  /// The next one is last.
  var items: [Item]
  /// Rounds that have ended, and whose marks are not yet on all replicas.
  var openCommits = 0
  /// Whether a round of it is under way.
  var isRunning = false
  /// Why the item that is being repaired in parts is not repaired completely.
  var itemFailure: String?
  /// The ranges that were not compared among a majority of their replicas.
  private(set) var uncompared: [Item] = []
  /// The time that its rounds have taken.
  var workTime = Duration.zero
  /// Token ranges of all its tables.
  public let ranges: Int
  /// Those that it has dealt with, repaired or not.
  public internal(set) var rangesDone = 0
  /// The sums of the rounds that have ended.
  public internal(set) var totals = RepairTotals()
  public private(set) var failures: [Failure] = []

  init(_ cause: Cause, _ items: [Item]) {
    self.cause = cause
    self.items = items.reversed()
    ranges = items.count
  }

  public var isDone: Bool { items.isEmpty && !isRunning && openCommits == 0 }
  public var rangesRepaired: Int { max(0, rangesDone - failures.reduce(0) { $0 + $1.ranges }) }

  /// For the rest of the item under way. Its later parts add nothing.
  func noteUncompared() {
    let isKnown = uncompared.last?.table == items.last?.table && uncompared.last?.range.last == items.last?.range.last
    if !isKnown { uncompared += items.suffix(1) }
  }

  func fail(_ table: String, _ why: String) {
    if let index = failures.firstIndex(where: { $0.table == table && $0.why == why }) {
      failures[index].ranges += 1
    } else {
      failures.append(Failure(table: table, ranges: 1, why: why))
    }
  }
}
