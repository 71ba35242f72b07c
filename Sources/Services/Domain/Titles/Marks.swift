// What a profile has said of titles: its list, its thumbs, and what it does not want to go on with.
//
// The table `my_list` has the time in its key, so two nodes that add one title write two rows, and a node that is
// cut off cannot delete a row that it has never seen. So a removal also leaves its time with the title, and a list is
// what was added since, each title once.

import Base
import Query

public enum Thumb: String, CaseIterable, Sendable { case up, down }

public struct Marks: Equatable, Sendable {
  public struct Entry: Equatable, Sendable {
    public var videoID: String
    /// Milliseconds since 1970, as all times here.
    public var addedAt: Int64
  }

  public static let maxListed = 1000
  /// Titles of which anything is said.
  public static let maxMarked = 5000

  /// The newest first.
  public private(set) var list: [Entry] = []
  /// Rows of `my_list` that are removed, or older ones of a title.
  public private(set) var surplus: [Entry] = []
  public private(set) var thumbs: [String: Thumb] = [:]
  public private(set) var unlistedAt: [String: Int64] = [:]
  public private(set) var hiddenAt: [String: Int64] = [:]
  public private(set) var markedCount = 0

  public init() {}

  /// What `init(list:marks:)` is given the answers of.
  public static func reads(_ profileID: UUID) -> [SimpleStatement] {
    [
      SimpleStatement(
        "SELECT video_id, added_at FROM marquee.my_list WHERE profile_id = ? LIMIT ?",
        [.uuid(profileID), .int(2 * maxListed)]),
      SimpleStatement(
        "SELECT video_id, thumb, unlisted_at, hidden_at FROM marquee.title_marks WHERE profile_id = ? LIMIT ?",
        [.uuid(profileID), .int(2 * maxMarked)]),
    ]
  }

  public init(list rows: Rows, marks: Rows) throws(QueryFailure) {
    markedCount = marks.count
    for row in marks {
      let id: String = try row.required("video_id")
      thumbs[id] = Thumb(rawValue: try row.optional("thumb") ?? "")
      unlistedAt[id] = try row.optional("unlisted_at")
      hiddenAt[id] = try row.optional("hidden_at")
    }
    var listed: Set<String> = []
    for row in rows {
      let entry = Entry(videoID: try row.required("video_id"), addedAt: try row.optional("added_at") ?? 0)
      let isRemoved = entry.addedAt <= unlistedAt[entry.videoID] ?? .min
      if !isRemoved, listed.insert(entry.videoID).inserted { list.append(entry) } else { surplus.append(entry) }
    }
  }
}
