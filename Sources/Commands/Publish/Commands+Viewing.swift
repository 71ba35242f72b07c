// `marquee top`, `quality` and `experiment`: what viewers watch, how well it plays, and what the home page achieves.

import Base
import CLI
import Catalog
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
      TakeRates.report.command("the take rates", summary: "Shows how often home page rows and titles lead to a play.") {
        let report = try $0.send()
        return CommandResult(report.json, ViewingText.takeRates(report.value))
      },
      MissedSearches.list.command("the searches", summary: "Shows what viewers search for and do not find.") {
        let all = try $0.send()
        let rows = all.value.items.map { ["\($0.searches)", $0.query] }
        return CommandResult(
          all.json, TextTable.text(["searches", "query"], rows, orElse: "no search has failed for three accounts"))
      },
      Experiments.start.command(
        "the experiment", summary: "Starts a test of a home page row, of two layouts or of two rankers.",
        notes: "ROW is a row ID such as trending_now, because_you_watched or genre."
      ) { given in
        var given = given
        given.set("percent", to: .count(given.input.percent))
        try given.send()
        given.set("name", to: .string(given[0]))
        return CommandResult(.object(given.members), "\(given[0]) starts on every node within 5 seconds")
      },
      Experiments.list.command("the experiments", summary: "Shows each test's result so far. It may be read every day.")
      {
        let all = try $0.send()
        return CommandResult(all.json, ViewingText.experiments(all.value))
      },
      Experiments.stop.command("the experiment", summary: "Ends a test and discards its counts.") {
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

  static func takeRates(_ report: TakeRateReport) -> String {
    func table(_ subject: String, _ entries: [TakeRateReport.Entry]) -> String {
      let rows = entries.map { one in
        let rate = one.takeRate.map { TextTable.number(100 * $0, digits: 1) + "%" } ?? "-"
        return ["\(one.impressions)", "\(one.plays)", rate, one.id, one.name]
      }
      return TextTable.text(
        ["impressions", "plays", "take rate", subject, "name"], rows, orElse: "no app has reported a \(subject)")
    }
    return table("row", report.rows) + "\n\n" + table("title", report.titles)
  }

  static func experiments(_ answer: APIList<ExperimentResult>) -> String {
    let rows = answer.items.flatMap { one in
      let isShare = one.settings.layouts == nil
      let figures = [one.difference, one.margin].map {
        TextTable.number(isShare ? 100 * $0 : $0, digits: isShare ? 1 : 2)
      }
      let difference = figures.joined(separator: " ± ") + (isShare ? " points" : " plays each")
      let isEarly = one.with.profiles == 0 || one.without.profiles == 0 || one.with.plays + one.without.plays == 0
      let verdict = one.winner.map { "better: \($0)" } ?? "not clear"
      let cells = [one.with, one.without].map { [$0.variant, "\($0.played) of \($0.profiles)", "\($0.plays)"] }
      return [
        [one.name] + cells[0] + (isEarly ? ["-", "too early"] : [difference, verdict]), [""] + cells[1] + ["", ""],
      ]
    }
    return TextTable.text(
      ["name", "variant", "played", "plays", "difference (95%)", ""], rows, orElse: "no experiments are running")
  }
}
