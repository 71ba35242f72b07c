// `marquee abr simulate`: the rules by which players choose rungs, over recorded links.

import ABR
import Base
import CLI
import LocalSystem

extension Command {
  public static var abrCommand: Command {
    .reporting(
      ["abr", "simulate"], "Compares adaptive bitrate rules on recorded network traces.",
      positions: ["TRACES", "SIZES"],
      options: [
        OptionRule(
          name: "--rates", value: "N,N",
          help: "The renditions' bitrates in kbit/s (default: 300,750,1200,1850,2850,4300)."),
        OptionRule(name: "--seconds", value: "N", help: "The segment duration (default: 4)."),
        OptionRule(name: "--segments", value: "N", help: "The most segments to play (default: 48)."),
        OptionRule(name: "--record", value: "FILE", help: "Writes each decision of Marquee's own rule as JSON."),
        .encoding,
      ],
      notes:
        "TRACES is a file, or a directory of files, with a time in seconds and a rate in Mbit/s on each line,"
        + " separated by spaces, tabs, commas or semicolons. A header may name other units, such as ms or kbit/s."
        + " SIZES is a directory with a file for each rendition, with one segment size in bytes on each line."
    ) { arguments in
      let (rates, segments) = try title(arguments)
      let traces = try files(at: arguments.words[0], arguments, Trace.init)
      var rows = [["RULE", "QOE", "KBIT/S", "STALLED S", "CHANGES"]]
      var rules: [JSON] = []
      for rule in Rule.allCases {
        let all = traces.map { Viewing(rates: rates, segments: segments, over: $0, by: rule) }
        if rule == .marquee, let path = arguments.text("--record") { try Files.writeOutput(record(all).text, to: path) }
        func mean(_ value: (Viewing) -> Double) -> Double { all.reduce(0) { $0 + value($1) } / Double(all.count) }
        let figures: [(name: String, value: Double, digits: Int)] = [
          ("qoe", mean(\.quality), 3), ("kbps", mean(\.kbps), 0), ("stall_seconds", mean(\.stallSeconds), 2),
          ("changes", mean { Double($0.changes) }, 1),
        ]
        rows.append([rule.rawValue] + figures.map { TextTable.number($0.value, digits: $0.digits) })
        rules.append(
          JSON.object(["rule": .string(rule.rawValue)]).adding(figures.map { JSON.Member($0.name, .number($0.value)) }))
      }
      let note =
        "Means over \(traces.count) traces. QoE is a segment's Mbit/s, minus its change, minus 4.3 per second of stall."
      return CommandResult(
        .object(["traces": .count(traces.count), "rules": .array(rules)]), lines: TextTable.lines(rows) + [note])
    }
  }

  private static func title(_ arguments: Arguments) throws -> (rates: [Double], segments: [Situation.Segment]) {
    let rates = (arguments.text("--rates") ?? "300,750,1200,1850,2850,4300").split(separator: ",").map {
      Double($0) ?? 0
    }
    guard (1...8).contains(rates.count), rates == rates.sorted(), rates.allSatisfy((1...1e6).contains) else {
      throw CommandFailure("--rates must be 1 to 8 increasing numbers, such as 300,750,1200")
    }
    // Names such as 300, 750 and 1200 do not sort by rate, but the renditions' sizes do.
    let sizes = try files(at: arguments.words[1], arguments, SegmentSizes.init).sorted { $0.mean < $1.mean }.map(
      \.bytes)
    let count = min(sizes.map(\.count).min() ?? 0, try arguments.integer("--segments", in: 2...100_000, default: 48))
    guard sizes.count == rates.count, count >= 2 else {
      throw CommandFailure(
        "\(arguments.words[1]) must have a file for each of \(rates.count) rates, with one segment size per line")
    }
    let seconds = Double(try arguments.integer("--seconds", in: 1...30, default: 4))
    return (rates, (0..<count).map { at in Situation.Segment(seconds: seconds, bytes: sizes.map { $0[at] }) })
  }

  /// Reads one file, or those of a directory in the order of their names, without what file managers leave there.
  private static func files<Content>(at path: String, _ arguments: Arguments, _ parse: (String) throws -> Content)
    throws -> [Content]
  {
    let names = Files.names(in: path).filter { !$0.hasPrefix(".") && !["Thumbs.db", "desktop.ini"].contains($0) }
    let paths = Files.isFolder(path) ? names.map { "\(path)/\($0)" } : [path]
    guard !paths.isEmpty else { throw CommandFailure("\(path) has no files") }
    return try paths.map { path in
      let decoded = try Files.decodedText(path, encoding: arguments.text("--encoding"))
      if let note = decoded.guessNote { Console.complain("warning: \(path): \(note)") }
      do { return try parse(decoded.text) } catch let failure as TraceFailure {
        throw CommandFailure("\(path): \(failure)")
      }
    }
  }

  private static func record(_ viewings: [Viewing]) -> JSON {
    func numbers(_ values: [Double]) -> JSON { .array(values.map(JSON.number)) }
    return .array(
      viewings.flatMap(\.decisions).map { now, rung in
        let segments = now.segments.map { JSON.object(["seconds": .number($0.seconds), "bytes": numbers($0.bytes)]) }
        return .object([
          "rates": numbers(now.rates), "segments": .array(segments), "buffer": .number(now.bufferSeconds),
          "samples": numbers(now.samples), "last": .integer(Int64(now.last)), "rung": .integer(Int64(rung)),
        ])
      })
  }
}
