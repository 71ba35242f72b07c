// One playback in a node's memory, and which of its facts are not stored yet.

import Base
import Sessions
import Titles

/// Loop-bound.
final class ActivePlayback {
  /// Three missed heartbeats.
  private static let silenceMilliseconds: Int64 = 65_000
  private static let maxPoints = 32

  let profileID: UUID
  /// Its track has only the points that are not stored yet.
  private(set) var record: PlaybackRecord
  /// Whether it has started, ended or first stated a played time since it was stored.
  private var hasChanged = true
  private var savedDays: [Int64] = []
  private var unsavedDays: [Int64]
  /// Milliseconds since 1970.
  private var heardAt: Int64
  private var savedAt: Int64

  init(_ record: PlaybackRecord, profileID: UUID, now: Int64) {
    self.record = record
    self.profileID = profileID
    unsavedDays = [record.day]
    heardAt = now
    savedAt = now
  }

  func note(_ activity: PlaybackActivity, now: Int64) {
    heardAt = now
    switch activity.kind {
    case .granted, .started: break
    case .timed:
      hasChanged = hasChanged || !record.isTimed
      record.isTimed = true
      record.track = PositionTrack()
      let day = CivilTime.day(atMilliseconds: activity.atMilliseconds)
      if !savedDays.contains(day), !unsavedDays.contains(day) { unsavedDays.append(day) }
    case .position(let milliseconds, let isCompleted):
      if isCompleted, !record.isCompleted {
        record.isCompleted = true
        hasChanged = true
      }
      guard !record.isTimed else { return }
      if record.track.points.count >= Self.maxPoints { record.track.points.removeLast() }
      record.track.append(PositionTrack.Point(time: activity.atMilliseconds, position: milliseconds))
    }
  }

  func isDue(at now: Int64) -> Bool {
    if hasChanged || !unsavedDays.isEmpty { return true }
    guard !record.track.points.isEmpty else { return false }
    return now - heardAt >= Self.silenceMilliseconds || now - savedAt >= PositionTrack.maxUnsavedMilliseconds
  }

  func isOver(at now: Int64) -> Bool {
    now - heardAt >= PositionTrack.maxUnsavedMilliseconds && !isDue(at: now)
  }

  /// What it learns while the write is under way stays unsaved.
  func save(in session: AvailableSession, part: UInt64, now: Int64) async throws {
    let written = record
    let days = unsavedDays
    let viewers = days.map { AudienceTable.insert(written, of: profileID, day: $0, at: heardAt * 1000) }
    _ = try await session.execute(viewers + [PlaybackTable.insert(written, part: part)])
    hasChanged = record.isTimed != written.isTimed || record.isCompleted != written.isCompleted
    record.track.points.removeAll(where: written.track.points.contains)
    unsavedDays.removeAll(where: days.contains)
    savedDays = (savedDays + days).suffix(2)
    savedAt = now
  }
}
