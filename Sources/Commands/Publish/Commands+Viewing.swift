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
      QualityCommand.command,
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
}

private enum ViewingText {
  static func top(_ chart: ChartReport) -> String {
    let rows = zip(1...10, chart.top).map { rank, entry in
      ["\(rank)", TextTable.number(entry.plays), TextTable.number(entry.margin), entry.videoID, entry.title]
    }
    return TextTable.text(
      ["", "plays", "margin", "video_id", "title"], rows, orElse: "no title was watched by three accounts recently")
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
