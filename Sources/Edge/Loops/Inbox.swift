// How one loop of an edge asks another. A connection has one request at a time, so their limit also bounds an inbox.

import Synchronization
import World

/// Work for the loop that `Owner` is bound to. It waits until that loop serves the inbox.
public final class Inbox<Owner>: Sendable {
  private typealias Message = @Sendable (Owner, Spawner) -> Void

  private struct State {
    var messages: [Message] = []
    var wake: (@Sendable () -> Void)?
  }

  private let state = Mutex(State())

  public init() {}

  /// Called once, on the owner's loop.
  /// - Parameter wake: makes that loop run a tick, from any thread.
  func serve(_ owner: Owner, world: World, wake: @escaping @Sendable () -> Void) {
    state.withLock { $0.wake = wake }
    world.tick.onTickEnd { [self, spawner = world.spawner] in
      let messages = state.withLock { state in
        defer { state.messages = [] }
        return state.messages
      }
      for message in messages { message(owner, spawner) }
      return !messages.isEmpty
    }
    wake()
  }

  func post(_ body: @escaping @Sendable (Owner) -> Void) { add { owner, _ in body(owner) } }

  fileprivate func start(_ body: @escaping @Sendable (Owner) async -> Void) {
    add { owner, spawner in spawner.spawn { await body(owner) } }
  }

  private func add(_ message: @escaping Message) {
    let wake = state.withLock { state in
      state.messages.append(message)
      return state.messages.count == 1 ? state.wake : nil
    }
    wake?()
  }
}

/// Waits on its own loop for the results of work on others. Loop-bound.
final class Caller {
  private final class Reply<Value: Sendable>: Sendable {
    let result = Mutex<Result<Value, any Error>>(.failure(CancellationError()))
  }

  private let replies = Inbox<Caller>()
  private var waiting: [UInt64: (()) -> Void] = [:]
  private var lastNumber: UInt64 = 0

  init(world: World, wake: @escaping @Sendable () -> Void) { replies.serve(self, world: world, wake: wake) }

  func ask<Owner, Value: Sendable>(
    _ inbox: Inbox<Owner>, _ body: @escaping @Sendable (Owner) async throws -> Value
  ) async throws -> Value {
    lastNumber += 1
    let number = lastNumber
    let reply = Reply<Value>()
    let replies = replies
    await suspend { (resume: @escaping (()) -> Void) in
      waiting[number] = resume
      inbox.start { owner in
        let result: Result<Value, any Error>
        do { result = .success(try await body(owner)) } catch { result = .failure(error) }
        reply.result.withLock { $0 = result }
        replies.post { $0.waiting.removeValue(forKey: number)?(()) }
      }
    }
    return try reply.result.withLock { $0 }.get()
  }
}
