// Answers the read commands of ORDER BY ... ANN OF with the nearest rows, in no order.

import Base
import CQL
import Coordinator
import Data

/// One page of one execution. Loop-bound.
final class VectorReads {
  /// A partition with no more rows than this is read whole.
  private static let maxRowsOfSmallPartition = 128

  private let nearest: BoundNearest
  private let scorer: VectorScorer
  private let access: IndexAccess
  private let filtered: IndexedReads?
  /// All rows that match are read, and `ComputedRows` keeps the nearest.
  private var readsAllMatches: Bool

  init(_ nearest: BoundNearest, _ scorer: VectorScorer, _ access: IndexAccess) {
    self.nearest = nearest
    self.scorer = scorer
    self.access = access
    filtered = IndexedReads(access, wanted: IndexLookup.maxLimit)
    let request = access.request
    let restrictions = request.select.restrictions
    if restrictions.columns.isEmpty {
      readsAllMatches = false
    } else if nearest.indexer.isByPartition {
      readsAllMatches = true
    } else {
      let isSlice = filtered == nil && (request.plan.ranges != [.all] || restrictions.namesRows)
      readsAllMatches = restrictions.namesPartitions && (isSlice || request.consistency.isSerial)
    }
    if !readsAllMatches { access.trace?.record("Using the index \(nearest.indexer.name)") }
  }

  func read(_ command: ReadCommand, _ answer: @escaping IndexAccess.Answer) {
    guard !readsAllMatches else { return (filtered?.read ?? access.request.readTable)(command, answer) }
    guard filtered == nil, case .partition = command.scope else { return search(command, answer) }
    var first = command
    first.rowLimit = Self.maxRowsOfSmallPartition
    access.request.readTable(first) { [self] result in
      guard case .success(let response) = result, response.hasMore else { return answer(result) }
      search(command, answer)
    }
  }

  private func search(_ command: ReadCommand, _ answer: @escaping IndexAccess.Answer) {
    let rows = NearestRows(command, nearest, scorer, access)
    let search = FilteredSearch(rows, in: IndexRegion(command), filter: filtered?.planner, access) { [self] outcome in
      switch (outcome, command.scope) {
      case (.complete, _): answer(.success(rows.response))
      case (.givenUp, _), (.failed(.readFailure), .partition):
        access.trace?.record("Vector plan: read the rows that match, and compare their vectors")
        readsAllMatches = true
        read(command, answer)
      case (.failed(let failure), _): answer(.failure(failure))
      case (.continues, _): preconditionFailure("a vector search has ended halfway")
      }
    }
    search.proceed()
  }
}
