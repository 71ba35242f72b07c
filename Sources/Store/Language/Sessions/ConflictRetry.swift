// The retry of a change that applies only if what it has read is still there (`IF version = ?`).

/// How one try has ended.
public enum TryOutcome<Value> {
  case done(Value)
  /// Another change came first, or the write's outcome is unknown.
  case conflict
}

/// Tries again at once, since each conflict is another change's success.
/// - Parameters:
///   - failure: is thrown after the last try.
///   - body: reads, decides and writes. A write with an unknown outcome may have been applied, so the next try must
///     recognize its own change. What it throws is not retried.
public func retryingConflicts<Value, Failure: Error>(
  maxTries: Int, orThrow failure: @autoclosure () -> Failure, _ body: () async throws(Failure) -> TryOutcome<Value>
) async throws(Failure) -> Value {
  for _ in 0..<maxTries {
    if case .done(let value) = try await body() { return value }
  }
  throw failure()
}
