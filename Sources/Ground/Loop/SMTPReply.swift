// A mail server's reply (RFC 5321, section 4.2), in a form that may be logged.

struct SMTPReply: CustomStringConvertible {
  private static let maxLineBytes = 512
  private static let maxWords = 60
  /// The enhanced status codes of an address that has no mailbox (RFC 3463, RFC 7505).
  private static let recipientStatuses: Set<String> = ["5.1.1", "5.1.2", "5.1.3", "5.1.6", "5.1.10", "5.2.1"]
  /// How servers say the same without such a status.
  private static let recipientPhrases = [
    "user unknown", "unknown user", "unknown local user", "recipient unknown", "unknown recipient", "unknown mailbox",
    "no such user", "no such recipient", "no such mailbox", "no mailbox", "invalid recipient", "invalid mailbox",
    "user not found", "recipient not found", "mailbox not found", "user does not exist", "recipient does not exist",
    "mailbox does not exist", "account does not exist", "unrouteable address",
  ]
  /// Servers also report these problems of the sender in their reply to RCPT.
  private static let senderTopics = [
    "relay", "auth", "helo", "ehlo", "block", "spam", "listed", "spf", "tls",
  ]

  let code: Int
  /// Without email addresses, which must not outlive an erased account in a log.
  private var words: [String]

  /// Nil unless the line starts with a reply code.
  init?(line: [UInt8]) {
    guard let code = Int(String(decoding: line.prefix(3), as: UTF8.self)) else { return nil }
    self.code = code
    words = line.prefix(Self.maxLineBytes).dropFirst(4).split { $0 <= 0x20 }.prefix(Self.maxWords).map {
      $0.contains(UInt8(ascii: "@")) ? "ADDRESS" : String(decoding: $0, as: UTF8.self)
    }
  }

  /// Adds the next line of a multiline reply.
  mutating func append(_ line: SMTPReply) { words += line.words.prefix(Self.maxWords - words.count) }

  /// Whether a reply to RCPT gives positive evidence that the address cannot receive email. Any other permanent error
  /// may be a policy that ends when the operator fixes the setup, so the email is worth keeping.
  var blamesRecipient: Bool {
    let text = words.joined(separator: " ").lowercased()
    let status = words.first ?? ""
    guard code >= 500, !status.hasPrefix("5.7."), !text.contains("sender") else { return false }
    if Self.recipientStatuses.contains(status) { return true }
    guard !Self.senderTopics.contains(where: { text.contains($0) }) else { return false }
    // Exchange Online's reply for an unknown recipient. Other servers use its status for a policy.
    if status == "5.4.1", text.contains("recipient address rejected") { return true }
    return Self.recipientPhrases.contains { text.contains($0) }
  }

  var description: String { (["\(code)"] + words).joined(separator: " ") }
}
