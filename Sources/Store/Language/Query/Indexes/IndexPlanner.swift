// Finds the candidates for a SELECT's indexed predicates, a window at a time. It samples each predicate, reads the most
// selective one, and probes the others for the rows that it names.
//
// Two replicas may each have only one of a row's two matching cells. So the answers for each predicate are united
// before they are intersected. Only if one replica is enough for the consistency level does it intersect by itself.

import Base
import CQL
import Coordinator
import Data

/// One page of one execution. Loop-bound.
final class IndexPlanner {
  /// A nil window means that no predicate is selective enough, and the table should be scanned.
  typealias Completion = (Result<CandidateWindow?, RequestFailure>) -> Void

  /// What one lookup asks for: a predicate, and others that the replicas intersect with it.
  private struct Source {
    var condition: IndexPlan.Condition
    var others: [IndexPlan.Condition] = []

    var name: String { ([condition] + others).map(\.indexer.name).joined(separator: " and ") }
  }

  /// Costs, in index entries that a replica passes over.
  enum Cost {
    static let candidate = 8
    static let scannedRow = 64
    static let rowByKey = 256
  }

  private static let sampleSize = 256
  /// A range of terms is first given up after this many entries. A short page of one predicate tries fewer first.
  private static let firstBudget = 4_096
  /// Reading this few rows is cheaper than probing for them.
  private static let maxUnprobed = 3

  /// The work of the lookups so far, as `Cost` counts it.
  private(set) var lookupCost = 0
  private let access: IndexAccess
  private let sources: [Source]
  /// What a range of terms may cost. It grows with the work that better choices would have saved, so that neither a
  /// wide range nor doing without it costs much more than the other would have.
  private var budget: Int
  /// The budget at the last choice; 0 before the first.
  private var chosenAtBudget = 0
  /// The source that is read; nil if all were unselective.
  private var leader: Int?
  private var windowSize = sampleSize
  /// For each source, the last budget with which probing it was given up.
  private var failedProbeBudgets: [Int]
  private var led: CandidateWindow?
  private var probed: CandidateWindow?

  /// - Parameter conditions: at least one.
  init(_ conditions: [IndexPlan.Condition], _ access: IndexAccess, wanted: Int) {
    self.access = access
    budget = conditions.count > 1 ? Self.firstBudget : min(max(16 * wanted, 256), Self.firstBudget)
    // An entry for a row can be checked against entries for partitions, but not the other way round.
    let terms = conditions.filter(\.isOneTerm).sorted { !$0.indexer.isByPartition && $1.indexer.isByPartition }
    if terms.count > 1, access.asksOneReplica {
      let ranges = conditions.filter { !$0.isOneTerm }.map { Source(condition: $0) }
      sources = [Source(condition: terms[0], others: Array(terms.dropFirst()))] + ranges
    } else {
      sources = conditions.map { Source(condition: $0) }
    }
    failedProbeBudgets = sources.map { _ in 0 }
  }

  /// Notes work that the caller has done on rows that did not match.
  func charge(_ cost: Int) { budget = max(budget, Self.firstBudget) + cost }

  /// The window may have more or fewer candidates than `wanted`, even none.
  func next(in region: IndexRegion, wanted: Int, _ completion: @escaping Completion) {
    if let known = probed?.rest(in: region) { return completion(.success(known)) }
    if let known = led?.rest(in: region) { return probe(known, completion) }
    let isChoiceDue = chosenAtBudget == 0 || (budget >= 4 * chosenAtBudget && (sources.count > 1 || leader == nil))
    guard isChoiceDue || leader != nil else { return completion(.success(nil)) }
    let indices = isChoiceDue ? Array(sources.indices) : leader.map { [$0] } ?? []
    if isChoiceDue { chosenAtBudget = budget }
    var limit = wanted
    if sources.count > 1 {
      limit = isChoiceDue ? Self.sampleSize : max(wanted, windowSize)
      windowSize = min(4 * windowSize, IndexLookup.maxLimit)
    }
    choose(among: indices[...], in: region, limit: limit, best: nil) { [self] result in
      guard case .success(let choice) = result else { return completion(result.map { _ in nil }) }
      if isChoiceDue || choice == nil { access.trace?.record(plan(ledBy: choice?.source)) }
      leader = choice?.source
      led = choice?.window
      if let led { probe(led, completion) } else { completion(.success(nil)) }
    }
  }

  private func plan(ledBy leader: Int?) -> String {
    guard let leader else {
      return "Index plan: scan the table, because each range has more than \(budget) entries"
    }
    let others = sources.indices.filter { $0 != leader }.map { sources[$0].name }
    let verb = sources[leader].others.isEmpty ? "read" : "intersect"
    let probes = others.isEmpty ? "" : ", then probe " + others.joined(separator: ", ")
    return "Index plan: \(verb) \(sources[leader].name)\(probes)"
  }

