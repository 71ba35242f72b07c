// The first titles of each ranking that one class of viewers is shown. They may be far down in a ranking, so a worker
// thread finds them once, and then only puts in and takes out the titles that change.

import Base
import Titles

/// Never changed: an update makes another.
final class Shortlist: Sendable {
  private let orders: [Order: [Int]]

  fileprivate init(_ orders: [Order: [Int]]) { self.orders = orders }

  /// Nil for a small genre; see `Rankings.shortlistedOrders`.
  subscript(order: Order) -> [Int]? { orders[order] }

  /// About.
  var byteCount: Int { orders.values.reduce(0) { $0 + 96 + 8 * $1.count } }

  fileprivate func has(only orders: [Order: [Int]]) -> Bool { self.orders == orders }
}

/// For worker threads.
struct ShortlistMaker {
  private let viewers: [(viewer: Viewer, reach: Reach)]
  private let updater: RankingUpdater
  private let slots: Shelf.Snapshot

  /// - Parameter viewers: a title is listed if one of them is shown it.
  init(for viewers: [Viewer], _ updater: RankingUpdater, _ slots: Shelf.Snapshot) {
    self.viewers = viewers.map { ($0, Reach($0)) }
    self.updater = updater
    self.slots = slots
  }

  func make() -> Shortlist {
    Shortlist(Dictionary(uniqueKeysWithValues: updater.rankings.shortlistedOrders.map { ($0, filled([], in: $0)) }))
  }

  /// - Returns: nil if the moves leave it as it is.
  func updated(_ old: Shortlist, by moves: RankingUpdater.Moves) -> Shortlist? {
    var orders: [Order: [Int]] = [:]
    for order in updater.rankings.shortlistedOrders {
      orders[order] = old[order].map { updated($0, in: order, by: moves) } ?? filled([], in: order)
    }
    return old.has(only: orders) ? nil : Shortlist(orders)
  }

  private func updated(_ old: [Int], in order: Order, by moves: RankingUpdater.Moves) -> [Int] {
    guard let entered = moves.entered[order] else { return old }
    let kept = old.filter { !moves.hasMoved[$0] }
    // A list that is not full has all there are. Of a full one, nothing is known after its last title.
    let isComplete = old.count < Row.maxTitles
    let known = isComplete ? entered.count : kept.last.map { count(upTo: $0, of: entered, in: order) } ?? 0
    let added = first(Row.maxTitles, of: entered[..<known], in: order)
    let titles = Array(updater.merge(added, into: kept, in: order).prefix(Row.maxTitles))
    return isComplete ? titles : filled(titles, in: order)
  }

  /// Continues a list after its last title.
  private func filled(_ titles: [Int], in order: Order) -> [Int] {
    guard titles.count < Row.maxTitles else { return titles }
    let all = updater.rankings[order]
    let start = titles.last.map { count(upTo: $0, of: all, in: order) } ?? 0
    return titles + first(Row.maxTitles - titles.count, of: all[start...], in: order)
  }

  private func count(upTo last: Int, of sorted: [Int], in order: Order) -> Int {
    sorted.partitionPoint { !updater.precedes(last, $0, in: order) }
  }

  private func first(_ count: Int, of candidates: ArraySlice<Int>, in order: Order) -> [Int] {
    var found: [Int] = []
    for number in candidates where isOffered(number, in: order) {
      found.append(number)
      if found.count == count { break }
    }
    return found
  }

  private func isOffered(_ number: Int, in order: Order) -> Bool {
    viewers.contains { viewer, reach in
      guard updater.standings[number]?.mayBeOffered(to: reach, in: order) == true else { return false }
      let slot = slots[number]
      guard slot.isShown(to: viewer, at: slots.nowMilliseconds) else { return false }
      guard case .leaving = order else { return true }
      let later = slots.decision(on: slot, for: viewer, at: slots.nowMilliseconds + Standing.soonMilliseconds)
      return later.refusal == .licence(.ended)
    }
  }
}
