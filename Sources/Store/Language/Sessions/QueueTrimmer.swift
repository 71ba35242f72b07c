// Keeps a table that serves as a queue from collecting tombstones on an external store. Cassandra logs a warning for
// each read that meets 1,000 of them, and fails it at 100,000. One range tombstone over the finished rows hides theirs.
//
// It must not hit a row that still waits. So it ends before the first row that any replica has, and is dated back
// further than a write can be under way, by the slower of this node's clock and the store's.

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

  private static let margin = Duration.seconds(30)
  private static let removalsPerTrim = 100
  private static let patience = Duration.seconds(1)

  private let table: String
  private let partition: String
  private let order: Order
  private let session: Session
  private let clock: any Clock
  /// By partition, since its last trim.
  private var removals = BoundedCache<String, Int>(capacity: 1_024)

  /// - Parameter partition: the WHERE clause for one partition, with markers.
  public init(table: String, partition: String, order: Order, session: AvailableSession) {
    self.table = table
    self.partition = partition
    self.order = order
    self.session = session.session
    clock = session.clock
  }

  /// Call it after deleting rows. A trim that fails is made up for by the next one.
  public func noteRemovals(_ count: Int = 1, from key: [CQLValue]) async {
    guard session.isStoreExternal else { return }
    let name = "\(key)"
    let total = (removals.get(name) ?? 0) + count
    removals.set(name, total < Self.removalsPerTrim ? total : 0)
    if total >= Self.removalsPerTrim { try? await trim(key) }
  }

  private func trim(_ key: [CQLValue]) async throws(QueryFailure) {
    let time = try await execute("SELECT toUnixTimestamp(now()) AS at FROM system.local", [], at: .one)
    guard let storeMilliseconds: Int64 = try time.first?.optional("at") else { return }
    let timestamp = 1_000 * (min(storeMilliseconds, clock.wallMilliseconds) - Self.margin.wholeMilliseconds)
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
