// `marquee staff`: who works here, and in which roles.

import Base
import World

extension Command {
  static var staffCommands: [Command] {
    [
      Command(
        words: ["staff", "add"], summary: "adds a member of staff, with a password read from standard input",
        positions: ["NAME", "ROLES"], options: [admin, secretFile],
        notes: "ROLES, with commas between: content (titles and encodes), support (customers' accounts), operator"
          + " (the cluster, licences and staff). A member who is there already gets the new password and roles.",
        run: { arguments in
          let roles = arguments.words[1].split(separator: ",").map { JSON.string(String($0)) }
          let body = JSON.object(["password": try passwordText(), "roles": .array(roles)])
          _ = try operate(
            .put, "/staff/\(inPath(arguments.words[0]))", arguments, "the member", body: .bytes(body.utf8))
          print("\(arguments.words[0]) can sign in: \(arguments.words[1])")
          return 0
        }),
      Command(
        words: ["staff", "list"], summary: "the members of staff and their roles", options: [admin, secretFile],
        run: { arguments in
          let members = try operate(.get, "/staff", arguments, "the staff")["members"]?.array ?? []
          let rows = members.map { member -> [String] in
            let roles = member["roles"]?.array ?? []
            return [member["name"]?.string ?? "", roles.compactMap(\.string).joined(separator: ",")]
          }
          print(rows.isEmpty ? "nobody" : TextTable.lines(rows).joined(separator: "\n"))
          return 0
        }),
      Command(
        words: ["staff", "remove"], summary: "removes a member of staff", positions: ["NAME"],
        options: [admin, secretFile],
        run: { arguments in
          _ = try operate(.delete, "/staff/\(inPath(arguments.words[0]))", arguments, "the member")
          print("removed: \(arguments.words[0]), whose token ends within 15 minutes")
          return 0
        }),
      Command(
        words: ["staff", "sign-in"], summary: "prints a token for 15 minutes, for a password read from standard input",
        positions: ["NAME"],
        options: [OptionRule(name: "--node", value: "ADDRESS", help: "the node to ask (default: 127.0.0.1:8080)")],
        notes: "Commands use it in place of the token secret:\n  export MARQUEE_TOKEN=$(marquee staff sign-in NAME)",
        run: signIn),
    ]
  }

  private static func passwordText() throws -> JSON { .string(String(decoding: try password(), as: UTF8.self)) }

  private static func signIn(_ arguments: Arguments) throws -> Int32 {
    let node = try Endpoint.named(arguments.text("--node") ?? "127.0.0.1", port: 8080, option: "--node")
    let body = JSON.object(["name": .string(arguments.words[0]), "password": try passwordText()])
    let request = FetchRequest(
      .post, "http://\(node)/api/v1/staff/sessions", headers: [FetchHeader("Content-Type", "application/json")],
      body: .bytes(body.utf8))
    let client = APIClient(node: node, .anonymous, scope: "")
    let answer = try RealLoop.run { try await client.send(request, "the sign-in", world: $0) }
    print(answer["access_token"]?.string ?? "")
    return 0
  }
}
