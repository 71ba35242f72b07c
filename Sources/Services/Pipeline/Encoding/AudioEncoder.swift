// Brings an audio track to the recipe's loudness and encodes it: whole, or in `AudioSpans`. Either way the loudness is
// measured in one run.

import Base
import Media
import World

/// A decoded track that waits for its spans to be encoded.
struct MeasuredTrack: Sendable {
  let gainDecibels: Double
  let findings: QCFindings
  let spans: SourceParts
}

extension MeasuredTrack: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    writer.real(gainDecibels)
    findings.encode(to: &writer)
    spans.encode(to: &writer)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    gainDecibels = try reader.real(-1e7...1e7)
    findings = try QCFindings(from: &reader)
    spans = try SourceParts(from: &reader)
  }
}

/// Loop-bound.
struct AudioEncoder {
  let attempt: Attempt
  let analysis: Analysis
  var spans: AudioSpans { AudioSpans(plan) }
  private var plan: EncodePlan { analysis.plan }
  private var tools: MediaTools { attempt.tools }

  /// The numbers of the tracks that a long title encodes in spans.
  var dividedTracks: [Int] { spans.count > 1 ? plan.audio.indices.filter { plan.audio[$0].isAAC } : [] }

  /// Writes the track's `EncodePlan.audioFile`.
  func encodeWhole(_ track: Int) async throws -> QCFindings {
    try await readingSource { input in
      var loudness = Loudness()
      if !plan.audio[track].isCopied {
        loudness = try await measure(plan.loudnessCommand(tools, input: input, track: track), input)
      }
      if attempt.stage.kind == .audio { attempt.advance(to: 30) }
      let measured = measured(track, loudness, spans: SourceParts())
      let command = plan.soundCommand(
        tools, input: input, directory: try attempt.absolute(attempt.directory), track: track,
        gainDecibels: measured.gainDecibels)
      try await attempt.run(command, input, for: .packaging, blaming: .unsupported)
      return measured.findings
    }
  }

  /// - Parameter number: its place in `dividedTracks`.
  func measuredTrack(_ number: Int) async throws -> MeasuredTrack {
    try await attempt.results.value(of: Stage(.loudness, number)) {
      let track = dividedTracks[number]
      let directory = try attempt.absolute(attempt.directory)
      let loudness = try await readingSource {
        try await measure(spans.splitCommand(tools, input: $0, directory: directory, track: track), $0)
      }
      var parts = SourceParts()
      for span in 0..<spans.count {
        let type = Pieces.temporaryType(until: Stage(.audioSpans, number * spans.count + span))
        parts.files.append(try await attempt.results.add(AudioSpans.file(span), type: type))
      }
      return measured(track, loudness, spans: parts)
    }
  }

  /// - Parameter index: counts the spans of all divided tracks.
  func encodedSpan(_ index: Int) async throws -> PublishedFile {
    try await attempt.results.value(of: Stage(.audioSpans, index)) {
      let (number, span) = index.quotientAndRemainder(dividingBy: spans.count)
      let measured = try await measuredTrack(number)
      guard measured.spans.files.count == spans.count else {
        throw MediaFailure(.badOutput, "an audio track has the wrong number of spans")
      }
      let path = try await attempt.results.path(of: measured.spans.files[span], by: Stage(.loudness, number))
      let input = try attempt.absolute(path)
      let command = spans.encodeCommand(
        tools, input: input, directory: try attempt.absolute(attempt.directory), track: dividedTracks[number],
        gainDecibels: measured.gainDecibels)
      try await attempt.run(command, input, for: .packaging)
      return try await attempt.results.add(plan.audioFile(dividedTracks[number]), type: "mp4")
    }
  }

  private func measure(_ command: ProcessCommand, _ input: String) async throws -> Loudness {
    var loudness = Loudness()
    try await attempt.run(command, input, for: .packaging, blaming: .unsupported) { loudness.take(line: $0) }
    return loudness
  }

  private func measured(_ track: Int, _ loudness: Loudness, spans: SourceParts) -> MeasuredTrack {
    let (gain, remark) = loudness.gain(toLUFS: plan.recipe.loudnessLUFS, for: plan.audio[track])
    return MeasuredTrack(gainDecibels: gain, findings: QCFindings(remarks: remark.map { [$0] } ?? []), spans: spans)
  }

  /// A long title's copy of its source is too large to fetch again for each track, unless it shows that it has rotted.
  private func readingSource<Value>(_ body: (String) async throws -> Value) async throws -> Value {
    let complaints = attempt.complaints
    let value = try await body(try await attempt.source.whole())
    guard attempt.job.hasTrackTasks, attempt.source.hasKeptCopy, attempt.complaints > complaints,
      analysis.survey.complaint == nil
    else { return value }
    attempt.context.logger.warning("the local copy of a source has new errors; fetching it again", attempt.names)
    try await attempt.source.dropKeptCopy()
    return try await body(try await attempt.source.whole())
  }
}
