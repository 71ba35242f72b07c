// A report that reads a whole table. A small table is read for each request. A large one is read in the background
// while the client polls, and the result is then reused for some minutes.

import Base
import HTTP
import Sessions
import World

/// Loop-bound.
public final class SlowReport<Value> {
  /// Its argument is told how many more items have been read.
  public typealias Count = (_ progress: (Int) -> Void) async throws -> Value

  public struct State {
    /// Since 1970. The value includes every earlier change.
    public let beganMilliseconds: Int64
    public fileprivate(set) var itemsRead = 0
    /// Nil while the table is being read.
    public fileprivate(set) var value: Value?
  }

  private final class Pass {
    var state: State
    var failure: (any Error)?
    /// Nil unless a client was told to poll, and the pass has ended.
    var keptUntil: Instant?
    var isSlow = false
    private var waiting: [() -> Void] = []

    init(beganMilliseconds: Int64) { state = State(beganMilliseconds: beganMilliseconds) }

    var hasEnded: Bool { state.value != nil || failure != nil }

    /// Returns once it has ended or is known to be slow.
    func wait() async {
      await suspend { (resume: @escaping (()) -> Void) in
        if hasEnded || isSlow { resume(()) } else { waiting.append { resume(()) } }
      }
    }

    func release() {
      let released = waiting
      waiting = []
      for resume in released { resume() }
    }
  }

  private static var patience: Duration { .seconds(2) }

  private let count: Count
  private let world: World
  private var last: Pass?
  private var task: SpawnedTask?

  public init(world: World, count: @escaping Count) {
    self.world = world
    self.count = count
  }

  public func stop() { task?.cancel() }

  /// Waits at most two seconds.
  public func state() async throws -> State {
    let pass = currentPass()
    await pass.wait()
    guard let failure = pass.failure else { return pass.state }
    pass.keptUntil = nil
    throw failure
  }

  private func currentPass() -> Pass {
    if let last, !last.hasEnded { return last }
    if let last, let until = last.keptUntil, world.clock.now < until { return last }
    let pass = Pass(beganMilliseconds: world.clock.wallMilliseconds)
    last = pass
    // With a context of its own, so that the request's deadline does not apply.
    task = RequestContext(id: "").starting { world.spawner.spawn { await self.run(pass) } }
    return pass
  }

  private func run(_ pass: Pass) async {
    let began = world.clock.now
    let timer = world.timers.schedule(after: Self.patience) {
      pass.isSlow = true
      pass.release()
    }
    do {
      let value = try await count { pass.state.itemsRead += $0 }
      pass.state.value = value
    } catch { pass.failure = error }
    if pass.isSlow {
      pass.keptUntil = world.clock.now + min((world.clock.now - began) * 20, .seconds(600))
    } else {
      world.timers.cancel(timer)
    }
    pass.release()
  }
}
