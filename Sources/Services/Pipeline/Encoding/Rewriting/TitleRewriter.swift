// Puts new tracks into a title as it is published now. The row keeps its job ID, to which markers and later encodes
// refer.
//
// The write loses against every other write that it has not seen. If a track change has won, it is made again.

import Base
import Media
import Sessions
import Titles
import Web
import World

struct RewrittenTitle {
  var title: PublishedTitle
  /// One for each video, as the row has them.
  var renditions: [VideoRendition]
  /// Those of its tracks that only this node has.
  var newFiles: [PublishedFile]
  /// It replaces the findings that begin with the prefix.
  var finding: (prefix: String, remark: Remark)?
}

/// Loop-bound.
struct TitleRewriter {
  private static let maxWrites = 10
  private static let maxTrackWait = Duration.seconds(120)

  let attempt: Attempt
  private var context: EncodingContext { attempt.context }
  private var videoID: String { attempt.job.videoID }
  private var writer: MediaWriter { MediaWriter(context: context, scratch: attempt.directory) }

  /// - Parameter change: returns nil once the title is as it should be.
  func rewrite(_ change: (CurrentTitle) async throws -> RewrittenTitle?) async throws {
    var supplied: (holders: [String], files: [PublishedFile]) = ([], [])
    for _ in 0..<Self.maxWrites {
      try await awaitTrackChanges()
      let current = try await PublishedReader(attempt: attempt).title()
      guard let rewritten = try await change(current) else { return }
      let holders = try current.row.holders
      try await attempt.step(.copying, 97...99)
      if supplied != (holders, rewritten.newFiles) {
        try await writer.register(rewritten.newFiles)
        try await context.copies.spread(rewritten.newFiles, to: holders)
        supplied = (holders, rewritten.newFiles)
      }
      try await write(rewritten, over: current.row)
    }
    throw MediaFailure(.storeFailed, "the title's tracks keep changing; try again when those changes are done")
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

  private func write(_ rewritten: RewrittenTitle, over row: EncodeRow) async throws {
    let manifests = try await writer.writeManifests(of: rewritten.title)
    try await writer.register(manifests.files)
    try await context.copies.spread(manifests.files, to: try row.holders)
    var quality = try row.quality.map { QualityReport(response: $0) } ?? .blank
    if let (prefix, remark) = rewritten.finding { quality.replaceFindings(startingWith: prefix, with: [remark]) }
    let variants = zip(rewritten.renditions, manifests.videoPlaylists).map { rendition, playlist in
      var rendition = rendition
      rendition.manifestURL = MediaPath.published(playlist.name).text
      return rendition.json
    }
    let statement = EncodeTable.set(
      manifests: ManifestURLs(dash: manifests.dash.name, hls: manifests.hls.name),
      variants: .array(variants), audioTracks: .array(try row.audioTracks),
      subtitleTracks: .array(try row.subtitleTracks), quality: quality.json, of: videoID)
    // Its heartbeat notices a cancellation.
    try await attempt.step(.copying, 99...99)
    try await attempt.retrying { try await context.trackChanges.update(row, with: statement, changeCount: 0) }
    try? await context.version.publish([videoID])
  }
}
