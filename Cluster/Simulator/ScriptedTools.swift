// ffprobe and ffmpeg by a script: they take virtual time, read and write the machine's files, and go wrong as tools do.
// A clip here is a text, what ffprobe says of it, with its number of frames; anything else is no clip.

import Base
import Media
import TestWorld
import World

final class ScriptedTools: Processes {
  static let tools = MediaTools(ffmpegPath: "/tools/ffmpeg", ffprobePath: "/tools/ffprobe", maxEncodeTime: .seconds(40))

  /// Two and a half seconds with sound.
  static let clip = [UInt8](
    """
    {"streams":[{"index":0,"codec_name":"h264","codec_type":"video","width":320,"height":180,"pix_fmt":"yuv420p",
    "r_frame_rate":"24/1","avg_frame_rate":"24/1","time_base":"1/24"},{"index":1,"codec_name":"aac",
    "codec_type":"audio","channels":2,"sample_rate":"44100"}],"format":{"format_name":"mov"},"frames":60}
    """.utf8)

  private unowned let process: SimulatedWorld
  private var lastID: Int32 = 0

  init(process: SimulatedWorld) { self.process = process }

  func spawn(
    _ command: ProcessCommand, line: @escaping (ProcessChannel, String) -> Void,
    exited: @escaping (ProcessStatus) -> Void
  ) throws(ProcessFailure) -> any ChildProcess {
    lastID += 1
    let child = ScriptedChild(id: lastID, process: process, exited: exited)
    if let limit = command.limits.wallTime {
      process.schedule(after: limit.wholeNanoseconds) { child.end(.timedOut) }
    }
    let act = act(command)
    // One that hangs is ended by its time limit.
    if process.simulation.random.oneIn(60) { return child }
    process.schedule(after: act.nanoseconds) { [process] in
      guard !child.isOver else { return }
      for (path, bytes) in act.files { process.files.put(path, bytes) }
      for text in act.output { line(.output, text) }
      for text in act.errors { line(.error, text) }
      child.end(.exited(code: act.errors.isEmpty ? 0 : 1))
    }
    return child
  }

  // MARK: What a tool does

  private struct Act {
    var nanoseconds: Int64
    var output: [String] = []
    var errors: [String] = []
    var files: [(path: String, bytes: [UInt8])] = []
  }

  private func act(_ command: ProcessCommand) -> Act {
    let random = process.simulation.random.below(1_000)
    if let act = pictures(command) { return act }
    // An inspection finds nothing.
    if command.arguments.suffix(2) == ["null", "-"] { return Act(nanoseconds: 50_000_000) }
    guard let clip = clip(of: command), let frames = clip["frames"]?.integer else {
      return Act(nanoseconds: 50_000_000, errors: ["Invalid data found when processing input"])
    }
    if command.arguments.contains("libx264") {
      return encode(clip, frames: Int(frames), into: command.workingDirectory ?? "", milliseconds: 500 + 10 * random)
    }
    let output = command.arguments.contains("framecrc") ? Self.surveyed(Int(frames)) : [clip.text]
    return Act(nanoseconds: Int64(20 + random) * 1_000_000, output: output)
  }

  /// Each picture, and the sound in one piece.
  private static func surveyed(_ frames: Int) -> [String] {
    (0..<frames).map { "0, \(Survey.pictureMark), \($0 * 1_000_000 / 24), 41667" }
      + ["0, \(Survey.pictureMark - 1), 0, \(frames * 2000)"]
  }

  /// Sprite sheets, a still, or its variants; nil where the command writes none of them.
  private func pictures(_ command: ProcessCommand) -> Act? {
    let names = command.arguments.filter { [".jpg", ".jpeg", ".webp"].contains(where: $0.hasSuffix) }
    guard !names.isEmpty else { return nil }
    let folder = process.files.relativePath(command.workingDirectory ?? "")
    return Act(
      nanoseconds: 50_000_000,
      output: ["frame:0", "lavfi.signalstats.YAVG=120", "lavfi.entropy.normalized_entropy.normal.Y=0.8"],
      files: names.map { ("\(folder)/\($0.replacing("%d", with: "1"))", [0xFF, 0xD8, 0xFF] + $0.utf8) })
  }

  private func clip(of command: ProcessCommand) -> JSON? {
    guard let place = command.arguments.firstIndex(of: "-i"), command.arguments.indices.contains(place + 1) else {
      return nil
    }
    let path = process.files.relativePath(String(command.arguments[place + 1].dropFirst("file:".count)))
    return process.files.text(path).flatMap { try? JSON(parsing: $0) }
  }

  private func encode(_ clip: JSON, frames: Int, into directory: String, milliseconds: Int) -> Act {
    var act = Act(nanoseconds: Int64(milliseconds) * 1_000_000)
    var survey = try? Survey(SourceInfo(ffprobe: clip.text))
    for line in Self.surveyed(frames) { survey?.take(line: line) }
    guard let survey, let plan = try? EncodePlan(survey)
    else { preconditionFailure("a clip that was probed has a plan: \(clip.text)") }
    let folder = process.files.relativePath(directory)
    for (index, rung) in plan.rungs.enumerated() {
      act.files.append(
        (
          "\(folder)/\(plan.videoFile(index))",
          FragmentedFile.picture(
            width: rung.size.width, height: rung.size.height, timescale: Int(plan.timescale),
            frameTicks: Int(plan.frameTicks), segmentFrames: plan.segmentFrames, frames: plan.expectedFrames)
        ))
    }
    for (index, track) in plan.audio.enumerated() {
      let sounds = Int(plan.audioSamples(frames: plan.expectedFrames)) / AudioPlan.frameSamples + 3
      act.files.append(
        ("\(folder)/\(plan.audioFile(index))", FragmentedFile.sound(channels: track.channels, frames: sounds)))
    }
    if process.simulation.random.oneIn(12) {
      sometimes("encoder failed")
      act.errors = ["No space left on device"]
      act.files = act.files.map { ($0.path, Array($0.bytes.prefix($0.bytes.count / 2))) }
    }
    return act
  }
}

private final class ScriptedChild: ChildProcess {
  let id: Int32
  private(set) var isOver = false
  private unowned let process: SimulatedWorld
  private let exited: (ProcessStatus) -> Void

  init(id: Int32, process: SimulatedWorld, exited: @escaping (ProcessStatus) -> Void) {
    self.id = id
    self.process = process
    self.exited = exited
  }

  func terminate(grace: Duration) { end(.signalled(signal: 15)) }
  func kill() { end(.signalled(signal: 9)) }

  func end(_ status: ProcessStatus) {
    guard !isOver else { return }
    isOver = true
    if status == .timedOut { sometimes("tool ended by its time limit") }
    process.schedule(after: 0) { [exited] in exited(status) }
  }
}
