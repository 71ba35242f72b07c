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
  /// Plain CQL changes no epoch.
  private static let maxAge = Duration.seconds(6 * 3600)

  /// By profile, then by the title's number on the shelf: 0 to 1.
  private(set) var all: [UUID: [Int32: Float]] = [:]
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

  /// The next refresh reads everything.
  func removeAll() { (all, count, epochs, readAt) = ([:], 0, [:], nil) }

  func refresh() async throws {
    var current: [UUID: Int64] = [:]
    try await scan(ProfileEpochs.all(maxRows: Self.maxProfiles)) { current[$0.key, default: 0] ^= $0.value }
    if let readAt, world.clock.now - readAt < Self.maxAge, !all.isEmpty {
      for id in Set(current.keys).union(epochs.keys).filter({ current[$0] != epochs[$0] }).sorted() {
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
    let bookmark = try row.bookmark
    update(try row.profileID, try row.videoID) { known, card in max(known, card.title.liking(by: bookmark, shelf)) }
  }

  private func takeThumb(_ rating: Marks.Rating) {
    update(rating.profileID, rating.videoID) { _, _ in rating.thumb == .up ? 1 : 0 }
  }

  private func update(_ id: UUID, _ videoID: String, _ liking: (Float, TitleCard) -> Float) {
    guard let number = shelf.number(of: videoID), let card = shelf.slots[number].card else { return }
    let known = all[id]?[Int32(number)]
    guard known != nil || !isFull && all[id]?.count ?? 0 < Self.maxTitles else { return }
    if known == nil { count += 1 }
    all[id, default: [:]][Int32(number)] = liking(known ?? 0, card)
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
