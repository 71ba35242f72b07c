// `marquee top`, `quality` and `experiment`: what viewers watch, how well it plays, and what a row is worth.

import Base
import CLI
import Connect
import Events
import Home
import Web
import World

extension Command {
  public static var viewingCommands: [Command] {
    [
      .remote(
        ["top"], "Shows the ten most played titles.",
        options: [OptionRule(name: "--country", value: "XX", help: "A country code such as GB (default: worldwide).")],
        notes:
          "An account's plays of a title count at most once an hour, and decay with a half-life of two days. Counts"
          + " are exact up to 32,768 plays per hour and country; above that, the true count is within the margin."
      ) { arguments in
        let region = inPath(arguments.text("--country")?.uppercased() ?? "world")
        let chart = try operate(.get, "/charts/\(region)", arguments, "the chart")
        return CommandResult(chart, ViewingText.top(ChartReport(response: chart)))
      },
      .remote(
        ["quality"], "Shows playback quality as reported by players.",
        options: [
          OptionRule(name: "--by", value: "WHAT", help: "Groups by title (default), region, device, edge or hour."),
          OptionRule(name: "--hours", value: "N", help: "How many hours to look back, up to 744 (default: 24)."),
          OptionRule(name: "--video-id", value: "ID", help: "Only this title."),
        ],
        notes: "The totals are stored in marquee.playback_quality, up to five minutes after the events.", quality),
      .remote(
        ["experiment", "start"], "Starts an A/B test that shows a home page row to some profiles only.",
        positions: ["NAME", "ROW"],
        options: [
          OptionRule(name: "--percent", value: "N", help: "The percentage of profiles that see the row (default: 50).")
        ],
        notes: "ROW is a row ID such as trending_now, because_you_watched or genre."
      ) { arguments in
        let name = arguments.words[0]
        var body = ExperimentRequest.blank
        body.row = arguments.words[1]
        body.percent = try arguments.integer("--percent", in: 1...99, default: 50)
        _ = try operate(.put, "/experiments/\(inPath(name))", arguments, "the experiment", body: .request(body))
        return CommandResult(
          body.json.adding([JSON.Member("name", .string(name))]), "\(name) starts on every node within 5 seconds")
      },
      .remote(["experiment", "list"], "Shows each A/B test's play rate with and without its row.") { arguments in
        let experiments = try operate(.get, "/experiments", arguments, "the experiments")
        return CommandResult(experiments, ViewingText.experiments(APIList(response: experiments)))
      },
      .remote(["experiment", "stop"], "Ends an A/B test and discards its counts.", positions: ["NAME"]) { arguments in
        _ = try operate(.delete, "/experiments/\(inPath(arguments.words[0]))", arguments, "the experiment")
        return CommandResult(.object(["stopped": .string(arguments.words[0])]), "stopped: \(arguments.words[0])")
      },
    ]
  }

  private static func quality(_ arguments: Arguments) throws -> CommandResult {
    let group = arguments.text("--by") ?? "title"
    guard ["title", "region", "device", "edge", "hour"].contains(group) else {
      throw UsageFailure(message: "--by must be title, region, device, edge or hour, not \(group)")
    }
    let hours = try arguments.integer("--hours", in: 1...(group == "edge" ? 168 : 744), default: 24)
    let title = arguments.text("--video-id").map { "&video_id=\(inPath($0))" } ?? ""
    let path = "/quality?by=\(group == "title" ? "video_id" : group)&hours=\(hours)\(title)"
    let totals = try operate(.get, path, arguments, "playback quality")
    return CommandResult(totals, ViewingText.quality(APIList(response: totals), by: group))
  }
}

private enum ViewingText {
  static func top(_ chart: ChartReport) -> String {
    let rows = zip(1...10, chart.top).map { rank, entry in
      ["\(rank)", TextTable.number(entry.plays), TextTable.number(entry.margin), entry.videoID, entry.title]
    }
    return TextTable.text(
      ["", "plays", "margin", "video_id", "title"], rows, orElse: "no title was watched by three accounts recently")
  }

  static func quality(_ answer: APIList<QualityTotals>, by group: String) -> String {
    let rows = answer.items.map { totals in
      func sum(_ figure: QualitySums.Figure) -> Double { Double(totals.sums[figure]) }
      let name = totals.name
      let played = sum(.played)
      let stood = sum(.rebuffered)
      return [
        group == "hour" ? TextTable.time(Int64(name)) : name, TextTable.number(sum(.starts)),
        TextTable.number(sum(.startup) / sum(.starts)), TextTable.number(played / 60_000, digits: 1),
        TextTable.number(1000 * sum(.kilobits) / played), TextTable.number(100 * stood / (played + stood), digits: 2),
        TextTable.number(sum(.switches)), TextTable.number(sum(.errors)),
      ]
    }
    let heads = [group, "starts", "start ms", "minutes", "kbps", "rebuffer %", "switches", "errors"]
    return TextTable.text(heads, rows, orElse: "no playback events in this period")
  }

  static func experiments(_ answer: APIList<ExperimentResult>) -> String {
    let rows = answer.items.map { one in
      let points = [one.difference, one.margin].map { TextTable.number(100 * $0, digits: 1) }.joined(separator: " ± ")
      let arms = [one.with, one.without].map { "\($0.played) of \($0.profiles)" }
      let effect = one.difference > 0 ? "it helps" : "it hurts"
      let verdict = abs(one.difference) <= one.margin ? "not clear" : effect
      return [one.name, one.settings.row] + arms + (arms.contains("0 of 0") ? ["-", "too early"] : [points, verdict])
    }
    return TextTable.text(
      ["name", "row", "played with it", "without", "points (95%)", ""], rows, orElse: "no experiments are running")
  }
}
