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
  private let lookup: MarkLookup
  private let quota: MarkQuota
  private let clock: any Clock
  private let titles: any TitleSource

  public init(session: AvailableSession, shelf: Shelf, world: World, titles: any TitleSource) {
    self.session = session
    self.shelf = shelf
    self.titles = titles
    epochs = ProfileEpochs(session: session, entropy: world.entropy)
    lookup = MarkLookup(session: session)
    quota = MarkQuota(session: session)
    clock = world.clock
  }

  public static var tables: [ServiceTable] { Marks.tables + [ProfileChanges.table] }

  /// Reads a profile's marks, and deletes the rows of its list that count no more.
  func marks(_ profileID: UUID) async throws -> Marks {
    let (listRows, all) = try await session.read(ListRows.all(of: profileID), Marks.all(of: profileID))
    let marks = Marks(listRows, all)
    try await delete(marks.surplus.prefix(Self.maxTidied), of: profileID)
    return marks
  }

  /// In the order of the titles' IDs.
  func ratings(of profileID: UUID) async throws -> [(id: String, thumb: Thumb)] {
    try await session.read(Marks.all(of: profileID)).compactMap { mark in mark.thumb.map { (mark.videoID, $0) } }
  }

  func isRatedOrListed(_ videoID: String, by profileID: UUID) async throws -> Bool {
    let found = try await lookup.find(videoID, of: profileID)
    return found.mark.thumb != nil || !found.listings.isEmpty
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
    let found = try await lookup.find(videoID, of: profileID)
    if found.listings.isEmpty, found.maxListLength >= Marks.maxListed {
      // The copy may have many rows that are gone.
      lookup.forget(profile: profileID)
      guard try await marks(profileID).list.count(where: { $0.videoID != videoID }) < Marks.maxListed else {
        throw Problem(409, "list-full", "The list is full", "It has \(Marks.maxListed) titles: remove one first.")
      }
    }
    let at = time(after: max(found.listings.first?.addedAt ?? 0, found.mark.unlistedAt ?? 0))
    try await session.write(ListRows.insert(videoID, profileID: profileID, atMilliseconds: at))
    try await delete(found.listings, of: profileID)
    try await epochs.advance(profileID, after: ProfileChange(.list, of: videoID))
  }

  func remove(_ videoID: String, from profileID: UUID) async throws {
    let found = try await lookup.find(videoID, of: profileID)
    // Whoever has said too much can still empty his list.
    let isNoted = try await hasRoom(for: found.mark, profileID)
    if isNoted { try await note(.unlisted, time(after: found.listings.first?.addedAt ?? 0), videoID, profileID) }
    try await delete(found.listings, of: profileID)
    try await epochs.advance(profileID, after: isNoted ? ProfileChange(.list, of: videoID) : nil)
  }

  /// - Parameter thumb: nil takes it back.
  func rate(_ videoID: String, _ thumb: Thumb?, for profileID: UUID) async throws {
    if thumb != nil { try await checkRoom(for: videoID, profileID) }
    try await session.write(Marks.set(thumb, of: videoID, profileID: profileID))
    try await epochs.advance(profileID, after: ProfileChange(.mark, of: videoID))
  }

  /// Until it is played again.
  func hide(_ videoID: String, from profileID: UUID) async throws {
    try await checkRoom(for: videoID, profileID)
    try await note(.hidden, clock.wallMilliseconds, videoID, profileID)
    try await epochs.advance(profileID, after: ProfileChange(.mark, of: videoID))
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
    _ = try await session.execute(entries.map { ListRows.delete($0, profileID: profileID) })
  }

  private func hasRoom(for mark: Marks.Mark, _ profileID: UUID) async throws -> Bool {
    mark.isEmpty ? try await quota.admitsMark(by: profileID) : true
  }

  private func checkRoom(for videoID: String, _ profileID: UUID) async throws {
    if try await hasRoom(for: session.read(Marks.mark(of: videoID, profileID: profileID)), profileID) { return }
    throw Problem(
      409, "marks-full", "Too many titles are marked", "The limit is \(Marks.maxMarked). Remove a rating first.")
  }

  // MARK: A person's data

  public func data(about person: Person, before milliseconds: Int64) async throws -> [JSON.Member] {
    var lists: [JSON] = []
    let changes = try await session.read(person.profileIDs.map { ProfileChanges.videoIDs(of: $0) })
    for (id, changed) in zip(person.profileIDs, changes) {
      let marks = try await marks(id)
      lists.append(
        .object([
          "profile_id": .string("\(id)"),
          "my_list": .array(
            marks.list.map { .object(["video_id": .string($0.videoID), "added_at_ms": .integer($0.addedAt)]) }),
          "ratings": .object(marks.thumbs.sorted { $0.key < $1.key }.map { JSON.Member($0, .string($1.rawValue)) }),
          "removed_from_list": .array(marks.unlistedAt.keys.sorted().map(JSON.string)),
          "removed_from_continue_watching": .array(marks.hiddenAt.keys.sorted().map(JSON.string)),
          "recently_changed_titles": .array(changed.sorted().map(JSON.string)),
        ]))
    }
    return [JSON.Member("lists", .array(lists))]
  }

  public func forget(profile profileID: UUID) async throws {
    lookup.forget(profile: profileID)
    _ = try await session.execute(
      Marks.deleteAll(of: profileID) + [ProfileChanges.delete(profileID)],
      timestampMicroseconds: Person.endMicroseconds(clock))
  }
}
