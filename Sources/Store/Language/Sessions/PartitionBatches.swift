// Writes many rows of one partition in few operations.

extension SimpleStatement {
  /// Batches have these sizes only, so that few statements are prepared. The last row fills the rest of a batch.
  private static let batchSizes = [1, 2, 4, 8, 16, 24, 32, 40, 48, 64, 128]

  /// - Parameter rows: the values of `insert`'s markers, all for the same partition.
  public static func batches(of insert: String, rows: [[CQLValue]]) -> [SimpleStatement] {
    var batches: [SimpleStatement] = []
    var rest = rows[...]
    while let last = rest.last {
      let size = batchSizes.first { $0 >= rest.count } ?? batchSizes[batchSizes.count - 1]
      let batch = rest.prefix(size) + repeatElement(last, count: max(0, size - rest.count))
      let text = size == 1 ? insert : "BEGIN UNLOGGED BATCH \(String(repeating: insert + "; ", count: size))APPLY BATCH"
      batches.append(SimpleStatement(text, Array(batch.joined())))
      rest = rest.dropFirst(size)
    }
    return batches
  }
}

extension AvailableSession {
  /// As `SimpleStatement.batches`, one after the other.
  public func insert(_ rows: [[CQLValue]], with insert: String, timestampMicroseconds: Int64) async throws {
    for batch in SimpleStatement.batches(of: insert, rows: rows) {
      _ = try await execute(batch, timestampMicroseconds: timestampMicroseconds)
    }
  }
}
