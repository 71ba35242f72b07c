// Notices on the shelf what has become playable, and queues its followers. One node does so at a time. If two do, the
// followers are looked at twice, and emailed once.

import Base
import Titles
import Web
import World

/// Loop-bound.
final class ReleaseWatcher {
  private struct Found: Sendable {
    let release: Release
    /// Nil for a title with reminders.
    let seriesID: String?
  }

  /// A reminder may be set through a node that does not know yet that its title has come.
  private static let maxPause = Duration.seconds(60)

  private let releases: Releases
  private let walks: WalkQueue
  private let shelf: Shelf
  private let world: World
  private var checked: (epoch: Int, at: Instant)?

  init(releases: Releases, walks: WalkQueue, shelf: Shelf, world: World) {
    self.releases = releases
    self.walks = walks
    self.shelf = shelf
    self.world = world
  }

  func run(_ round: JobRound) async throws {
    guard round.owns(Releases.Scope.released.rawValue), shelf.isWhole else {
      checked = nil
      return
    }
    if let checked, checked.epoch == shelf.epoch, world.clock.now - checked.at < Self.maxPause { return }
    let epoch = shelf.epoch
    let changed = checked.flatMap { shelf.changes(since: $0.epoch) }
    let awaited = try await releases.all(.awaited).keys.sorted()
    let restoredAt = try await releases.all(.restored).values.first?.atMilliseconds ?? 0
    let found = try await shelf.read(on: world.workers) { slots in
      Self.episodes(among: changed.map { Set($0).sorted() } ?? Array(slots.indices), after: restoredAt, in: slots)
        + Self.titles(among: awaited, in: slots)
    }
    if !found.isEmpty { try await announce(found) }
    checked = (epoch, world.clock.now)
  }

  /// A sender must find the releases once it finds their walk, and a crash must not lose the walk.
  private func announce(_ found: [Found]) async throws {
    let known = try await releases.all(.released)
    let new = found.filter {
      let old = known[$0.release.videoID]
      return old?.isQueued != true || old?.atMilliseconds != $0.release.atMilliseconds
    }
    for one in new { try await releases.put(one.release, in: .released) }
    var topics: Set<Topic> = []
    for one in new {
      let topic = one.seriesID.map(Topic.episodes) ?? .reminder(of: one.release.videoID)
      if topics.insert(topic).inserted { try await walks.add(topic, to: Array(0..<Topic.shards)) }
      var queued = one.release
      queued.isQueued = true
      try await releases.put(queued, in: .released)
      if one.seriesID == nil { try await releases.stopAwaiting(queued.videoID) }
    }
  }

  private static func episodes(among numbers: [Int], after restoredAt: Int64, in slots: Shelf.Snapshot) -> [Found] {
    let now = slots.nowMilliseconds
    let oldest = max(restoredAt, now - Releases.maxAgeMilliseconds)
    return numbers.compactMap { number in
      let slot = slots[number]
      guard let series = slot.series, let time = slot.card?.title.editorsReleaseMilliseconds, time > oldest,
        slots.decision(on: slot, for: nil, at: now).isPlayable
      else { return nil }
      return Found(release: Release(videoID: slot.id, atMilliseconds: time), seriesID: slots[series].id)
    }
  }

  private static func titles(among ids: [String], in slots: Shelf.Snapshot) -> [Found] {
    let now = slots.nowMilliseconds
    return ids.compactMap { id in
      guard let number = slots.number(of: id), slots.isAvailable(number, at: now),
        slots.decision(on: slots[number], for: nil, at: now).isReleased
      else { return nil }
      return Found(release: Release(videoID: id, atMilliseconds: now), seriesID: nil)
    }
  }
}
