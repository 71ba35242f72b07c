// Finds the end of a node's or an edge's log: in a file, or in systemd's journal.

import LocalSystem
import World

enum LogSource {
  private static let maxLines = 1_000
  private static let maxBytes = 1 << 20

  static func lines(ofFile path: String) throws -> [Substring] {
    // A pipe has no size. A byte order mark is at the start, so only a whole file can be decoded.
    let isLarge = ((try? Files.size(path)) ?? 0) > Files.defaultMaxBytes
    let bytes = try isLarge ? Files.tail(path, maxBytes: maxBytes) : Files.unmarked(path)
    let text = String(decoding: bytes.suffix(maxBytes), as: UTF8.self)
    return text.split(whereSeparator: \.isNewline).suffix(maxLines)
  }

  /// The same for a log that may just have been rotated.
  static func lines(ofRotatedFile path: String) throws -> [Substring] {
    let older = (try? lines(ofFile: "\(path).1")) ?? []
    return try (older + lines(ofFile: path)).suffix(maxLines)
  }

  /// Empty if there is no journal, or this user may not read it.
  static func lines(ofUnit unit: String) -> [Substring] {
    var lines: [Substring] = []
    // The newest come first, because long output is cut.
    let arguments = ["journalctl", "--unit", unit, "--lines", "\(maxLines)", "--reverse", "--quiet", "--output", "cat"]
    try? ProgramRunner.with { runner in
      let command = ProcessCommand(arguments: arguments, limits: ProcessLimits(wallTime: .seconds(20)))
      let outcome = try await runner.run(command, ifMissing: "there is no journal")
      if outcome.status.isSuccess { lines = outcome.lines.reversed().map { $0[...] } }
    }
    return lines
  }
}
