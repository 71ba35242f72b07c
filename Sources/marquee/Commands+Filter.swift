// `marquee filter` and `marquee audit`: what operators do to clients' requests, and what they have changed.

import Base
import World

extension Command {
  static var filterCommands: [Command] {
    [
      Command(
        words: ["filter", "list"], summary: "what is done to clients' requests, and to which",
        options: [admin, secretFile],
        run: { arguments in
          let filters = try operate(.get, "/filters", arguments, "the filters")["filters"]?.array ?? []
          print(filters.isEmpty ? "none" : filters.map(FilterText.line).joined(separator: "\n"))
          return 0
        }),
      Command(
        words: ["filter", "set"], summary: "has clients' requests blocked, delayed, failed or mirrored for a while",
        positions: ["NAME", "ACTION"],
        options: [
          OptionRule(name: "--operation", value: "NAME", help: "as OpenAPI calls it, such as videos (default: all)"),
          OptionRule(name: "--subject", value: "ID", help: "whose: an account's id (default: everybody's)"),
          OptionRule(name: "--percent", value: "N", help: "of a hundred requests, so many (default: 100)"),
          OptionRule(name: "--ms", value: "N", help: "how long delay holds a request up"),
          OptionRule(name: "--status", value: "N", help: "what fail answers (default: 503)"),
          OptionRule(name: "--to", value: "HOST:PORT", help: "where mirror sends copies"),
          OptionRule(name: "--seconds", value: "N", help: "when it ends by itself (default: 3600)"),
          admin, secretFile,
        ],
        notes: "ACTION is block, delay, fail or mirror. Every node does it within 5 seconds.",
        run: setFilter),
      Command(
        words: ["filter", "remove"], summary: "ends a filter", positions: ["NAME"], options: [admin, secretFile],
        run: { arguments in
          _ = try operate(.delete, "/filters/\(inPath(arguments.words[0]))", arguments, "the filter")
          print("removed: \(arguments.words[0])")
          return 0
        }),
      Command(
        words: ["audit"], summary: "what staff have done, who, and when",
        options: [
          OptionRule(name: "--days-back", value: "N", help: "1 is yesterday (default: 0)"), admin, secretFile,
        ],
        run: { arguments in
          let path = "/audit?days_back=\(arguments.text("--days-back") ?? "0")"
          let changes = try operate(.get, path, arguments, "what was changed")["changes"]?.array ?? []
          print(changes.isEmpty ? "nothing was changed" : FilterText.changes(changes))
          return 0
        }),
    ]
  }

  private static func setFilter(_ arguments: Arguments) throws -> Int32 {
    var members = [JSON.Member("action", .string(arguments.words[1]))]
    for (option, name) in [("--operation", "operation"), ("--subject", "subject"), ("--to", "target")] {
      if let text = arguments.text(option) { members.append(JSON.Member(name, .string(text))) }
    }
    for (option, name) in [
      ("--percent", "percent"), ("--ms", "delay_ms"), ("--status", "status"), ("--seconds", "lasts_s"),
    ] {
      guard let text = arguments.text(option) else { continue }
      guard let number = Int64(text) else { throw CommandFailure("\(option) wants a number, not \(text)") }
      members.append(JSON.Member(name, .integer(number)))
    }
    for (action, option) in [("delay", "--ms"), ("mirror", "--to")]
    where arguments.words[1] == action && arguments.text(option) == nil {
      throw CommandFailure("\(action) wants \(option)")
    }
    let path = "/filters/\(inPath(arguments.words[0]))"
    _ = try operate(.put, path, arguments, "the filter", body: .bytes(JSON.object(members).utf8))
    print("\(arguments.words[0]) holds on every node within 5 seconds")
    return 0
  }
}

enum FilterText {
  /// Such as `slow  delay 200 ms  videos  10% of requests`.
  static func line(_ filter: JSON) -> String {
    var action = filter["action"]?.string ?? ""
    if let milliseconds = filter["delay_ms"]?.integer { action += " \(milliseconds) ms" }
    if let status = filter["status"]?.integer { action += " with \(status)" }
    if let target = filter["target"]?.string { action += " to \(target)" }
    let whose = filter["subject"]?.string.map { " of \($0)" } ?? ""
    let share = filter["percent"]?.integer ?? 100
    return "\(filter["name"]?.string ?? "")  \(action)  \(filter["operation"]?.string ?? "all")\(whose)  \(share)%"
  }

  static func changes(_ changes: [JSON]) -> String {
    TextTable.lines(
      changes.map { change in
        let time = TextTable.time(change["at_ms"]?.integer)
        let names = ["who", "operation", "about", "what"].map { change[$0]?.string ?? "" }
        return [time, "\(change["status"]?.integer ?? 0)"] + names
      }
    ).joined(separator: "\n")
  }
}
