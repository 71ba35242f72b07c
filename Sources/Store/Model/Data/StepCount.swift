// Lets a test see how an algorithm's cost grows without timing it. A step is a comparison or a look at one cell. Only
// debug builds count.

#if DEBUG
  import Synchronization

  final class StepCount: Sendable {
    @TaskLocal fileprivate static var current: StepCount?
    fileprivate let steps = Atomic(0)

    /// The steps that the work takes on this task. Tests that run beside it add none.
    static func of(_ work: () throws -> Void) rethrows -> Int {
      let count = StepCount()
      try $current.withValue(count, operation: work)
      return count.steps.load(ordering: .relaxed)
    }
  }
#endif

@usableFromInline @inline(__always)
func countStep() {
  #if DEBUG
    StepCount.current?.steps.add(1, ordering: .relaxed)
  #endif
}
