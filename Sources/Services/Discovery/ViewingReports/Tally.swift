// Sums by key in bounded memory. When it is full it drops its larger keys, and leaves them to another pass.

/// A row of a report. What its grouping does not name is empty.
struct ReportKey: Hashable, Comparable, Sendable {
  /// Nil for the month's total.
  var grouping: ViewingGrouping?
  var licensor = ""
  var videoID = ""
  var country = ""
  var day = ""

  static func < (a: Self, b: Self) -> Bool {
    guard a.grouping == b.grouping else { return (a.grouping?.rawValue ?? "") < (b.grouping?.rawValue ?? "") }
    return (a.licensor, a.videoID, a.country, a.day) < (b.licensor, b.videoID, b.country, b.day)
  }
}

struct Tally {
  private static let sampleSize = 101

  private(set) var sums: [ReportKey: ViewingFigures] = [:]
  /// The first key of the next pass; nil if none is needed.
  private(set) var end: ReportKey?
  private let start: ReportKey
  private let capacity: Int

  init(from start: ReportKey, capacity: Int) {
    self.start = start
    self.capacity = capacity
  }

  func covers(_ key: ReportKey) -> Bool { key >= start && (end.map { key < $0 } ?? true) }

  mutating func add(_ figures: ViewingFigures, to key: ReportKey) {
    guard covers(key) else { return }
    sums[key, default: ViewingFigures()].add(figures)
    guard sums.count > capacity else { return }
    let sample = sums.keys.prefix(Self.sampleSize).sorted()
    let limit = sample[sample.count * 3 / 4]
    sums = sums.filter { $0.key < limit }
    end = limit
  }
}
