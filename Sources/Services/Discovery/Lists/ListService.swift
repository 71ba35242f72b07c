// My list, thumbs, and what is taken out of "Continue Watching" (`Titles/Marks.swift` reads them). All of it goes on
// with a single replica, and of two changes to one thing the later stands.

import Base
import Sessions
import Titles
import Viewers
import Web
import World

/// Loop-bound.
public final class ListService {
  /// Rows that one request deletes besides.
  private static let maxTidied = 64

  let shelf: Shelf
  private let session: AvailableSession
  private let epochs: ProfileEpochs
  private let clock: any Clock
  private let titles: any TitleSource

  public init(session: AvailableSession, shelf: Shelf, world: World, titles: any TitleSource) {
    self.session = session
    self.shelf = shelf
    self.titles = titles
    epochs = ProfileEpochs(session: session, entropy: world.entropy)
    clock = world.clock
  }

  public static var tables: [ServiceTable] { Marks.tables }

  /// Reads a profile's marks, and deletes the rows of its list that count no more.
  func marks(_ profileID: UUID) async throws -> Marks {
    let found = try await session.execute(Marks.reads(profileID))
    let marks = try Marks(list: found[0], marks: found[1])
    try await delete(marks.surplus.prefix(Self.maxTidied), of: profileID)
    return marks
  }

  /// The film or the series that a request's path names.
  /// - Throws: 404 where the profile is not shown it.
  func title(of request: WebRequest) async throws -> String {
    let title = try await titles.title(holding: request.parameter("video_id").identifier(maxBytes: Title.maxIDBytes))
    guard let title else { throw Shelf.noTitle }
    let restrictions = Restrictions(title, rights: shelf[title.id]?.rights)
    guard WatchDecision(restrictions, for: try shelf.viewer(of: request), at: clock.wallMilliseconds).isVisible else {
      throw Shelf.noTitle
    }
    return title.id
  }

  /// A title that is there already comes to the front: a removal that this node has not heard of must not take it.
  func add(_ videoID: String, to profileID: UUID) async throws {
    let marks = try await marks(profileID)
    let older = marks.list.filter { $0.videoID == videoID }
    guard marks.list.count - older.count < Marks.maxListed else {
      throw Problem(409, "list-full", "The list is full", "It has \(Marks.maxListed) titles: remove one first.")
    }
    let at = time(after: max(older.first?.addedAt ?? 0, marks.unlistedAt[videoID] ?? 0))
    try await session.write(Marks.list(videoID, profileID: profileID, atMilliseconds: at))
    try await delete(older, of: profileID)
    try await epochs.advance(profileID)
  }

  func remove(_ videoID: String, from profileID: UUID) async throws {
    let marks = try await marks(profileID)
    let rows = marks.list.filter { $0.videoID == videoID }
    // Whoever has said too much can still empty his list.
    if hasRoom(for: videoID, in: marks) {
      try await note(.unlisted, time(after: rows.first?.addedAt ?? 0), videoID, profileID)
    }
    try await delete(rows, of: profileID)
    try await epochs.advance(profileID)
  }

  /// - Parameter thumb: nil takes it back.
  func rate(_ videoID: String, _ thumb: Thumb?, for profileID: UUID) async throws {
    if thumb != nil { try await checkRoom(for: videoID, profileID) }
    try await session.write(Marks.set(thumb, of: videoID, profileID: profileID))
    try await epochs.advance(profileID)
  }

  /// Until it is played again.
  func hide(_ videoID: String, from profileID: UUID) async throws {
    try await checkRoom(for: videoID, profileID)
    try await note(.hidden, clock.wallMilliseconds, videoID, profileID)
    try await epochs.advance(profileID)
  }

  /// Now, or just behind what another node's clock has written; not as far ahead as plain CQL may write.
  private func time(after known: Int64) -> Int64 {
    max(clock.wallMilliseconds, min(known, clock.wallMilliseconds + 300_000) + 1)
  }

  /// Written at the time that it says, so that the latest stands.
  private func note(_ moment: Marks.Moment, _ at: Int64, _ videoID: String, _ profileID: UUID) async throws {
    let update = Marks.note(moment, of: videoID, profileID: profileID, atMilliseconds: at)
    _ = try await session.execute([update], timestampMicroseconds: at * 1000)
  }

  private func delete(_ entries: some Sequence<Marks.Entry>, of profileID: UUID) async throws {
    _ = try await session.execute(entries.map { Marks.delete($0, profileID: profileID) })
  }

  private func hasRoom(for id: String, in marks: Marks) -> Bool {
    marks.markedCount < Marks.maxMarked || marks.thumbs[id] != nil
      || (marks.unlistedAt[id] ?? marks.hiddenAt[id]) != nil
  }

  private func checkRoom(for videoID: String, _ profileID: UUID) async throws {
    if hasRoom(for: videoID, in: try await marks(profileID)) { return }
    throw Problem(
      409, "marks-full", "Too many titles are marked", "The limit is \(Marks.maxMarked). Remove a rating first.")
  }

  // MARK: A person's data

  public func data(about person: Person, before milliseconds: Int64) async throws -> [JSON.Member] {
    var lists: [JSON] = []
    for id in person.profileIDs {
      let marks = try await marks(id)
      lists.append(
        .object([
          "profile_id": .string("\(id)"),
          "my_list": .array(
            marks.list.map { .object(["video_id": .string($0.videoID), "added_at_ms": .integer($0.addedAt)]) }),
          "ratings": .object(marks.thumbs.sorted { $0.key < $1.key }.map { JSON.Member($0, .string($1.rawValue)) }),
          "removed_from_list": .array(marks.unlistedAt.keys.sorted().map(JSON.string)),
          "removed_from_continue_watching": .array(marks.hiddenAt.keys.sorted().map(JSON.string)),
        ]))
    }
    return [JSON.Member("lists", .array(lists))]
  }

  public func forget(profile profileID: UUID) async throws {
    _ = try await session.execute(
      Marks.deleteAll(of: profileID),
      timestampMicroseconds: Person.endMicroseconds(clock))
  }
}
