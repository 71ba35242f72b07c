// Writes many rows of one partition in few operations.

import Sessions

extension AvailableSession {
  /// Batches have these sizes only, so that few statements are prepared. The last row fills the rest of a batch.
  private static let batchSizes = [1, 4, 16, 64, 256]

  /// - Parameter rows: the values of `insert`'s markers, all for the same partition.
  func insert(_ rows: [[CQLValue]], with insert: String, timestampMicroseconds: Int64) async throws {
    var rest = rows[...]
    while let last = rest.last {
      let size = Self.batchSizes.first { $0 >= rest.count } ?? Self.batchSizes[Self.batchSizes.count - 1]
      let batch = rest.prefix(size) + repeatElement(last, count: max(0, size - rest.count))
      let text = "BEGIN UNLOGGED BATCH " + String(repeating: insert + "; ", count: size) + "APPLY BATCH"
      _ = try await execute(SimpleStatement(text, Array(batch.joined())), timestampMicroseconds: timestampMicroseconds)
      rest = rest.dropFirst(size)
    }
  }
}
