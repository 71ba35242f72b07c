// Weighted rendezvous hashing: every subject ranks the edges in its own order. An edge comes first in proportion to its
// weight, and adding or removing one changes nothing for subjects that did not rank it first.

import Codec
import Glibc

public enum Rendezvous {
  /// Stands for a name in `score`. It is stored in plans, so it must not change between releases.
  public static func key(_ name: String) -> UInt64 { XXH3.hash(Array(name.utf8)) }

  /// The highest score wins.
  static func score(of candidate: UInt64, for subject: UInt64, weight: Double) -> Double {
    // SplitMix64's finaliser.
    var mixed = candidate ^ subject
    mixed = (mixed ^ (mixed >> 30)) &* 0xBF58_476D_1CE4_E5B9
    mixed = (mixed ^ (mixed >> 27)) &* 0x94D0_49BB_1331_11EB
    mixed ^= mixed >> 31
    let uniform = (Double(mixed >> 12) + 0.5) / Double(1 << 52)
    return -weight / log(uniform)
  }
}
