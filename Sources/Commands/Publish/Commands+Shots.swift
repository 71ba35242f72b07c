// `marquee shots`: where the encoder would cut a clip, without a cluster. Frames count as the decoder gives them.

import Base
import CLI
import LocalSystem
import Shots
import World

extension Command {
  static var shotsCommand: Command {
    .reporting(
      ["shots"], "Lists the cuts, dissolves and fades in a video file.", positions: ["FILE"],
      options: [OptionRule(name: "--rate", value: "N", help: "The video's frame rate (default: the file's own).")]
    ) { arguments in
      let clip = Files.absolute(arguments.words[0])
      let given = Double(try arguments.integer("--rate", in: 1...120, default: 24))
      let rate = arguments.text("--rate") == nil ? frameRate(of: clip) ?? given : given
      let found = try shots(of: clip, rate: rate)
      let transitions = found.transitions.map {
        JSON.object(["frame": .integer(Int64($0.frame)), "kind": .string($0.kind.rawValue)])
      }
      let json = JSON.object(["frames": .integer(Int64(found.frameCount)), "transitions": .array(transitions)])
      let lines = TextTable.lines(
        found.transitions.map {
          ["frame \($0.frame)", ContentText.minutes(Int64(Double($0.frame) / rate)), $0.kind.rawValue]
        })
      let all =
        "\(found.transitions.count + 1) shots in \(found.frameCount) frames;"
        + " an encode merges shots shorter than one second and splits those longer than five"
      return CommandResult(json, lines: lines + [all])
    }
  }

  /// Nil if the file states none, or cannot be read.
  private static func frameRate(of clip: String) -> Double? {
    let words = [
      ToolLocator.path("", "ffprobe"), "-loglevel", "error", "-select_streams", "V:0", "-show_entries",
      "stream=avg_frame_rate", "-of", "default=nokey=1:noprint_wrappers=1", "file:" + clip,
    ]
    let outcome = try? RealLoop.run { try await $0.processes.run(ProcessCommand(arguments: words)) }
    let terms = (outcome?.output ?? "").split { !$0.isNumber }.compactMap { Double($0) }
    guard terms.count >= 2, (1...240).contains(terms[0] / terms[1]) else { return nil }
    return terms[0] / terms[1]
  }

  private static func shots(of clip: String, rate: Double) throws -> ShotList {
    _ = try Files.size(clip)
    let file = "/tmp/marquee-shots-\(Hex.encode(try Files.randomBytes(8)))"
    defer { Files.remove(file) }
    let words = [
      ToolLocator.path("", "ffmpeg"), "-nostdin", "-loglevel", "error", "-threads", "1", "-filter_threads", "1", "-i",
      "file:" + clip, "-map", "0:V:0", "-vf", ShotDetector.filters, "-fps_mode", "passthrough", "-f", "rawvideo", file,
    ]
    let outcome = try RealLoop.run { try await $0.processes.run(ProcessCommand(arguments: words)) }
    guard outcome.status.isSuccess else {
      throw CommandFailure("\(clip) cannot be read: \(outcome.error.prefix { !$0.isNewline })")
    }
    var detector = ShotDetector(framesPerSecond: rate)
    let pieceBytes = 256 * ShotDetector.frameBytes
    for offset in stride(from: 0, to: Int(try Files.size(file)), by: pieceBytes) {
      detector.take(try Files.piece(file, at: offset, maxBytes: pieceBytes))
    }
    return detector.finish()
  }
}
