// `marquee marker`: the intros and credits that players offer to skip.

import Base
import CLI
import Connect
import Encoding
import Media
import Titles
import Web

extension Command {
  static var markerCommands: [Command] {
    [
      MarkerRoutes.list.command(
        "the title", summary: "Lists the markers and proposals of a film, an episode or a series.", positions: ["ID"]
      ) { try listMarkers($0.arguments) },
      MarkerRoutes.detect.command(
        "the title", summary: "Queues a published series or episode for the detection of intros and credits.",
        positions: ["ID"], notes: "New episodes are queued automatically. marquee marker list shows the results."
      ) {
        try $0.send()
        return try listMarkers($0.arguments)
      },
      .remote(
        ["marker", "accept"], "Publishes a proposed or dismissed marker.", positions: ["EPISODE", "KIND"],
        notes: "KIND is intro or credits."
      ) { try decideMarker($0, isAccepted: true) },
      .remote(
        ["marker", "dismiss"], "Removes a detected or proposed marker, also from later encodes.",
        positions: ["EPISODE", "KIND"], notes: "KIND is intro or credits."
      ) { try decideMarker($0, isAccepted: false) },
    ]
  }

  private static func decideMarker(_ arguments: Arguments, isAccepted: Bool) throws -> CommandResult {
    let kind = arguments.words[1]
    guard ["intro", "credits"].contains(kind) else {
      throw UsageFailure(message: "KIND must be intro or credits; not \(kind)")
    }
    let decision = MarkerDecision(isAccepted: isAccepted)
    try MarkerRoutes.decide.call(arguments.words[0], kind, input: decision).send("the title", arguments)
    return try listMarkers(arguments)
  }

  private static func listMarkers(_ arguments: Arguments) throws -> CommandResult {
    let answer = try MarkerRoutes.list.call(arguments.words[0]).send("the title", arguments)
    var rows: [[String]] = []
    for video in answer.value.items {
      let names = [video.episode ?? "", video.videoID]
      for listed in video.markers {
        let from = clockText(microseconds: listed.marker.fromMilliseconds * 1000)
        let to = clockText(microseconds: listed.marker.toMilliseconds * 1000)
        rows.append(names + [listed.marker.kind, from, to, listed.state.rawValue])
      }
      if let problem = video.problem {
        rows.append(names + ["", "", "", "failed: \(problem)"])
      } else if video.isQueued || video.markers.isEmpty {
        rows.append(names + ["", "", "", video.isQueued ? "queued" : "none"])
      }
    }
    let columns = ["episode", "id", "kind", "from", "to", "state"]
    return CommandResult(answer.json, TextTable.text(columns, rows, orElse: "this title has no encoded video yet"))
  }
}
