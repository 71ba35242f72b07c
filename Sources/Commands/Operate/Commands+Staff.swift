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
      .remote(
        ["staff", "add"], "Adds a staff member. Reads the password from standard input.", positions: ["NAME", "ROLES"],
        notes:
          "ROLES is a comma-separated list of content (titles and encodes), licensing (the same, and licences in the"
          + " desk), support (customer accounts) and operator (the cluster, licences and staff). An existing member"
          + " gets the new password and roles."
      ) { arguments in
        let name = arguments.words[0]
        var body = StaffChange.blank
        body.roles = arguments.words[1].split(separator: ",").map(String.init)
        body.password = try passwordText()
        _ = try operate(.put, "/staff/\(inPath(name))", arguments, "the staff member", body: .bytes(body.json.utf8))
        return CommandResult(
          .object(["name": .string(name), "roles": .strings(body.roles)]), "\(name) can sign in: \(arguments.words[1])")
      },
      .remote(["staff", "list"], "Lists the staff members and their roles.") { arguments in
        let staff = try operate(.get, "/staff", arguments, "the staff list")
        let rows = APIList<ListedStaffMember>(response: staff).items.map { member in
          [member.name, member.roles.joined(separator: ","), member.hasTOTP ? "totp" : ""]
        }
        return CommandResult(staff, lines: rows.isEmpty ? ["no staff members"] : TextTable.lines(rows))
      },
      .remote(["staff", "remove"], "Removes a staff member.", positions: ["NAME"]) { arguments in
        let name = arguments.words[0]
        _ = try operate(.delete, "/staff/\(inPath(name))", arguments, "the staff member")
        return CommandResult(
          .object(["removed": .string(name)]), "removed: \(name)")
      },
      .remote(
        ["staff", "sign-in"], "Prints a 15-minute token. Reads the password from standard input.", positions: ["NAME"],
        options: [codeOption],
        notes: "Commands use it instead of the token secret:\n  export MARQUEE_TOKEN=$(marquee staff sign-in NAME)",
        signIn),
    ] + totpCommands
  }

  private static func passwordText() throws -> String { String(decoding: try password(), as: UTF8.self) }

  private static var codeOption: OptionRule {
    OptionRule(name: "--code", value: "CODE", help: "From the member's authenticator app, or a recovery code.")
  }

  private static var totpCommands: [Command] {
    [
      .remote(
        ["staff", "enrol"], "Prints a secret for an authenticator app. Reads the password from standard input.",
        positions: ["NAME"], options: [codeOption], notes: "--code is needed only to replace an enrolled app."
      ) { arguments in
        let answer = try authenticated("totp", arguments, code: arguments.text("--code"), "the enrolment")
        let totp = TOTPSecret(response: answer)
        let lines = ["secret: \(totp.secret)", "uri: \(totp.uri)"]
        return CommandResult(
          answer, lines: lines + ["Add it to the app, then run: marquee staff confirm \(arguments.words[0]) CODE"])
      },
      .remote(
        ["staff", "confirm"], "Completes an enrolment with the app's code. Reads the password from standard input.",
        positions: ["NAME", "CODE"]
      ) { arguments in
        let answer = try authenticated("totp/confirmation", arguments, code: arguments.words[1], "the enrolment")
        let codes = RecoveryCodes(response: answer).codes
        return CommandResult(answer, lines: ["Keep these recovery codes. Each replaces the app's code once."] + codes)
      },
      .remote(["staff", "reset-totp"], "Forgets a member's authenticator app.", positions: ["NAME"]) { arguments in
        let name = arguments.words[0]
        _ = try operate(.delete, "/staff/\(inPath(name))/totp", arguments, "the staff member")
        return CommandResult(.object(["reset": .string(name)]), "\(name) is signed out, and can enrol again")
      },
    ]
  }

  private static func signIn(_ arguments: Arguments) throws -> CommandResult {
    let answer = try authenticated("sessions", arguments, code: arguments.text("--code"), "the sign-in")
    return CommandResult(answer, StaffToken(response: answer).accessToken)
  }

  /// Posts the member's credentials to a path below /api/v1/staff.
  private static func authenticated(_ path: String, _ arguments: Arguments, code: String?, _ what: String) throws
    -> JSON
  {
    let client = APIClient(try ConnectionSettings(arguments).connection(to: .api), .anonymous, scope: "")
    let body = StaffCredentials(name: arguments.words[0], password: try passwordText(), code: code)
    let request = FetchRequest(
      .post, client.url("/api/v1/staff/\(path)"), headers: [FetchHeader("Content-Type", "application/json")],
      body: .bytes(body.json.utf8))
    do {
      return try RealLoop.run { try await client.send(request, what, world: $0) }
    } catch let failure as CommandFailure where failure.problem == "totp-code" && code == nil {
      throw CommandFailure(
        "\(arguments.words[0]) has an authenticator app. Give its code with --code.", status: failure.status)
    }
  }
}
