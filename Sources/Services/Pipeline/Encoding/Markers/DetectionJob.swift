// Detects the intros and credits of queued episodes. Every node that encodes takes part. A lease on the series only
// spares duplicate work, since all nodes would find the same.

import Base
import Intros
import Sessions
import Titles
import Web
import World

/// Loop-bound.
final class DetectionJob {
  private static let retryPause = Duration.seconds(300)

  private let context: EncodingContext
  private let fingerprinter: Fingerprinter
  private let lease: JobLease
  /// The video after which the next round continues.
  private var cursor = ""
  private var retryAt = BoundedCache<DetectionQueue.Entry, Instant>(capacity: 4096)
  private var world: World { context.world }

  init(_ context: EncodingContext, threads: ThreadBudget) {
    self.context = context
    fingerprinter = Fingerprinter(context: context, threads: threads)
    lease = JobLease(
      on: Self.leases, key: "series_id", holder: context.localHostID, duration: .seconds(120),
      session: context.session.strong, clock: context.world.clock)
  }

  func run(_ round: JobRound) async throws {
    guard context.detectionQueue.isEnabled, context.shelf.isWhole, !context.directory.isRestoring else { return }
    let page = try await context.detectionQueue.page(after: cursor)
    cursor = page.count < DetectionQueue.pageSize ? "" : page[page.count - 1].videoID
    let due = page.filter { entry in
      context.shelf.series(of: entry.videoID) != nil && (retryAt.get(entry) ?? world.clock.now) <= world.clock.now
    }
    let queued = Set(due.map(\.videoID))
    await round.each(due) { entry in
      do { try await process(entry, among: queued) } catch {
        retryAt.set(entry, world.clock.now + Self.retryPause)
        try await context.detections.note(problem: CurrentTitle.words(for: error), of: entry.videoID)
        throw error
      }
    }
  }

  private func process(_ entry: DetectionQueue.Entry, among queued: Set<String>) async throws {
    let shelf = context.shelf
    guard let seriesID = shelf.series(of: entry.videoID), let series = shelf[seriesID]?.card?.title else { return }
    let number = series.episode(entry.videoID)?.season
    let season = series.episodes.filter { $0.season == number && shelf[$0.id]?.isEncoded == true }.map(\.id)
    guard let index = season.firstIndex(of: entry.videoID), try await lease.holds(.text(seriesID)),
      try await context.session.read(DetectionQueue.contains(entry.videoID))
    else { return }
    try await detect(index, in: season)
    // A season's first episodes had too few neighbours when they came.
    for other in IntroDetector.neighbours(of: index, inSeasonOf: season.count) where !queued.contains(season[other]) {
      guard try await context.session.read(DetectionStore.read(season[other])).results != nil else { continue }
      try await detect(other, in: season)
    }
    try await context.detectionQueue.finish(entry)
  }

  private func detect(_ index: Int, in season: [String]) async throws {
    guard let own = try await fingerprinter.encode(of: season[index]) else {
      return try await context.detections.put(results: [], of: season[index])
    }
    var neighbours: [EpisodeFingerprint] = []
    for other in IntroDetector.neighbours(of: index, inSeasonOf: season.count) {
      if let encode = try await fingerprinter.encode(of: season[other]) { neighbours.append(encode.fingerprint) }
    }
    let sections = try await world.workers.run { [neighbours] in
      IntroDetector(own.fingerprint, neighbours: neighbours).sections
    }
    let results = sections.map { section in
      let marker = Marker(
        kind: section.kind.rawValue, fromMilliseconds: Int64(section.milliseconds.lowerBound),
        toMilliseconds: Int64(section.milliseconds.upperBound))
      return ListedMarker(marker: marker, state: section.isSure ? .detected : .proposed, jobID: own.jobID)
    }
    try await context.detections.put(results: results, of: season[index])
  }

  static let leases = ServiceTable(
    "marquee_strong.marker_leases",
    "The lease of the node that detects a series' intros and credits.",
    """
    (series_id TEXT PRIMARY KEY, fence BIGINT, holder TEXT, held_until TIMESTAMP)
    """)
}
