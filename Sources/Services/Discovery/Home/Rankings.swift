// Sorting a catalogue takes longer than a page may, so it is sorted when it changes, and rows take the beginnings.

import Titles

/// All listed titles in the orders that rows need, by their numbers on the shelf. Made beside the loop.
struct Rankings: Sendable {
  /// A title whose rights end within so long is leaving soon.
  static let soonMilliseconds: Int64 = 30 * 86_400_000
  /// A date of publication may come from another node's clock.
  private static let skewMilliseconds: Int64 = 10_000

  /// Playable titles: as editors rate them, then the newest.
  private(set) var popular: [Int] = []
  /// Titles that cannot be played yet, in the same order.
  private(set) var upcoming: [Int] = []
  /// Playable titles.
  private(set) var newest: [Int] = []
  /// In the order of `popular`.
  private(set) var byGenre: [String: [Int]] = [:]
  /// The genre with the most playable titles first.
  private(set) var genres: [String] = []
  /// Playable titles with a window that ends soon, the soonest first.
  private(set) var ending: [Int] = []

  init() {}

  /// - Parameters:
  ///   - available: for each slot, whether it can be played.
  ///   - now: milliseconds since 1970.
  init(_ slots: [Shelf.Slot], available: [Bool], now: Int64) {
    // Numbers differ from node to node, and pages must not.
    let listed = slots.indices.filter { slots[$0].isListed }.sorted { slots[$0].id < slots[$1].id }
    var since = slots.map { $0.card?.title.newSinceMilliseconds ?? .min }
    // A series is as new as its latest episode.
    for slot in slots where slot.isEncoded {
      guard let series = slot.series, let release = slot.card?.title.releaseMilliseconds,
        WatchDecision(slots[series].restrictions, .episode(slot.restrictions), for: nil, at: now).isPlayable
      else { continue }
      since[series] = max(since[series], release)
    }
    let years = slots.map { $0.card?.title.year ?? 0 }
    let worth = slots.map { $0.card?.title.popularity ?? 0 }
    let ranked = listed.sorted { (worth[$0], since[$0], years[$0]) > (worth[$1], since[$1], years[$1]) }
    popular = ranked.filter { available[$0] }
    upcoming = ranked.filter { !available[$0] }
    newest = popular.filter { since[$0] > .min && since[$0] <= now + Self.skewMilliseconds }
      .sorted { (since[$0], years[$0]) > (since[$1], years[$1]) }
    for number in popular {
      for genre in slots[number].card?.title.genres ?? [] { byGenre[genre, default: []].append(number) }
    }
    genres = byGenre.sorted { ($1.value.count, $0.key) < ($0.value.count, $1.key) }.map(\.key)
    let ends = slots.map { $0.rights?.windows.compactMap(\.endsAt).filter { $0 > now }.min() ?? .max }
    ending = popular.filter { ends[$0] <= now + Self.soonMilliseconds }.sorted { ends[$0] < ends[$1] }
  }
}

extension Title {
  /// When it went live, else about when its year began; since 1970.
  var newSinceMilliseconds: Int64? {
    releaseMilliseconds ?? year.map { (min(max($0, 0), 9999) - 1970) * 31_556_952_000 }
  }
}
