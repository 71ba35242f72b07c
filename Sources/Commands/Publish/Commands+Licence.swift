// `marquee licence`: where, when and on which plans a title may be shown.

import Base
import CLI
import Connect
import Licensing
import LocalSystem
import Titles
import Web
import World

extension Command {
  private static let window = [
    OptionRule(name: "--territories", value: "GB,IE", help: "Two-letter country codes (default: everywhere)."),
    OptionRule(name: "--plans", value: "LIST", help: "Any of basic, standard and premium (default: all)."),
    OptionRule(
      name: "--from", value: "TIME", help: "The start, such as 2026-12-24 or 2026-12-24T18:00Z (default: none)."),
    OptionRule(name: "--until", value: "TIME", help: "The end, exclusive (default: none)."),
  ]

  public static var licenceCommands: [Command] {
    [
      .remote(
        ["licence", "show"], "Shows where, when and on which plans a title may be played.", positions: ["VIDEO_ID"]
      ) {
        let rights = try licence(.get, "", $0)
        return CommandResult(rights, LicenceText.of(TitleLicences(response: rights)))
      },
      .remote(
        ["licence", "add"], "Adds a licence window for countries, plans and a period.", positions: ["VIDEO_ID"],
        options: window,
        notes:
          "A title that never had a window may be played everywhere. Once it has one, it may be played only where a"
          + " window allows it."
      ) { try add($0, isBlackout: false) },
      .remote(
        ["licence", "blackout"], "Adds a blackout, which overrides licence windows.", positions: ["VIDEO_ID"],
        options: window
      ) { try add($0, isBlackout: true) },
      .remote(
        ["licence", "remove"], "Removes a window or blackout by its ID.", positions: ["VIDEO_ID", "WINDOW_ID"],
        notes: "Without its last window, a title plays nowhere until you add one or run marquee licence open."
      ) { arguments in
        let videoID = arguments.words[0]
        _ = try licence(.delete, "/windows/\(inPath(arguments.words[1]))", arguments)
        let isClosed = TitleLicences(response: try licence(.get, "", arguments)).isClosed
        return CommandResult(
          .object(["video_id": .string(videoID), "removed": .string(arguments.words[1]), "is_closed": .bool(isClosed)]),
          lines: ["removed from \(videoID): \(arguments.words[1])"] + (isClosed ? [LicenceText.closed] : []))
      },
      .remote(
        ["licence", "open"], "Opens a title whose last window was removed, everywhere and on all plans.",
        positions: ["VIDEO_ID"]
      ) { arguments in
        _ = try licence(.delete, "/closure", arguments)
        return CommandResult(
          .object(["video_id": .string(arguments.words[0]), "is_closed": false]),
          "\(arguments.words[0]) is open everywhere and on all plans; blackouts and a take-down still apply")
      },
      .remote(
        ["licence", "take-down"], "Blocks a title everywhere and ends its active streams.", positions: ["VIDEO_ID"],
        options: [OptionRule(name: "--why", value: "TEXT", help: "The reason, for the audit trail.", isRequired: true)]
      ) { arguments in
        var request = TakeDownRequest.blank
        request.why = arguments.text("--why") ?? ""
        _ = try licence(.put, "/take-down", arguments, body: .request(request))
        return CommandResult(
          .object(["video_id": .string(arguments.words[0]), "is_taken_down": true]),
          "\(arguments.words[0]) is taken down: new playbacks are denied, and active streams end within minutes")
      },
      .remote(["licence", "restore"], "Undoes a take-down.", positions: ["VIDEO_ID"]) { arguments in
        _ = try licence(.delete, "/take-down", arguments)
        return CommandResult(
          .object(["video_id": .string(arguments.words[0]), "is_taken_down": false]),
          "\(arguments.words[0]) can be played again where its windows allow it")
      },
    ]
  }

  private static func licence(
    _ method: FetchMethod, _ path: String, _ arguments: Arguments, body: FetchBody = .none
  ) throws -> JSON {
    try operate(method, "/licences/\(inPath(arguments.words[0]))\(path)", arguments, "the licence", body: body)
  }

  private static func add(_ arguments: Arguments, isBlackout: Bool) throws -> CommandResult {
    func list(_ option: String) throws -> JSON {
      let items = (arguments.text(option) ?? "").split(separator: ",").map { String($0) }
      guard !items.isEmpty || !arguments.has(option) else {
        throw UsageFailure(message: "\(option) is empty; leave it out to mean all")
      }
      return .strings(items)
    }
    var members = [
      JSON.Member("is_blackout", .bool(isBlackout)), JSON.Member("territories", try list("--territories")),
      JSON.Member("plans", try list("--plans")),
    ]
    for (option, name) in [("--from", "starts_at_ms"), ("--until", "ends_at_ms")] {
      if let time = try time(option, arguments) { members.append(JSON.Member(name, .integer(time))) }
    }
    let answer = try licence(.post, "/windows", arguments, body: .bytes(JSON.object(members).utf8))
    let added = AddedWindow(response: answer)
    var lines = [added.id]
    if !added.isPublished {
      lines.append("(nothing is published as \(arguments.words[0]) yet)")
    }
    return CommandResult(answer, lines: lines)
  }
}

/// A title's rights in text.
enum LicenceText {
  static let closed = "it is closed: it plays nowhere until you add a window or run marquee licence open"

  static func of(_ rights: TitleLicences) -> String {
    var text = rights.takenDownAt.map { "taken down \(TextTable.time($0)): \(rights.takenDownWhy ?? "")\n" } ?? ""
    if rights.isClosed {
      text += closed + "\n"
    } else if rights.windows.isEmpty {
      return text + (text.isEmpty ? "" : "once it is restored, ") + "it has no windows: everywhere, on all plans\n"
    }
    return text + TextTable.lines(rights.windows.map(row)).map { $0 + "\n" }.joined()
  }

  private static func row(_ window: RightsWindow) -> [String] {
    [
      "\(window.id)", window.isBlackout ? "not" : "in", list(window.territories, none: "every country"),
      list(window.plans, none: "all plans"), window.startsAt.map { "from \(TextTable.time($0))" } ?? "",
      window.endsAt.map { "until \(TextTable.time($0))" } ?? "",
    ]
  }

  private static func list(_ texts: Set<String>, none: String) -> String {
    texts.isEmpty ? none : texts.sorted().joined(separator: ",")
  }
}
