// `marquee top`, `quality` and `experiment`: what viewers watch, how well it plays, and what a row is worth.

import Base
import World

extension Command {
  static var viewingCommands: [Command] {
    [
      Command(
        words: ["top"], summary: "the ten titles that are played most",
        options: [
          OptionRule(name: "--country", value: "XX", help: "such as GB (default: the world)"), admin, secretFile,
        ],
        notes: "An account plays a title once an hour, and a play counts half after two days. Counts are exact up to"
          + " 32,768 plays an hour in a country; beyond, the true one is within the margin.",
        run: { arguments in
          let region = inPath(arguments.text("--country")?.uppercased() ?? "world")
          print(ViewingText.top(try operate(.get, "/charts/\(region)", arguments, "the chart")))
          return 0
        }),
      Command(
        words: ["quality"], summary: "how well titles play, by what players have told",
        options: [
          OptionRule(name: "--by", value: "WHAT", help: "title, region, device or hour (default: title)"),
          OptionRule(name: "--hours", value: "N", help: "the last ones (default: 24)"),
          OptionRule(name: "--video-id", value: "ID", help: "of this title alone"), admin, secretFile,
        ],
        notes: "The sums stand in marquee.playback_quality, some seconds behind the events.", run: quality),
      Command(
        words: ["experiment", "start"], summary: "shows a row of the home page to part of the profiles only",
        positions: ["NAME", "ROW"],
        options: [
          OptionRule(name: "--percent", value: "N", help: "so many have the row (default: 50)"), admin, secretFile,
        ],
        notes: "ROW is such as trending_now, because_you_watched or genre.",
        run: { arguments in
          let percent = try arguments.integer("--percent", in: 1...99, default: 50)
          let body = JSON.object(["row": .string(arguments.words[1]), "percent": .integer(Int64(percent))])
          _ = try operate(.put, "/experiments/\(inPath(arguments.words[0]))", arguments, "it", body: .bytes(body.utf8))
          print("\(arguments.words[0]) runs on every node within 5 seconds")
          return 0
        }),
      Command(
        words: ["experiment", "list"], summary: "how many went on to play with each row, and without it",
        options: [admin, secretFile],
        run: { arguments in
          print(ViewingText.experiments(try operate(.get, "/experiments", arguments, "the experiments")))
          return 0
        }),
      Command(
        words: ["experiment", "stop"], summary: "shows the row to all again, and forgets what was counted",
        positions: ["NAME"], options: [admin, secretFile],
        run: { arguments in
          _ = try operate(.delete, "/experiments/\(inPath(arguments.words[0]))", arguments, "it")
          print("stopped: \(arguments.words[0])")
          return 0
        }),
    ]
  }

  private static func quality(_ arguments: Arguments) throws -> Int32 {
    let group = arguments.text("--by") ?? "title"
    guard ["title", "region", "device", "hour"].contains(group) else {
      throw UsageFailure(message: "--by wants title, region, device or hour, not \(group)")
    }
    let hours = try arguments.integer("--hours", in: 1...168, default: 24)
    let title = arguments.text("--video-id").map { "&video_id=\(inPath($0))" } ?? ""
    let path = "/quality?by=\(group == "title" ? "video_id" : group)&hours=\(hours)\(title)"
    print(ViewingText.quality(try operate(.get, path, arguments, "the sums"), by: group))
    return 0
  }
}

private enum ViewingText {
  static func top(_ chart: JSON) -> String {
    let rows = (chart["top"]?.array ?? []).prefix(10).enumerated().map { rank, place in
      ["\(rank + 1)", TextTable.number(place["plays"]?.number), TextTable.number(place["margin"]?.number)]
        + ["video_id", "title"].map { place[$0]?.string ?? "" }
    }
    return TextTable.text(["", "plays", "margin", "video_id", "title"], rows, orElse: "nothing was played lately")
  }

  static func quality(_ answer: JSON, by group: String) -> String {
    let rows = (answer["sums"]?.array ?? []).map { sums in
      func sum(_ name: String) -> Double { sums[name]?.number ?? 0 }
      let name = sums["name"]?.string ?? ""
      let (played, stood) = (sum("played_ms"), sum("rebuffer_ms"))
      return [
        group == "hour" ? TextTable.time(Int64(name)) : name, TextTable.number(sum("starts")),
        TextTable.number(sum("startup_ms") / sum("starts")), TextTable.number(played / 60_000, digits: 1),
        TextTable.number(1000 * sum("kilobits") / played), TextTable.number(100 * stood / (played + stood), digits: 2),
        TextTable.number(sum("switches")), TextTable.number(sum("errors")),
      ]
    }
    let heads = [group, "starts", "start ms", "minutes", "kbps", "rebuffer %", "switches", "errors"]
    return TextTable.text(heads, rows, orElse: "no player has told anything in these hours")
  }

  static func experiments(_ answer: JSON) -> String {
    let rows = (answer["experiments"]?.array ?? []).map { one in
      let (difference, margin) = (one["difference"]?.number ?? 0, one["margin"]?.number ?? 0)
      let points = [difference, margin].map { TextTable.number(100 * $0, digits: 1) }.joined(separator: " ± ")
      let arms = ["with", "without"].map {
        "\(one[$0]?["played"]?.integer ?? 0) of \(one[$0]?["profiles"]?.integer ?? 0)"
      }
      let verdict = abs(difference) <= margin ? "not clear" : difference > 0 ? "it helps" : "it hurts"
      return ["name", "row"].map { one[$0]?.string ?? "" } + arms
        + (arms.contains("0 of 0") ? ["-", "too early"] : [points, verdict])
    }
    return TextTable.text(["name", "row", "played with it", "without", "points (95%)", ""], rows, orElse: "none runs")
  }
}
