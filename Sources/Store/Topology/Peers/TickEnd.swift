// The rule of the tick's end: nothing completes within the call that asked for it. Who asks is still giving out the
// other parts of a request.

/// Completions that wait for the tick's end. Loop-bound.
public final class TickEnd {
  private var deferred: [() -> Void] = []
  /// Questions of this node to itself that are being asked now.
  private var depth = 0

  /// Asks `question` and hands on its answer: at once if it comes later, at the tick's end if it comes within the call.
  @inlinable
  public func after<Answer>(
    _ completion: @escaping (Answer) -> Void, _ question: (@escaping (Answer) -> Void) -> Void
  ) {
    begin()
    question { [self] answer in
      if isWithinCall { wait { completion(answer) } } else { completion(answer) }
    }
    end()
  }

  public var isWithinCall: Bool { depth > 0 }
  public func begin() { depth += 1 }
  public func end() { depth -= 1 }
  public func wait(_ body: @escaping () -> Void) { deferred.append(body) }

  /// - Returns: whether anything was done.
  func run() -> Bool {
    guard !deferred.isEmpty else { return false }
    let bodies = deferred
    deferred = []
    for body in bodies { body() }
    return true
  }
}
