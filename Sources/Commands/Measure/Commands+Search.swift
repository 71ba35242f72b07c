// `marquee search-bench`: what searching costs and finds, without a node around it. `Tools/bench --search` makes the
// queries and reads the answers.

import Base
import CLI
import Glibc
import LocalSystem
import Search
import World

extension Command {
  public static var searchCommands: [Command] {
    [
      .reporting(
        ["search-bench"], "Times search queries on an in-memory catalogue.",
        options: [
          OptionRule(name: "--catalog", value: "FILE", help: "The titles, as NDJSON.", isRequired: true),
          OptionRule(name: "--queries", value: "FILE", help: "The queries, as NDJSON.", isRequired: true),
        ],
        notes:
          "A title has id, title, year, cast, genres, synopsis and episodes (each with id and title)."
          + " A query has text, and optionally limit, facets"
          + " and complete (the last word is not a prefix). The first line of output describes the index. Each"
          + " further line is one query, with the microseconds of the fastest of three passes.",
        searchBench)
    ]
  }

  private static let maxCatalogBytes = 1 << 30

  private static func searchBench(_ arguments: Arguments) throws -> CommandResult {
    let titles = try jsonLines(arguments.text("--catalog") ?? "").map(SearchBench.document)
    let queries = try jsonLines(arguments.text("--queries") ?? "").map(SearchBench.query)
    let lines = try RealLoop.run { world in
      SearchBench.run(titles, queries, cpuSeconds: cpuSeconds) { world.clock.exactNow.nanoseconds }
    }
    return CommandResult(
      .object(["index": lines[0], "queries": .array(Array(lines.dropFirst()))]), lines: lines.map(\.text))
  }

  private static func jsonLines(_ path: String) throws -> [JSON] {
    try Files.read(path, maxBytes: maxCatalogBytes).split(separator: UInt8(ascii: "\n")).map { line in
      try JSON(parsing: Array(line))
    }
  }

  /// What this process has used so far.
  static func cpuSeconds() -> Double {
    var usage = rusage()
    unsafe getrusage(__rusage_who_t(RUSAGE_SELF.rawValue), &usage)
    let seconds: Int = usage.ru_utime.tv_sec + usage.ru_stime.tv_sec
    let microseconds: Int = usage.ru_utime.tv_usec + usage.ru_stime.tv_usec
    return Double(seconds) + Double(microseconds) / 1e6
  }
}
