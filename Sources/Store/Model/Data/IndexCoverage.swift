// Which rows an index or a view must find, judged by its definition alone. It deliberately shares no code with
// `Indexer`, so that verifying an index also finds rows that `Indexer` passes over.

public struct IndexCoverage: Sendable {
  /// A row is covered if none of them is null.
  private let columns: [Column]

  public init(of indexer: Indexer) {
    let table = indexer.table
    let names =
      indexer.isView
      ? table.attachments.views.first { $0.name == indexer.name }?.primaryKey
      : table.index(named: indexer.name).map { [$0.column] }
    columns = (names ?? []).compactMap { table.column(named: $0) }
  }

  public func covers(_ row: Row, isStatic: Bool, nowInSeconds: Int64) -> Bool {
    guard row.isLive(nowInSeconds: nowInSeconds) else { return false }
    return columns.allSatisfy { column in
      switch column.kind {
      case .partitionKey: true
      case .clustering: !isStatic
      case .static, .regular: row.spans.contains { $0.column == column.id && $0.isLive(nowInSeconds: nowInSeconds) }
      }
    }
  }
}
