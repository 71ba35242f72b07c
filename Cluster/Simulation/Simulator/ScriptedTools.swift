// ffprobe and ffmpeg by a script: they take virtual time, read and write the machine's files, and go wrong as tools do.
// A clip here is a text, what ffprobe says of it, with its number of frames; anything else is no clip.

import Base
import Encoding
import Media
import Shots
import TestWorld
import World

final class ScriptedTools: Processes {
  static let tools = MediaTools(ffmpegPath: "/tools/ffmpeg", ffprobePath: "/tools/ffprobe", maxEncodeTime: .seconds(40))

  /// With sound. At a second a chunk, the short one has five stages on whatever nodes, and the long one has all.
  static let clips = [clip(frames: 60), clip(frames: 60), clip(frames: 144)]

  private static func clip(frames: Int) -> [UInt8] {
    [UInt8](
      """
      {"streams":[{"index":0,"codec_name":"h264","codec_type":"video","width":320,"height":180,"pix_fmt":"yuv420p",
      "r_frame_rate":"24/1","avg_frame_rate":"24/1","time_base":"1/24","nb_read_packets":\(frames),
      "nb_frames":\(frames)},{"index":1,
      "codec_name":"aac","codec_type":"audio","channels":2,"sample_rate":"44100"}],
      "format":{"format_name":"mov","duration":"\(Double(frames) / 24)"},"frames":\(frames)}
      """.utf8)
  }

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
    if process.simulation.random.oneIn(400) { return child }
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
    let words = command.arguments
    if let act = pictures(command) { return act }
    let folder = process.files.relativePath(command.workingDirectory ?? "")
    if words.contains("libx264") { return encode(command, into: folder) }
    if words.contains(where: { $0.contains("libvmaf") }) { return score(in: folder) }
    // An inspection finds nothing, and no loudness is measured.
    if words.suffix(2) == ["null", "-"] { return Act(nanoseconds: 50_000_000) }
    guard let clip = clip(of: command), let frames = clip["frames"]?.integer.map(Int.init) else {
      return Act(nanoseconds: 50_000_000, errors: ["Invalid data found when processing input"])
    }
    var act = Act(nanoseconds: Int64(20 + process.simulation.random.below(1_000)) * 1_000_000)
    if words.contains("rawvideo") {
      act.files = [("\(folder)/\(EncodePlan.thumbnailsFile)", Self.thumbnails(command))]
    } else if words.contains("aac") {
      act.files = [("\(folder)/a0.mp4", FragmentedFile.sound(channels: 2, frames: frames * 2000 / 1024 + 3))]
    } else {
      act.output = words.contains("framecrc") ? Self.surveyed(frames, by: command) : [clip.text]
    }
    return act
  }

  /// One for each frame that the command asks for; there is a cut each second and a quarter.
  private static func thumbnails(_ command: ProcessCommand) -> [UInt8] {
    let start = command.arguments.joined().split(separator: "start_time=").dropFirst().first?.prefix { $0 != ":" }
    let first = Int(((Double(start ?? "") ?? 0) * 24).rounded())
    let bounds = ["start_frame=", "end_frame="].map { first + number(behind: $0, in: command) }
    return (bounds[0]..<bounds[1]).flatMap { frame in
      let line = (0..<64).map { UInt8(40 + ($0 / (2 + frame / 30 % 3 * 5) + frame / 30) % 2 * 150) }
      return Array(repeatElement(line, count: ShotDetector.frameBytes / 64).joined())
    }
  }

  private static func number(behind name: String, in command: ProcessCommand) -> Int {
    let text = command.arguments.joined(separator: " ")
    return text.firstRange(of: name).flatMap { Int(text[$0.upperBound...].prefix(while: \.isNumber)) } ?? 0
  }

  /// Each picture that the command asks for, and the sound in one piece.
  private static func surveyed(_ frames: Int, by command: ProcessCommand) -> [String] {
    let end = number(behind: "trim=end=", in: command)
    let wanted = number(behind: "-ss ", in: command)..<(end > 0 ? end : .max)
    let times =
      command.arguments.contains("-vf") ? (0..<frames).map { $0 * 1_000_000 / 24 }.filter(wanted.contains) : []
    let sound = command.arguments.contains("-af") ? ["0, \(Survey.pictureMark - 1), 0, \(frames * 2000)"] : []
    return times.map { "0, \(Survey.pictureMark), \($0), 41667" } + sound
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

  /// A frame is the smaller the higher the rate factor is.
  private func encode(_ command: ProcessCommand, into folder: String) -> Act {
    let (frames, factor) = (Self.number(behind: "-frames:v ", in: command), Self.number(behind: "-crf ", in: command))
    var bytes =
      FragmentedFile.header(timescale: 24_000, entry: FragmentedFile.avc1(320, 180))
      + FragmentedFile.pictureFragment(Array(repeating: 20 * (50 - factor), count: frames), duration: 1000, at: 0)
    var act = Act(nanoseconds: Int64(100 + process.simulation.random.below(3_000)) * 1_000_000)
    if process.simulation.random.oneIn(40) {
      sometimes("encoder failed")
      act.errors = ["No space left on device"]
      bytes.removeLast(bytes.count / 2)
    }
    act.files = [("\(folder)/\(ShotCommands.encodeFile)", bytes)]
    return act
  }

  /// The larger, the better.
  private func score(in folder: String) -> Act {
    let bytes = process.files.text("\(folder)/\(ShotCommands.encodeFile)")?.utf8.count ?? 0
    let text = "Frame,vmaf\n0,\(max(0, 99 - 150_000 / max(1, bytes)))\n"
    return Act(nanoseconds: 50_000_000, files: [("\(folder)/\(ShotCommands.scoresFile)", Array(text.utf8))])
  }
}

private final class ScriptedChild: ChildProcess {
  let id: Int32
  let cpuTime = Duration.seconds(1)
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
