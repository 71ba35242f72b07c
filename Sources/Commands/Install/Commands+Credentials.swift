// `marquee credentials …`: the file of names and passwords that PasswordAuthenticator checks against. A password comes
// on standard input, never as a word of the command: words are seen by every user of the machine.

import Access
import Base
import CLI
import LocalSystem

extension Command {
  private static let file = OptionRule(
    name: "--file", value: "FILE", help: "The credentials file (default: .marquee/credentials).")

  public static var credentialsCommands: [Command] {
    [
      .reporting(
        ["credentials", "set"], "Sets a CQL user's password, read from standard input.", positions: ["NAME"],
        options: [file, OptionRule(name: "--allow-weak", help: "Accepts any password. For test rigs only.")],
        notes:
          "A password must have at least 8 characters and differ from the user name. Nodes reload their"
          + " credentials_file within ten seconds, or on SIGHUP. The file stores only scrypt hashes, but keep it"
          + " private. Users can read the traces of their own statements; the user cassandra can read all."
      ) { arguments in
        try change(arguments) { credentials, name throws(CommandFailure) in
          let password = try password()
          if !arguments.has("--allow-weak"), let problem = Credentials.problem(withPassword: password, of: name) {
            throw CommandFailure(problem)
          }
          guard let salt = try? Files.randomBytes(StoredPassword.saltBytes),
            let stored = StoredPassword(password: password, salt: salt)
          else { throw CommandFailure("cannot hash the password: out of memory, or /dev/urandom is unreadable") }
          credentials.set(name, stored)
        }
      },
      .reporting(["credentials", "remove"], "Removes a CQL user.", positions: ["NAME"], options: [file]) { arguments in
        try change(arguments) { credentials, name throws(CommandFailure) in
          guard credentials.remove(name) else {
            throw CommandFailure("there is no user \(name); see `marquee credentials list`")
          }
        }
      },
      .reporting(["credentials", "list"], "Lists the CQL users in the credentials file.", options: [file]) {
        arguments in
        let names = try read(path(arguments)).users.keys.sorted()
        return CommandResult(.object(["users": .strings(names)]), lines: names)
      },
    ]
  }

  private static func path(_ arguments: Arguments) -> String {
    Files.absolute(arguments.text("--file") ?? ".marquee/credentials")
  }

  private static func read(_ path: String) throws -> Credentials {
    do {
      return try Credentials(try Files.unmarked(path, maxBytes: Credentials.maxFileBytes))
    } catch let failure as CredentialsFailure {
      throw CommandFailure("\(path): \(failure)")
    }
  }

  private static func change(
    _ arguments: Arguments, _ body: (inout Credentials, String) throws(CommandFailure) -> Void
  ) throws -> CommandResult {
    let name = arguments.words[0]
    if let problem = Credentials.problem(withName: name) { throw UsageFailure(message: problem) }
    let path = path(arguments)
    var credentials = Files.exists(path) ? try read(path) : Credentials()
    try body(&credentials, name)
    try Files.makeFolders(Files.folder(of: path))
    try Files.write(credentials.text, to: path, mode: 0o600)
    return CommandResult(.object(["users": .strings(credentials.users.keys.sorted())]), "")
  }

}
