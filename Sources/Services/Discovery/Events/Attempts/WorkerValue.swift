// A large value that worker threads change in place, step by step, while the loop reads the store for them.

import Synchronization
import World

final class WorkerValue<Value: Sendable>: Sendable {
  private let value: Mutex<Value>

  init(_ value: Value) { self.value = Mutex(value) }

  func update<Answer: Sendable>(on workers: any Workers, _ body: @Sendable @escaping (inout Value) throws -> Answer)
    async throws -> Answer
  {
    try await workers.run { Result { try self.value.withLock { try body(&$0) } } }.get()
  }
}
