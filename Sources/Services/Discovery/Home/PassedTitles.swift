// The titles that a profile was shown often and has not opened. Their scores are discounted. Once they have moved out
// of sight, newer reports replace the old ones, and they come back.

import Titles

struct PassedTitles: Equatable {
  private struct Report: Equatable {
    /// Each once.
    let shown: [Int32]
    let opened: [Int32]
  }

  static let maxReports = 24
  /// A score is multiplied by the factor after each so many reports.
  private static let step = 3
  private static let factor: Float = 0.7

  /// By number on the shelf.
  private(set) var discounts: [Int32: Float] = [:]
  /// The newest first.
  private var reports: [Report] = []

  init() {}

  init(_ stored: [ImpressionTable.Lists], _ shelf: Shelf) {
    reports = stored.map {
      Self.report(shown: ImpressionTable.items($0.shown), opened: ImpressionTable.items($0.opened), shelf)
    }
    count()
  }

  /// About.
  var byteCount: Int { reports.reduce(16 * discounts.count) { $0 + 96 + 4 * ($1.shown.count + $1.opened.count) } }

  mutating func add(_ report: ImpressionReport, _ shelf: Shelf) {
    let newest = Self.report(shown: report.shown.map(\.videoID), opened: report.opened, shelf)
    reports = [newest] + reports.prefix(Self.maxReports - 1)
    count()
  }

  private static func report(shown: [String], opened: [String], _ shelf: Shelf) -> Report {
    Report(
      shown: shown.compactMap(shelf.number).picks(ImpressionReport.maxCards),
      opened: opened.compactMap(shelf.number).map(Int32.init))
  }

  private mutating func count() {
    var counts: [Int32: Int] = [:]
    for number in reports.lazy.flatMap(\.shown) { counts[number, default: 0] += 1 }
    for number in reports.lazy.flatMap(\.opened) { counts[number] = nil }
    discounts = counts.compactMapValues { count in
      count < Self.step ? nil : repeatElement(Self.factor, count: count / Self.step).reduce(1, *)
    }
  }
}
