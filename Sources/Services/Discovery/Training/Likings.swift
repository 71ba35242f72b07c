// What is learnt from, in the memory of the node that trains. It reads the whole history seldom; in between, only that
// of the profiles whose epochs have changed.

import Base
import Sessions
import Titles
import Viewers
import Web
import World

/// Loop-bound.
final class Likings {
  /// Beyond these, the profiles that come first on the ring are a sample of all.
  private static let maxViewings = 2_000_000
  private static let maxProfiles = 200_000
  /// The newest of each profile: its share of the work grows as their square.
  private static let maxTitles = 500
  /// Beyond these, the sample is so sparse that it rarely has two profiles of an account.
  private static let maxProfileRows = 2_000_000
  /// Plain CQL changes no epoch.
  private static let maxAge = Duration.seconds(6 * 3600)

  /// By profile, then by the title's number on the shelf.
  private var all: [UUID: [Int32: Liking]] = [:]
  /// By profile. One that has no row in `profiles` stands for itself.
  private var accounts: [UUID: UUID] = [:]
  /// Whether they have changed since whoever trains has said no.
  var areNew = false
  private var count = 0
  private var epochs: [UUID: Int64] = [:]
  private var readAt: Instant?
  private let session: AvailableSession
  private let shelf: Shelf
  private let world: World

  init(session: AvailableSession, shelf: Shelf, world: World) {
    (self.session, self.shelf, self.world) = (session, shelf, world)
  }

  var audience: Audience { Audience(likings: all, accounts: accounts) }

  /// The next refresh reads everything.
  func removeAll() {
    if !all.isEmpty { world.workers.discard(exchange(&all, with: [:])) }
    count = 0
    epochs = [:]
    readAt = nil
    accounts = [:]
  }

  func refresh() async throws {
    var current: [UUID: Int64] = [:]
    try await scan(ProfileEpochs.all(maxRows: Self.maxProfiles)) { current[$0.key, default: 0] ^= $0.value }
    if let readAt, world.clock.now - readAt < Self.maxAge, !all.isEmpty {
      let changed = try await world.workers.run { [current, epochs] in
        Set(current.keys).union(epochs.keys).filter { current[$0] != epochs[$0] }.sorted()
      }
      for id in changed {
        try await read(id)
        try await world.spawner.sleep(.milliseconds(2))
      }
    } else {
      removeAll()
      try await scan(ViewingTable.allHistory, until: { isFull }, take: takeViewing)
      try await scan(Marks.ratings(of: nil, maxRows: Self.maxViewings), take: takeThumb)
      (readAt, areNew) = (world.clock.now, !all.isEmpty)
    }
    epochs = current
    try await findAccounts()
  }

  /// Profiles are stored by account, so new ones take a scan.
  private func findAccounts() async throws {
    var missing = try await world.workers.run { [all, accounts] in Set(all.keys.filter { accounts[$0] == nil }) }
    guard !missing.isEmpty else { return }
    try await scan(
      ProfileTable.accounts(maxRows: Self.maxProfileRows), until: { missing.isEmpty },
      take: { row in if missing.remove(row.key) != nil { accounts[row.key] = row.value } })
    for id in missing { accounts[id] = id }
  }

  private var isFull: Bool { count >= Self.maxViewings || all.count >= Self.maxProfiles }

  private func read(_ id: UUID) async throws {
    guard all[id] != nil || !isFull else { return }
    let (viewings, ratings) = try await session.read(
      ViewingTable.history(of: id, limit: 5000), Marks.ratings(of: id, maxRows: 5000))
    let before = all.removeValue(forKey: id)
    count -= before?.count ?? 0
    try viewings.forEach(takeViewing)
    ratings.forEach(takeThumb)
    if all[id] != before { areNew = true }
  }

  private func takeViewing(_ row: ViewingRow) throws {
    let videoID = try row.videoID
    guard let weight = shelf[videoID]?.card?.title.liking(by: try row.bookmark, shelf) else { return }
    let seconds = UInt32(clamping: try row.atMilliseconds / 1000)
    update(try row.profileID, videoID) {
      $0 = Liking(weight: max($0.weight, weight), isWatched: true, seconds: max($0.seconds, seconds))
    }
  }

  private func takeThumb(_ rating: Marks.Rating) {
    update(rating.profileID, rating.videoID) { $0.weight = rating.thumb == .up ? 1 : 0 }
  }

  private func update(_ id: UUID, _ videoID: String, _ change: (inout Liking) -> Void) {
    guard let number = shelf.number(of: videoID), shelf.slots[number].card != nil else { return }
    let known = all[id]?[Int32(number)]
    guard known != nil || !isFull && all[id]?.count ?? 0 < Self.maxTitles else { return }
    if known == nil { count += 1 }
    change(&all[id, default: [:]][Int32(number), default: Liking()])
  }

  private func scan<Page: Sequence>(
    _ read: TableRead<Page>, until isEnough: () -> Bool = { false }, take: (Page.Element) throws -> Void
  )
    async throws
  {
    try await session.scan(read, pageRows: 250, spawner: world.spawner) { rows in
      try rows.forEach(take)
      return !isEnough()
    }
  }
}
