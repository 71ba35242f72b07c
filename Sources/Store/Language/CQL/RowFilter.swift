// What is left to check of each row, its terms evaluated once for an execution.

import Base
import Data

public struct RowFilter: Sendable {
  enum Test: Sendable {
    case comparison(ComparisonOperator, [UInt8])
    case membership([[UInt8]])
    case entry(key: [UInt8], [UInt8])
    /// At least one.
    case like([LikePattern])
  }
  struct Check: Sendable {
    var slot: Int
    var type: CQLType
    var test: Test
    /// That of the column's index. The test's values are already analysed.
    var analyzer: TextAnalyzer?
  }
  var checks: [Check] = []

  public var isEmpty: Bool { checks.isEmpty }

  /// Whether a row passes every check; a null passes none.
  public func matches(_ row: RowValues) -> Bool {
    checks.allSatisfy { check in row[check.slot].map { check.passes($0) } ?? false }
  }
}

extension RowFilter.Check {
  func passes(_ value: ArraySlice<UInt8>) -> Bool {
    switch test {
    case .membership(let values): return values.contains { type.compare(value, $0[...]) == 0 }
    case .entry(let key, let wanted):
      return type.element(of: value, key: key).map { type.elementType?.compare($0, wanted) == 0 } ?? false
    case .like(let patterns):
      let terms = analyzer?.terms(Array(value)) ?? [Array(value)]
      return patterns.allSatisfy { terms.contains(where: $0.matches) }
    case .comparison(let comparison, let wanted) where comparison == .contains || comparison == .containsKey:
      if let analyzer {
        let parts = (try? type.collectionElements(of: Array(value))) ?? []
        let width = type.unfrozen.innerTypes.count
        return stride(from: comparison == .contains ? width - 1 : 0, to: parts.count, by: width).contains {
          analyzer(parts[$0]) == wanted
        }
      }
      return comparison == .contains
        ? type.collection(value, contains: wanted) : type.element(of: value, key: wanted) != nil
    case .comparison(let comparison, let bound):
      return comparison.holds(order: type.compare(analyzer?(Array(value))[...] ?? value, bound[...])) ?? false
    }
  }
}

/// The right side of LIKE: text with a % at either end, or at both.
struct LikePattern: Sendable {
  private static let wildcard = UInt8(ascii: "%")

  private(set) var text: [UInt8]
  let allowsBefore: Bool
  let allowsAfter: Bool

  init(_ pattern: [UInt8]) throws(CQLFailure) {
    allowsBefore = pattern.first == Self.wildcard
    allowsAfter = pattern.last == Self.wildcard
    text = Array(pattern.dropFirst(allowsBefore ? 1 : 0).dropLast(allowsAfter ? 1 : 0))
    guard !text.isEmpty else { throw .invalid("LIKE value can't be empty.") }
  }

  /// One pattern for each of its terms. A row must match them all.
  func split(by analyzer: TextAnalyzer?) -> [LikePattern] {
    (analyzer?.terms(text) ?? [text]).map { term in
      var pattern = self
      pattern.text = term
      return pattern
    }
  }

  func matches(_ value: [UInt8]) -> Bool {
    guard !text.isEmpty else { return false }
    return switch (allowsBefore, allowsAfter) {
    case (false, false): value == text
    case (false, true): value.starts(with: text)
    case (true, false): value.suffix(text.count).elementsEqual(text)
    case (true, true): value.indices.contains { value[$0...].starts(with: text) }
    }
  }
}
