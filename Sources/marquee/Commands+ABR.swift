// `marquee abr simulate`: the rules by which players choose rungs, over recorded links.

import ABR
import Base

extension Command {
  static var abrCommand: Command {
    Command(
      words: ["abr", "simulate"], summary: "plays a title over recorded links by each rule of adaptation",
      positions: ["TRACES", "SIZES"],
      options: [
        OptionRule(name: "--rates", value: "N,N", help: "the rungs' kbit/s (default: 300,750,1200,1850,2850,4300)"),
        OptionRule(name: "--seconds", value: "N", help: "how long a segment is (default: 4)"),
        OptionRule(name: "--segments", value: "N", help: "how many are played at most (default: 48)"),
        OptionRule(name: "--record", value: "FILE", help: "writes each decision of the player's own rule, as JSON"),
      ]
    ) { arguments in
      let (rates, segments) = try title(arguments)
      let traces = try texts(in: arguments.words[0]).map { name, text in
        guard let trace = Trace(text) else { throw CommandFailure("\(name) wants lines of rising seconds and Mbit/s") }
        return trace
      }
      let rows = try Rule.allCases.map { rule in
        let all = traces.map { Viewing(rates: rates, segments: segments, over: $0, by: rule) }
        if rule == .marquee, let path = arguments.text("--record") { try Files.write(record(all).text, to: path) }
        func mean(_ digits: Int, _ value: (Viewing) -> Double) -> String {
          TextTable.number(all.reduce(0) { $0 + value($1) } / Double(all.count), digits: digits)
        }
        return [
          rule.rawValue, mean(3, \.quality), mean(0, \.kbps), mean(2, \.stallSeconds), mean(1) { Double($0.changes) },
        ]
      }
      print(TextTable.lines([["RULE", "QOE", "KBIT/S", "STALLED S", "CHANGES"]] + rows).joined(separator: "\n"))
      print(
        "Means over \(traces.count) links. QoE is a segment's Mbit/s, less its change, less 4.3 for a second of stall.")
      return 0
    }
  }

  private static func title(_ arguments: Arguments) throws -> (rates: [Double], segments: [Situation.Segment]) {
    let rates = (arguments.text("--rates") ?? "300,750,1200,1850,2850,4300").split(separator: ",").map {
      Double($0) ?? 0
    }
    guard (1...8).contains(rates.count), rates == rates.sorted(), rates.allSatisfy((1...1e6).contains) else {
      throw CommandFailure("--rates wants 1 to 8 numbers that rise, such as 300,750,1200")
    }
    let sizes = try texts(in: arguments.words[1]).map {
      $1.split(whereSeparator: \.isWhitespace).map { Double($0) ?? 0 }
    }
    let count = min(sizes.map(\.count).min() ?? 0, try arguments.integer("--segments", in: 2...100_000, default: 48))
    guard sizes.count == rates.count, count >= 2, sizes.joined().allSatisfy((1...1e9).contains) else {
      throw CommandFailure(
        "\(arguments.words[1]) wants a file for each of \(rates.count) rates, with a segment's bytes a line")
    }
    let seconds = Double(try arguments.integer("--seconds", in: 1...30, default: 4))
    return (rates, (0..<count).map { at in Situation.Segment(seconds: seconds, bytes: sizes.map { $0[at] }) })
  }

  /// In the order of their names.
  private static func texts(in folder: String) throws -> [(name: String, text: String)] {
    let paths = Files.names(in: folder).sorted().map { "\(folder)/\($0)" }
    guard !paths.isEmpty else { throw CommandFailure("\(folder) is no folder with files") }
    return try paths.map { ($0, try Files.text($0)) }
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
