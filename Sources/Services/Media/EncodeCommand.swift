// ffmpeg's command line: one run decodes the clip once, scales it to every rung and encodes all of them
// and the sound, each track into a fragmented MP4 of its own.
//
// What makes the segments exact: the decoder's frames are laid on the timeline's grid by their times, a GOP is a fixed
// number of frames (closed, no scene cuts, key frames forced), and the muxer starts a fragment at each key frame:
// fragment = GOP = segment, at the same frame in every rung.
//
// ffmpeg builds a filter graph anew when a size or a layout changes, and the new one has forgotten how far it was. So
// the picture's graph is never rebuilt and begins by fitting each frame into one size; and each sound is brought to one
// layout first, then decoded again (`-dec`) into a graph of its own.
//
// Reordered pictures are stamped two frames late, which an edit list takes back. The sound has as much silence before
// it and the same edit: so the two agree for players that read edit lists and for those that do not.
//
// argv only; nothing in it comes from a request but numbers that the plan has bounded.

import World

extension EncodePlan {
  /// The run that writes `videoFile` and `audioFile` of each track into `directory`.
  /// - Parameters:
  ///   - input: the clip's absolute path.
  ///   - directory: an empty directory of the attempt's own, absolute.
  public func command(_ tools: MediaTools, input: String, directory: String) -> ProcessCommand {
    var arguments = [
      tools.ffmpegPath, "-nostdin", "-hide_banner", "-loglevel", "error", "-nostats", "-progress", "pipe:1", "-y",
      "-threads", "\(settings.threads)",
    ]
    arguments += ["-reinit_filter:v", "0"] + source.inputs(tools.input(input))
    let encoded = audio.indices.filter { !audio[$0].isCopied }
    for (number, index) in encoded.enumerated() { arguments += soundGraph(audio[index], index, decoder: number) }
    arguments += ["-filter_threads", "1", "-filter_complex_threads", "1", "-filter_complex", pictureGraph]
    for (index, rung) in rungs.enumerated() { arguments += output(rung, index) }
    for (index, track) in audio.enumerated() { arguments += output(track, index) }
    return tools.command(arguments, clip: input, directory: directory, cpuSeconds: budgetSeconds)
  }

  /// The run that writes the `file` of each of the source's subtitles into `directory`.
  public func subtitlesCommand(_ tools: MediaTools, input: String, directory: String) -> ProcessCommand {
    let outputs = source.subtitles.flatMap { ["-map", "0:\($0.index)", "-f", "webvtt", $0.file] }
    return tools.command(
      tools.quietFFmpeg + ["-max_error_rate", "1"] + tools.input(input) + outputs, clip: input,
      directory: directory, cpuSeconds: budgetSeconds)
  }

  /// By how many frames x264 stamps pictures late. Stills are not reordered: two of them would be seconds.
  private var reorderedFrames: Int { timeline.rate.double < FrameRate.lowestMoving || expectedFrames < 4 ? 0 : 2 }

  /// To `[v0]`, `[v1]`, ....
  private var pictureGraph: String {
    // Times that were rounded to milliseconds are not to be rounded up by a whole frame.
    let origin = timeline.origin + (timeline.isThinned ? 600 : 0)
    var filters = ["settb=1/1000000", "setpts=" + timeline.tracks[0].expression(origin: origin)]
    filters += source.video.colour.taggingFilters + fittingFilters + fieldFilters
    filters += source.video.colour.convertingFilters
    // Of several frames for one place ffmpeg takes the last, which must not be a later one.
    let rounding = timeline.isThinned ? "up" : "near"
    // Behind the scaling: a frame that is held is then one in memory, however often it comes.
    let grid =
      "fps=\(timeline.rate):round=\(rounding):start_time=0:eof_action=pass,tpad=stop=-1:stop_mode=clone,"
      + "trim=end_frame=\(expectedFrames)"
    filters.append("split=\(rungs.count)" + rungs.indices.map { "[s\($0)]" }.joined())
    let scalings = rungs.enumerated().map { index, rung in
      ";[s\(index)]scale=\(rung.size.width):\(rung.size.height):flags=bicubic,setsar=1,\(grid)[v\(index)]"
    }
    return "[0:\(source.video.index)]" + filters.joined(separator: ",") + scalings.joined()
  }

