// One lookup in an index, in bounded steps. It chooses the kind of search, which does the work.

import Base
import Data
import World

/// A step may be given up halfway and repeated, so it records its progress only after checking its iterators.
protocol SteppedSearch: AnyObject {
  /// - Returns: nil if another step is needed.
  func step(in index: LocalIndex) throws(StorageFailure) -> IndexMatches?
  var entriesRead: Int { get }
  var heldBytes: Int { get }
}

/// The work of a step, counted in moves of an iterator to the next key.
enum SearchCost {
  static let seek = 10
  static let step = 4_500
}

/// Loop-bound.
public final class IndexSearch {
  private let store: Store
  private let lookup: IndexLookup
  private let search: any SteppedSearch

  public init(_ lookup: IndexLookup, in store: Store) {
    self.lookup = lookup
    self.store = store
    search =
      switch lookup.terms {
      case .between(let first, let last) where first == last: TermSearch(lookup, term: first, in: store)
      case .between(let first, let last): RangeSearch(lookup, from: first, through: last, in: store)
      case .nearest(let vector): NearestSearch(lookup, vector: vector, in: store)
      }
    store.counters.reads += 1
  }

  /// - Returns: nil if another step is needed, which `resume` starts.
  /// - Throws: `indexNotBuilt`, `corrupt`, `io`, `closed`.
  public func step() throws(StorageFailure) -> IndexMatches? {
    do throws(StorageFailure) {
      var matches = try search.step(in: store.indexes.builtIndex(lookup.index, incarnation: lookup.incarnation))
      matches?.entriesRead = search.entriesRead
      return matches
    } catch {
      store.noteFailure(error)
      throw error
    }
  }

  /// Calls `step` later, once the work that it needs is done off the loop.
  public func resume(on workers: any Workers, step: @escaping () -> Void) throws(WorkersRefused) {
    if try shortlist?.resume(on: workers, completion: step) != true { store.timers.schedule(after: .zero, step) }
  }

  public var heldBytes: Int { lookup.byteCount + search.heldBytes }

  /// Whether it is loading or cleaning a vector index, so that a repeated search would get further.
  public var isLoading: Bool { shortlist?.isLoading ?? false }

  private var shortlist: VectorShortlist? { (search as? NearestSearch)?.shortlist }
}
