// The runs that make what is not the picture: each sound track into a fragmented MP4 of its own, and the subtitles.
//
// ffmpeg builds a filter graph anew when a layout changes, and the new one has forgotten how far it was. So each sound
// is brought to one layout first, then decoded again (`-dec`) into a graph of its own.
//
// Reordered pictures are stamped two frames late, which an edit list takes back. The sound has as much silence before
// it and the same edit: so the two agree for players that read edit lists and for those that do not.

import World

extension EncodePlan {
  private static let eac3PrimingSamples: Int64 = 256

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
    let outputs = source.subtitles.flatMap {
      ["-map", $0.isInVideo ? "1:s" : "0:\($0.index)"] + $0.outputOptions + [$0.file]
    }
    let captions = source.subtitles.contains(where: \.isInVideo) ? captionsInput(input) : []
    return tools.command(
      tools.quietFFmpeg + ["-max_error_rate", "1"] + tools.input(input) + captions + outputs, clip: input,
      directory: directory, cpuSeconds: budgetSeconds)
  }

  /// Only the `movie` filter gives a video's captions as a stream, whose times count from the first frame.
  private func captionsInput(_ path: String) -> [String] {
    func escaped(_ text: String) -> String {
      text.unicodeScalars.map { $0.isASCII && !$0.properties.isAlphabetic ? "\\\($0)" : "\($0)" }.joined()
    }
    // Once for the filter's options, and once for the graph.
    let movie = "movie=filename=\(escaped(escaped("file:" + path))):format_name=\(source.container)"
    let graph = "\(movie):streams=\(source.video.index):dec_threads=1[out0+subcc]"
    return ["-itsoffset", "\(timeline.tracks[0].start - timeline.origin)us", "-f", "lavfi", "-i", graph]
  }

  /// The silence before an AAC track. The encoder's priming is one frame more.
  var leadSamples: Int64 { max(0, audioSamples(frames: reorderedFrames) - Int64(AudioPlan.frameSamples)) }

  /// To `[aINDEX]`, with silence in its gaps and up to the picture's end. The streams of a mix are added up after each
  /// has been laid on the timeline.
  /// - Parameter last: the filters that it ends with.
  func soundGraph(_ track: AudioPlan, _ index: Int, last: String) -> [String] {
    let mix = track.source.mix
    let streams = mix.isEmpty ? [track.source] : source.audio.filter { mix.map(\.stream).contains($0.index) }
    let slack = decimalSeconds(microseconds: TrackTimes.soundSlackMicroseconds)
    let lead = track.isAAC ? leadSamples : max(0, audioSamples(frames: reorderedFrames) - Self.eac3PrimingSamples)
    let speakers = track.format == .stereo ? "stereo" : "5.1"
    let layout = "aresample=\(AudioPlan.sampleRate):ochl=\(speakers):osf=flt:rematrix_maxval=1"
    var arguments: [String] = []
    var graph = ""
    for (number, stream) in streams.enumerated() {
      let routing = mix.isEmpty ? "" : track.source.routing(of: stream.index) + ","
      arguments += ["-map", source.specifier(of: stream), "-af", routing + layout, "-c:a", "pcm_f32le"]
      arguments += ["-bsf", "setts=ts=N", "-f", "null", "-", "-dec", "\(number):0"]
      let filters = [
        "asetpts=" + times(ofStream: stream.index).expression(origin: timeline.origin),
        "aresample=async=1:min_hard_comp=\(slack):first_pts=\(-lead)", "apad",
        "atrim=end_pts=\(audioSamples(frames: expectedFrames))",
      ]
      graph += "[dec:\(number)]\(filters.joined(separator: ","))" + (streams.count > 1 ? "[part\(number)];" : ",")
    }
    if streams.count > 1 {
      graph += streams.indices.map { "[part\($0)]" }.joined() + "amix=inputs=\(streams.count):normalize=0,"
    }
    return arguments + ["-filter_complex", "\(graph)\(last)[a\(index)]"]
  }

  func output(_ track: AudioPlan, _ index: Int) -> [String] {
    // What an edit list hides before the start is not copied.
    let fromStart = #"noise=amount=0:drop=lt(pts*tb\,-0.02),setts=ts=TS-STARTPTS"#
    let coding =
      track.isCopied
      ? ["-map", "0:\(track.source.index)", "-c:a", "copy", "-bsf", fromStart]
      : [
        "-map", "[a\(index)]", "-c:a", track.isAAC ? "aac" : "eac3", "-b:a", "\(64 * track.channels)k", "-flags:a",
        "+bitexact",
      ]
    return coding + [
      "-map_metadata", "-1", "-map_chapters", "-1", "-fflags", "+bitexact",
      "-movflags", "+cmaf+delay_moov+skip_trailer", "-frag_duration", "2000000", "-f", "mp4", audioFile(index),
    ]
  }
}
