// Two slow rounds over a node's published files. One reads those that it holds, so that damage is found before the
// other copies have some too. The other removes what no title names any more.
//
// A stream's lease is renewed for a day at most, and a download's addresses last as long. So a file goes when it has
// been unnamed for two days, by what all replicas say: whoever played the encode before has finished by then. A node
// that restarts begins to count anew.

import Base
import Media
import MediaStore
import Sessions
import Web
import World

/// Loop-bound.
final class Upkeep {
  static let grace = Duration.seconds(2 * 86_400)
  /// For every 100 nodes.
  private static let collectPause = Duration.seconds(6 * 3600)

  private let world: World
  private let files: FileStore
  private let store: JobStore
  private let localHostID: String
  private let logger: Logger
  private let directory: any EncodingDirectory
  private var collectRounds = 0
  private var unnamedSince: [PublishedFile: Instant] = [:]
  /// `lost`: by the last round; the others since the start.
  private(set) var counts = (rounds: 0, lost: 0, collected: 0)

  init(_ context: EncodingContext) {
    world = context.world
    files = context.files
    store = context.store
    localHostID = context.localHostID
    logger = context.logger
    directory = context.directory
  }

  private var pace: ScanPace { ScanPace(nodes: directory.members().count) }

  func backgroundJobs(scrubbingEvery interval: Duration) -> [BackgroundJob] {
    [
      BackgroundJob("scrub_media", every: min(interval, .seconds(600)), isPausable: true, acceptsOneReplica: true) {
        _ in
        try await self.scrub(ifOlderThan: interval)
      },
      BackgroundJob("collect_media", every: Self.collectPause, isPausable: true) { _ in try await self.collectInTurn()
      },
    ]
  }

  private func awaitTurn() async throws {
    let delay = pace.delay(world.entropy)
    if delay > .zero { try await world.spawner.sleep(delay) }
  }

  private func collectInTurn() async throws {
    collectRounds += 1
    guard collectRounds >= pace.stretch(beyond: 100) else { return }
    collectRounds = 0
    try await awaitTurn()
    try await collect()
  }

  /// An empty file's time says when the last round ended, so that restarts put none off.
  private func scrub(ifOlderThan interval: Duration) async throws {
    let mark = "\(files.directory)/.scrubbed"
    let last = try await world.disk.status(mark)?.modifiedMicroseconds ?? 0
    guard .microseconds(abs(world.clock.wallMicroseconds - last)) >= interval else { return }
    try await awaitTurn()
    try await scrub()
    try await world.disk.makeDirectories(files.directory)
    try await world.disk.replace(mark, with: [])
  }

  private func scrub() async throws {
    var lost = 0
    try await store.eachTitle(isExact: false) { title in
      guard title.holders.contains(localHostID) else { return }
      var (all, failure): ([PublishedFile], (any Error)?) = ([], nil)
      do { all = try await files.files(namedBy: title.roots) } catch { failure = error }
      for file in all {
        do { try await files.scrub(file) } catch { failure = error }
      }
      try Task.checkCancellation()
      guard let failure else { return }
      lost += 1
      logger.error("could not repair a title's files", ["video": title.videoID, "reason": "\(failure)"])
    }
    (counts.rounds, counts.lost) = (counts.rounds + 1, lost)
  }

  /// Removes nothing where anything that might name a file cannot be read.
  func collect() async throws {
    let here = Set(try await files.list())
    guard !here.isEmpty else { return }
    var (unnamed, titles) = (here, 0)
    try await store.eachTitle(isExact: true) { title in
      titles += 1
      // Titles share files that are equal, and the bucket has one for all nodes.
      guard files.bucket != nil || title.holders.contains(localHostID) || !here.isDisjoint(with: title.roots) else {
        return
      }
      unnamed.subtract(try await files.files(namedBy: title.roots))
    }
    // An empty table is more likely an accident.
    if titles == 0 { unnamed = [] }
    unnamedSince = Dictionary(uniqueKeysWithValues: unnamed.map { ($0, unnamedSince[$0] ?? world.clock.now) })
    let due = unnamedSince.filter { world.clock.now - $0.value >= Self.grace }.keys.sorted { $0.name < $1.name }
    let written = world.clock.wallMicroseconds - Self.grace.wholeNanoseconds / 1000
    for file in due where try await files.remove(file, writtenBefore: written) {
      counts.collected += 1
      logger.info("deleted a file that no title refers to", ["file": file.name])
    }
  }
}
