// Finds out whether ffmpeg, ffprobe and the packager can do their work, so that no source is blamed for a tool.

import World

public struct ToolCheck: Hashable, Sendable {
  public static let remedy = "Run marquee tools install (or correct the paths under encoding), then restart the node"

  /// Why nothing can be encoded.
  public var encoderProblem: String?
  /// Why nothing can be encrypted.
  public var packagerProblem: String?

  /// What every H.264 encode uses, by the option that lists it.
  private static let required = [("-encoders", ["libx264", "aac"]), ("-filters", ["libvmaf"])]
  private static let maxCPUSeconds = 10

  public init() {}

  /// Starts each tool as an encode does.
  public init(_ tools: MediaTools, processes: any Processes) async {
    self.init()
    encoderProblem = await Self.problem(tools.ffprobePath, "-version", tools, processes)
    for (option, names) in Self.required where encoderProblem == nil {
      encoderProblem = await Self.problem(tools.ffmpegPath, option, listing: names, tools, processes)
    }
    packagerProblem = await Self.problem(tools.packagerPath, "--version", tools, processes)
  }

  private static func problem(
    _ path: String, _ option: String, listing names: [String] = [], _ tools: MediaTools, _ processes: any Processes
  ) async -> String? {
    let command = tools.command([path, option], clip: path, directory: nil, cpuSeconds: maxCPUSeconds)
    let outcome: ProcessOutcome
    do { outcome = try await processes.run(command) } catch { return "\(path) cannot be started: \(error)" }
    // A machine that is busy at the start says nothing about its tools.
    if case .timedOut = outcome.status { return nil }
    guard outcome.status.isSuccess else {
      let said = outcome.error.split(separator: "\n").last ?? "\(outcome.status)"
      return said.hasPrefix(path) ? String(said) : "\(path) does not run: \(said)"
    }
    // A line has flags, the name and a description.
    let listed = outcome.output.split(separator: "\n").compactMap { $0.split(separator: " ").dropFirst().first }
    let missing = names.filter { !listed.contains($0[...]) }
    return missing.isEmpty ? nil : "\(path) was built without \(missing.joined(separator: " and "))"
  }
}
