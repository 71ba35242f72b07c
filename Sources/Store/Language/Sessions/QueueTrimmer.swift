// Keeps a table that serves as a queue from collecting tombstones. Cassandra logs a warning for each read that meets
// 1,000 of them, and fails it at 100,000. One range tombstone over the finished rows hides theirs, and lets compaction
// drop them without waiting for the table's grace period.
//
// It must not hit a row that still waits. So it ends before the first row that any replica has, and is dated back
// further than a write can be under way, by the slower of two clocks.

import Base
import Ring
import World

/// Loop-bound.
public final class QueueTrimmer {
  public enum Order {
    /// The first clustering column, by its type.
    case bigint(String)
    case text(String)
    case timeUUID(String)
    /// Rows are finished in any order, and one that has waited for `margin` may be dropped.
    case expendable
  }

  private struct Untrimmed {
    var removals = 0
    var notBefore = Instant(nanoseconds: .min)
  }

  private static let margin = Duration.seconds(30)
  private static let removalsPerExternalTrim = 100
  private static let removalsPerOwnTrim = 25
  private static let patience = Duration.seconds(1)

  private let table: String
  private let partition: String
  private let order: Order
  private let session: Session
  private let clock: any Clock
  private let trimsOwnStore: Bool
  private let start: (instant: Instant, wallMilliseconds: Int64)
  /// By partition, since its last trim.
  private var untrimmed = BoundedCache<String, Untrimmed>(capacity: 1_024)

  /// - Parameters:
  ///   - partition: the WHERE clause for one partition, with markers.
  ///   - trimsOwnStore: false if a short `gc_grace_seconds` is enough there.
  public init(table: String, partition: String, order: Order, session: AvailableSession, trimsOwnStore: Bool = false) {
    self.trimsOwnStore = trimsOwnStore
    start = (session.clock.now, session.clock.wallMilliseconds)
    self.table = table
    self.partition = partition
    self.order = order
    self.session = session.session
    clock = session.clock
  }

  /// Call it after deleting rows. A trim that fails is made up for by the next one.
  public func noteRemovals(_ count: Int = 1, from key: [CQLValue]) async {
    let isExternal = session.isStoreExternal
    guard isExternal || trimsOwnStore else { return }
    let name = "\(key)"
    var state = untrimmed.get(name) ?? Untrimmed()
    state.removals += count
    let isDue =
      isExternal
      ? state.removals >= Self.removalsPerExternalTrim
      : state.removals >= Self.removalsPerOwnTrim && clock.now >= state.notBefore
    untrimmed.set(name, isDue ? Untrimmed(notBefore: clock.now + Self.margin) : state)
    if isDue { try? await trim(key) }
  }

  /// A second opinion on the time: the external store's, or one that ignores jumps of this node's wall clock.
  private func referenceMilliseconds() async throws(QueryFailure) -> Int64? {
    guard session.isStoreExternal else { return start.wallMilliseconds + (clock.now - start.instant).wholeMilliseconds }
    let time = try await execute("SELECT toUnixTimestamp(now()) AS at FROM system.local", [], at: .one)
    return try time.first?.optional("at")
  }

  private func trim(_ key: [CQLValue]) async throws(QueryFailure) {
    guard let reference = try await referenceMilliseconds() else { return }
    let timestamp = 1_000 * (min(reference, clock.wallMilliseconds) - Self.margin.wholeMilliseconds)
    var text = "DELETE FROM \(table) USING TIMESTAMP ? WHERE \(partition)"
    var values = [.int(timestamp)] + key
    if let head = try await head(of: key) {
      text += " AND \(head.column) < ?"
      values.append(head.value)
    }
    _ = try await execute(text, values, at: .localQuorum)
  }

  /// Nil if no row has to stay.
  private func head(of key: [CQLValue]) async throws(QueryFailure) -> (column: String, value: CQLValue)? {
    func first(_ column: String) async throws(QueryFailure) -> ResultRow? {
      try await execute("SELECT \(column) FROM \(table) WHERE \(partition) LIMIT 1", key, at: .all).first
    }
    switch order {
    case .expendable: return nil
    case .bigint(let column):
      guard let row = try await first(column) else { return nil }
      return (column, .int(try row.required(column) as Int64))
    case .text(let column):
      guard let row = try await first(column) else { return nil }
      return (column, .text(try row.required(column) as String))
    case .timeUUID(let column):
      guard let row = try await first(column) else { return nil }
      return (column, .uuid(try row.required(column) as UUID))
    }
  }

  private func execute(_ text: String, _ values: [CQLValue], at level: Consistency) async throws(QueryFailure) -> Rows {
    var options = SessionOptions(consistency: level, context: nil)
    options.deadline = clock.now + Self.patience
    return try await session.execute(text, values, options: options)
  }
}
