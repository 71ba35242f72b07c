// The time spent on each statement since the node started. Statements that differ only in their values count as one.

import CQL

public struct StatementTotal: Sendable {
  public let text: String
  public fileprivate(set) var count: Int64 = 0
  public fileprivate(set) var failures: Int64 = 0
  public fileprivate(set) var microseconds: Int64 = 0
}

struct StatementTotals {
  static let maxStatements = 1000
  static let batchPlace = 0
  /// Shared by the statements that come after `maxStatements`.
  private static let othersPlace = 1
  private static let maxTextBytes = 1000

  private(set) var all = [StatementTotal(text: "BATCH"), StatementTotal(text: "(other statements)")]
  private var places: [String: Int] = [:]

  mutating func place(of statement: String) -> Int {
    let text = StatementText.withoutLiterals(statement, maxBytes: Self.maxTextBytes)
    if let known = places[text] { return known }
    guard places.count < Self.maxStatements else { return Self.othersPlace }
    places[text] = all.count
    all.append(StatementTotal(text: text))
    return all.count - 1
  }

  mutating func record(_ place: Int, microseconds: Int64, hasFailed: Bool) {
    all[place].count += 1
    all[place].microseconds += microseconds
    if hasFailed { all[place].failures += 1 }
  }
}
