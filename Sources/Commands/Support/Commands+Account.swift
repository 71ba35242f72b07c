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
      AccountService.account.command("the account") {
        let account = try $0.send()
        return CommandResult(account.json, AccountText.of(account.value))
      },
      .remote(
        ["account", "why"], "Lists an account's playback requests, and why any were denied or failed.",
        positions: ["EMAIL"],
        notes: "For a week, a stream's first request also shows what came of that attempt to play."
      ) { arguments in
        let userID = try AccountService.account.call(arguments.words[0]).send("the account", arguments).value.userID
        let decisions = try PlaybackService.listDecisions.call("\(userID)").send("the account", arguments)
        return CommandResult(decisions.json, AccountText.decisions(decisions.value.items))
      },
      AccountService.setPlan.command(
        "the account",
        notes:
          "Active streams are not affected. If billing is enabled, the subscription sets the plan and this command"
          + " fails: see `marquee help billing`."
      ) {
        try $0.send()
        return CommandResult("plan", $0[1], "\($0[0]) has the plan \($0[1])")
      },
      AccountService.changeEmail.command(
        "the account",
        notes: "The old address is told at once, and can cancel the change. So can `marquee account keep-email`."
      ) {
        let pending = try $0.send()
        return CommandResult(pending.json, AccountText.change(pending.value))
      },
      AccountService.cancelEmailChange.command("the account") {
        try $0.send()
        return CommandResult("email", $0[0], "the email address stays \($0[0])")
      },
      AccountService.recordBounce.command(
        "the account",
        notes: "Use it for a hard bounce that your mail provider reports. Billing notices and invitations then stop."
      ) {
        try $0.send()
        return CommandResult("email", $0[0], "recorded a bounce for \($0[0])")
      },
      AccountService.clearBounce.command("the account") {
        try $0.send()
        return CommandResult("email", $0[0], "\($0[0]) gets all emails again")
      },
      AccountService.signOut.command("the account") {
        try $0.send()
        return CommandResult(
          "signed_out", $0[0], "all devices of \($0[0]) are signed out: their tokens stop working within 2 seconds")
      },
      AccountService.erase.command("the account") {
        try $0.send()
        return CommandResult(
          "erased", $0[0], "erased: \($0[0]); the embedded store purges its data from disk within minutes")
      },
    ]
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
        return [time, decision.videoID, result(of: decision)]
      })
    return lines.map { $0 + "\n" }.joined()
  }

  private static func result(of decision: PlaybackDecision) -> String {
    if decision.retryOf != nil { return "a retry of an attempt below: \(decision.why ?? "allowed")" }
    guard let attempt = decision.attempt else { return decision.why ?? "plays" }
    let outcome =
      switch attempt.outcome {
      case .started: "played"
      case .failedToStart: "failed to start"
      case .leftBeforeStart: "left before the first frame"
      case .failedLater: "failed after the start"
      case .refused: "refused"
      case .pending: "plays, no report yet"
      case .unmeasured: "plays, not measured"
      }
    func labelled(_ label: String, _ text: String) -> String { text.isEmpty ? "" : "\(label) \(text)" }
    let facts = [
      labelled("error", attempt.error), labelled("episode", attempt.episodeID), attempt.device, attempt.browser,
      attempt.system, labelled("app", attempt.appVersion),
      attempt.startupMilliseconds.map { "started in \($0) ms" } ?? "",
      attempt.rebuffers > 0
        ? "\(TextTable.counted(attempt.rebuffers, "stall")) (\(attempt.rebufferMilliseconds) ms)" : "",
      attempt.retries > 0 ? "retries: \(attempt.retries)" : "",
    ]
    return "\(outcome): \(facts.filter { !$0.isEmpty }.joined(separator: ", "))\(decision.why.map { ". " + $0 } ?? "")"
  }
}
