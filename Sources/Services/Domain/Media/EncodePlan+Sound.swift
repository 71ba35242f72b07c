// The runs that make what is not the picture: each sound track into a fragmented MP4 of its own, and the subtitles.
//
// ffmpeg builds a filter graph anew when a layout changes, and the new one has forgotten how far it was. So each sound
// is brought to one layout first, then decoded again (`-dec`) into a graph of its own.
//
// Reordered pictures are stamped two frames late, which an edit list takes back. The sound has as much silence before
// it and the same edit: so the two agree for players that read edit lists and for those that do not.

import World

extension EncodePlan {
  /// The run that prints what `Loudness` reads, of a track that is not copied.
  public func loudnessCommand(_ tools: MediaTools, input: String, track: Int) -> ProcessCommand {
    let arguments =
      tools.quietFFmpeg + source.inputs(tools.input(input))
      + soundGraph(audio[track], track, last: Loudness.filters) + [
        "-map", "[a\(track)]", "-f", "null", "-",
      ]
    return tools.command(arguments, clip: input, directory: nil, cpuSeconds: budgetSeconds)
  }

  /// The run that writes a track's `audioFile` into `directory`.
  public func soundCommand(
    _ tools: MediaTools, input: String, directory: String, track: Int, gainDecibels: Double
  ) -> ProcessCommand {
    var arguments = tools.quietFFmpeg + source.inputs(tools.input(input))
    if !audio[track].isCopied { arguments += soundGraph(audio[track], track, last: "volume=\(gainDecibels)dB") }
    arguments += output(audio[track], track)
    return tools.command(arguments, clip: input, directory: directory, cpuSeconds: budgetSeconds)
  }

  /// The run that writes the `file` of each of the source's subtitles into `directory`.
  public func subtitlesCommand(_ tools: MediaTools, input: String, directory: String) -> ProcessCommand {
    let outputs = source.subtitles.flatMap { ["-map", "0:\($0.index)"] + $0.outputOptions + [$0.file] }
    return tools.command(
      tools.quietFFmpeg + ["-max_error_rate", "1"] + tools.input(input) + outputs, clip: input,
      directory: directory, cpuSeconds: budgetSeconds)
  }

  /// The silence before a track. The encoder's priming is one frame more.
  var leadSamples: Int64 { max(0, audioSamples(frames: reorderedFrames) - Int64(AudioPlan.frameSamples)) }

  /// To `[aINDEX]`, with silence in its gaps and up to the picture's end.
  /// - Parameter last: the filters that it ends with.
  func soundGraph(_ track: AudioPlan, _ index: Int, last: String) -> [String] {
    let times = timeline.tracks[1 + (source.audio.firstIndex(of: track.source) ?? 0)]
    let slack = decimalSeconds(microseconds: TrackTimes.soundSlackMicroseconds)
    let filters = [
      "asetpts=" + times.expression(origin: timeline.origin),
      "aresample=async=1:min_hard_comp=\(slack):first_pts=\(-leadSamples)", "apad",
      "atrim=end_pts=\(audioSamples(frames: expectedFrames))", last,
    ]
    let layout = "aresample=\(AudioPlan.sampleRate):ochl=\(track.format.rawValue):osf=flt:rematrix_maxval=1"
    return [
      "-map", source.specifier(of: track.source), "-af", layout, "-c:a", "pcm_f32le", "-bsf", "setts=ts=N", "-f",
      "null", "-",
      "-dec", "0:0", "-filter_complex", "[dec:0]\(filters.joined(separator: ","))[a\(index)]",
    ]
  }

  func output(_ track: AudioPlan, _ index: Int) -> [String] {
    // What an edit list hides before the start is not copied.
    let fromStart = #"noise=amount=0:drop=lt(pts*tb\,-0.02),setts=ts=TS-STARTPTS"#
    let coding =
      track.isCopied
      ? ["-map", "0:\(track.source.index)", "-c:a", "copy", "-bsf", fromStart]
      : ["-map", "[a\(index)]", "-c:a", "aac", "-b:a", "\(64 * track.channels)k", "-flags:a", "+bitexact"]
    return coding + [
      "-map_metadata", "-1", "-map_chapters", "-1", "-fflags", "+bitexact",
      "-movflags", "+cmaf+delay_moov+skip_trailer", "-frag_duration", "2000000", "-f", "mp4", audioFile(index),
    ]
  }
}
