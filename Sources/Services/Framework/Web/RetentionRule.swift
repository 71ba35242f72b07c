// How long a table keeps its rows, where a TTL cannot say it.

import Base

public struct RetentionRule {
  public typealias Remove = (_ partition: UUID, _ cutoffMilliseconds: Int64) async throws -> Void

  let table: String
  let key: String
  let days: Int64
  let remove: Remove

  /// - Parameters:
  ///   - key: the table's partition key column, a UUID.
  ///   - remove: removes what is older than the cutoff. It may be called again, or on two nodes at once.
  public init(_ table: ServiceTable, key: String, days: Int64, remove: @escaping Remove) {
    self.table = table.qualifiedName
    self.key = key
    self.days = days
    self.remove = remove
  }
}
