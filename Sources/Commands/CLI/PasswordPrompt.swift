// Asks for a password on standard input.

import Access
import LocalSystem

extension Command {
  public static func password() throws(CommandFailure) -> [UInt8] {
    guard let line = Console.secretLine(prompt: "password: ", maxBytes: Credentials.maxPasswordBytes) else {
      throw CommandFailure("the password must be at most \(Credentials.maxPasswordBytes) bytes")
    }
    if line.isEmpty { throw CommandFailure("the password is empty; type it or pipe it to standard input") }
    return try Password.text(of: line)
  }
}
