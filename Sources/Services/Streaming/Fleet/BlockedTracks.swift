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
    var blocked: [String] = []
    /// The other titles that may share a track with one of them.
    var equallyLong: [String] = []

    init() {}

    init(_ slots: Shelf.Snapshot) {
      let durations = Shelf.blockedEncodes(in: slots)
      guard !durations.isEmpty else { return }
      blocked = durations.keys.sorted()
      let steps = Set(durations.values.map { $0 / BlockedTracks.durationStepMilliseconds }.flatMap { $0 - 1...$0 + 1 })
      for slot in slots where slot.isEncoded && durations[slot.id] == nil {
        let step = (slot.durationMilliseconds ?? 0) / BlockedTracks.durationStepMilliseconds
        if steps.contains(step), equallyLong.count < BlockedTracks.maxCompared { equallyLong.append(slot.id) }
      }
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
  private var shelfEpoch: Int?
  private var encodes: [String: Encode] = [:]
  private var nextReads: [String: Instant] = [:]
  private var tracks: Set<PublishedFile> = []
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
    var hasChanged = try await followShelf()
    let now = world.clock.now
    let all = subjects.blocked + subjects.equallyLong
    let unread = all.filter { nextReads[$0] == nil }
    let due = unread + all.filter { id in nextReads[id].map { $0 <= now } == true }
    await round.each(Array(due.prefix(Self.maxReadsInRound))) { id in
      nextReads[id] = now + Self.retryPause
      if try await read(id) { hasChanged = true }
      nextReads[id] = now + Self.rereadInterval
    }
    if isShelfWhole, subjects.blocked.allSatisfy({ nextReads[$0] != nil }) { loadingDeadline = nil }
    guard hasChanged else { return }
    tracks = Set(subjects.blocked.flatMap { encodes[$0]?.tracks ?? [] })
    for id in subjects.equallyLong { tracks.subtract(encodes[id]?.tracks ?? []) }
  }

  /// - Returns: whether the subjects have changed.
  private func followShelf() async throws -> Bool {
    let epoch = shelf.titlesEpoch + shelf.termsEpoch
    guard epoch != shelfEpoch else { return false }
    let old = subjects
    subjects = try await shelf.read(on: world.workers) { Subjects($0) }
    shelfEpoch = epoch
    guard subjects.blocked != old.blocked || subjects.equallyLong != old.equallyLong else { return false }
    let kept = Set(subjects.blocked + subjects.equallyLong)
    encodes = encodes.filter { kept.contains($0.key) }
    nextReads = nextReads.filter { kept.contains($0.key) }
    // A title that was only compared until now may have a newer encode.
    for id in Set(subjects.blocked).subtracting(old.blocked) { nextReads[id] = nil }
    return true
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
