// `marquee licence`: where, when and on which plans a title may be shown.

import Base
import CLI
import Connect
import Licensing
import LocalSystem
import Titles
import Web

extension Command {
  private static let window = [
    OptionRule(name: "--territories", value: "GB,IE", help: "Two-letter country codes (default: everywhere)."),
    OptionRule(name: "--plans", value: "LIST", help: "Any of basic, standard and premium (default: all)."),
    OptionRule(
      name: "--from", value: "TIME", help: "The start, such as 2026-12-24 or 2026-12-24T18:00Z (default: none)."),
    OptionRule(name: "--until", value: "TIME", help: "The end, exclusive (default: none)."),
  ]

  public static var licenceCommands: [Command] {
    let licence = LicenceOperations.operators
    return [
      licence.show.command("the licence") {
        let rights = try $0.send()
        return CommandResult(rights.json, LicenceText.of(rights.value))
      },
      .remote(
        licence.addWindow.declaration.command, "Adds a licence window for countries, plans and a period.",
        positions: ["VIDEO_ID"],
        options: window,
        notes:
          "A title that never had a window may be played everywhere. Once it has one, it may be played only where a"
          + " window allows it."
      ) { try add($0, isBlackout: false) },
      .remote(
        ["licence", "blackout"], "Adds a blackout, which overrides licence windows.", positions: ["VIDEO_ID"],
        options: window
      ) { try add($0, isBlackout: true) },
      licence.removeWindow.command(
        "the licence", summary: "Removes a window or blackout by its ID.",
        notes: "Without its last window, a title plays nowhere until you add one or run marquee licence open."
      ) { given in
        try given.send()
        let isClosed = try licence.show.call(given[0]).send("the licence", given.arguments).value.isClosed
        return CommandResult(
          .object(["video_id": .string(given[0]), "removed": .string(given[1]), "is_closed": .bool(isClosed)]),
          lines: ["removed from \(given[0]): \(given[1])"] + (isClosed ? [LicenceText.closed] : []))
      },
      licence.open.command(
        "the licence", summary: "Opens a title whose last window was removed, everywhere and on all plans."
      ) {
        try set($0, "is_closed", false, "is open everywhere and on all plans; blackouts and a take-down still apply")
      },
      licence.takeDown.command("the licence", summary: "Blocks a title everywhere and ends its active streams.") {
        try set(
          $0, "is_taken_down", true, "is taken down: new playbacks are denied, and active streams end within minutes")
      },
      licence.restore.command("the licence", summary: "Undoes a take-down.") {
        try set($0, "is_taken_down", false, "can be played again where its windows allow it")
      },
    ]
  }

  /// Sends a change, and reports the title's new state.
  private static func set<Input>(
    _ given: OperationArguments<Input, NoContent>, _ state: String, _ value: Bool, _ text: String
  ) throws -> CommandResult {
    try given.send()
    let members = [JSON.Member("video_id", .string(given[0])), JSON.Member(state, .bool(value))]
    return CommandResult(.object(members), "\(given[0]) \(text)")
  }

  private static func add(_ arguments: Arguments, isBlackout: Bool) throws -> CommandResult {
    func list(_ option: String) throws -> JSON {
      let items = (arguments.text(option) ?? "").split(separator: ",").map { String($0) }
      guard !items.isEmpty || !arguments.has(option) else {
        throw UsageFailure(message: "\(option) is empty; leave it out to mean all")
      }
      return .strings(items)
    }
    var window = RightsWindow.blank
    window.isBlackout = isBlackout
    window.startsAt = try time("--from", arguments)
    window.endsAt = try time("--until", arguments)
    // In the order in which they were typed, since a refusal names an item by its place.
    let lists = try ["territories", "plans"].map { JSON.Member($0, try list("--\($0)")) }
    let others = (window.requestJSON.members ?? []).filter { member in !lists.contains { $0.key == member.key } }
    let videoID = arguments.words[0]
    let added = try LicenceOperations.operators.addWindow.call(videoID).with(.bytes(JSON.object(others + lists).utf8))
      .send("the licence", arguments)
    let notes = added.value.isPublished ? [] : ["(nothing is published as \(videoID) yet)"]
    return CommandResult(added.json, lines: [added.value.id] + notes)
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
