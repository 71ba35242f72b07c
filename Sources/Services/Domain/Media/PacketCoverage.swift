// How much of a fragmented MP4 its packets cover. Such a file states no length of its own, so ffprobe takes a damaged
// fragment for the end of the title, without an error.

import World

public struct PacketCoverage: Sendable {
  /// The index at the file's end has an entry for each fragment of each track.
  private static let indexBytesPerPacket: Int64 = 32
  private static let trailerBytes: Int64 = 4096

  private let source: SourceInfo
  private var packets: Int64 = 0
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
    packets += 1
    end = max(end, numbers[0] + numbers[1])
  }

  /// The bytes after the last packet, or 0 if an index and metadata may explain them.
  public var unreadBytes: Int64 {
    let rest = source.sizeBytes - end
    return rest > Self.trailerBytes + packets * Self.indexBytesPerPacket + source.sizeBytes / 100 ? rest : 0
  }
}
