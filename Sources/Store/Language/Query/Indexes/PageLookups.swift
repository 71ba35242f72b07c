// Keeps the answer to a page's last lookup in a view. Together, the nodes often name more candidates than one step
// reads, and the next steps take the rest from here instead of asking every node again.

import Coordinator
import Data

/// One page of one execution. Loop-bound.
final class PageLookups {
  private let access: IndexAccess
  private var last: (lookup: IndexLookup, matches: IndexMatches)?

  init(_ access: IndexAccess) { self.access = access }

  func lookUp(_ lookup: IndexLookup, _ completion: @escaping IndexAccess.Matches) {
    if let known = last, known.lookup.covers(lookup) {
      var rest = known.matches
      rest.entries.removeAll { entry in !lookup.positions.contains { $0.contains(entry.key) } }
      if !rest.entries.isEmpty || !rest.hasMore { return completion(.success(rest.prefix(lookup.limit))) }
    }
    access.lookUp(lookup) { [self] result in
      if case .success(let matches) = result { last = (lookup, matches) }
      completion(result.map { $0.prefix(lookup.limit) })
    }
  }
}

extension IndexLookup {
  fileprivate func covers(_ other: IndexLookup) -> Bool {
    guard isReversed == other.isReversed, tokens.contains(other.tokens.first), tokens.contains(other.tokens.last) else {
      return false
    }
    return other.positions.allSatisfy { inner in positions.contains { $0.covers(inner) } }
  }
}

extension ClusteringRange {
  fileprivate func covers(_ other: ClusteringRange) -> Bool {
    guard !other.start.lexicographicallyPrecedes(start) else { return false }
    return end.isEmpty || (!other.end.isEmpty && !end.lexicographicallyPrecedes(other.end))
  }
}

extension IndexMatches {
  fileprivate func prefix(_ count: Int) -> IndexMatches {
    guard entries.count > count else { return self }
    var first = self
    first.entries.removeLast(entries.count - count)
    first.hasMore = true
    return first
  }
}
