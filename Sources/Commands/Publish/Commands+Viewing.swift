// `marquee top`, `quality` and `experiment`: what viewers watch, how well it plays, and what a row is worth.

import Base
import CLI
import Connect
import Events
import Home
import Web

extension Command {
  public static var viewingCommands: [Command] {
    [
      EventService.getChart.command(
        "the chart", summary: "Shows the ten most played titles.", positions: [],
        options: [OptionRule(name: "--country", value: "XX", help: "A country code such as GB (default: worldwide).")],
        notes:
          "An account's plays of a title count at most once an hour, and decay with a half-life of two days. Counts"
          + " are exact up to 32,768 plays per hour and country; above that, the true count is within the margin."
      ) { given in
        var given = given
        given.call.parameters = [given.arguments.text("--country")?.uppercased() ?? "world"]
        let chart = try given.send()
        return CommandResult(chart.json, ViewingText.top(chart.value))
      },
      EventService.getQuality.command(
        "playback quality", summary: "Shows playback quality as reported by players.",
        options: [
          OptionRule(name: "--by", value: "WHAT", help: "Groups by title (default), region, device, edge or hour."),
          OptionRule(name: "--hours", value: "N", help: "How many hours to look back, up to 744 (default: 24)."),
        ],
        notes: "The totals are stored in marquee.playback_quality, up to five minutes after the events.", quality),
      Experiments.start.command(
        "the experiment", summary: "Starts an A/B test that shows a home page row to some profiles only.",
        options: [
          OptionRule(name: "--percent", value: "N", help: "The percentage of profiles that see the row (default: 50).")
        ],
        notes: "ROW is a row ID such as trending_now, because_you_watched or genre."
      ) { given in
        var given = given
        given.set("percent", to: .count(try given.arguments.integer("--percent", in: 1...99, default: 50)))
        try given.send()
        given.set("name", to: .string(given[0]))
        return CommandResult(.object(given.members), "\(given[0]) starts on every node within 5 seconds")
      },
      Experiments.list.command("the experiments", summary: "Shows each A/B test's play rate with and without its row.")
      {
        let all = try $0.send()
        return CommandResult(all.json, ViewingText.experiments(all.value))
      },
      Experiments.stop.command("the experiment", summary: "Ends an A/B test and discards its counts.") {
        try $0.send()
        return CommandResult("stopped", $0[0], "stopped: \($0[0])")
      },
    ]
  }

  private static func quality(_ given: OperationArguments<NoContent, APIList<QualityTotals>>) throws -> CommandResult {
    var given = given
    let group = given.arguments.text("--by") ?? "title"
    guard ["title", "region", "device", "edge", "hour"].contains(group) else {
      throw UsageFailure(message: "--by must be title, region, device, edge or hour, not \(group)")
    }
    let hours = try given.arguments.integer("--hours", in: 1...(group == "edge" ? 168 : 744), default: 24)
    given.call.query["by"] = group == "title" ? "video_id" : group
    given.call.query["hours"] = "\(hours)"
    let totals = try given.send()
    return CommandResult(totals.json, ViewingText.quality(totals.value, by: group))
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
