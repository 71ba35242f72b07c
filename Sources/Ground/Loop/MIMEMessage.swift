// An email as it is transmitted: RFC 5322, with the encodings of RFC 2045 to 2047.

import Base
import Glibc
import World

struct MIMEMessage {
  private static let maxLineBytes = 998
  private static let maxPlainHeaderBytes = 400
  /// With its delimiters and the header's name, an encoded word then fits a line of 76.
  private static let maxWordBytes = 54

  let letter: Letter
  /// Random, so that no text can contain the boundary that is made of it.
  let id: String
  let sender: String
  let seconds: Int64
  var replyTo = ""

  /// Whether the recipient can be written into a header and an SMTP command.
  var hasValidRecipient: Bool {
    !letter.recipient.isEmpty && letter.recipient.allBytes { $0 > 0x20 && $0 != 0x7F && !"<>".utf8.contains($0) }
  }

  var bytes: [UInt8] {
    let host = sender.split(separator: "@").last.map(String.init) ?? "localhost"
    let subject = Self.isPlain(letter.subject) ? letter.subject : Self.encodedWords(letter.subject)
    var headers = [
      "From: \(from)", "To: \(letter.recipient)", "Subject: \(subject)", "Date: \(date)",
      "Message-ID: <\(id)@\(host)>", "MIME-Version: 1.0", "",
    ]
    if !replyTo.isEmpty { headers.insert("Reply-To: \(replyTo)", at: 1) }
    if let url = letter.unsubscribeURL {
      headers.insert(
        contentsOf: ["List-Unsubscribe: <\(url)>", "List-Unsubscribe-Post: List-Unsubscribe=One-Click"],
        at: headers.count - 1)
    }
    var bytes = Array(headers.joined(separator: "\r\n").utf8)
    guard let html = letter.html else { return bytes + Self.part(letter.text, type: "plain") }
    bytes += "Content-Type: multipart/alternative;\r\n boundary=\"=_\(id)\"\r\n\r\n".utf8
    for part in [Self.part(letter.text, type: "plain"), Self.part(html, type: "html")] {
      bytes += "--=_\(id)\r\n".utf8
      bytes += part
    }
    return bytes + "--=_\(id)--\r\n".utf8
  }

  private var from: String {
    let name = letter.senderName
    if name.isEmpty { return sender }
    let isQuotable = Self.isPlain(name) && !name.contains("\"") && !name.contains("\\")
    return isQuotable ? "\"\(name)\" <\(sender)>" : "\(Self.encodedWords(name))\r\n <\(sender)>"
  }

  private var date: String {
    var time = time_t(seconds)
    var parts = unsafe tm()
    unsafe gmtime_r(&time, &parts)
    var text = [CChar](repeating: 0, count: 64)
    let count = unsafe strftime(&text, text.count, "%a, %d %b %Y %H:%M:%S +0000", &parts)
    return String(decoding: text.prefix(count).map(UInt8.init), as: UTF8.self)
  }

  private static func isPrintable(_ byte: UInt8) -> Bool { byte >= 0x20 && byte < 0x7F }

  private static func isPlain(_ header: String) -> Bool {
    header.utf8.count <= maxPlainHeaderBytes && header.allBytes(isPrintable) && !header.contains("=?")
  }

  private static func escaped(_ byte: UInt8) -> String { "=" + Hex.encode([byte]).uppercased() }

  /// Control characters become spaces.
  private static func encodedWords(_ text: String) -> String {
    var words = [""]
    for scalar in text.unicodeScalars {
      let piece =
        switch scalar {
        case "\0"..." ", "\u{7F}": "_"
        case "a"..."z", "A"..."Z", "0"..."9": String(scalar)
        default: String(scalar).utf8.map(escaped).joined()
        }
      if words[words.count - 1].utf8.count + piece.utf8.count > maxWordBytes { words.append("") }
      words[words.count - 1] += piece
    }
    return words.map { "=?utf-8?Q?\($0)?=" }.joined(separator: "\r\n ")
  }

  private static func part(_ text: String, type: String) -> [UInt8] {
    let lines = Array(text.utf8).split(separator: 0x0A, omittingEmptySubsequences: false)
    let isVerbatim = lines.allSatisfy { $0.count < maxLineBytes && $0.allSatisfy(isPrintable) }
    let encoding = isVerbatim ? "8bit" : "quoted-printable"
    var bytes = Array(
      "Content-Type: text/\(type); charset=utf-8\r\nContent-Transfer-Encoding: \(encoding)\r\n\r\n".utf8)
    for line in lines {
      bytes += isVerbatim ? line : quotedPrintable(line)[...]
      bytes += "\r\n".utf8
    }
    return bytes
  }

  private static func quotedPrintable(_ line: ArraySlice<UInt8>) -> [UInt8] {
    var bytes: [UInt8] = []
    var lineStart = 0
    for (index, byte) in line.enumerated() {
      if bytes.count - lineStart > 72 {
        bytes += "=\r\n".utf8
        lineStart = bytes.count
      }
      let isTrailingSpace = byte == 0x20 && index == line.count - 1
      if isPrintable(byte), byte != UInt8(ascii: "="), !isTrailingSpace {
        bytes.append(byte)
      } else {
        bytes += escaped(byte).utf8
      }
    }
    return bytes
  }
}
