// A node's log: written by its process to standard error, read back by `marquee cluster` where a node has stopped.

import Base
import Data
import Node
import Text
import World

/// One line for each event on standard error: time, level, event, then its facts.
public final class LineLog: AdjustableLogSink {
  /// Written at every level: `ServedNode` tells by them whether a node crashed or was stopped.
  private static let lifecycleEvents = ["serving", "stopped"]

  private let clock: any Clock & Timers
  private lazy var output = LogOutput(timers: clock) { [unowned self] in
    line(.warning, "log lines were dropped, because they could not be written", [("count", "\($0)")])
  }
  private let format: Configuration.Logging.Format
  public var level: LogLevel

  private init(clock: any Clock & Timers, _ settings: Configuration.Logging) {
    self.clock = clock
    format = settings.format
    level = settings.level
  }

  public static func logger(clock: any Clock & Timers, _ settings: Configuration.Logging) -> Logger {
    Logger(sink: LineLog(clock: clock, settings), minimum: .debug)
  }

  public var backlogProgress: UInt64? { output.writer.progress }

  public func write(level: LogLevel, event: String, facts: [(String, String)]) {
    guard level >= self.level || Self.lifecycleEvents.contains(event) else { return }
    output.write(line(level, event, facts))
  }

  private func line(_ level: LogLevel, _ event: String, _ facts: [(String, String)]) -> String {
    let time = CivilTime.timestampText(milliseconds: clock.wallMicroseconds / 1000, separator: "T")
    let all = [("time", time), ("level", "\(level)"), ("event", event)] + facts
    return (format == .json ? LogLine.json(all) : LogLine.text(all)).escapingControls + "\n"
  }
}

/// A line of a node's log: a JSON object, or `key=value` pairs in which values that are not plain words are quoted.
enum LogLine {
  static func text(_ facts: [(key: String, value: String)]) -> String {
    facts.map { "\($0.key)=\(quoted($0.value))" }.joined(separator: " ")
  }

  /// Keys are in snake case and unique: a repeated one gets an underscore at its end.
  static func json(_ facts: [(key: String, value: String)]) -> String {
    var seen: Set<String> = []
    let members = facts.map { fact in
      var key = fact.key.replacing(" ", with: "_")
      while !seen.insert(key).inserted { key += "_" }
      return JSON.Member(key, .string(fact.value))
    }
    return JSON.object(members).text
  }

  private static func quoted(_ text: String) -> String {
    let isPlain =
      !text.isEmpty
      && text.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F && $0 != UInt8(ascii: "\"") && $0 != UInt8(ascii: "=") }
    return isPlain ? text : JSON.string(text).text
  }

  /// Empty for a line of another kind.
  static func facts(of line: Substring) -> [String: String] {
    var facts: [String: String] = [:]
    if line.first == "{" {
      for member in (try? JSON(parsing: Array(line.utf8)))?.members ?? [] { facts[member.key] = member.value.string }
      return facts
    }
    var rest = line
    while let equals = rest.firstIndex(of: "=") {
      let key = String(rest[..<equals])
      rest = rest[rest.index(after: equals)...]
      var end = rest.firstIndex(of: " ") ?? rest.endIndex
      if rest.first == "\"" {
        // A JSON string has spaces, and escapes its own quotes.
        end = rest.dropFirst().startIndex
        while end < rest.endIndex, rest[end] != "\"" {
          end = rest.index(end, offsetBy: rest[end] == "\\" ? 2 : 1, limitedBy: rest.endIndex) ?? rest.endIndex
        }
        guard end < rest.endIndex else { return facts }
        end = rest.index(after: end)
      }
      let value = rest[..<end]
      facts[key] = value.first == "\"" ? (try? JSON(parsing: Array(value.utf8)))?.string : String(value)
      rest = rest[end...].dropFirst()
    }
    return facts
  }
}
