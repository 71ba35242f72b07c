// Turns the subtitles within a source into WebVTT files. One run extracts all tracks, because reading the source costs
// far more than converting them.

import Base
import Media
import World

struct EmbeddedSubtitles: Sendable {
  struct Track: Sendable {
    let file: Attempted<PublishedFile>
    /// Why it has no file, or lacks cues.
    let findings: QCFindings
  }

  /// In the source's order; empty if the run failed.
  var tracks: [Track] = []
  var findings = QCFindings()
}

extension EmbeddedSubtitles: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    writer.list(tracks) { writer, track in
      track.file.encode(to: &writer)
      track.findings.encode(to: &writer)
    }
    findings.encode(to: &writer)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    tracks = try reader.list { reader throws(DecodeError) in
      try Track(file: Attempted(from: &reader), findings: QCFindings(from: &reader))
    }
    findings = try QCFindings(from: &reader)
  }
}

/// Loop-bound.
struct SubtitleExtractor {
  /// ASS with fonts and drawings is much larger than its text.
  private static let maxExtractedBytes = 32 << 20

  let attempt: Attempt
  let plan: EncodePlan

  func subtitles() async throws -> EmbeddedSubtitles {
    try await attempt.results.value(of: Stage(.subtitles)) {
      let input = try await attempt.source.whole()
      let command = plan.subtitlesCommand(
        attempt.tools, input: input, directory: try attempt.absolute(attempt.directory))
      var found = EmbeddedSubtitles()
      do {
        if let complaint = try await attempt.run(command, input, for: .packaging, blaming: .unreadable).complaint {
          found.findings.remarks = [Remark(.damaged, .look, "some subtitle cues may be missing: \(complaint)")]
        }
      } catch let failure as MediaFailure where failure.code.rulesOutSource {
        found.findings.remarks = [Remark(.leftOut, .look, "the embedded subtitles were left out: \(failure.details)")]
        return found
      }
      for source in plan.source.subtitles { found.tracks.append(try await convert(source)) }
      return found
    }
  }

  private func convert(_ source: SubtitleSource) async throws -> EmbeddedSubtitles.Track {
    var reason = "over 2 MiB"
    if let bytes = try await attempt.contents(of: source.file, maxBytes: Self.maxExtractedBytes) {
      switch try await attempt.retrying({ try await attempt.context.subtitles.read(bytes) }) {
      case .success(let text) where text.webVTT.utf8.count <= SubtitleTrack.maxBytes:
        let file = try await attempt.results.add([UInt8](text.webVTT.utf8), type: PublishedFile.subtitlesType)
        let remarks = source.track.remarks(skippedCues: text.skippedCues)
        return EmbeddedSubtitles.Track(file: Attempted(file), findings: QCFindings(remarks: remarks))
      case .success: break
      case .failure where source.isInVideo:
        // Broadcast encoders write the field even when there is nothing to say.
        let remark = Remark(.leftOut, .pass, "the closed captions within the video have no CEA-608 text")
        return EmbeddedSubtitles.Track(file: Attempted(nil), findings: QCFindings(remarks: [remark]))
      case .failure(let failure): reason = failure.description
      }
    }
    let remark = Remark(.leftOut, .look, "subtitles \(source.track.name) were left out: \(reason)")
    return EmbeddedSubtitles.Track(file: Attempted(nil), findings: QCFindings(remarks: [remark]))
  }
}
