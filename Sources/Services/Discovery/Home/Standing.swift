// What decides a title's positions in the rankings.

import Titles

/// A ranking of titles.
enum Order: Hashable, Sendable {
  /// Playable titles: as editors rate them, then the newest.
  case popular
  /// Titles that cannot be played yet, in the same order.
  case upcoming
  /// Playable titles of a genre, in the same order.
  case genre(String)
  /// Playable titles.
  case newest
  /// Playable titles with a window that ends soon, the soonest first.
  case leaving
}

/// Never changed: an edit makes another.
final class Standing: Sendable {
  /// A title whose rights end within so long is leaving soon.
  static let soonMilliseconds: Int64 = 30 * 86_400_000
  /// A date of publication may come from another node's clock.
  private static let skewMilliseconds: Int64 = 10_000

  /// When time alone puts the title into another ranking; milliseconds since 1970.
  let expiresAt: Int64
  /// A series is as new as its latest episode.
  private let newSince: Int64
  private let id: String
  private let popularity: Int64
  private let year: Int64
  private let genres: [String]
  private let isPlayable: Bool
  private let isReleased: Bool
  private let reach: Reach
  private let leaving: (at: Int64, reach: Reach)?

  /// Nil unless the slot is a listed title.
  init?(_ number: Int, in slots: Shelf.Snapshot) {
    let slot = slots[number]
    guard slot.isListed, let title = slot.card?.title else { return nil }
    let now = slots.nowMilliseconds
    id = slot.id
    popularity = title.popularity
    year = title.year ?? 0
    genres = title.genres
    isPlayable = slots.isAvailable(number, at: now)
    reach = Reach(slot.restrictions, at: now)

    newSince = slot.episodes.reduce(title.newSinceMilliseconds ?? .min) { latest, number in
      let episode = slots[number]
      guard let release = episode.card?.title.releaseMilliseconds, release > latest else { return latest }
      return slots.decision(on: episode, for: nil, at: now).isPlayable ? release : latest
    }
    let isAhead = newSince > now + Self.skewMilliseconds
    isReleased = newSince > .min && !isAhead

    let horizon = now + Self.soonMilliseconds
    let ending = slot.rights?.windows(endingIn: now..<horizon) ?? []
    leaving = ending.compactMap(\.endsAt).min().map { ($0, Reach(ending)) }
    let laterEnd = slot.rights?.windows.compactMap(\.endsAt).filter { $0 >= horizon }.min()
    expiresAt = min(isAhead ? newSince : .max, laterEnd.map { $0 - Self.soonMilliseconds + 1 } ?? .max)
  }

  /// Nil unless it is among the newest titles' ranking; milliseconds since 1970.
  var playableSince: Int64? { isPlayable && isReleased ? newSince : nil }

  /// Those that have the title.
  var orders: [Order] {
    guard isPlayable else { return [.upcoming] }
    return [.popular] + Set(genres).map(Order.genre) + (isReleased ? [.newest] : [])
      + (leaving == nil ? [] : [.leaving])
  }

  func precedes(_ other: Standing, in order: Order) -> Bool {
    switch order {
    case .newest where (newSince, year) != (other.newSince, other.year):
      return (newSince, year) > (other.newSince, other.year)
    case .leaving where leaving?.at != other.leaving?.at:
      return (leaving?.at ?? .max) < (other.leaving?.at ?? .max)
    default:
      // Numbers on the shelf differ from node to node, and pages must not.
      return (popularity, newSince, year, other.id) > (other.popularity, other.newSince, other.year, id)
    }
  }

  /// False only if the viewer certainly does not get the title in that ranking.
  func mayBeOffered(to viewer: Reach, in order: Order) -> Bool {
    guard reach.includes(viewer) else { return false }
    guard case .leaving = order else { return true }
    return leaving?.reach.includes(viewer) == true
  }
}

extension Title {
  /// When it went live, else about when its year began; since 1970.
  var newSinceMilliseconds: Int64? {
    releaseMilliseconds ?? year.map { (min(max($0, 0), 9999) - 1970) * 31_556_952_000 }
  }
}
