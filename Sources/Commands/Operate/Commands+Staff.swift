// `marquee staff`: who works here, and in which roles.

import Accounts
import Base
import CLI
import Connect
import LocalSystem
import Web
import World

extension Command {
  public static var staffCommands: [Command] {
    [
      StaffService.put.command(
        "the staff member", summary: "Adds a staff member. Reads the password from standard input.",
        notes:
          "ROLES is a comma-separated list of content (titles and encodes), licensing (the same, and licences in the"
          + " desk), support (customer accounts) and operator (the cluster, licences and staff). An existing member"
          + " gets the new password and roles."
      ) {
        var given = $0
        given.set("password", to: .string(try passwordText()))
        try given.send()
        return CommandResult(JSON.object(["name": .string($0[0])]).adding($0.members), "\($0[0]) can sign in: \($0[1])")
      },
      StaffService.list.command("the staff list") {
        let staff = try $0.send()
        let rows = staff.value.items.map { [$0.name, $0.roles.joined(separator: ","), $0.hasTOTP ? "totp" : ""] }
        return CommandResult(staff.json, lines: rows.isEmpty ? ["no staff members"] : TextTable.lines(rows))
      },
      StaffService.remove.command("the staff member") {
        try $0.send()
        return CommandResult("removed", $0[0], "removed: \($0[0])")
      },
      StaffService.signIn.command(
        "the sign-in", summary: "Prints a 15-minute token. Reads the password from standard input.",
        positions: ["NAME"], options: [codeOption],
        notes: "Commands use it instead of the token secret:\n  export MARQUEE_TOKEN=$(marquee staff sign-in NAME)"
      ) {
        let token = try authenticated($0, code: $0.arguments.text("--code"), "the sign-in")
        return CommandResult(token.json, token.value.accessToken)
      },
      StaffService.enrol(on: .api).command(
        "the enrolment", summary: "Prints a secret for an authenticator app. Reads the password from standard input.",
        positions: ["NAME"], options: [codeOption], notes: "--code is needed only to replace an enrolled app."
      ) {
        let totp = try authenticated($0, code: $0.arguments.text("--code"), "the enrolment")
        let next = "Add it to the app, then run: marquee staff confirm \($0[0]) CODE"
        return CommandResult(totp.json, lines: ["secret: \(totp.value.secret)", "uri: \(totp.value.uri)", next])
      },
      StaffService.confirm(on: .api).command(
        "the enrolment", summary: "Completes an enrolment with the app's code. Reads the password from standard input.",
        positions: ["NAME", "CODE"]
      ) {
        let recovery = try authenticated($0, code: $0[1], "the enrolment")
        let advice = "Keep these recovery codes. Each replaces the app's code once."
        return CommandResult(recovery.json, lines: [advice] + recovery.value.codes)
      },
      StaffService.resetTOTP.command("the staff member") {
        try $0.send()
        return CommandResult("reset", $0[0], "\($0[0]) is signed out, and can enrol again")
      },
    ]
  }

  private static func passwordText() throws -> String { String(decoding: try password(), as: UTF8.self) }

  private static var codeOption: OptionRule {
    OptionRule(name: "--code", value: "CODE", help: "From the member's authenticator app, or a recovery code.")
  }

  /// Sends the member's credentials, without a token.
  private static func authenticated<Output>(
    _ given: OperationArguments<StaffCredentials, Output>, code: String?, _ what: String
  ) throws -> OperationCall<StaffCredentials, Output>.Answer {
    let client = APIClient(try ConnectionSettings(given.arguments).connection(to: .api), .anonymous, scope: "")
    var call = given.call
    call.body = .request(StaffCredentials(name: given[0], password: try passwordText(), code: code))
    do {
      return try RealLoop.run { [call] in try await call.send(what, through: client, world: $0) }
    } catch let failure as CommandFailure where failure.problem == "totp-code" && code == nil {
      throw CommandFailure("\(given[0]) has an authenticator app. Give its code with --code.", status: failure.status)
    }
  }
}
