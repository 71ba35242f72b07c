// What needs no real mail server. Cluster/Processes/test_email.py sends to one.

import Base
import Testing
import World

@testable import Loop

@Suite struct MailerTests {
  @Test(arguments: [
    ("550 5.1.1 <ada@example.org>: Recipient address rejected: User unknown", true),
    ("550-5.2.1 The account is disabled", true), ("556 5.1.10 Null MX", true), ("550 Unrouteable address", true),
    ("550 5.4.1 Recipient address rejected: Access denied", true), ("550 5.4.1 Relay Access Denied", false),
    ("450 4.1.1 User unknown, try later", false), ("452 Too many recipients", false),
    ("554 5.7.1 <ada@example.org>: Relay access denied", false), ("550 relay not permitted", false),
    ("550 Sender verify failed", false), ("550 5.1.8 Bad sender's domain", false), ("530 Log in first", false),
    ("504 5.5.2 <node1>: Helo command rejected: need fully-qualified hostname", false), ("552 5.2.2 Full", false),
    ("550 Administrative prohibition", false), ("550 Requested action not taken: mailbox unavailable", false),
    ("550", false), ("553 Not allowed", false), ("501 Syntax error", false), ("550 5.4.1 Access denied", false),
    ("550 5.1.1 Sender address rejected: User unknown", false), ("550 5.7.1 Unknown user, log in", false),
    ("550 No such user here", true), ("550 5.0.0 <ada@example.org>... User unknown", true),
  ])
  func onlyAnUnusableAddressIsPermanent(line: String, isPermanent: Bool) throws {
    let reply = try #require(SMTPReply(line: Array("\(line)\r\n".utf8)))
    #expect(reply.blamesRecipient == isPermanent)
    #expect(reply.description.hasPrefix(line.prefix(3)) && !reply.description.contains("ada"))
  }

  @Test(arguments: [
    ("smtp://127.0.0.1:25", false), ("smtp://localhost/node.example.org", false), ("smtp://[::1]:25", false),
    ("smtp://mail.example.org:25", true), ("smtp://127.0.0.1.example.org", true), ("smtps://127.0.0.1:465", true),
    ("smtp://localhost:x@example.org", true),
  ])
  func onlyALoopbackRelayWithoutALoginIsUnverifiedByDefault(url: String, isVerified: Bool) {
    var settings = MailSettings(url: url, sender: "marquee@example.org")
    #expect(settings.verifiesCertificate == isVerified)
    settings.user = "marquee"
    #expect(settings.verifiesCertificate && settings.requiresTLS)
  }

  private func lines(of letter: Letter) -> [String] {
    let bytes = MIMEMessage(letter: letter, id: "1", sender: "tv@example.org", seconds: 0).bytes
    return String(decoding: bytes, as: UTF8.self).split(separator: "\r\n").map(String.init)
  }

  @Test func repliesCanGoElsewhere() {
    let letter = Letter(recipient: "ada@example.org", subject: "Hello", text: "")
    let message = MIMEMessage(
      letter: letter, id: "1", sender: "tv@example.org", seconds: 0, replyTo: "help@example.org")
    #expect(String(decoding: message.bytes, as: UTF8.self).contains("\r\nReply-To: help@example.org\r\nTo: "))
  }

  @Test func newsCanBeStoppedWithOneClick() {
    var letter = Letter(recipient: "ada@example.org", subject: "Hello", text: "")
    letter.unsubscribeURL = "https://tv.example.org/unsubscribe/a"
    #expect(
      lines(of: letter).filter { $0.hasPrefix("List-") } == [
        "List-Unsubscribe: <https://tv.example.org/unsubscribe/a>", "List-Unsubscribe-Post: List-Unsubscribe=One-Click",
      ])
  }

  @Test func aPlainEmailIsNotEncoded() {
    let expected = [
      "From: tv@example.org", "To: ada@example.org", "Subject: Hello", "Date: Thu, 01 Jan 1970 00:00:00 +0000",
      "Message-ID: <1@example.org>", "MIME-Version: 1.0", "Content-Type: text/plain; charset=utf-8",
      "Content-Transfer-Encoding: 8bit", "a=b",
    ]
    #expect(lines(of: Letter(recipient: "ada@example.org", subject: "Hello", text: "a=b\n")) == expected)
  }

  @Test(arguments: ["x\r\nBcc: eve@example.org", "x\nBcc: eve@example.org", String(repeating: "映画🎬 ", count: 200)])
  func anyTextGivesShortASCIILinesAndNoHeader(text: String) {
    var letter = Letter(recipient: "ada@example.org", subject: text, text: "Grüße ")
    letter.senderName = text
    letter.html = String(repeating: "<p>", count: 500)
    let lines = lines(of: letter)
    #expect(lines.allSatisfy { $0.count <= 76 && $0.allBytes { (0x20..<0x7F).contains($0) } && !$0.hasPrefix("Bcc") })
    #expect(lines.contains("Gr=C3=BC=C3=9Fe=20") && lines.last == "--=_1--")
    letter.recipient = text
    #expect(!MIMEMessage(letter: letter, id: "1", sender: "tv@example.org", seconds: 0).hasValidRecipient)
  }

  @Test func aSilentServerCostsTheQueueOneTimeout() throws {
    try withWorld { loop, world in
      let listener = try world.wire.listen(Endpoint("127.0.0.1", 0)) { _ in Recorder() }
      var settings = MailSettings(url: "smtp://\(listener.local)", sender: "marquee@example.org")
      settings.timeout = .milliseconds(500)
      let mailer = CurlMailer(loop: loop, entropy: world.entropy, settings: settings)
      var failures: [MailFailure?] = []
      for _ in 0..<20 {
        mailer.send(Letter(recipient: "ada@example.org", subject: "Hello", text: "")) { failures.append($0) }
      }
      loop.run(until: { failures.count == 20 })
      #expect(failures.count { $0?.isPermanent == false } == 20)
      #expect(failures.count { $0?.description.contains("while this email was queued") == true } >= 17)
    }
  }
}
