// One shot at one rung: encoded from the frames that `framesCommand` has written, and held against them by VMAF at the
// top rung's size, as a viewer's screen would enlarge it.

import World

public struct ShotCommands: Sendable {
  public static let encodeFile = "shot.mp4"
  public static let scoresFile = "scores.csv"
  public static let model = "vmaf_v0.6.1"
  /// VMAF's coarsest scale needs so many pixels each way.
  private static let minScoredPixels = 64

  private let plan: EncodePlan
  private let tools: MediaTools
  private let directory: String
  private let rendition: Rendition
  private let frames: Range<Int>

  /// - Parameters:
  ///   - directory: where the frames are, and the results go; absolute.
  ///   - frames: the shot's, counted from the first that is there.
  public init(_ plan: EncodePlan, _ tools: MediaTools, directory: String, _ rendition: Rendition, frames: Range<Int>) {
    (self.plan, self.tools, self.directory, self.rendition, self.frames) = (plan, tools, directory, rendition, frames)
  }

  /// The run that writes `encodeFile`.
  /// - Parameter factor: nil: the fixed ladder's bitrate.
  public func encode(factor: Double?) -> ProcessCommand {
    let size = rendition.rung.size
    let filters = "\(rendition.coding.tags),scale=\(size.width):\(size.height):flags=lanczos+accurate_rnd,setsar=1"
    return command(
      reference + ["-frames:v", "\(frames.count)", "-vf", filters] + plan.encoderOptions(rendition, factor: factor) + [
        "-flags:v", "+bitexact", "-fflags", "+bitexact", "-video_track_timescale", "\(plan.timescale)", "-use_editlist",
        "1", "-write_btrt", "0", "-movflags", "+default_base_moof+frag_keyframe+delay_moov+skip_trailer", "-f", "mp4",
        Self.encodeFile,
      ])
  }

  /// The run that writes `scoresFile`. Both sides are tagged alike, or ffmpeg would convert one.
  public func score() -> ProcessCommand {
    let top = plan.rungs[0].size
    let fitted =
      "\(rendition.coding.tags),scale=\(max(top.width, Self.minScoredPixels)):\(max(top.height, Self.minScoredPixels))"
      + ":flags=bicubic,setsar=1"
    // Of the encode only the frames that are scored are enlarged; VMAF takes motion from the reference.
    let graph =
      "[0:v]settb=1,setpts=N,select='not(mod(n,\(scoredEach)))',\(fitted),fps=1,"
      + "tpad=stop=\(scoredEach):stop_mode=clone,"
      + "trim=end_frame=\(frames.count)[made];[1:v]settb=1,setpts=N,trim=end_frame=\(frames.count),\(fitted)[meant];"
      + "[made][meant]libvmaf=model=version=\(Self.model):n_subsample=\(scoredEach)"
      + ":log_fmt=csv:log_path=\(Self.scoresFile)"
    return command(
      tools.input("\(directory)/\(Self.encodeFile)") + ["-threads", "1"] + reference
        + ["-filter_complex", graph, "-f", "null", "-"])
  }

  /// A dozen frames or more tell a shot's mean. An even step would meet the same kind of frame each time.
  private var scoredEach: Int { [9, 7, 5, 3].first { frames.count >= $0 * 12 } ?? 1 }

  private var reference: [String] {
    let coding = rendition.coding
    return [
      "-f", "rawvideo", "-pixel_format", coding.pixelFormat, "-video_size", "\(plan.rungs[0].size)", "-framerate",
      "\(plan.timeline.rate)", "-skip_initial_bytes", "\(frames.lowerBound * plan.frameBytes(coding))",
    ] + tools.input("\(directory)/\(EncodePlan.framesFile(coding))", formats: "rawvideo")
  }

  private func command(_ arguments: [String]) -> ProcessCommand {
    let pixels = plan.rungs[0].size.width * plan.rungs[0].size.height
    return tools.command(
      tools.quietFFmpeg + arguments, clip: directory, directory: directory,
      cpuSeconds: 60 + frames.count * pixels / 200_000)
  }
}

/// VMAF over the frames of a shot that were scored.
public struct Scores: Hashable, Sendable {
  public var mean: Double
  /// It weighs bad frames more. Of each score plus one, as libvmaf has it.
  public var harmonic: Double
  public var firstPercentile: Double

  public init(mean: Double, harmonic: Double, firstPercentile: Double) {
    (self.mean, self.harmonic, self.firstPercentile) = (mean, harmonic, firstPercentile)
  }

  /// - Parameter csv: `ShotCommands.scoresFile`.
  /// - Throws: `badOutput` where it has no score.
  public init(csv: String) throws(MediaFailure) {
    let rows = csv.split(separator: "\n").map { $0.split(separator: ",") }
    let column = rows.first?.firstIndex(of: "vmaf") ?? .max
    let scores = rows.dropFirst().compactMap { column < $0.count ? Double($0[column]) : nil }
      .filter { (0...100).contains($0) }.sorted()
    guard !scores.isEmpty else { throw MediaFailure(.badOutput, "VMAF scored no frames") }
    let count = Double(scores.count)
    self.init(
      mean: scores.reduce(0, +) / count, harmonic: count / scores.reduce(0) { $0 + 1 / ($1 + 1) } - 1,
      firstPercentile: scores[scores.count / 100])
  }
}
