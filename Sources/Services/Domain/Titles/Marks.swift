// What a profile has said of titles: its list, its thumbs, and what it does not want to go on with.
//
// The table `my_list` has the time in its key, so two nodes that add one title write two rows, and a node that is
// cut off cannot delete a row that it has never seen. So a removal also leaves its time with the title, and a list is
// what was added since, each title once.

import Base
import Sessions
import Web

public enum Thumb: String, APIValue, CaseIterable, Sendable { case up, down }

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

/// Lists owns these tables; the catalogue, the home page and training read them.
extension Marks {
  public struct Rating {
    public var profileID: UUID
    public var videoID: String
    public var thumb: Thumb
  }

  /// What a profile did at a time.
  public enum Moment: String {
    case unlisted = "unlisted_at"
    case hidden = "hidden_at"
  }

  /// As long as a bookmark lasts.
  private static let momentSeconds = 730 * 86_400

  public static let tables = [
    ServiceTable(
      "marquee.my_list",
      "A core table, whose layout is fixed. The titles on a profile's list.",
      """
      (profile_id UUID, video_id TEXT, added_at TIMESTAMP, PRIMARY KEY ((profile_id), added_at, video_id)) WITH
      CLUSTERING ORDER BY (added_at DESC)
      """),
    ServiceTable(
      "marquee.title_marks",
      """
      What a profile has said of a title. thumb is up or down. Rows of my_list that were added until unlisted_at count
      as removed, and a bookmark from before hidden_at is not offered.
      """,
      """
      (profile_id UUID, video_id TEXT, thumb TEXT, unlisted_at TIMESTAMP, hidden_at TIMESTAMP, PRIMARY KEY
      ((profile_id), video_id))
      """),
  ]

  /// - Parameter profileID: nil for all profiles.
  public static func ratings(of profileID: UUID?, maxRows: Int) -> TableRead<[Rating]> {
    let restriction = profileID == nil ? "" : " WHERE profile_id = ?"
    return TableRead(
      "SELECT profile_id, video_id, thumb FROM marquee.title_marks\(restriction) LIMIT \(maxRows)",
      profileID.map { [.uuid($0)] } ?? []
    ) { rows throws(QueryFailure) in
      var ratings: [Rating] = []
      for row in rows {
        guard let thumb = Thumb(rawValue: try row.optional("thumb") ?? "") else { continue }
        ratings.append(
          Rating(profileID: try row.required("profile_id"), videoID: try row.required("video_id"), thumb: thumb))
      }
      return ratings
    }
  }

  public static func list(_ videoID: String, profileID: UUID, atMilliseconds: Int64) -> SimpleStatement {
    SimpleStatement(
      "INSERT INTO marquee.my_list (profile_id, added_at, video_id) VALUES (?, ?, ?)",
      [.uuid(profileID), .timestamp(atMilliseconds), .text(videoID)])
  }

  public static func delete(_ entry: Entry, profileID: UUID) -> SimpleStatement {
    SimpleStatement(
      "DELETE FROM marquee.my_list WHERE profile_id = ? AND added_at = ? AND video_id = ?",
      [.uuid(profileID), .timestamp(entry.addedAt), .text(entry.videoID)])
  }

  public static func set(_ thumb: Thumb?, of videoID: String, profileID: UUID) -> SimpleStatement {
    SimpleStatement(
      "UPDATE marquee.title_marks SET thumb = ? WHERE profile_id = ? AND video_id = ?",
      [.text(thumb?.rawValue), .uuid(profileID), .text(videoID)])
  }

  public static func note(_ moment: Moment, of videoID: String, profileID: UUID, atMilliseconds: Int64)
    -> SimpleStatement
  {
    SimpleStatement(
      "UPDATE marquee.title_marks USING TTL \(momentSeconds) SET \(moment.rawValue) = ?"
        + " WHERE profile_id = ? AND video_id = ?", [.timestamp(atMilliseconds), .uuid(profileID), .text(videoID)])
  }

  public static func deleteAll(of profileID: UUID) -> [SimpleStatement] {
    [
      SimpleStatement("DELETE FROM marquee.my_list WHERE profile_id = ?", [.uuid(profileID)]),
      SimpleStatement("DELETE FROM marquee.title_marks WHERE profile_id = ?", [.uuid(profileID)]),
    ]
  }
}
