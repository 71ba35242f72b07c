// From the clip to the title's frames: decoded, mended, laid on the timeline's grid by their times. Shots are found in
// these frames and encoded from them, so a frame's number means the same on every node.
//
// ffmpeg builds a filter graph anew when a size changes, and the new one has forgotten how far it was. So the graph is
// never rebuilt, and begins by fitting each frame into one size.
//
// argv only; nothing in it comes from a request but numbers that the plan has bounded.

import World

extension EncodePlan {
  public static let thumbnailsFile = "thumbnails.raw"

  /// The run that writes `thumbnailsFile` of some frames into `directory`, and prints what `EncodeProgress` and
  /// `ActivePicture` read.
  /// - Parameters:
  ///   - input: the clip's absolute path.
  ///   - directory: the attempt's own, absolute.
  ///   - thumbnail: the filters that make one of a frame.
  public func analysisCommand(
    _ tools: MediaTools, input: String, directory: String, frames: Range<Int>, thumbnail: String
  ) -> ProcessCommand {
    let seek = frames.lowerBound > 0 ? timeline.seek(to: frames.lowerBound) : nil
    let graph =
      sourceFilters(from: seek) + ",\(standardFilters(frames, from: seek)),\(firstFields)"
      + "\(ActivePicture.filters(rate: timeline.rate)),\(thumbnail)[t]"
    let arguments =
      tools.quietFFmpeg + ["-progress", "pipe:1"] + pictureInput(tools, input, from: seek) + ["-filter_complex", graph]
      + Self.raw("t", Self.thumbnailsFile)
    return tools.command(arguments, clip: input, directory: directory, cpuSeconds: budgetSeconds)
  }

  /// The run that writes some frames, as large as the top rung and not compressed, into `directory`; and their
  /// `DolbyVisionFrames.file`, if the plan keeps that.
  /// - Parameters:
  ///   - seek: where to begin in the clip; nil: at its start.
  ///   - thumbnail: where given, `thumbnailsFile` is written too, to be compared with the analysis.
  public func framesCommand(
    _ tools: MediaTools, input: String, directory: String, frames: Range<Int>, seek: Timeline.Seek?, thumbnail: String?
  ) -> ProcessCommand {
    let graph = framesGraph(frames, from: seek, thumbnail: thumbnail)
    var outputs = framesCodings.flatMap { Self.raw(Self.label($0), Self.framesFile($0)) }
    if keepsDolbyVision { outputs += carrierOutput + ["-f", "hevc", DolbyVisionFrames.file] }
    if thumbnail != nil { outputs += Self.raw("t", Self.thumbnailsFile) }
    let arguments = tools.quietFFmpeg + pictureInput(tools, input, from: seek) + ["-filter_complex", graph] + outputs
    return tools.command(arguments, clip: input, directory: directory, cpuSeconds: budgetSeconds)
  }

  /// The run that writes all frames, compressed without loss, as the `partFiles` of each part.
  /// - Parameter starts: the first frame of each part but the first; at least one.
  public func splitCommand(_ tools: MediaTools, input: String, directory: String, starts: [Int]) -> ProcessCommand {
    var codings = framesCodings.map { coding in
      ["-map", "[\(Self.label(coding))]", "-fps_mode", "passthrough", "-threads", "1", "-c:v", "ffv1", "-g", "1"]
        + ["-fflags", "+bitexact", "-segment_format", "nut"]
    }
    if keepsDolbyVision { codings.append(carrierOutput + ["-segment_format", "hevc"]) }
    let cuts = ["-f", "segment", "-segment_frames", starts.map { "\($0 * rateFactor)" }.joined(separator: ",")]
    let outputs = zip(codings, partFiles("%d")).flatMap { $0 + cuts + [$1] }
    let graph = ["-filter_complex", framesGraph(0..<expectedFrames, from: nil, thumbnail: nil)]
    return tools.command(
      tools.quietFFmpeg + pictureInput(tools, input, from: nil) + graph + outputs, clip: input, directory: directory,
      cpuSeconds: 2 * budgetSeconds)
  }

  /// One for each of `framesCodings`, and last that of the Dolby Vision metadata, if it is kept.
  public func partFiles(_ number: String) -> [String] {
    framesCodings.map { "\(Self.label($0))\(number).nut" } + (keepsDolbyVision ? ["r\(number).hevc"] : [])
  }

