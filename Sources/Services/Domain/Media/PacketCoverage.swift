// How much of a fragmented MP4 its packets cover. Such a file states no length of its own, so ffprobe takes a damaged
// fragment for the end of the title, without an error.

import World

public struct PacketCoverage: Sendable {
  private static let trailerBytes: Int64 = 4096

  private let source: SourceInfo
  private var payloadBytes: Int64 = 0
  private var end: Int64 = 0

  /// Nil unless the source is fragmented.
  public init?(_ source: SourceInfo) {
    guard source.isFragmented else { return nil }
    self.source = source
  }

  /// The run whose lines `take` reads.
  public func command(_ tools: MediaTools, input: String) -> ProcessCommand {
    tools.command(
      [tools.ffprobePath, "-v", "error", "-show_entries", "packet=size,pos", "-of", "csv=p=0"] + tools.input(input),
      clip: input, directory: nil, cpuSeconds: Probe.budgetSeconds(bytes: source.sizeBytes))
  }

  /// Takes a line such as `174,96795`.
  public mutating func take(line: String) {
    let numbers = line.split(separator: ",").compactMap { Int64($0) }.filter { (0...source.sizeBytes).contains($0) }
    guard numbers.count == 2 else { return }
    payloadBytes = min(source.sizeBytes, payloadBytes + numbers[0])
    end = max(end, numbers[0] + numbers[1])
  }

  /// The bytes after the last packet, or 0 if an index and metadata may explain them.
  var unreadBytes: Int64 {
    let rest = source.sizeBytes - end
    // The index at the end has an entry for each fragment, which is less than a third of that fragment's header.
    let indexBytes = max(0, end - payloadBytes) / 3
    return rest > Self.trailerBytes + indexBytes + source.sizeBytes / 100 ? rest : 0
  }
}
