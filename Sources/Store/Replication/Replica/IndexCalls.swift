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
  private typealias Completion = Call<IndexLookup, IndexMatches>.Completion

  private final class Search {
    let lookup: IndexLookup
    let asker: UUID
    let answer: Completion
    let steps: IndexSearch
    let began: Instant
    var hasSlot = false
    var hasWaited = false

    init(_ lookup: IndexLookup, asker: UUID, steps: IndexSearch, began: Instant, answer: @escaping Completion) {
      self.lookup = lookup
      self.asker = asker
      self.steps = steps
      self.began = began
      self.answer = answer
    }
  }

  private let call: Call<IndexLookup, IndexMatches>
  private let store: Store
  private let replica: LocalReplica
  private let calls: ReplicaCalls
  private let workers: any Workers
  private let slots: SearchSlots
  private var queue: ReadQueue { calls.readQueue }

  public init(peers: Peers, store: Store, replica: LocalReplica, calls: ReplicaCalls, workers: any Workers) {
    call = Call(.lookUpIndex, peers)
    self.store = store
    self.replica = replica
    self.calls = calls
    self.workers = workers
    slots = SearchSlots(clock: calls.readQueue.clock)
    call.serve { [unowned self] lookup, asker, answer in
      let began = queue.clock.now
      let start = { self.start(lookup, asker: asker, began: began, answer) }
      if queue.scheduler.mayRun(lookup.workload) { return start() }
      queue.enqueue(lookup.workload, bytes: lookup.byteCount, answer: answer, read: start)
    }
  }

  public func lookUp(
    _ lookup: IndexLookup, at hostID: UUID, completion: @escaping (Result<IndexMatches, PeerFailure>) -> Void
  ) {
    call.ask(lookup, of: hostID, completion: completion)
  }

  private func start(_ lookup: IndexLookup, asker: UUID, began: Instant, _ answer: @escaping Completion) {
    let search = Search(lookup, asker: asker, steps: IndexSearch(lookup, in: store), began: began, answer: answer)
    let isHeld = calls.decisions?.hold(lookup.scan) { [self] isKnown in
      guard isKnown else {
        return finish(search, .failure(.failed("the outcome of a pending lightweight transaction is unknown")))
      }
      step(search)
    }
    if isHeld != true { step(search) }
  }

  private func step(_ search: Search, attempt: ReadAttempt = .first) {
    do throws(PeerFailure) {
      try calls.check(search.asker)
      try replica.check(search.lookup.table, search.lookup.incarnation)
      let stepped: IndexMatches??
      do throws(StorageFailure) {
        if store.quarantine.lacks(search.lookup.scan) { throw .quarantined }
        stepped = try store.inMemory(attempt, search.steps.step)
      } catch { throw PeerFailure(error) }
      guard let outcome = stepped else {
        return try replica.retry(after: attempt) { [self] in step(search, attempt: $0) }
      }
      if let outcome { return finish(search, .success(outcome)) }
    } catch { return finish(search, .failure(calls.refused(error, search.asker))) }
    if search.hasSlot { return resume(search) }
    // The coordinator is still waiting then, so its client is told of the overload instead of a timeout.
    let deadline = search.began + queue.timeout * 3 / 4
    slots.acquire(for: search.lookup.workload, bytes: search.steps.heldBytes, until: deadline) { [self] isAcquired in
      search.hasSlot = isAcquired
      guard !isAcquired else { return resume(search) }
      queue.scheduler.meter.noteShed(search.lookup.workload.priority)
      finish(search, .failure(.overloaded))
    }
    search.hasWaited = !search.hasSlot
  }

  private func resume(_ search: Search) {
    let now = queue.clock.now
    if search.steps.isLoading, now >= search.began + queue.timeout / 2 {
      return finishLater(search, .success(.loading))
    }
    let workload = search.lookup.workload
    let isCrowded = search.hasWaited || slots.hasWaiters(for: workload)
    guard now < search.began + (isCrowded ? queue.timeout * 7 / 8 : queue.timeout) else {
      return finishLater(search, .failure(.overloaded))
    }
    do throws(WorkersRefused) {
      try search.steps.resume(on: workers.at(workload.priority)) { [self] in
        queue.scheduler.enqueue(workload, bytes: search.steps.heldBytes) { [self] in step(search) }
      }
    } catch { finishLater(search, .failure(.overloaded)) }
  }

  /// Releasing a slot resumes the next search. If that one ended at once too, a long queue would exhaust the stack.
  private func finishLater(_ search: Search, _ outcome: Result<IndexMatches, PeerFailure>) {
    queue.scheduler.enqueue(search.lookup.workload) { [self] in finish(search, outcome) }
  }

  private func finish(_ search: Search, _ outcome: Result<IndexMatches, PeerFailure>) {
    search.answer(outcome)
    if search.hasSlot { slots.release(for: search.lookup.workload) }
  }
}