  /// The run that writes what `framesCommand` would for one coding, from such a file.
  /// - Parameter frames: counted from the part's start.
  public func framesCommand(_ tools: MediaTools, part: String, directory: String, frames: Range<Int>, coding: Coding)
    -> ProcessCommand
  {
    let graph = "[0:v]\(trimming(frames))[s]"
    let arguments =
      tools.quietFFmpeg + tools.input(part) + ["-filter_complex", graph] + Self.raw("s", Self.framesFile(coding))
    return tools.command(arguments, clip: part, directory: directory, cpuSeconds: budgetSeconds)
  }

  /// One for each file of frames: standard range, and high range if there is a ladder of it.
  public var framesCodings: [Coding] { [Coding()] + ladders.filter { $0.hdr != nil }.prefix(1) }

  private static func label(_ coding: Coding) -> String { coding.hdr == nil ? "s" : "h" }

  /// It ends in `[s]` for standard range, `[h]` for high range, `[r]` for Dolby Vision and `[t]` for thumbnails.
  private func framesGraph(_ frames: Range<Int>, from seek: Timeline.Seek?, thumbnail: String?) -> String {
    var graph = sourceFilters(from: seek)
    if let high = ladders.first(where: { $0.hdr != nil }) {
      let hasOtherPrimaries = source.video.colour.primaries != "bt2020"
      let toBT2020 =
        hasOtherPrimaries ? "zscale=p=bt2020:m=bt2020nc:r=tv" : "scale=out_color_matrix=bt2020nc:out_range=tv"
      let filters = [toBT2020, "format=\(high.pixelFormat)"] + gridFilters(frames, from: seek)
      graph += ",split[high][low];[high]\(filters.joined(separator: ","))\(burnIn(high))"
      graph += keepsDolbyVision ? ",split[h][rpu];[rpu]scale=64:64:flags=neighbor[r];[low]null" : "[h];[low]null"
    }
    graph += ",\(standardFilters(frames, from: seek))"
    if let thumbnail { graph += ",split[kept][same];[same]\(firstFields)\(thumbnail)[t];[kept]null" }
    return graph + burnIn(Coding()) + "[s]"
  }

  /// Continues a chain of frames with the subtitles laid over them. In HDR, their white is diffuse white
  /// (ITU-R BT.2408), not the brightest that the display has.
  private func burnIn(_ coding: Coding) -> String {
    guard let stream = recipe.burntInStream else { return "" }
    let label = Self.label(coding)
    var filters = "settb=1/1000000,setpts=PTS-(\(timeline.origin)),scale=\(rungs[0].size.width):\(rungs[0].size.height)"
    if let hdr = coding.hdr {
      let white = hdr == .hlg ? 0.75 : 0.58
      filters += ",colorchannelmixer=rr=\(white):gg=\(white):bb=\(white)"
    }
    return "[\(label)base];[0:\(stream)]\(filters)[\(label)text];[\(label)base][\(label)text]"
      + "overlay=eof_action=pass:format=\(coding.hdr == nil ? "yuv420" : "yuv420p10")"
  }

  /// The options for `DolbyVisionFrames`. x265 writes RPUs only with a capped rate and a mastering display.
  private var carrierOutput: [String] {
    let parameters = "keyint=1:info=0:pools=none:frame-threads=1:log-level=error" + source.video.colour.masteringOptions
    return ["-map", "[r]", "-fps_mode", "passthrough", "-c:v", "libx265", "-preset", "ultrafast", "-dolbyvision", "1"]
      + ["-crf", "51", "-maxrate", "100k", "-bufsize", "100k", "-x265-params", parameters]
  }

  /// Filters from the field rate to the title's, with a comma after them.
  var firstFields: String { rateFactor > 1 ? "framestep=\(rateFactor)," : "" }

  private func trimming(_ frames: Range<Int>) -> String {
    "trim=start_frame=\(frames.lowerBound * rateFactor):end_frame=\(frames.upperBound * rateFactor)"
  }

  static func framesFile(_ coding: Coding) -> String { coding.hdr == nil ? "standard.raw" : "high.raw" }

  /// What one frame of the title takes in that file.
  func frameBytes(_ coding: Coding) -> Int {
    rateFactor * rungs[0].size.width * rungs[0].size.height * 3 / (coding.hdr == nil ? 2 : 1)
  }

  /// Where `framesCommand` has put a frame's 8-bit luma.
  public func luma(ofFrame frame: Int) -> (file: String, range: FileRange) {
    let pixels = rungs[0].size.width * rungs[0].size.height
    return (Self.framesFile(Coding()), FileRange(offset: Int64(frame * frameBytes(Coding())), count: Int64(pixels)))
  }

  /// What `framesCommand` writes for each frame.
  public var scratchBytes: Int { frameBytes(Coding()) + ladders.filter { $0.hdr != nil }.map(frameBytes).reduce(0, +) }

