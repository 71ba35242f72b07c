// `marquee account`: what support people do for a customer, who is named by the e-mail address.

import Accounts
import Base
import CLI
import Connect
import Data
import Playback
import Web
import World

extension Command {
  public static var accountCommands: [Command] {
    [
      .remote(["account", "show"], "Shows an account's plan, devices and active streams.", positions: ["EMAIL"]) {
        let account = try ask(.get, "", $0)
        return CommandResult(account, AccountText.of(CustomerAccount(response: account)))
      },
      .remote(
        ["account", "why"], "Lists an account's playback requests and why any were denied.", positions: ["EMAIL"]
      ) { arguments in
        let userID = CustomerAccount(response: try ask(.get, "", arguments)).userID
        let decisions = try operate(.get, "/playback-decisions/\(userID)", arguments, "the account", scope: "support")
        return CommandResult(decisions, AccountText.decisions(APIList(response: decisions).items))
      },
      .remote(
        ["account", "plan"], "Sets an account's plan: basic, standard, premium or none.", positions: ["EMAIL", "PLAN"],
        notes:
          "Active streams are not affected. If billing is enabled, the subscription sets the plan and this command"
          + " fails: see `marquee help billing`."
      ) { arguments in
        var assignment = PlanAssignment.blank
        assignment.plan = arguments.words[1]
        _ = try ask(.put, "/plan", arguments, body: .bytes(assignment.json.utf8))
        return CommandResult(assignment.json, "\(arguments.words[0]) has the plan \(arguments.words[1])")
      },
      .remote(
        ["account", "email"], "Changes an account's email address after 48 hours.", positions: ["EMAIL", "NEW"],
        notes: "The old address is told at once, and can cancel the change. So can `marquee account keep-email`."
      ) { arguments in
        let pending = try ask(.put, "/email-change?to=\(inPath(arguments.words[1]))", arguments)
        return CommandResult(pending, AccountText.change(PendingEmail(response: pending)))
      },
      .remote(["account", "keep-email"], "Cancels a pending change of an email address.", positions: ["EMAIL"]) {
        _ = try ask(.delete, "/email-change", $0)
        return CommandResult(.object(["email": .string($0.words[0])]), "the email address stays \($0.words[0])")
      },
      .remote(
        ["account", "bounce"], "Records that emails to an account cannot be delivered.", positions: ["EMAIL"],
        notes: "Use it for a hard bounce that your mail provider reports. Billing notices and invitations then stop."
      ) {
        _ = try ask(.put, "/bounce", $0)
        return CommandResult(.object(["email": .string($0.words[0])]), "recorded a bounce for \($0.words[0])")
      },
      .remote(["account", "clear-bounce"], "Resumes emails to an account after a bounce.", positions: ["EMAIL"]) {
        _ = try ask(.delete, "/bounce", $0)
        return CommandResult(.object(["email": .string($0.words[0])]), "\($0.words[0]) gets all emails again")
      },
      .remote(["account", "sign-out"], "Signs out all devices of an account.", positions: ["EMAIL"]) { arguments in
        _ = try ask(.delete, "/sessions", arguments)
        return CommandResult(
          .object(["signed_out": .string(arguments.words[0])]),
          "all devices of \(arguments.words[0]) are signed out: their tokens stop working within 2 seconds")
      },
      .remote(["account", "erase"], "Permanently deletes an account and its personal data.", positions: ["EMAIL"]) {
        arguments in
        _ = try ask(.delete, "", arguments)
        return CommandResult(
          .object(["erased": .string(arguments.words[0])]),
          "erased: \(arguments.words[0]); the embedded store purges its data from disk within minutes")
      },
    ]
  }

  private static func ask(
    _ method: FetchMethod, _ path: String, _ arguments: Arguments, body: FetchBody = .none
  ) throws -> JSON {
    try operate(
      method, "/accounts/\(inPath(arguments.words[0]))\(path)", arguments, "the account", scope: "support", body: body)
  }

}

/// An account in text.
enum AccountText {
  static func of(_ account: CustomerAccount) -> String {
    var text = "\(account.userID)  plan \(account.plan.isEmpty ? "none" : account.plan)  \(account.country)\n"
    if let pending = account.pendingEmail { text += "  \(change(pending))\n" }
    if let bounce = account.bounce {
      text +=
        "  an email bounced at \(CivilTime.timestampText(milliseconds: bounce.atMilliseconds)): \(bounce.reason)\n"
    }
    for session in account.sessions {
      let films = account.streams.filter { $0.device == session.device }.map(\.videoID)
      let kept = account.downloads.count { $0.sessionID == session.id }
      text += "  \(session.device)\(films.isEmpty ? "" : " plays \(films.joined(separator: ", "))")"
      text += kept == 0 ? "\n" : "  downloads: \(kept)\n"
    }
    return text
  }

  static func change(_ pending: PendingEmail) -> String {
    let due = pending.dueMilliseconds.map { "at \(CivilTime.timestampText(milliseconds: $0))" }
    let condition = pending.isBySupport ? "48 hours after the old one is told" : "once that is confirmed"
    return "the email address changes to \(pending.email) \(due ?? condition)"
  }

  static func decisions(_ decisions: [PlaybackDecision]) -> String {
    if decisions.isEmpty { return "no playback requests in the last 90 days\n" }
    let lines = TextTable.lines(
      decisions.map { decision in
        let time = CQLType.timestamp.text(of: Values.timestamp(milliseconds: decision.atMilliseconds))
        return [time, decision.videoID, decision.why ?? "plays"]
      })
    return lines.map { $0 + "\n" }.joined()
  }
}
