// `marquee staff`: who works here, and in which roles.

import Base
import World

extension Command {
  static var staffCommands: [Command] {
    [
      .remote(
        ["staff", "add"], "Adds a staff member. Reads the password from standard input.", positions: ["NAME", "ROLES"],
        notes:
          "ROLES is a comma-separated list of content (titles and encodes), licensing (the same, and licences in the"
          + " desk), support (customer accounts) and operator (the cluster, licences and staff). An existing member"
          + " gets the new password and roles."
      ) { arguments in
        let name = arguments.words[0]
        let roles = JSON.strings(arguments.words[1].split(separator: ",").map(String.init))
        let body = JSON.object(["password": try passwordText(), "roles": roles])
        _ = try operate(.put, "/staff/\(inPath(name))", arguments, "the staff member", body: .bytes(body.utf8))
        return CommandResult(
          .object(["name": .string(name), "roles": roles]), "\(name) can sign in: \(arguments.words[1])")
      },
      .remote(["staff", "list"], "Lists the staff members and their roles.") { arguments in
        let staff = try operate(.get, "/staff", arguments, "the staff list")
        let rows = (staff["members"]?.array ?? []).map { member -> [String] in
          let roles = member["roles"]?.array ?? []
          return [member["name"]?.string ?? "", roles.compactMap(\.string).joined(separator: ",")]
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
        notes: "Commands use it instead of the token secret:\n  export MARQUEE_TOKEN=$(marquee staff sign-in NAME)",
        signIn),
    ]
  }

  private static func passwordText() throws -> JSON { .string(String(decoding: try password(), as: UTF8.self)) }

  private static func signIn(_ arguments: Arguments) throws -> CommandResult {
    let client = APIClient(try ConnectionSettings(arguments).connection(to: .api), .anonymous, scope: "")
    let body = JSON.object(["name": .string(arguments.words[0]), "password": try passwordText()])
    let request = FetchRequest(
      .post, client.url("/api/v1/staff/sessions"), headers: [FetchHeader("Content-Type", "application/json")],
      body: .bytes(body.utf8))
    let answer = try RealLoop.run { try await client.send(request, "the sign-in", world: $0) }
    return CommandResult(answer, answer["access_token"]?.string ?? "")
  }
}
