// What must hold in a core: the value type that has a protocol's whole state, events in and directives out.
//
// Each event of a core ends with `assertInvariants()`. A core that is wrong stops there, with its state in the message,
// and not where a client misses a row. Debug builds and the simulator check this. A real node pays one load an event,
// so a check may look at all there is (pebble's `internal/invariants`, TigerBeetle's `constants.verify`).
//
// What cannot be and costs nothing to notice, as a directive for a request that is gone, traps in every build: by
// `fatalError`, since an optimised `preconditionFailure` keeps its message to itself. What a peer, a client or a late
// answer can bring about is an event like any other, and never traps.

import Synchronization

/// A state that cannot be, in words.
public struct BrokenInvariant: Error, CustomStringConvertible {
  public var description: String
  public init(_ description: String) { self.description = description }
}

public protocol Core {
  /// - Throws: what does not hold between two events.
  func checkInvariants() throws(BrokenInvariant)
}

extension Core {
  /// Traps where something does not hold.
  @inlinable @inline(__always)
  public func assertInvariants() {
    if Invariants.areChecked { Invariants.check(self) }
  }
}

public enum Invariants {
  #if DEBUG
    private static let isOn = Atomic(true)
  #else
    private static let isOn = Atomic(false)
  #endif

  @usableFromInline static var areChecked: Bool { isOn.load(ordering: .relaxed) }

  /// For the whole process.
  public static func beginChecking() { isOn.store(true, ordering: .relaxed) }

  @usableFromInline @inline(never)
  static func check(_ core: some Core) {
    do throws(BrokenInvariant) {
      try core.checkInvariants()
    } catch {
      fatalError("\(type(of: core)): \(error)")
    }
  }
}

/// - Throws: `state` unless `condition` holds.
public func mustHold(_ condition: Bool, _ state: @autoclosure () -> String) throws(BrokenInvariant) {
  if !condition { throw BrokenInvariant(state()) }
}