  /// How many bytes of frames are decoded at once. Each run costs a seek, which is free only in an intra-only codec.
  public var maxStretchBytes: Int64 { source.video.isIntraOnly ? 256 << 20 : 2 << 30 }

  private static func raw(_ label: String, _ file: String) -> [String] {
    ["-map", "[\(label)]", "-fps_mode", "passthrough", "-threads", "1", "-f", "rawvideo", file]
  }

  private func pictureInput(_ tools: MediaTools, _ input: String, from seek: Timeline.Seek?) -> [String] {
    ["-reinit_filter:v", "0"] + source.inputs(tools.input(input), from: seek?.time)
  }

  private func sourceFilters(from seek: Timeline.Seek?) -> String {
    // Times that were rounded to milliseconds are not to be rounded up by a whole frame.
    let origin = timeline.origin + (timeline.isThinned ? 600 : 0)
    let times = timeline.tracks[0].expression(origin: origin, from: seek?.frame)
    let filters = ["settb=1/1000000", "setpts=" + times] + source.video.colour.taggingFilters
    return "[0:\(source.video.index)]" + (filters + fittingFilters + fieldFilters(from: seek)).joined(separator: ",")
  }

  private func standardFilters(_ frames: Range<Int>, from seek: Timeline.Seek?) -> String {
    (source.video.colour.convertingFilters + gridFilters(frames, from: seek)).joined(separator: ",")
  }

  /// Behind the scaling: a frame that is held is then one in memory, however often it comes.
  private func gridFilters(_ frames: Range<Int>, from seek: Timeline.Seek?) -> [String] {
    // Of several frames for one place ffmpeg takes the last, which must not be a later one.
    let rounding = timeline.isThinned ? "up" : "near"
    // `fps` repeats its first frame back to its start time. From 0, a chunk would cost more the later it is.
    let first = seek?.firstFrame ?? 0
    // ffmpeg truncates the time to microseconds after reading it as a double, so it gets a tenth of one more.
    let start = decimal(timeline.microseconds(ofFrame: first) * 10 + 1, unit: 10_000_000)
    return [
      "scale=\(rungs[0].size.width):\(rungs[0].size.height):flags=bicubic", "setsar=1",
      "fps=\(timeline.rate.times(rateFactor)):round=\(rounding):start_time=\(start):eof_action=pass",
      "tpad=stop=-1:stop_mode=clone",
      trimming(frames.lowerBound - first..<frames.upperBound - first),
    ]
  }

  /// Into `fittedSize`, between black bars where the shape has changed. ffmpeg has turned it upright before.
  private var fittingFilters: [String] {
    let shown = source.video.displaySize
    let width = fittedSize.width
    let height = fittedSize.height
    let wider = "(if(between(sar,0.25,4),dar,a)*\(shown.height)/\(shown.width))"
    return [
      "scale=w='if(lt(\(wider),0.97),2*ceil(\(width / 2)*\(wider)),\(width))'"
        + ":h='if(gt(\(wider),1.03),2*ceil(\(height / 2)/\(wider)),\(height))':eval=frame:interl=-1"
        + source.video.colour.scalingOptions(keepsMatrix: timeline.isTelecined),
      "pad=\(width):\(height):-1:-1:eval=frame",
    ]
  }

  /// The first frame's size. A quick encode is scaled down at once, so that the later filters have fewer pixels, unless
  /// they need the source's fields.
  private var fittedSize: PixelSize {
    if recipe.isQuick, fieldFilters(from: nil).isEmpty { return rungs[0].size }
    let width = source.video.storedSize.width & ~1
    let height = source.video.storedSize.height & ~1
    return source.video.rotation % 180 == 0 ? PixelSize(width, height) : PixelSize(height, width)
  }

  /// A broadcast may change to fields at any frame.
  private func fieldFilters(from seek: Timeline.Seek?) -> [String] {
    let all = "bwdif=mode=\(rateFactor > 1 ? "send_field" : "send_frame")"
    let flagged = all + ":deint=interlaced"
    // As in `Survey`, only luma is compared: chroma may mix both fields.
    // `decimate` tells its end too early, which would cost the last frame.
    let film = ["fieldmatch=mchroma=0", flagged, "decimate=chroma=0", "tpad=stop=5:stop_mode=clone"]
    let alignment = seek?.cycleStart.map { ["trim=start_pts=\($0)"] } ?? []
    if timeline.isTelecined { return ["fps=\(FrameRate.television)"] + alignment + film }
    if source.isBroadcast { return [flagged] }
    return source.video.isInterlaced ? [all] : []
  }
}
