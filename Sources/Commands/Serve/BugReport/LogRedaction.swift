// Reduces log lines to what may be shared. No pattern finds every secret or name, so this keeps only what is known to
// be harmless: events, which are constant text, and the values of the keys listed here.

import Base
import LocalSystem
import World

enum LogRedaction {
  private static let omitted = "[omitted]"
  private static let lineStarts = ["time=", "{\"time\":"]
  private static let leadingKeys = ["time", "level", "event"]
  private static let numberKeys: Set<String> = [
    "ahead_ms", "allowed", "attempt", "by_ms", "bytes", "bytes_cut", "bytes_on_disk", "count", "days_left", "epoch",
    "failures", "feature_level", "frame", "left", "mutations", "partitions", "ranges", "rows", "status", "suppressed",
    "wanted",
  ]
  /// The longest comes first, because some contain others.
  private static let systemErrors = (1...125).map(Files.reason).sorted { $0.count > $1.count }

  /// Lines that are not Marquee's are only counted. A runtime's message, for one, may quote data.
  static func redacted(_ lines: some Collection<Substring>) -> [String] {
    let kept = lines.compactMap(redacted(line:))
    return kept.count == lines.count ? kept : kept + ["(lines of another form, omitted: \(lines.count - kept.count))"]
  }

  private static func redacted(line: Substring) -> String? {
    // Docker's log files.
    let wrapped = line.hasPrefix("{\"log\":") ? LogLine.facts(of: line)["log"] : nil
    let line = wrapped?.prefix { !$0.isNewline } ?? line
    // A syslog or a container runtime puts its own words first.
    let starts = lineStarts.compactMap { line.firstRange(of: $0)?.lowerBound }
    let facts = starts.min().map { LogLine.facts(of: line[$0...]) } ?? [:]
    guard let event = facts["event"], leadingKeys.allSatisfy({ isHarmless(facts[$0] ?? "", of: $0, in: event) }) else {
      return nil
    }
    let keys = leadingKeys + facts.keys.filter { !leadingKeys.contains($0) && isProse($0) }.sorted()
    return LogLine.text(
      keys.compactMap { key in
        facts[key].map { (key, isHarmless($0, of: key, in: event) ? $0 : summary(of: $0)) }
      })
  }

  private static func isHarmless(_ value: String, of key: String, in event: String) -> Bool {
    // A full disk can cut a line short, and the next one then continues its value.
    guard !value.contains("time=") else { return false }
    return switch key {
    case "time": value.count == 24 && value.allSatisfy("0123456789-:.TZ".contains)
    case "level": ["debug", "info", "warning", "error"].contains(value)
    case "event": isProse(value)
    case "node": InternetAddress.bytes(value) != nil
    case "host": UUID(value) != nil
    case "signal", "version", "commit": event == CrashReports.crashEvent
    case "addresses", "function": event == CrashReports.stackEvent
    default: numberKeys.contains(key) && Int64(value) != nil
    }
  }

  /// Free text is reduced to any error of the operating system that it names.
  private static func summary(of text: String) -> String {
    guard text.utf8.contains(UInt8(ascii: " ")), let error = systemErrors.first(where: { text.contains($0) }) else {
      return omitted
    }
    return "\(omitted) \(error)"
  }

  /// Short words and small numbers.
  private static func isProse(_ text: String) -> Bool {
    text.utf8.count <= 200
      && text.split(whereSeparator: " _-,.:;'()".contains).allSatisfy { word in
        word.count <= 16 && word.allSatisfy { $0.isASCII && ($0.isLetter || ($0.isNumber && word.count <= 4)) }
      }
  }
}
