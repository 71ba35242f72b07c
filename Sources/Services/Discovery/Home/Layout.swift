// Which rows a page has and which come first, where an experiment changes that.

import Web

struct Layout: Equatable {
  private static let maxBytes = 1024
  private static let hiding = "no:"

  /// Whether the rows have one order for all profiles.
  private(set) var isFixed = false
  /// Rows' IDs, or their kinds.
  private(set) var leading: [String] = []
  var hidden: [String] = []
  private(set) var text = "personal"

  init() {}

  /// - Parameter request: items with `+` between them: `personal`, `fixed`, a row that leads, or `no:` and a row.
  init(request: RequestValue) throws(Problem) {
    text = try request.text(maxBytes: Self.maxBytes)
    for item in text.split(separator: "+", omittingEmptySubsequences: false).map(String.init) where item != "personal" {
      let row = item.hasPrefix(Self.hiding) ? String(item.dropFirst(Self.hiding.count)) : item
      if item == "fixed" {
        isFixed = true
      } else if !Self.isRow(row) {
        throw request.refused(
          "\"\(row)\" is no row. A layout is personal, fixed, or rows such as top_10+genre_drama+no:trending_now.")
      } else if row == item {
        leading.append(row)
      } else {
        hidden.append(row)
      }
    }
  }

  private static func isRow(_ id: String) -> Bool {
    Row.Kind(rawValue: id) != nil || [Row.Kind.genre, .collection].contains { id.hasPrefix($0.rawValue + "_") }
  }

  func hides(_ row: Row) -> Bool { hidden.contains { $0 == row.id || $0 == row.kind.rawValue } }

  /// Where a row stands among the leading ones, and behind them for any other. Continue Watching stays first.
  func place(of row: Row) -> Int {
    leading.firstIndex { $0 == row.id || $0 == row.kind.rawValue } ?? (row.kind == .continueWatching ? -1 : .max)
  }
}
