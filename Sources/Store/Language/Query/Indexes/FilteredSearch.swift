// Chooses how a vector search applies its filter.
//
// A broad filter is best applied to the nearest rows of all. A narrow one is best resolved first, and its rows are then
// compared in the packed index. Which it is cannot be known beforehand: a filter that matches half of the table may
// match nothing near this vector. So both ways take turns, with growing allowances, until one of them is done.

import Base
import CQL
import Coordinator
import Data

/// For one read command. Loop-bound.
final class FilteredSearch {
  /// A search asks for this many more rows than it needs, since each further lookup scans the whole index.
  private static let spareRows = 8
  private static let firstWindow = 1_024
  /// Reading this few rows is cheaper than a search.
  private static let maxRowsToRead = 64
  /// A filter without an index is given up after this many rows.
  private static let maxRowsWithoutIndex = 4_096
  /// A search of one partition is given up if more vectors than this are not in memory.
  private static let maxVectorsOnDisk = 1_000

  private let rows: NearestRows
  private let filter: IndexPlanner?
  private let access: IndexAccess
  private let completion: (NearestRows.Outcome) -> Void
  private let isFiltered: Bool
  private let isOnePartition: Bool
  private let wanted: Int

  // Resolving the filter.
  private var region: IndexRegion
  private var fingerprints: [UInt32] = []
  private var isFirstWindow = true
  /// In the units of `IndexPlanner.Cost`.
  private var allowance = firstWindow * IndexPlanner.Cost.candidate

  // Filtering the nearest rows.
  private var nextStart: [UInt8] = []
  private var nextLimit: Int

  init(
    _ rows: NearestRows, in region: IndexRegion, filter: IndexPlanner?, _ access: IndexAccess,
    completion: @escaping (NearestRows.Outcome) -> Void
  ) {
    self.rows = rows
    self.region = region
    self.filter = filter
    self.access = access
    self.completion = completion
    let plan = access.request.plan
    isFiltered = !plan.filter.isEmpty || plan.ranges != [.all]
    isOnePartition = access.request.select.restrictions.namesPartitions
    wanted = plan.limit ?? 0
    nextLimit = (wanted + Self.spareRows) * (isFiltered ? 4 : 1)
  }

  func proceed() {
    guard access.request.receiver?.isGone != true else {
      return completion(.failed(.overloaded("The client has disconnected")))
    }
    if let filter, filter.lookupCost < allowance { return resolve(filter) }
    if filter == nil, isFiltered, rows.rowsRead >= Self.maxRowsWithoutIndex { return completion(.givenUp) }
    filterNearest()
  }

  private func filterNearest() {
    let limit = min(nextLimit, IndexLookup.maxLimit)
    nextLimit = 8 * limit
    access.trace?.record(
      "Vector plan: find the nearest \(limit) vectors" + (isFiltered ? ", and filter their rows" : ""))
    let maxEntries = isOnePartition ? Self.maxVectorsOnDisk : .max
    rows.search(among: nil, from: nextStart, limit: limit, maxEntries: maxEntries) { [self] outcome in
      guard case .continues(let start) = outcome else { return completion(outcome) }
      nextStart = start
      // The filter may cost as much as going on this way is likely to.
      let cost = max(2 * limit, rows.likelyFurtherReads) * IndexPlanner.Cost.rowByKey
      allowance = max(allowance, filter?.lookupCost ?? 0) + cost
      filter?.charge(cost / 2)
      proceed()
    }
  }

  private func resolve(_ filter: IndexPlanner) {
    filter.next(in: region, wanted: isFirstWindow ? Self.firstWindow : IndexLookup.maxLimit) { [self] result in
      let window: CandidateWindow
      switch result {
      case .failure(let failure): return completion(.failed(failure))
      case .success(nil): return filterNearest()
      case .success(let found?): window = found.prefix(IndexLookup.maxFingerprints - fingerprints.count)
      }
      if isFirstWindow, window.last == nil, namesFewRows(window) { return completion(.givenUp) }
      isFirstWindow = false
      fingerprints += window.positions.map { RowFingerprint(position: $0[...]).value }
      guard let last = window.last else { return searchResolved(then: { self.completion(.complete) }) }
      region = region.rest(after: last)
      if fingerprints.count == IndexLookup.maxFingerprints { searchResolved(then: proceed) } else { proceed() }
    }
  }

  private func namesFewRows(_ window: CandidateWindow) -> Bool {
    guard window.positions.count <= max(Self.maxRowsToRead, 2 * wanted) else { return false }
    return access.request.select.table.clustering.isEmpty
      || window.positions.allSatisfy { IndexKey.partition(of: $0[...])?.count != $0.count }
  }

  /// Finds the nearest of the rows that the filter has named so far, and forgets them.
  private func searchResolved(from start: [UInt8] = [], limit: Int? = nil, then next: @escaping () -> Void) {
    guard !fingerprints.isEmpty else { return next() }
    let limit = limit ?? wanted + Self.spareRows
    access.trace?.record("Vector plan: search the packed index among \(fingerprints.count) candidates of the filter")
    let maxEntries = max(Self.maxVectorsOnDisk, 4 * fingerprints.count)
    rows.search(among: fingerprints, from: start, limit: limit, maxEntries: maxEntries) { [self] outcome in
      switch outcome {
      case .continues(let start): searchResolved(from: start, limit: min(8 * limit, IndexLookup.maxLimit), then: next)
      case .complete:
        fingerprints = []
        next()
      case .givenUp, .failed: completion(outcome)
      }
    }
  }
}
