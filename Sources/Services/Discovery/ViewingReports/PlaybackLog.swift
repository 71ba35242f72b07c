// Follows playbacks in memory, so that a heartbeat costs no store operation. A job stores what has changed: about three
// rows for a playback with events, and one more every five minutes for one with positions only.

import Base
import Sessions
import Titles
import Viewers
import Web
import World

/// Loop-bound.
public final class PlaybackLog: PlaybackRecorder {
  /// Each takes about 400 bytes, and at most 1 KiB.
  private static let capacity = 262_144
  private static let concurrentWrites = 32

  /// Activities that found no room.
  private(set) var droppedCount = 0
  private var playbacks: [UUID: ActivePlayback] = [:]
  /// The same, oldest first, so that a simulated run is repeatable.
  private var ordered: [ActivePlayback] = []
  /// Playback IDs can be made up, and one account must not take all the room.
  private var starts = RequestRates(perSecond: 1, burstSeconds: 200)
  private let session: AvailableSession
  private let shelf: Shelf
  private let world: World

  public init(session: AvailableSession, shelf: Shelf, world: World) {
    self.session = session
    self.shelf = shelf
    self.world = world
  }

  public func note(_ activity: PlaybackActivity) {
    guard let playback = playbacks[activity.playbackID] ?? begin(activity), playback.profileID == activity.profile.id
    else { return }
    playback.note(activity, now: world.clock.wallMilliseconds)
  }

  public func save(_ playbackID: UUID) async throws {
    if let playback = playbacks[playbackID] { try await save(playback) }
  }

  func saveDue(in round: JobRound) async {
    let now = world.clock.wallMilliseconds
    for playback in ordered where playback.isOver(at: now) { playbacks[playback.record.id] = nil }
    ordered.removeAll { $0.isOver(at: now) }
    let due = ordered.filter { $0.isDue(at: now) }
    for start in stride(from: 0, to: due.count, by: Self.concurrentWrites) {
      var isStoreUp = false
      await round.concurrently(Array(due[start...].prefix(Self.concurrentWrites))) {
        try await self.save($0)
        isStoreUp = true
      }
      guard isStoreUp, !Task.isCancelled else { return }
    }
  }

  private func save(_ playback: ActivePlayback) async throws {
    let now = world.clock.wallMilliseconds
    if playback.isDue(at: now) { try await playback.save(in: session, part: world.entropy.next(), now: now) }
  }

  private func begin(_ activity: PlaybackActivity) -> ActivePlayback? {
    let profile = activity.profile
    guard let start = TimeUUIDs.milliseconds(of: activity.playbackID), playbacks.count < Self.capacity,
      starts.take("\(profile.userID)", now: world.clock.now)
    else {
      droppedCount += 1
      return nil
    }
    let viewer = shelf.viewer(profile, plan: profile.plan, country: profile.country, address: activity.address)
    let region = if case .granted(let region) = activity.kind { region } else { viewer.region }
    let record = PlaybackRecord(
      id: activity.playbackID, videoID: activity.videoID, country: region, startedAtMilliseconds: start)
    let playback = ActivePlayback(record, profileID: profile.id, now: world.clock.wallMilliseconds)
    playbacks[record.id] = playback
    ordered.append(playback)
    return playback
  }
}