  // MARK: Choosing

  private typealias Choice = (source: Int, window: CandidateWindow)

  private func choose(
    among indices: ArraySlice<Int>, in region: IndexRegion, limit: Int, best: Choice?,
    _ completion: @escaping (Result<Choice?, RequestFailure>) -> Void
  ) {
    let isSettled = best.map { $0.window.last == nil } ?? false
    guard let index = indices.first, !isSettled else { return completion(.success(best)) }
    let positions = sources[index].condition.indexer.isByPartition ? region.partitionPositions : region.positions
    let lookup = lookup(of: sources[index], tokens: region.tokens, positions: [positions], limit: limit, budget: budget)
    access.lookUp(lookup) { [self] result in
      guard case .success(let matches) = result else { return completion(result.map { _ in nil }) }
      count(matches)
      budget += Cost.candidate * matches.entries.count
      var best = best
      if let window = CandidateWindow(matches, in: region),
        best.map({ window.isMoreSelective(than: $0.window) }) ?? true
      {
        best = (index, window)
      }
      choose(among: indices.dropFirst(), in: region, limit: limit, best: best, completion)
    }
  }

  private func lookup(
    of source: Source, tokens: TokenRange, positions: [ClusteringRange], limit: Int, budget: Int
  ) -> IndexLookup {
    let condition = source.condition
    var lookup = IndexLookup(
      condition.indexer, tokens: tokens, terms: .between(condition.first, condition.last), positions: positions,
      limit: limit)
    lookup.otherTerms = source.others.map { IndexLookup.OtherTerm(index: $0.indexer.id, term: $0.first) }
    lookup.maxEntries = budget
    return lookup
  }

  private func count(_ matches: IndexMatches) {
    lookupCost += matches.entriesRead + Cost.candidate * matches.entries.count
  }

  // MARK: Probing

  private func probe(_ window: CandidateWindow, _ completion: @escaping Completion) {
    guard sources.count > 1 else { return completion(.success(window)) }
    let first = window.prefix(IndexLookup.maxLimit, maxBytes: ReadResponse.portionBytes / 2)
    probe(first, in: sources.indices.filter { $0 != leader }[...], completion)
  }

  private func probe(_ window: CandidateWindow, in indices: ArraySlice<Int>, _ completion: @escaping Completion) {
    guard let index = indices.first, let first = window.positions.first else {
      probed = window
      return completion(.success(window))
    }
    let source = sources[index]
    let isByPartition = source.condition.indexer.isByPartition
    // A partition may have any number of rows.
    let namesPartitions = !access.request.select.table.clustering.isEmpty && Self.partition(of: first) == first
    let maxEntries = namesPartitions ? budget : Cost.rowByKey / 4 * window.positions.count
    guard namesPartitions || window.positions.count > Self.maxUnprobed, maxEntries > 2 * failedProbeBudgets[index]
    else {
      return probe(window, in: indices.dropFirst(), completion)
    }
    let lookup = lookup(
      of: source, tokens: window.region.tokens, positions: Self.ranges(of: window, byPartition: isByPartition),
      limit: IndexLookup.maxLimit, budget: maxEntries)
    access.lookUp(lookup, isProbe: true) { [self] result in
      guard case .success(let matches) = result else { return completion(result.map { _ in nil }) }
      count(matches)
      var narrowed = window
      if let found = CandidateWindow(matches, in: window.region) {
        narrowed = Self.intersection(window, found, byPartition: isByPartition)
      } else {
        failedProbeBudgets[index] = maxEntries
      }
      probe(narrowed, in: indices.dropFirst(), completion)
    }
  }

  private static func partition(of position: [UInt8]) -> [UInt8] {
    IndexKey.partition(of: position[...]).map(Array.init) ?? position
  }

  private static func ranges(of window: CandidateWindow, byPartition: Bool) -> [ClusteringRange] {
    var ranges: [ClusteringRange] = []
    for position in window.positions {
      let start = byPartition ? partition(of: position) : position
      if start != ranges.last?.start { ranges.append(ClusteringRange(row: start)) }
    }
    let start = window.region.positions.start
    if !byPartition, ranges[0].start.lexicographicallyPrecedes(start) { ranges[0].start = start }
    return ranges
  }

  /// - Parameter found: an index's entries within the window's candidates.
  private static func intersection(
    _ window: CandidateWindow, _ found: CandidateWindow, byPartition: Bool
  ) -> CandidateWindow {
    var result = window
    result.last = found.last ?? window.last
    guard byPartition else {
      result.positions = found.positions
      return result
    }
    let partitions = Set(found.positions)
    result.positions = window.positions.filter { partitions.contains(partition(of: $0)) }[...]
    // The window may end within the partition where the probe has ended.
    if let last = window.last, partition(of: last) == found.last { result.last = last }
    return result
  }
}
