// One run of an event loop for a command: made, used until the command's work is done, shut down.

import Base
import Loop
import World

public enum RealLoop {
  /// Runs `body` on a loop of its own and returns what it returns.
  /// - Parameter onSignal: called on SIGINT, SIGTERM and SIGHUP, which then do not end the process.
  public static func run<Value>(onSignal: (() -> Void)? = nil, _ body: @escaping (World) async throws -> Value) throws
    -> Value
  {
    try runWithLoop(onSignal: onSignal) { _, world in try await body(world) }
  }

  /// The same for a body that makes disks or clients of its own.
  public static func runWithLoop<Value>(
    onSignal: (() -> Void)? = nil, _ body: @escaping (Loop, World) async throws -> Value
  ) throws -> Value {
    let loop = Loop()
    defer { loop.shutDown() }
    // Commands use clock, timers, wire and fetch; the disk's root is only a place that is there.
    let world = try loop.makeWorld(root: Files.absolute("."), workerThreads: 1)
    if let onSignal {
      for signal in [LoopSignal.interrupt, .terminate, .hangUp] { loop.onSignal(signal, onSignal) }
    }
    let outcome = Outcome<Value>()
    world.spawner.spawn {
      do {
        outcome.result = .success(try await body(loop, world))
      } catch {
        outcome.result = .failure(error)
      }
      loop.stop()
    }
    // The body may be done before its first suspension, and `stop()` is for a loop that runs.
    while true {
      if let result = outcome.result { return try result.get() }
      loop.run()
    }
  }
}

private final class Outcome<Value> {
  var result: Result<Value, any Error>?
}
