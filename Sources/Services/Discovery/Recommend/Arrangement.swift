// The best titles by score alone are often ten of a kind, and old. Who shows a row takes more candidates than it has
// places, and arranges them.

import Glibc

/// What a row should look like.
public struct Arrangement: Sendable {
  /// How many titles of one genre a row may have, as long as there are others.
  public var maxOfGenre = 4
  /// How much more a title counts on the day it comes: 0.5 is half as much again. 0 leaves the order as it is.
  public var freshness: Float = 0
  /// After so many days half of that is left, after as many again a quarter.
  public var freshDays: Float = 30

  public init() {}

  /// What of a title matters to a row.
  public struct Facts: Sendable {
    public var genres: [String]
    /// Since it came to the platform.
    public var ageDays: Float

    public init(genres: [String], ageDays: Float) {
      self.genres = genres
      self.ageDays = ageDays
    }
  }

  /// Chooses a row of `limit` titles, the best first. Those that would be too many of their genre come behind all
  /// others, and so only where there are not enough of these.
  public func row(of candidates: [Recommendation], limit: Int, facts: (String) -> Facts) -> [Recommendation] {
    let known = candidates.map { one in
      let facts = facts(one.id)
      return (
        one: one, genres: Set(facts.genres), worth: one.score * (1 + freshness * exp2(-facts.ageDays / freshDays))
      )
    }
    let order = known.indices.sorted {
      known[$0].worth == known[$1].worth ? $0 < $1 : known[$0].worth > known[$1].worth
    }
    var (row, rest): ([Recommendation], [Recommendation]) = ([], [])
    var counts: [String: Int] = [:]
    for place in order where row.count < limit {
      if known[place].genres.contains(where: { counts[$0, default: 0] >= maxOfGenre }) {
        rest.append(known[place].one)
      } else {
        for genre in known[place].genres { counts[genre, default: 0] += 1 }
        row.append(known[place].one)
      }
    }
    return Array((row + rest).prefix(max(0, limit)))
  }
}
