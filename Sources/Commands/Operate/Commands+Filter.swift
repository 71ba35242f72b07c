// `marquee filter`: what operators do to clients' requests.

import Base
import CLI
import Connect
import LocalSystem
import Web

extension Command {
  public static var filterCommands: [Command] {
    [
      FilterService.list.command("the filters") {
        let all = try $0.send()
        return CommandResult(all.json, lines: all.value.items.isEmpty ? ["none"] : all.value.items.map(FilterText.line))
      },
      FilterService.set.command(
        "the filter",
        notes:
          "ACTION is block, delay, fail or mirror. Every node applies it within 5 seconds. --subject also takes an"
          + " account's email address.", setFilter),
      FilterService.remove.command("the filter") {
        try $0.send()
        return CommandResult("removed", $0[0], "removed: \($0[0])")
      },
    ]
  }

  private static func setFilter(_ given: OperationArguments<RequestFilter, NoContent>) throws -> CommandResult {
    var given = given
    for (action, option) in [("delay", "--ms"), ("mirror", "--to")] where given[1] == action {
      guard given.arguments.has(option) else { throw CommandFailure("\(action) requires \(option)") }
    }
    var warnings: [String] = []
    if let email = given.arguments.text("--subject"), email.contains("@") {
      // A token that an operator has made may have any subject, so an unknown email address is no error.
      do { given.set("subject", to: .string(try accountID(email: email, given.arguments))) } catch {
        let isUnknown = (error as? CommandFailure)?.problem == "no-account"
        let cause = isUnknown ? "No account was found for this email address" : "The account lookup failed (\(error))"
        warnings.append("\(cause). Only tokens with that subject are affected.")
      }
    }
    try given.send()
    return CommandResult(
      JSON.object(["name": .string(given[0])]).adding(given.members + [JSON.Member("warnings", .strings(warnings))]),
      lines: ["\(given[0]) takes effect on every node within 5 seconds"] + warnings)
  }
}

enum FilterText {
  /// Such as `slow  delay 200 ms  videos  10% of requests`.
  static func line(_ filter: RequestFilter) -> String {
    var action = filter.actionName
    if let milliseconds = filter.delayMilliseconds { action += " \(milliseconds) ms" }
    if let status = filter.status { action += " with \(status)" }
    if let target = filter.target { action += " to \(target)" }
    let whose = filter.subject.map { " of \($0)" } ?? ""
    return "\(filter.name)  \(action)  \(filter.operation ?? "all")\(whose)  \(filter.percent)%"
  }
}
