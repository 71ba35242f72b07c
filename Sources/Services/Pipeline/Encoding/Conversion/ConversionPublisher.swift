// Puts a conversion's renditions into the title as it is published now. The row keeps its job ID, to which markers and
// later encodes refer.
//
// The write loses against every other write that it has not seen. If a track change has won, it is made again.

import Base
import Media
import Sessions
import Titles
import Web
import World

/// Loop-bound.
struct ConversionPublisher {
  private static let maxWrites = 10
  private static let maxTrackWait = Duration.seconds(120)

  let attempt: Attempt
  let plan: ConversionPlan
  private var context: EncodingContext { attempt.context }
  private var videoID: String { attempt.job.videoID }
  private var writer: MediaWriter { MediaWriter(context: context, scratch: attempt.directory) }

  func publish(_ tracks: [WrittenTrack]) async throws {
    try await attempt.step(.copying, 97...99)
    let files = tracks.map(\.file)
    try await writer.register(files)
    var supplied: [String] = []
    for _ in 0..<Self.maxWrites {
      try await awaitTrackChanges()
      let current = try await PublishedReader(attempt: attempt).title()
      if current.title.firstLadder.map(\.name) == files.map(\.name) { return }
      guard !current.title.hasAVC1Ladder,
        let converted = ConvertedTitle(current.title, variants: try current.row.variants, plan: plan, tracks: tracks)
      else { throw MediaFailure(.outdated) }
      let holders = try current.row.holders
      if holders != supplied { try await context.copies.spread(files, to: holders) }
      supplied = holders
      try await write(converted, over: current.row)
    }
    throw MediaFailure(.storeFailed, "the title's tracks keep changing; convert it when those changes are done")
  }

  /// A change stays queued until it is written. So once the queue is empty, none can still be based on an older row.
  private func awaitTrackChanges() async throws {
    let deadline = attempt.world.clock.now + Self.maxTrackWait
    while try await !attempt.retrying({ try await context.trackChanges.pending(of: videoID) }).isEmpty {
      guard attempt.world.clock.now < deadline else {
        throw MediaFailure(.storeFailed, "a track change is still queued; see marquee track list \(videoID)")
      }
      try await attempt.world.spawner.sleep(.milliseconds(500))
      try attempt.goOn()
    }
  }

  private func write(_ converted: ConvertedTitle, over row: EncodeRow) async throws {
    let manifests = try await writer.writeManifests(of: converted.title)
    try await writer.register(manifests.files)
    try await context.copies.spread(manifests.files, to: try row.holders)
    var quality = try row.quality.map { QualityReport(response: $0) } ?? .blank
    quality.replaceFindings(startingWith: ConversionPlan.findingPrefix, with: [plan.finding])
    let statement = EncodeTable.set(
      manifests: ManifestURLs(dash: manifests.dash.name, hls: manifests.hls.name),
      variants: converted.variants(playlists: manifests.videoPlaylists), audioTracks: .array(try row.audioTracks),
      subtitleTracks: .array(try row.subtitleTracks), quality: quality.json, of: videoID)
    // Its heartbeat notices a cancellation.
    try await attempt.step(.copying, 99...99)
    try await attempt.retrying { try await context.trackChanges.update(row, with: statement, changeCount: 0) }
    try? await context.version.publish([videoID])
  }
}
