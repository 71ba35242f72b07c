// The videos that wait for the detection of their intro and credits. Every new encode is queued, because a series may
// list it only later.

import Base
import Sessions
import Web

/// Loop-bound.
final class DetectionQueue {
  struct Entry: Hashable {
    let videoID: String
    /// Its row's timestamp.
    let queuedAt: Int64
  }

  static let pageSize = 200

  private let session: AvailableSession
  private let trimmer: QueueTrimmer

  init(session: AvailableSession) {
    self.session = session
    trimmer = QueueTrimmer(
      table: "marquee.marker_queue", partition: "queue = 0", order: .text("video_id"), session: session,
      trimsOwnStore: true)
  }

  func add(_ videoID: String) async throws(QueryFailure) {
    let now = session.nextTimestamp()
    let insert = SimpleStatement(
      "INSERT INTO marquee.marker_queue (queue, video_id, queued_at) VALUES (0, ?, ?)", [.text(videoID), .bigint(now)])
    _ = try await session.execute(insert, timestampMicroseconds: now)
  }

  /// All workers ask, so they share the read.
  func page(after last: String) async throws -> [Entry] {
    let rows = try await session.sharing(maxAge: .seconds(1)).execute(
      "SELECT video_id, queued_at FROM marquee.marker_queue WHERE queue = 0 AND video_id > ? LIMIT \(Self.pageSize)",
      [.text(last)])
    return try rows.map { Entry(videoID: try $0.required("video_id"), queuedAt: try $0.required("queued_at")) }
  }

  static func contains(_ videoID: String) -> TableRead<Bool> {
    TableRead("SELECT video_id FROM marquee.marker_queue WHERE queue = 0 AND video_id = ?", [.text(videoID)]) {
      $0.first != nil
    }
  }

  /// The video stays if it was queued again meanwhile.
  func finish(_ entry: Entry) async throws {
    let delete = SimpleStatement(
      "DELETE FROM marquee.marker_queue WHERE queue = 0 AND video_id = ?", [.text(entry.videoID)])
    _ = try await session.execute(delete, timestampMicroseconds: entry.queuedAt)
    await trimmer.noteRemovals(from: [])
  }

  static let table = ServiceTable(
    "marquee.marker_queue",
    "The videos that wait for the detection of their intro and credits, all in queue 0.",
    """
    (queue INT, video_id TEXT, queued_at BIGINT, PRIMARY KEY ((queue), video_id)) WITH default_time_to_live = 604800
    AND gc_grace_seconds = 10800
    """)
}
