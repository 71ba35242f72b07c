// What a profile has said of one title, at a cost that does not grow with its ratings or its list.
//
// A long list is copied to memory, and each look-up reads its newest rows. A row that the copy has further down is
// checked in the store. So only a row that is inserted with an old date can be missed, until the copy expires.

import Base
import Sessions
import Web
import World

/// Loop-bound.
public final class MarkLookup {
  public struct Found {
    public let mark: Marks.Mark
    /// The title's rows in `my_list` that count, the newest first. None if it is not on the list.
    public let listings: [Marks.Entry]
    /// The list has at most this many titles.
    public let maxListLength: Int
  }

  private struct Copy {
    var rows: ListRows
    let until: Instant
  }

  private static let maxAge = Duration.seconds(600)
  private static let maxBytes: Int64 = 16 << 20

  private let session: AvailableSession
  private var copies = S3FIFO<UUID, Copy>()

  public init(session: AvailableSession) { self.session = session }

  public func find(_ videoID: String, of profileID: UUID) async throws -> Found {
    let served = try await OutagePolicy.acceptingOneReplica { try await read(videoID, of: profileID) }
    let (mark, copy, freshRows) = served.value
    if served.hadQuorum { keep(copy, of: profileID) }
    var listings: [Marks.Entry] = []
    for (index, entry) in copy.rows.entries.enumerated() where entry.videoID == videoID {
      guard !entry.isRemoved(by: mark.unlistedAt) else { break }
      if index >= freshRows, try await !session.read(ListRows.exists(entry, profileID: profileID)) { continue }
      listings.append(entry)
    }
    return Found(mark: mark, listings: listings, maxListLength: copy.rows.entries.count)
  }

  public func forget(profile profileID: UUID) { _ = copies.remove(profileID) }

  /// - Returns: also how many of the list's rows have just been read.
  private func read(_ videoID: String, of profileID: UUID) async throws -> (Marks.Mark, Copy, freshRows: Int) {
    let markRead = Marks.mark(of: videoID, profileID: profileID)
    let now = session.clock.now
    if let copy = copies.get(profileID), now < copy.until {
      let (mark, newest) = try await session.read(markRead, ListRows.newest(of: profileID))
      if let rows = copy.rows.updated(with: newest) {
        return (mark, Copy(rows: rows, until: copy.until), newest.entries.count)
      }
    }
    let (mark, rows) = try await session.read(markRead, ListRows.all(of: profileID))
    return (mark, Copy(rows: rows, until: now + Self.maxAge), rows.entries.count)
  }

  private func keep(_ copy: Copy, of profileID: UUID) {
    guard copy.rows.entries.count > 2 * ListRows.newestCount else { return forget(profile: profileID) }
    copies.set(profileID, copy, bytes: Int64(copy.rows.entries.reduce(256) { $0 + 64 + $1.videoID.utf8.count }))
    copies.evict(downTo: Self.maxBytes)
  }
}
