// Index lookups between nodes, and this replica's answers to them. A lookup is refused and held back like a scan of the
// same rows.

import Base
import Coordinator
import Data
import Peers
import Storage
import World

/// Loop-bound.
public final class IndexCalls: LookupTransport {
  private static let maxLongSearches = 64

  private struct Search {
    let steps: IndexSearch
    let deadline: Instant
  }

  private let call: Call<IndexLookup, IndexMatches>
  private let store: Store
  private let replica: LocalReplica
  private let calls: ReplicaCalls
  private let workers: any Workers
  private var longSearches = 0

  public init(peers: Peers, store: Store, replica: LocalReplica, calls: ReplicaCalls, workers: any Workers) {
    call = Call(.lookUpIndex, peers)
    self.store = store
    self.replica = replica
    self.calls = calls
    self.workers = workers
    call.serve { [unowned self] lookup, asker, answer in inTurn(lookup, answer) { self.serve(lookup, asker, answer) } }
  }

  public func lookUp(
    _ lookup: IndexLookup, at hostID: UUID, completion: @escaping (Result<IndexMatches, PeerFailure>) -> Void
  ) {
    call.ask(lookup, of: hostID, completion: completion)
  }

  private func inTurn(
    _ lookup: IndexLookup, _ answer: @escaping Call<IndexLookup, IndexMatches>.Completion, _ step: @escaping () -> Void
  ) {
    let workload = lookup.workload ?? .unspecified
    if calls.readQueue.scheduler.mayRun(workload) { return step() }
    calls.readQueue.enqueue(workload, bytes: lookup.byteCount, answer: answer, read: step)
  }

  private func serve(
    _ lookup: IndexLookup, _ asker: UUID, _ answer: @escaping Call<IndexLookup, IndexMatches>.Completion
  ) {
    let search = Search(steps: IndexSearch(lookup, in: store), deadline: calls.readQueue.deadline)
    let isHeld = calls.decisions?.hold(lookup.scan) { [self] isKnown in
      guard isKnown else {
        return answer(.failure(.failed("the outcome of a pending lightweight transaction is unknown")))
      }
      step(search, lookup, asker, answer)
    }
    if isHeld != true { step(search, lookup, asker, answer) }
  }

  private func step(
    _ search: Search, _ lookup: IndexLookup, _ asker: UUID,
    _ answer: @escaping Call<IndexLookup, IndexMatches>.Completion, attempt: ReadAttempt = .first
  ) {
    do throws(PeerFailure) {
      try calls.check(asker)
      try replica.check(lookup.table, lookup.incarnation)
      let stepped: IndexMatches??
      do throws(StorageFailure) {
        if store.quarantine.lacks(lookup.scan) { throw .quarantined }
        stepped = try store.inMemory(attempt, search.steps.step)
      } catch { throw PeerFailure(error) }
      guard let outcome = stepped else {
        return try replica.retry(after: attempt) { [self] in step(search, lookup, asker, answer, attempt: $0) }
      }
      if let outcome { return answer(.success(outcome)) }
      let slots = search.steps.isLong ? 1 : 0
      guard longSearches + slots <= Self.maxLongSearches, calls.readQueue.clock.now < search.deadline else {
        throw .overloaded
      }
      do throws(WorkersRefused) {
        let workload = lookup.workload ?? .unspecified
        try search.steps.resume(on: workers.at(workload.priority)) { [self] in
          calls.readQueue.scheduler.enqueue(workload, bytes: search.steps.heldBytes) { [self] in
            longSearches -= slots
            step(search, lookup, asker, answer)
          }
        }
      } catch { throw .overloaded }
      longSearches += slots
    } catch { answer(.failure(calls.refused(error, asker))) }
  }
}
