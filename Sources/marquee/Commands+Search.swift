// `marquee search-bench`: what searching costs and finds, without a node around it. `Tools/bench --search` makes the
// queries and reads the answers.

import Base
import Glibc
import Search
import World

extension Command {
  static var searchCommands: [Command] {
    [
      Command(
        words: ["search-bench"], summary: "times queries over a catalogue in memory",
        options: [
          OptionRule(name: "--catalog", value: "FILE", help: "titles, one JSON object a line", isRequired: true),
          OptionRule(name: "--queries", value: "FILE", help: "queries, one JSON object a line", isRequired: true),
        ],
        notes: """
          A title has id, title, year, cast, genres and synopsis. A query has text, and may have limit, facets, and
          complete: the last word is typed to its end. The first line of output is about the index; then comes one for
          each query, with the microseconds of the fastest of three passes.
          """,
        run: searchBench)
    ]
  }

  private static let maxCatalogBytes = 1 << 30

  private static func searchBench(_ arguments: Arguments) throws -> Int32 {
    let titles = try jsonLines(arguments.text("--catalog") ?? "").map(SearchBench.document)
    let queries = try jsonLines(arguments.text("--queries") ?? "").map(SearchBench.query)
    let lines = try RealLoop.run { world in
      SearchBench.run(titles, queries, cpuSeconds: cpuSeconds) { world.clock.exactNow.nanoseconds }
    }
    for line in lines { print(line.text) }
    return 0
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
