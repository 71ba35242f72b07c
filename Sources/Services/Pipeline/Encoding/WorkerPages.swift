// The workers as the scheduler sees them. It reads one page of them in each round, however many there are.

import Sessions

/// Loop-bound.
final class WorkerPages {
  static let pageWorkers = 64

  private var known: [WorkerRecord] = []
  /// The next page begins after this ID.
  private var mark = ""

  /// Workers of other pages count as busy, since their load may have changed. A task that needs one waits for its page.
  func next(from store: JobStore) async throws(QueryFailure) -> [WorkerRecord] {
    let page = try await store.workers(after: mark, limit: Self.pageWorkers)
    let last = page.count == Self.pageWorkers ? page.last?.id : nil
    let others = known.filter { worker in worker.id <= mark || last.map { worker.id > $0 } == true }
    known = others + page
    mark = last ?? ""
    return others.map { WorkerRecord(id: $0.id, slots: $0.slots, running: $0.slots) } + page
  }
}
