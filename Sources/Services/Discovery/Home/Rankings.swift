// All listed titles in the orders that rows need, by their numbers on the shelf. A worker thread moves the titles that
// have changed; nothing is sorted twice.

import Base
import Titles

/// Cheap to copy and to free, so the loop may keep one.
struct Rankings: Sendable {
  /// So many of the largest genres are in each `Shortlist`.
  private static let maxShortlistedGenres = 64

  /// The shelf's `epoch` that they reflect.
  fileprivate(set) var epoch = 0
  /// When time alone next changes them; milliseconds since 1970.
  fileprivate(set) var expiresAt = Int64.max
  /// The genre with the most playable titles first.
  private(set) var genres: [String] = []
  fileprivate var orders: [Order: [Int]] = [:]

  subscript(order: Order) -> [Int] { orders[order] ?? [] }

  var shortlistedOrders: [Order] {
    [.popular, .upcoming, .newest, .leaving] + genres.prefix(Self.maxShortlistedGenres).map(Order.genre)
  }

  fileprivate mutating func sortGenres() {
    var sizes: [(name: String, count: Int)] = []
    for case (.genre(let name), let titles) in orders { sizes.append((name, titles.count)) }
    genres = sizes.sorted { ($1.count, $0.name) < ($0.count, $1.name) }.map(\.name)
  }
}

/// Keeps the rankings current. For worker threads only: a copy would be as large as the catalogue.
struct RankingUpdater: Sendable {
  /// What one update has done.
  struct Moves {
    /// By slot number.
    fileprivate(set) var hasMoved: [Bool] = []
    /// For each order that titles have left or entered, those that it has now, sorted.
    fileprivate(set) var entered: [Order: [Int]] = [:]
    fileprivate(set) var titleCount = 0
  }

  /// Expired standings are looked for at most this often.
  private static let expiryStepMilliseconds: Int64 = 60_000

  private(set) var rankings = Rankings()
  /// By slot number.
  private(set) var standings: [Standing?] = []

  /// - Parameter changed: the slots that have changed since `rankings.epoch`; nil for all.
  mutating func update(_ changed: [Int]?, in slots: Shelf.Snapshot) -> Moves {
    standings += repeatElement(nil, count: slots.count - standings.count)
    var moves = Moves(hasMoved: Array(repeating: false, count: slots.count))
    for number in (changed ?? Array(slots.indices)) + takeExpired(at: slots.nowMilliseconds)
    where !moves.hasMoved[number] {
      moves.hasMoved[number] = true
      for order in standings[number]?.orders ?? [] where moves.entered[order] == nil { moves.entered[order] = [] }
      standings[number] = Standing(number, in: slots)
      guard let standing = standings[number] else { continue }
      moves.titleCount += 1
      for order in standing.orders { moves.entered[order, default: []].append(number) }
      noteExpiry(of: standing, now: slots.nowMilliseconds)
    }
    for (order, numbers) in moves.entered {
      let entering = numbers.sorted { precedes($0, $1, in: order) }
      moves.entered[order] = entering
      let titles = merge(entering, into: rankings[order].filter { !moves.hasMoved[$0] }, in: order)
      rankings.orders[order] = titles.isEmpty ? nil : titles
    }
    rankings.epoch = slots.epoch
    rankings.sortGenres()
    return moves
  }

  func precedes(_ first: Int, _ second: Int, in order: Order) -> Bool {
    guard let first = standings[first], let second = standings[second] else { return false }
    return first.precedes(second, in: order)
  }

  /// Both are sorted. Only the titles of `few` cost comparisons.
  func merge(_ few: [Int], into many: [Int], in order: Order) -> [Int] {
    var merged: [Int] = []
    merged.reserveCapacity(few.count + many.count)
    var rest = many[...]
    for number in few {
      let position = rest.partitionPoint { precedes($0, number, in: order) }
      merged += rest[..<position]
      merged.append(number)
      rest = rest[position...]
    }
    merged += rest
    return merged
  }

  private mutating func takeExpired(at now: Int64) -> [Int] {
    guard rankings.expiresAt <= now else { return [] }
    rankings.expiresAt = .max
    var expired: [Int] = []
    for case (let number, let standing?) in standings.enumerated() {
      if standing.expiresAt <= now { expired.append(number) } else { noteExpiry(of: standing, now: now) }
    }
    return expired
  }

  private mutating func noteExpiry(of standing: Standing, now: Int64) {
    rankings.expiresAt = min(rankings.expiresAt, max(standing.expiresAt, now + Self.expiryStepMilliseconds))
  }
}
