// Cuts a count's rows into pages as they come, and publishes the count once all are stored.

/// Loop-bound.
struct ReportWriter {
  private static let pageRows = 500

  private var header: ReportHeader
  private let store: ReportStore
  private var unwritten: [ViewingGrouping: [ViewingReport.Row]] = [:]

  init(_ header: ReportHeader, in store: ReportStore) {
    self.header = header
    self.store = store
  }

  /// - Parameter grouping: nil for the total.
  mutating func add(_ row: ViewingReport.Row, to grouping: ViewingGrouping?) async throws {
    guard let grouping else {
      header.total = row.figures
      return
    }
    unwritten[grouping, default: []].append(row)
    if unwritten[grouping]?.count == Self.pageRows { try await writePage(of: grouping) }
  }

  mutating func publish(_ month: Month, atMilliseconds now: Int64) async throws {
    for grouping in ViewingGrouping.allCases { try await writePage(of: grouping) }
    header.publishedAtMilliseconds = now
    try await store.write(header, of: month)
  }

  private mutating func writePage(of grouping: ViewingGrouping) async throws {
    guard let rows = unwritten.removeValue(forKey: grouping) else { return }
    let page = header.pageCounts[grouping.rawValue] ?? 0
    try await store.write(rows, of: header, by: grouping, page: page)
    header.pageCounts[grouping.rawValue] = page + 1
  }
}
