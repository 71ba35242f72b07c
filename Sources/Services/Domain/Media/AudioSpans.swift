// A long audio track is encoded in spans, because AAC is slow and uses one core.
//
// One run decodes the track, measures its loudness, and writes each span without loss. A span has some AAC frames more
// at both ends. They are encoded and dropped again: by the border the encoder has settled, and chooses the same windows
// as its neighbour, so the overlapping halves of their transforms cancel as they do within one run.

import World

public struct AudioSpans: Sendable {
  private static let maxCount = 16
  /// A span lasts at least so many chunks, of at most so many seconds.
  private static let chunksPerSpan = 15
  private static let maxChunkSeconds = 20
  private static let leadFrames = 16
  private static let tailFrames = 4
  /// Without a block size WavPack takes that of a span's first frame, a remainder, and fails below 128 samples.
  private static let blockSamples = AudioPlan.sampleRate

  /// For each AAC track. 1 if the title is too short for spans.
  public let count: Int
  private let plan: EncodePlan
  private let spanFrames: Int

  public init(_ plan: EncodePlan) {
    self.plan = plan
    let seconds = Self.chunksPerSpan * min(plan.recipe.chunkSeconds, Self.maxChunkSeconds)
    count = max(1, min(Self.maxCount, Int(plan.timeline.length / 1_000_000) / seconds))
    spanFrames = Int(plan.audioSamples(frames: plan.expectedFrames)) / AudioPlan.frameSamples / count
  }

  public static func file(_ span: Int) -> String { "span\(span).wv" }

  /// The run that prints what `Loudness` reads, and writes each span's `file` into `directory`.
  public func splitCommand(_ tools: MediaTools, input: String, directory: String, track: Int) -> ProcessCommand {
    // Every frame passes through every span's filters, so few long frames are cheaper than many short ones.
    // The meter takes 100 ms at a time, and the rest of a longer frame would pile up in memory.
    var graph = "asetnsamples=n=\(AudioPlan.sampleRate / 10):pad=0,"
    graph += "asplit=\(count + 1)" + (0..<count).map { "[in\($0)]" }.joined() + "[all];"
    var outputs: [String] = []
    for span in 0..<count {
      let start = max(0, span * spanFrames - Self.leadFrames) * AudioPlan.frameSamples
      let end = ((span + 1) * spanFrames + Self.tailFrames) * AudioPlan.frameSamples
      let bounds = "start_sample=\(start)" + (span < count - 1 ? ":end_sample=\(end)" : "")
      graph += "[in\(span)]atrim=\(bounds),asetpts=N[out\(span)];"
      outputs += ["-map", "[out\(span)]", "-c:a", "wavpack", "-compression_level", "0"]
      outputs += ["-frame_size", "\(Self.blockSamples)", "-map_metadata", "-1", "-map_chapters", "-1"]
      outputs += ["-fflags", "+bitexact", "-f", "wv", Self.file(span)]
    }
    let arguments =
      tools.quietFFmpeg + plan.source.inputs(tools.input(input))
      + plan.soundGraph(plan.audio[track], track, last: graph + "[all]" + Loudness.filters)
      + ["-map", "[a\(track)]", "-f", "null", "-"] + outputs
    return tools.command(arguments, clip: input, directory: directory, cpuSeconds: plan.budgetSeconds)
  }

  /// The run that encodes such a file as the track's `EncodePlan.audioFile`.
  public func encodeCommand(_ tools: MediaTools, input: String, directory: String, track: Int, gainDecibels: Double)
    -> ProcessCommand
  {
    let graph = "[0:a]asetpts=N-\(plan.leadSamples),volume=\(gainDecibels)dB[a\(track)]"
    let arguments =
      tools.quietFFmpeg + tools.input(input, formats: "wv") + ["-filter_complex", graph]
      + plan.output(plan.audio[track], track)
    return tools.command(arguments, clip: input, directory: directory, cpuSeconds: plan.budgetSeconds)
  }

  /// The frames of a span's encode that belong to the track.
  public func keptFrames(ofSpan span: Int, in file: TrackFile) -> Range<Int> {
    let first = span == 0 ? 0 : Self.leadFrames
    return first..<(span < count - 1 ? first + spanFrames : max(first, file.sampleCount))
  }
}
