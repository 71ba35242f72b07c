// `marquee quality`: the report on attempts to play, with the watch time and bitrate from the sums of events.

import Base
import CLI
import Connect
import Events
import Web

enum QualityCommand {
  private typealias Sums = OperationCall<NoContent, APIList<QualityTotals>>.Answer

  private struct Grouping {
    let word: String
    /// Nil for the report's points.
    let dimension: AttemptDimension?
    /// Nil if the sums of events are not kept by it.
    var ofSums: String?
  }

  private static let groupings = [
    Grouping(word: "title", dimension: .videoID, ofSums: "video_id"),
    Grouping(word: "episode", dimension: .episodeID),
    Grouping(word: "error", dimension: .error),
    Grouping(word: "device", dimension: .device, ofSums: "device"),
    Grouping(word: "browser", dimension: .browser),
    Grouping(word: "system", dimension: .system),
    Grouping(word: "app-version", dimension: .appVersion),
    Grouping(word: "country", dimension: .country, ofSums: "region"),
    Grouping(word: "region", dimension: .country, ofSums: "region"),
    Grouping(word: "source", dimension: .source, ofSums: "edge"),
    Grouping(word: "edge", dimension: .source, ofSums: "edge"),
    Grouping(word: "hour", dimension: nil, ofSums: "hour"),
    Grouping(word: "day", dimension: nil),
  ]
  private static let words = groupings.map(\.word).joined(separator: ", ")
  private static let maxEdgeHours = 168
  private static let timeout = Duration.seconds(120)

  static var command: Command {
    AttemptService.getReport.command(
      "playback quality",
      summary: "Shows how well titles play, against the previous period, and what has become worse.",
      options: [
        OptionRule(name: "--by", value: "WHAT", help: "Groups by one of \(words) (default: title)."),
        OptionRule(name: "--hours", value: "N", help: "How many hours to look back, up to 744 (default: 24)."),
      ],
      notes:
        "Filters can be combined. The minutes, the bitrate and the JSON field sums come from marquee.playback_quality,"
        + " up to five minutes after the events. You get them for the latest hours by title, device, country, source"
        + " or hour, with no filter but --video-id.", run)
  }

  private static func run(_ given: OperationArguments<NoContent, AttemptReport>) throws -> CommandResult {
    let arguments = given.arguments
    let word = arguments.text("--by") ?? "title"
    guard let grouping = groupings.first(where: { $0.word == word }) else {
      throw UsageFailure(message: "--by must be one of \(words), not \(word)")
    }
    let isDaily = arguments.has("--days") || word == "day"
    guard !isDaily || !(arguments.has("--hours") || word == "hour") else {
      throw UsageFailure(message: "--days and --by day cannot be combined with --hours or --by hour")
    }
    let hours = try arguments.integer("--hours", in: 1...744, default: 24)
    var given = given
    given.call.timeout = timeout
    given.call.query["by"] = grouping.dimension?.rawValue
    if !isDaily { given.call.query["hours"] = "\(hours)" }
    if isDaily { given.call.query["days"] = "\(try arguments.integer("--days", in: 1...200, default: 7))" }
    let sums = try sums(by: grouping, hours: hours, query: given.call.query.compactMapValues(\.self), arguments)
    let report = try given.send()
    let text = QualityText(report: report.value, sums: sums?.value.items)
    return CommandResult(
      .object((report.json.members ?? []) + (sums?.json.members ?? [])),
      lines: text.lines(heading: word, isByTime: grouping.dimension == nil))
  }

  /// Nil if the sums of events cannot answer this query.
  private static func sums(by grouping: Grouping, hours: Int, query: [String: String], _ arguments: Arguments) throws
    -> Sums?
  {
    guard let group = grouping.ofSums, Set(query.keys).isSubset(of: ["by", "hours", "video_id"]),
      group != "edge" || hours <= maxEdgeHours
    else { return nil }
    let call = EventService.getQuality.call(query: ["by": group, "hours": "\(hours)", "video_id": query["video_id"]])
    return try call.send("playback quality", arguments)
  }
}
