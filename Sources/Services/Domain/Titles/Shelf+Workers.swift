// Work on a whole catalogue that is too long for a turn of the loop: reading it, and freeing a copy of it.

import Synchronization
import World

extension Shelf {
  /// Runs `body` on a worker thread, with the slots as they are at the call. Neither that nor an edit meanwhile copies
  /// the catalogue.
  public func read<Value: Sendable>(
    on workers: any Workers, _ body: @Sendable @escaping (Snapshot) -> Value
  ) async throws(WorkersRefused) -> Value {
    let handover = Handover(Snapshot(table: table, numbers: numbers, epoch: epoch, nowMilliseconds: steadyMilliseconds))
    return try await workers.run {
      guard let snapshot = handover.take() else { preconditionFailure("a worker ran its work twice") }
      return body(snapshot)
    }
  }
}

extension Workers {
  /// Frees a large value on a worker thread, unless their queue is full.
  public func discard(_ value: consuming some Sendable) {
    let handover = Handover(value)
    try? run({ _ = handover.take() }, completion: {})
  }
}

/// Gives a value away for good, so that the thread that takes it also frees it.
private final class Handover<Value: Sendable>: Sendable {
  private let value: Mutex<Value?>

  init(_ value: consuming Value) { self.value = Mutex(value) }

  func take() -> Value? { value.withLock { $0.take() } }
}
