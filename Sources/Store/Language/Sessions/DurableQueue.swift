// Work that waits in a table until it is done. An item is a row, and a partition's items are read in the order of their
// keys. An item is deleted only after its work, so a crash repeats the work and never loses it.

import World

/// Loop-bound.
public struct DurableQueue {
  public typealias Fields = KeyValuePairs<String, CQLValue>

  private let table: String
  private let key: [String]
  private let partition: String
  private let row: String
  private let select: String
  private let trimmer: QueueTrimmer?
  private var session: AvailableSession

  /// - Parameters:
  ///   - key: the primary key's columns. The first one is the partition key.
  ///   - columns: what reads select.
  ///   - order: as `QueueTrimmer` takes it, like `trimsOwnStore`. Nil if the queue is too quiet to need trims.
  public init(
    table: String, key: [String], selecting columns: String, trimmedBy order: QueueTrimmer.Order? = nil,
    trimsOwnStore: Bool = false, session: AvailableSession
  ) {
    let partition = "\(key[0]) = ?"
    self.table = table
    self.key = key
    self.partition = partition
    self.session = session
    row = key.map { "\($0) = ?" }.joined(separator: " AND ")
    select = "SELECT \(columns) FROM \(table) WHERE \(partition)"
    trimmer = order.map {
      QueueTrimmer(table: table, partition: partition, order: $0, session: session, trimsOwnStore: trimsOwnStore)
    }
  }

  /// The same queue through a variant of its session, such as one that shares reads.
  public func through(_ session: AvailableSession) -> DurableQueue {
    var queue = self
    queue.session = session
    return queue
  }

  /// Adds an item, or sets these fields of the one that has this key.
  /// - Parameter queuedAt: the row's timestamp; nil for now.
  public func add(_ key: [CQLValue], _ fields: Fields, queuedAt: Int64? = nil) async throws(QueryFailure) {
    let columns = self.key + fields.map(\.key)
    let markers = columns.map { _ in "?" }.joined(separator: ", ")
    let insert = "INSERT INTO \(table) (\(columns.joined(separator: ", "))) VALUES (\(markers))"
    try await write(insert, key + fields.map(\.value), at: queuedAt)
  }

  /// The first items that meet a condition on their keys, such as `id > ?`.
  public func first(_ limit: Int, in partition: CQLValue, where condition: String? = nil, _ values: [CQLValue] = [])
    async throws(QueryFailure) -> Rows
  {
    let text = select + (condition.map { " AND \($0)" } ?? "") + " LIMIT ?"
    return try await session.execute(text, [partition] + values + [.int(limit)])
  }

  /// All items, page by page.
  public func scan(_ partition: CQLValue, pageRows: Int, spawner: Spawner, take: (Rows) async throws -> Void)
    async throws
  {
    try await session.scan(select, [partition], pageRows: pageRows, spawner: spawner) {
      try await take($0)
      return true
    }
  }

  /// Sets a field as of the time at which the item was queued, so that a finished item does not come back.
  public func set(_ column: String, to value: CQLValue, of key: [CQLValue], queuedAt: Int64) async throws(QueryFailure)
  {
    try await write("UPDATE \(table) SET \(column) = ? WHERE \(row)", [value] + key, at: queuedAt)
  }

  /// - Parameter queuedAt: the timestamp that the row had. With it, an item that was queued again meanwhile stays.
  public func finish(_ key: [CQLValue], queuedAt: Int64? = nil) async throws(QueryFailure) {
    try await write("DELETE FROM \(table) WHERE \(row)", key, at: queuedAt)
    await trimmer?.noteRemovals(from: [key[0]])
  }

  public func removeAll(in partition: CQLValue) async throws(QueryFailure) {
    try await write("DELETE FROM \(table) WHERE \(self.partition)", [partition], at: nil)
  }

  private func write(_ text: String, _ values: [CQLValue], at timestamp: Int64?) async throws(QueryFailure) {
    let timestamp = timestamp ?? session.nextTimestamp()
    _ = try await session.execute(SimpleStatement(text, values), timestampMicroseconds: timestamp)
  }
}
