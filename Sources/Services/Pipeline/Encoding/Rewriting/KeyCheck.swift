// Decodes published segments with their keys. Repackaging would not notice a wrong key, and would publish noise.

import Media
import World

/// Loop-bound.
struct KeyCheck {
  let attempt: Attempt
  let encryption: TitleEncryption?

  /// Decodes every rendition, since each tier has its own key, and the HEVC decoder may accept a short run of noise.
  func check(_ title: PublishedTitle) async throws {
    let samples: [any PublishedTrack] = title.videos + title.audios.prefix(1).map { $0 }
    let commands = SegmentCommands(attempt.tools, directory: try attempt.absolute(attempt.directory))
    for sample in samples {
      // cbcs leaves very small frames clear.
      let sizes = sample.track.segments.map(\.range.count)
      let largest = sizes.indices.max { sizes[$0] < sizes[$1] } ?? 0
      _ = try await PublishedReader(attempt: attempt).copy(
        segments: largest..<largest + 1, of: sample, to: SegmentCommands.file)
      try await decode(commands.trialDecode(encryption?[sample.keyTier]))
    }
  }

  /// Throws if the decoder complains.
  func decode(_ command: ProcessCommand) async throws {
    var problem: String?
    let directory = try attempt.absolute(attempt.directory)
    do throws(MediaFailure) {
      problem = try await attempt.run(command, directory, for: .decoding).complaint
    } catch {
      guard error.blamesInput else { throw error }
      problem = error.details
    }
    if let problem { throw undecodable(problem) }
  }

  func undecodable(_ cause: String) -> MediaFailure {
    let isLicensed = encryption?.keySet.systems.isEmpty == false
    let keyAdvice = isLicensed ? "check that the key server still has its key, or " : ""
    return MediaFailure(
      .conversion, "its published files cannot be decoded (\(cause)); \(keyAdvice)encode it again from its master")
  }
}
