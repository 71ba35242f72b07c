// The video and audio tracks that this node refuses to a CDN and to the edges, because their titles were taken down or
// deleted. A request only looks into memory, but waits after a start until that is filled. A failed read keeps what is
// known, so a lost quorum refuses nothing new.
//
// A file is named by its content, so two titles from one source share it. It is refused only if no other title has it.
// Titles that share a track are equally long, so only those need to be compared.

import Base
import Media
import MediaStore
import Sessions
import Titles
import Web
import World

/// Loop-bound.
public final class BlockedTracks: Service {
  private struct Subjects: Sendable {
    /// Their durations, in steps.
    private(set) var blocked: [String: Int64] = [:]
    /// The other titles that may share a track with one of them.
    private(set) var equallyLong: Set<String> = []
    /// The IDs of both, the blocked ones first.
    private(set) var all: [String] = []
    private var steps: Set<Int64> = []

    init() {}

    init(_ slots: Shelf.Snapshot) {
      for slot in slots where slots.isBlocked(slot) { blocked[slot.id] = Self.step(of: slot) }
      guard !blocked.isEmpty else { return }
      all = blocked.keys.sorted()
      steps = Set(blocked.values.flatMap { $0 - 1...$0 + 1 })
      for slot in slots where isEquallyLong(slot) && equallyLong.count < BlockedTracks.maxCompared {
        equallyLong.insert(slot.id)
        all.append(slot.id)
      }
    }

    /// Whether a slot that has changed leaves them as they are.
    func agree(with slot: Shelf.Slot, isBlocked: Bool) -> Bool {
      blocked[slot.id] == (isBlocked ? Self.step(of: slot) : nil)
        && equallyLong.contains(slot.id) == isEquallyLong(slot)
    }

    func contains(_ id: String) -> Bool { blocked[id] != nil || equallyLong.contains(id) }

    private func isEquallyLong(_ slot: Shelf.Slot) -> Bool {
      slot.isEncoded && steps.contains(Self.step(of: slot)) && blocked[slot.id] == nil
    }

    private static func step(of slot: Shelf.Slot) -> Int64 {
      (slot.durationMilliseconds ?? 0) / BlockedTracks.durationStepMilliseconds
    }
  }

  private struct Encode {
    let roots: [PublishedFile]
    let tracks: [PublishedFile]
  }

  /// The same audio may come with a frame more or less of video.
  private static let durationStepMilliseconds: Int64 = 100
  private static let maxCompared = 100_000
  private static let maxReadsInRound = 100
  /// After more changes of the shelf, a worker thread looks through all of it.
  private static let maxChangesOnLoop = 512
  /// A new encode of a known title may not show on the shelf.
  private static let rereadInterval = Duration.seconds(60)
  private static let retryPause = Duration.seconds(5)
  /// A node that cannot read the catalogue for so long serves caches all the same.
  private static let maxLoadingTime = Duration.seconds(30)

  private let session: AvailableSession
  private let store: FileStore
  private let shelf: Shelf
  private let world: World
  private let hasCaches: () -> Bool
  private var subjects = Subjects()
  private var shelfEpoch = 0
  private var encodes = ShardedDictionary<Encode>()
  private var nextReads = ShardedDictionary<Instant>()
  private var tracks: Set<PublishedFile> = []
  /// Whether `subjects` or `encodes` have changed since `tracks` was made.
  private var areTracksStale = false
  /// Nil once every blocked title has been read.
  private var loadingDeadline: Instant?

  /// - Parameter hasCaches: whether there is a CDN or an edge.
  public init(session: AvailableSession, store: FileStore, shelf: Shelf, world: World, hasCaches: @escaping () -> Bool)
  {
    self.session = session
    self.store = store
    self.shelf = shelf
    self.world = world
    self.hasCaches = hasCaches
    loadingDeadline = world.clock.now + Self.maxLoadingTime
  }

  public func contains(_ file: PublishedFile) async throws -> Bool {
    while let loadingDeadline, world.clock.now < loadingDeadline { try await world.spawner.sleep(.milliseconds(50)) }
    return tracks.contains(file)
  }

  public var jobs: [BackgroundJob] {
    [BackgroundJob("find_blocked_tracks", every: .seconds(1), acceptsOneReplica: true, round: refresh)]
  }

  private func refresh(_ round: JobRound) async throws {
    guard loadingDeadline != nil || hasCaches() else { return }
    let isShelfWhole = shelf.isWhole
    try await followShelf()
    let now = world.clock.now
    let due = subjects.all.isEmpty ? [] : try await dueForReading(at: now)
    await round.each(Array(due.prefix(Self.maxReadsInRound))) { id in
      nextReads[id] = now + Self.retryPause
      if try await read(id) { areTracksStale = true }
      nextReads[id] = now + Self.rereadInterval
    }
    if areTracksStale { try await findTracks() }
    let isBlockedUnread = due.dropFirst(Self.maxReadsInRound).contains {
      subjects.blocked[$0] != nil && nextReads[$0] == nil
    }
    if isShelfWhole, !isBlockedUnread { loadingDeadline = nil }
  }

  /// One more than a round reads. Those that were never read come first.
  private func dueForReading(at now: Instant) async throws -> [String] {
    try await world.workers.run { [all = subjects.all, nextReads] in
      let unread = all.filter { nextReads[$0] == nil }
      let due = unread + all.filter { id in nextReads[id].map { $0 <= now } == true }
      return Array(due.prefix(Self.maxReadsInRound + 1))
    }
  }

  private func findTracks() async throws {
    tracks = try await world.workers.run { [subjects, encodes] in
      var tracks = Set(subjects.blocked.keys.flatMap { encodes[$0]?.tracks ?? [] })
      for id in subjects.equallyLong { tracks.subtract(encodes[id]?.tracks ?? []) }
      return tracks
    }
    areTracksStale = false
  }

  private func followShelf() async throws {
    let epoch = shelf.epoch
    let changed = shelf.changes(since: shelfEpoch, limit: Self.maxChangesOnLoop)?.map { shelf.slots[$0] }
    if changed?.allSatisfy({ subjects.agree(with: $0, isBlocked: shelf.slots.isBlocked($0)) }) != true {
      try await findSubjects()
    }
    shelfEpoch = epoch
  }

  private func findSubjects() async throws {
    let found = try await shelf.read(on: world.workers) { [old = subjects, encodes, nextReads] slots in
      var found = (subjects: Subjects(slots), encodes: encodes, nextReads: nextReads)
      for id in old.all where !found.subjects.contains(id) {
        found.encodes[id] = nil
        found.nextReads[id] = nil
      }
      // A title that was only compared until now may have a newer encode.
      for id in found.subjects.blocked.keys where old.blocked[id] == nil { found.nextReads[id] = nil }
      return found
    }
    subjects = found.subjects
    encodes = found.encodes
    nextReads = found.nextReads
    areTracksStale = true
  }

  /// - Returns: whether its tracks have changed.
  private func read(_ id: String) async throws -> Bool {
    guard let row = try await session.read(EncodeTable.read(.listing, of: id)) else { return false }
    let roots = [try row.dashPath, try row.hlsPath].compactMap { PublishedFile(name: $0 ?? "") }
    guard roots != encodes[id]?.roots else { return false }
    encodes[id] = Encode(roots: roots, tracks: try await store.files(namedBy: roots).filter { $0.type == "mp4" })
    return true
  }
}
