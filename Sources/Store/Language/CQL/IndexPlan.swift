// How indexes can find the rows of one execution of a SELECT. They only narrow what is read: every row is still checked
// by the `RowFilter`.

import Base
import Data

/// `ORDER BY column ANN OF vector`
public struct BoundNearest: Sendable {
  static let maxLimit = 1_000

  /// In `BoundSelect.fetched`.
  public var slot: Int
  public var indexer: Indexer
  var vector: BoundTerm
}

public final class IndexPlan {
  /// Every matching row has an entry between these terms.
  public struct Condition {
    public var indexer: Indexer
    public var first = IndexKey.lowestTerm
    public var last = IndexKey.highestTerm

    public var isOneTerm: Bool { first == last }
  }

  /// Further predicates only filter.
  private static let maxConditions = IndexLookup.maxOtherTerms + 1

  /// Any one of them finds all matching rows. Those of a single term come first.
  public let conditions: [Condition]
  /// For ANN OF.
  public let scorer: VectorScorer?

  init(_ select: BoundSelect, _ tests: RowFilter, limit: Int?, _ context: borrowing EvaluationContext)
    throws(CQLFailure)
  {
    var exact: [Condition] = []
    var ranges: [Condition] = []
    for (filter, check) in zip(select.restrictions.filters, tests.checks) {
      guard let indexer = filter.indexer, let found = Condition(indexer, check) else { continue }
      if found.isOneTerm {
        exact.append(found)
      } else if filter.index?.splitsText != true, let other = ranges.firstIndex(where: { $0.indexer.id == indexer.id })
      {
        if ranges[other].first.lexicographicallyPrecedes(found.first) { ranges[other].first = found.first }
        if found.last.lexicographicallyPrecedes(ranges[other].last) { ranges[other].last = found.last }
      } else {
        ranges.append(found)
      }
    }
    conditions = Array((exact + ranges).prefix(Self.maxConditions))
    scorer = try select.nearest.map { nearest throws(CQLFailure) in
      try Self.scorer(nearest, select.fetched[nearest.slot], limit: limit, context)
    }
  }

  private static func scorer(
    _ nearest: BoundNearest, _ column: Column, limit: Int?, _ context: borrowing EvaluationContext
  ) throws(CQLFailure) -> VectorScorer {
    guard let limit else {
      throw .invalid("Top-K queries must have a limit specified and the limit must be less than the query page size")
    }
    guard limit <= BoundNearest.maxLimit else {
      throw .invalid(
        "Use of ANN OF in an ORDER BY clause requires a LIMIT that is not greater than \(BoundNearest.maxLimit). LIMIT"
          + " was \(limit)")
    }
    guard let vector = try nearest.vector.bytes(context, for: column.name), !vector.isEmpty else {
      throw .invalid("Unsupported null value for column \(column.name)")
    }
    let scorer = VectorScorer(vector, nearest.indexer.similarity ?? .cosine)
    guard scorer.rank(vector) != nil else {
      throw .invalid("ANN OF needs finite numbers, and for cosine similarity a vector that is not all zeros")
    }
    return scorer
  }
}

extension IndexPlan.Condition {
  /// Nil if the index cannot narrow the check.
  fileprivate init?(_ indexer: Indexer, _ check: RowFilter.Check) {
    self.indexer = indexer
    let key = check.type.keyType ?? .blob
    let element = check.type.elementType ?? .blob
    switch check.test {
    case .comparison(.less, let value), .comparison(.lessOrEqual, let value): last = IndexKey.term(value, check.type)
    case .comparison(.greater, let value), .comparison(.greaterOrEqual, let value):
      first = IndexKey.term(value, check.type)
    case .comparison(.contains, let value): only(IndexKey.term(value, element))
    case .comparison(.containsKey, let value): only(IndexKey.term(value, key))
    case .comparison(_, let value): only(IndexKey.term(value, check.type))
    case .entry(let wanted, let value): only(IndexKey.term([(wanted, key), (value, element)]))
    case .like(let patterns) where !patterns[0].allowsBefore:
      let pattern = patterns[0]
      first = IndexKey.term(pattern.text, check.type)
      // No UTF-8 has this byte.
      last = pattern.allowsAfter ? IndexKey.term(pattern.text + [0xFF], check.type) : first
    case .like, .membership: return nil
    }
  }

  private mutating func only(_ term: [UInt8]) {
    first = term
    last = term
  }
}
