// What was done to a cluster, as far as a promise depends on it, and what that leaves of the promise of hints: that a
// replica which missed an acknowledged write gets it once all is healed. Whoever breaks the cluster says so; each
// history knows what it may ask for after that. Times are nanoseconds of the checker's own clock.

public enum Damage: Equatable, Sendable {
  /// A node's process ended. It may have been `slack` behind when it did.
  case processEnded(node: Int, slack: Int64 = 0)
  /// A machine lost power, and with it what it had applied in the last `reach`.
  case powerLost(datacenter: Int, reach: Int64)
  /// Hints that a node kept or wanted to keep in this last time may be gone: its disk refused them, or forgot them.
  case hintsDoubted(node: Int, last: Int64)
  /// A node's files are damaged. What it alone had may be gone; what another has, too, it gets back before it serves
  /// it.
  case filesDamaged(node: Int)
  /// Hints have a bound, or a window, that the run went beyond.
  case hintsBounded
}

/// For which acknowledged writes hints are owed.
public struct HintPromise: Sendable {
  /// When nothing was certain; for all nodes where none is named.
  private var doubts: [(node: Int?, from: Int64, to: Int64)] = []
  private let window: Int64

  /// - Parameter window: after its answer, in which a write's coordinator finds out who missed it.
  public init(window: Int64 = 2_500_000_000) { self.window = window }

  public mutating func suffered(_ damage: Damage, at time: Int64) {
    switch damage {
    // What it coordinated lately has no hints yet, and never will.
    case .processEnded(let node, let slack): doubts.append((node, time - window - slack, time))
    // A hint that was handed over just before is lost as well, of however old a write.
    case .powerLost, .hintsBounded: doubts.append((nil, .min, time))
    case .filesDamaged(let node): doubts.append((node, .min, time))
    case .hintsDoubted(let node, let last): doubts.append((node, time - last, time))
    }
  }

  /// Whether whoever missed a write that was answered in `span` must have it in the end. The last answer of a
  /// coordinator that died is heard after its death.
  func isOwed(_ span: Span) -> Bool {
    !doubts.contains { ($0.node ?? span.node) == span.node && span.ended >= $0.from && span.began <= $0.to }
  }

  /// The same of all writes since then, whoever coordinated them.
  func areOwed(since time: Int64) -> Bool { !doubts.contains { $0.to >= time } }
}

/// Which acknowledged positions and events the store must keep. Their writes do not wait for a sync, and go on with one
/// replica if there is no quorum. A process that ends loses none that a quorum has; a disk that forgets may.
struct WritePromise {
  private var hints = HintPromise()
  private var losses: [ClosedRange<Int64>] = []

  mutating func suffered(_ damage: Damage, at time: Int64) {
    hints.suffered(damage, at: time)
    switch damage {
    case .processEnded: break
    case .powerLost(_, let reach), .hintsDoubted(_, let reach): losses.append(time - reach...time)
    case .filesDamaged, .hintsBounded: losses.append(Int64.min...time)
    }
  }

  func isKept(_ span: Span, hadQuorum: Bool) -> Bool {
    !losses.contains { $0.overlaps(span.began...span.ended) } && (hadQuorum || hints.isOwed(span))
  }
}