  /// Into the first frame's size, between black bars where the shape has changed. ffmpeg has turned it upright before.
  private var fittingFilters: [String] {
    let (stored, shown) = (source.video.storedSize, source.video.displaySize)
    let sides = [stored.width & ~1, stored.height & ~1]
    let (width, height) = source.video.rotation % 180 == 0 ? (sides[0], sides[1]) : (sides[1], sides[0])
    let wider = "(if(between(sar,0.25,4),dar,a)*\(shown.height)/\(shown.width))"
    return [
      "scale=w='if(lt(\(wider),0.97),2*ceil(\(width / 2)*\(wider)),\(width))'"
        + ":h='if(gt(\(wider),1.03),2*ceil(\(height / 2)/\(wider)),\(height))':eval=frame:interl=-1"
        + source.video.colour.scalingOptions,
      "pad=\(width):\(height):-1:-1:eval=frame",
    ]
  }

  /// A broadcast may change to fields at any frame.
  private var fieldFilters: [String] {
    let flagged = "bwdif=mode=send_frame:deint=interlaced"
    // `decimate` tells its end too early, which would cost the last frame.
    let film = ["fps=\(FrameRate.television)", "fieldmatch", flagged, "decimate", "tpad=stop=5:stop_mode=clone"]
    if timeline.isTelecined { return film }
    return source.isBroadcast ? [flagged] : source.video.isInterlaced ? ["bwdif=mode=send_frame"] : []
  }

  /// To `[aINDEX]`, with silence in its gaps and up to the picture's end.
  private func soundGraph(_ track: AudioPlan, _ index: Int, decoder: Int) -> [String] {
    let times = timeline.tracks[1 + (source.audio.firstIndex(of: track.source) ?? 0)]
    // The encoder's priming is one frame of it.
    let lead = max(0, audioSamples(frames: reorderedFrames) - Int64(AudioPlan.frameSamples))
    let slack = decimalSeconds(microseconds: TrackTimes.soundSlackMicroseconds)
    let filters = [
      "asetpts=" + times.expression(origin: timeline.origin),
      "aresample=async=1:min_hard_comp=\(slack):first_pts=\(-lead)", "apad",
      "atrim=end_pts=\(audioSamples(frames: expectedFrames))",
    ]
    let layout = "aresample=\(AudioPlan.sampleRate):ochl=\(track.format.rawValue):osf=flt:rematrix_maxval=1"
    return [
      "-map", source.specifier(of: track.source), "-af", layout, "-c:a", "pcm_f32le", "-bsf", "setts=ts=N", "-f",
      "null", "-",
      "-dec", "\(decoder):0", "-filter_complex", "[dec:\(decoder)]\(filters.joined(separator: ","))[a\(index)]",
    ]
  }

  private func output(_ rung: Rung, _ index: Int) -> [String] {
    let cap = rung.maxBitrateKbps
    let threads = index == 0 ? settings.threads : 1
    return [
      "-map", "[v\(index)]", "-map_metadata", "-1", "-map_chapters", "-1", "-c:v", "libx264",
      "-preset", settings.preset.rawValue, "-profile:v", "high", "-crf", "\(settings.constantRateFactor)",
      "-maxrate", "\(cap)k", "-bufsize", "\(cap * 2)k", "-g", "\(segmentFrames)", "-keyint_min", "\(segmentFrames)",
      "-sc_threshold", "0", "-x264-params", "open-gop=0:scenecut=0:threads=\(threads)",
      "-force_key_frames", "expr:eq(mod(n,\(segmentFrames)),0)", "-flags:v", "+bitexact", "-fps_mode", "passthrough",
      "-video_track_timescale", "\(timescale)", "-fflags", "+bitexact",
      "-bf", reorderedFrames == 0 ? "0" : "3", "-use_editlist", "1",
      "-movflags", "+default_base_moof+frag_keyframe+delay_moov+skip_trailer", "-f", "mp4", videoFile(index),
    ]
  }

  private func output(_ track: AudioPlan, _ index: Int) -> [String] {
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

/// How far a run is, from its `-progress` lines.
public struct EncodeProgress: Hashable, Sendable {
  public private(set) var frames = 0
  /// Whether ffmpeg said that it is done.
  public private(set) var isEnded = false

  public init() {}

  /// Takes one `key=value` line; says whether it changed anything.
  public mutating func take(line: String) -> Bool {
    let parts = line.split(separator: "=", maxSplits: 1)
    guard parts.count == 2 else { return false }
    let value = parts[1].drop { $0 == " " }
    if parts[0] == "frame", let count = Int(value), count > frames {
      frames = count
      return true
    }
    if parts[0] == "progress", value == "end", !isEnded {
      isEnded = true
      return true
    }
    return false
  }

  /// 0 to 100, of the frames planned; never 100 before the end.
  public func percent(of expectedFrames: Int) -> Int {
    if isEnded { return 100 }
    guard expectedFrames > 0 else { return 0 }
    return min(99, frames * 100 / expectedFrames)
  }
}
