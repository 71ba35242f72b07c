// The runs that decode one segment of a published track.

import World

public struct SegmentCommands: Sendable {
  /// The header of a track and one of its fragments.
  public static let file = "segment.mp4"

  private let tools: MediaTools
  private let directory: String

  /// - Parameter directory: the attempt's own; absolute.
  public init(_ tools: MediaTools, directory: String) {
    self.tools = tools
    self.directory = directory
  }

  /// Decodes `file`, which may be audio, only for its errors.
  public func trialDecode(_ encryption: Encryption?) -> ProcessCommand {
    decode(to: ["-f", "null", "-"], encryption, cpuSeconds: 600)
  }

  func decode(to output: [String], _ encryption: Encryption?, cpuSeconds: Int) -> ProcessCommand {
    let input = TrackInput(tools, path: "\(directory)/\(Self.file)", key: encryption?.key.bytes)
    // By default, the HEVC decoder skips an invalid slice without an error.
    let arguments = tools.quietFFmpeg + ["-err_detect", "explode", "-export_side_data", "film_grain"]
    var command = tools.command(
      arguments + input.arguments + output, clip: directory, directory: directory, cpuSeconds: cpuSeconds)
    command.standardInput = input.script
    return command
  }
}
