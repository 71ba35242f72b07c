// A mail server's reply (RFC 5321, section 4.2), in a form that may be logged.

struct SMTPReply: CustomStringConvertible {
  private static let maxLineBytes = 512
  private static let maxWords = 60
  /// The enhanced status codes of an address that has no mailbox (RFC 3463, RFC 7505).
  private static let recipientStatuses: Set<String> = ["5.1.1", "5.1.2", "5.1.3", "5.1.6", "5.1.10", "5.2.1"]
  /// Servers also report these problems of the sender in their reply to RCPT.
  private static let senderTopics = [
    "relay", "auth", "sender", "helo", "ehlo", "block", "spam", "listed", "spf", "tls",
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

  /// Whether a reply to RCPT says that the address cannot receive email. Other permanent errors, such as a denied
  /// relay, end when the operator fixes the setup, so the email is worth keeping.
  var blamesRecipient: Bool {
    guard code >= 500 else { return false }
    let text = words.joined(separator: " ").lowercased()
    // Exchange Online's status for an unknown recipient, which servers also give when they deny a relay.
    if words.first == "5.4.1" { return !text.contains("relay") }
    if let status = words.first, status.hasPrefix("5.") { return Self.recipientStatuses.contains(status) }
    return [501, 550, 551, 553].contains(code) && !Self.senderTopics.contains { text.contains($0) }
  }

  var description: String { (["\(code)"] + words).joined(separator: " ") }
}
