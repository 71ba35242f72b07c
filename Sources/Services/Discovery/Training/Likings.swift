// What is learnt from, in the memory of the node that trains. It reads the whole history seldom; in between, only that
// of the profiles whose epochs have changed.

import Base
import Query
import Titles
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
  private static let history =
    "SELECT profile_id, video_id, episode_id, progress_ms AS position_ms, completed FROM marquee.viewing_history"
  private static let thumbs = "SELECT profile_id, video_id, thumb FROM marquee.title_marks"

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
    try await scan("SELECT profile_id, epoch FROM marquee.profile_epochs LIMIT \(Self.maxProfiles)") { row in
      current[try row.required("profile_id"), default: 0] ^= try row.optional("epoch") ?? 0
    }
    if let readAt, world.clock.now - readAt < Self.maxAge, !all.isEmpty {
      for id in Set(current.keys).union(epochs.keys).filter({ current[$0] != epochs[$0] }).sorted() {
        try await read(id)
        try await world.spawner.sleep(.milliseconds(2))
      }
    } else {
      removeAll()
      try await scan(Self.history, until: { isFull }, take: takeViewing)
      try await scan(Self.thumbs + " LIMIT \(Self.maxViewings)", take: takeThumb)
      (readAt, areNew) = (world.clock.now, !all.isEmpty)
    }
    epochs = current
  }

  private var isFull: Bool { count >= Self.maxViewings || all.count >= Self.maxProfiles }

  private func read(_ id: UUID) async throws {
    guard all[id] != nil || !isFull else { return }
    let found = try await session.execute(
      [Self.history, Self.thumbs].map { SimpleStatement($0 + " WHERE profile_id = ? LIMIT 5000", [.uuid(id)]) })
    let before = all.removeValue(forKey: id)
    count -= before?.count ?? 0
    try found[0].forEach(takeViewing)
    try found[1].forEach(takeThumb)
    if all[id] != before { areNew = true }
  }

  private func takeViewing(_ row: ResultRow) throws {
    let bookmark = try Bookmark(row)
    try update(row) { known, card in max(known, card.title.liking(by: bookmark, shelf)) }
  }

  private func takeThumb(_ row: ResultRow) throws {
    guard let thumb = Thumb(rawValue: try row.optional("thumb") ?? "") else { return }
    try update(row) { _, _ in thumb == .up ? 1 : 0 }
  }

  private func update(_ row: ResultRow, _ liking: (Float, TitleCard) -> Float) throws {
    guard let number = shelf.number(of: try row.required("video_id")), let card = shelf.slots[number].card else {
      return
    }
    let id: UUID = try row.required("profile_id")
    let known = all[id]?[Int32(number)]
    guard known != nil || !isFull && all[id]?.count ?? 0 < Self.maxTitles else { return }
    if known == nil { count += 1 }
    all[id, default: [:]][Int32(number)] = liking(known ?? 0, card)
  }

  private func scan(_ text: String, until isEnough: () -> Bool = { false }, take: (ResultRow) throws -> Void)
    async throws
  {
    try await session.scan(text, pageRows: 250, spawner: world.spawner) { rows in
      try rows.forEach(take)
      return !isEnough()
    }
  }
}
