// From the clip to the title's frames: decoded, mended, laid on the timeline's grid by their times. Shots are found in
// these frames and encoded from them, so a frame's number means the same on every node.
//
// ffmpeg builds a filter graph anew when a size changes, and the new one has forgotten how far it was. So the graph is
// never rebuilt, and begins by fitting each frame into one size.
//
// argv only; nothing in it comes from a request but numbers that the plan has bounded.

import Base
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
      sourceFilters(from: seek) + ",\(standardFilters(frames, from: seek)),"
      + "\(ActivePicture.filters(rate: timeline.rate)),\(thumbnail)[t]"
    let arguments =
      tools.quietFFmpeg + ["-progress", "pipe:1"] + pictureInput(tools, input, from: seek) + ["-filter_complex", graph]
      + Self.raw("t", Self.thumbnailsFile)
    return tools.command(arguments, clip: input, directory: directory, cpuSeconds: budgetSeconds)
  }

  /// The run that writes some frames, as large as the top rung and not compressed, into `directory`.
  /// - Parameters:
  ///   - seek: where to begin in the clip; nil: at its start.
  ///   - thumbnail: where given, `thumbnailsFile` is written too, to be compared with the analysis.
  public func framesCommand(
    _ tools: MediaTools, input: String, directory: String, frames: Range<Int>, seek: Timeline.Seek?, thumbnail: String?
  ) -> ProcessCommand {
    var graph = framesGraph(frames, from: seek)
    var outputs = framesCodings.flatMap { Self.raw(Self.label($0), Self.framesFile($0)) }
    graph += thumbnail.map { ",split[s][same];[same]\($0)[t]" } ?? "[s]"
    if thumbnail != nil { outputs += Self.raw("t", Self.thumbnailsFile) }
    let arguments = tools.quietFFmpeg + pictureInput(tools, input, from: seek) + ["-filter_complex", graph] + outputs
    return tools.command(arguments, clip: input, directory: directory, cpuSeconds: budgetSeconds)
  }

  /// The run that writes all frames, compressed without loss, as a `partFile` for each part and `framesCodings`.
  /// - Parameter starts: the first frame of each part but the first; at least one.
  public func splitCommand(_ tools: MediaTools, input: String, directory: String, starts: [Int]) -> ProcessCommand {
    let outputs = framesCodings.flatMap { coding in
      [
        "-map", "[\(Self.label(coding))]", "-fps_mode", "passthrough", "-threads", "1", "-c:v", "ffv1", "-g", "1",
        "-fflags", "+bitexact", "-f", "segment", "-segment_format", "nut", "-segment_frames",
        starts.map(String.init).joined(separator: ","), Self.partFile("%d", coding),
      ]
    }
    let graph = ["-filter_complex", framesGraph(0..<expectedFrames, from: nil) + "[s]"]
    return tools.command(
      tools.quietFFmpeg + pictureInput(tools, input, from: nil) + graph + outputs, clip: input, directory: directory,
      cpuSeconds: 2 * budgetSeconds)
  }

  public static func partFile(_ number: String, _ coding: Coding) -> String { "\(label(coding))\(number).nut" }

  /// The run that writes what `framesCommand` would for one coding, from such a file.
  /// - Parameter frames: counted from the part's start.
  public func framesCommand(_ tools: MediaTools, part: String, directory: String, frames: Range<Int>, coding: Coding)
    -> ProcessCommand
  {
    let graph = "[0:v]trim=start_frame=\(frames.lowerBound):end_frame=\(frames.upperBound)[s]"
    let arguments =
      tools.quietFFmpeg + tools.input(part) + ["-filter_complex", graph] + Self.raw("s", Self.framesFile(coding))
    return tools.command(arguments, clip: part, directory: directory, cpuSeconds: budgetSeconds)
  }

  /// One for each file of frames: standard range, and high range if there is a ladder of it.
  public var framesCodings: [Coding] { [Coding()] + ladders.filter { $0.hdr != nil }.prefix(1) }

  private static func label(_ coding: Coding) -> String { coding.hdr == nil ? "s" : "h" }

  /// High range ends in `[h]`. Standard range comes last, and has no label yet.
  private func framesGraph(_ frames: Range<Int>, from seek: Timeline.Seek?) -> String {
    var graph = sourceFilters(from: seek)
    if let high = ladders.first(where: { $0.hdr != nil }) {
      let hasOtherPrimaries = recipe.usesLevel4Plan && source.video.colour.primaries != "bt2020"
      let toBT2020 =
        hasOtherPrimaries ? "zscale=p=bt2020:m=bt2020nc:r=tv" : "scale=out_color_matrix=bt2020nc:out_range=tv"
      let converting = [toBT2020, "format=\(high.pixelFormat)"]
      let filters = converting + gridFilters(frames, from: seek)
      graph += ",split[high][low];[high]\(filters.joined(separator: ","))[h];[low]null"
    }
    return graph + ",\(standardFilters(frames, from: seek))"
  }

  static func framesFile(_ coding: Coding) -> String { coding.hdr == nil ? "standard.raw" : "high.raw" }

  /// What one frame takes in that file.
  func frameBytes(_ coding: Coding) -> Int {
    rungs[0].size.width * rungs[0].size.height * 3 / (coding.hdr == nil ? 2 : 1)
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
      "fps=\(timeline.rate):round=\(rounding):start_time=\(start):eof_action=pass", "tpad=stop=-1:stop_mode=clone",
      "trim=start_frame=\(frames.lowerBound - first):end_frame=\(frames.upperBound - first)",
    ]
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
  private func fieldFilters(from seek: Timeline.Seek?) -> [String] {
    let flagged = "bwdif=mode=send_frame:deint=interlaced"
    // `decimate` tells its end too early, which would cost the last frame.
    let film = ["fieldmatch", flagged, "decimate", "tpad=stop=5:stop_mode=clone"]
    let alignment = seek?.cycleStart.map { ["trim=start_pts=\($0)"] } ?? []
    if timeline.isTelecined { return ["fps=\(FrameRate.television)"] + alignment + film }
    return source.isBroadcast ? [flagged] : source.video.isInterlaced ? ["bwdif=mode=send_frame"] : []
  }
}

/// The part of the frame between black bars, over the whole title. It is told, and not cut out: a film may change its
/// shape for one scene, and black costs next to nothing.
public struct ActivePicture: Sendable {
  private var sides: [Substring: Int] = [:]

  public init() {}

  /// They look at a frame each second.
  static func filters(rate: Rational) -> String {
    "split[all][some];[some]framestep=\(max(1, Int(rate.double))),cropdetect=round=2:skip=0,"
      + "metadata=print:file=-:direct=1,nullsink;[all]null"
  }

  /// Takes a line such as `lavfi.cropdetect.w=1280`.
  public mutating func take(line: String) {
    let parts = line.trimmingPrefix("lavfi.cropdetect.").split(separator: "=")
    if parts.count == 2, ["w", "h"].contains(parts[0]) { sides[parts[0]] = Int(parts[1]) }
  }

  /// Grows to hold what another run has seen.
  public mutating func merge(_ other: ActivePicture) { sides.merge(other.sides, uniquingKeysWith: max) }

  /// Nil where all is black.
  public var size: PixelSize? {
    let sound = 1...SourceInfo.maxSidePixels
    guard let width = sides["w"], let height = sides["h"], sound ~= width, sound ~= height else { return nil }
    return PixelSize(width, height)
  }
}

extension ActivePicture: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    writer.count(size?.width ?? 0)
    writer.count(size?.height ?? 0)
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    sides = try ["w": reader.number(), "h": reader.number()]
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
