// One at a time for each key, in the order of coming: who would only stand in each other's way in the store waits here.

/// Loop-bound.
public final class Turns<Key: Hashable> {
  /// A key that is here is somebody's now.
  private var waiting: [Key: [() -> Void]] = [:]

  public init() {}

  /// Returns when it is the caller's turn, which the caller has to `end`.
  public func wait(for key: Key) async {
    guard waiting[key] != nil else {
      waiting[key] = []
      return
    }
    await suspend { resume in
      guard waiting[key] == nil else {
        waiting[key]?.append { resume(()) }
        return
      }
      // This may begin in a later turn of the loop, when nobody is left who would say that it goes on.
      waiting[key] = []
      resume(())
    }
  }

  public func end(_ key: Key) {
    guard let next = waiting[key]?.first else {
      waiting[key] = nil
      return
    }
    waiting[key]?.removeFirst()
    next()
  }
}
