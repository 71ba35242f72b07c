// Two rankers fill one row by turns, and a play counts for the one that gave the title. Each profile compares both, so
// far fewer profiles are needed than in a split (O. Chapelle et al., "Large-scale validation and analysis of
// interleaved search evaluation", 2012).

import Base
import Recommend

/// One of an experiment's two variants.
enum Side {
  case first, second
}

struct Interleaving {
  let first: Ranker
  let second: Ranker
  let seed: UInt64

  /// Team draft: a coin decides which ranker's next title comes first. A title that both would put next counts for
  /// neither, as do those that are left when one has no more.
  func draft(_ first: [Int32], _ second: [Int32], count: Int) -> (picks: [Int32], sides: [Int32: Side]) {
    var coin = SeededGenerator(seed: seed)
    var picks: [Int32] = []
    var sides: [Int32: Side] = [:]
    var left = first[...]
    var right = second[...]
    while picks.count < count {
      left = left.drop(while: picks.contains)
      right = right.drop(while: picks.contains)
      if let one = left.first, let other = right.first, one != other {
        picks += coin.oneIn(2) ? [one, other] : [other, one]
        sides[one] = .first
        sides[other] = .second
      } else if let next = left.first ?? right.first {
        picks.append(next)
      } else {
        break
      }
    }
    return (picks, sides)
  }
}
