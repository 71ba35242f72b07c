// Work that has been started beside the current task, and whose result is awaited later. It stands in for `async let`,
// whose child may not capture loop-bound values.

/// Loop-bound.
public final class Pending<Value> {
  private var outcome: Result<Value, any Error>?
  private var resume: (() -> Void)?

  fileprivate func finish(_ outcome: Result<Value, any Error>) {
    self.outcome = outcome
    resume?()
    resume = nil
  }

  /// For one caller at a time.
  public func result() async -> Result<Value, any Error> {
    while true {
      if let outcome { return outcome }
      await suspend { (done: @escaping (()) -> Void) in resume = { done(()) } }
    }
  }
}

extension Spawner {
  /// The work runs to its end even if nobody awaits it, so it must be short or have a deadline.
  public func begin<Value>(_ work: @escaping () async throws -> Value) -> Pending<Value> {
    let pending = Pending<Value>()
    spawn {
      do { pending.finish(.success(try await work())) } catch { pending.finish(.failure(error)) }
    }
    return pending
  }
}
