// Letters by SMTP, through libcurl; or into a folder, where somebody develops.

import Base
import Glibc
import Synchronization
import World

public struct MailSettings: Sendable {
  /// `smtp://HOST:PORT`, `smtps://HOST:PORT`, or `file:FOLDER` with an absolute path.
  public var url: String
  /// The sender's address.
  public var sender: String
  /// Empty: nobody logs in. Passwords travel over TLS alone.
  public var user = ""
  public var password = ""
  public var tls = MailTLS.auto
  /// The CAs that are trusted instead of the system's; may be empty.
  public var authorityFile = ""
  /// The limit of one email's session.
  var timeout = Duration.seconds(30)

  public init(url: String, sender: String) {
    self.url = url
    self.sender = sender
  }

  var requiresTLS: Bool { tls == .required || !user.isEmpty || !authorityFile.isEmpty }

  /// A relay on this machine usually has a self-signed certificate, and no network lies between it and the node.
  var verifiesCertificate: Bool { requiresTLS || (tls != .unverified && !isLoopback) }

  private var isLoopback: Bool {
    guard url.hasPrefix("smtp://") else { return false }
    let authority = url.dropFirst("smtp://".count).prefix { $0 != "/" }
    if authority.contains("@") { return false }
    let host = authority.hasPrefix("[") ? authority.dropFirst().prefix { $0 != "]" } : authority.prefix { $0 != ":" }
    return host.lowercased() == "localhost" || InternetAddress.isLoopback(String(host))
  }
}

/// Loop-bound. Emails are sent on threads of its own.
public final class CurlMailer: Mailer {
  private static let maxWaiting = 64
  private static let maxConnections = 3
  private let signals = SMTPSignals()
  private let settings: MailSettings
  private let workers: Threads
  private let clock: any Clock
  private let entropy: any Entropy

  public init(loop: Loop, entropy: any Entropy, settings: MailSettings) {
    self.settings = settings
    self.entropy = entropy
    clock = loop
    // Registered first, because the shutdown of the threads waits for their sessions.
    loop.whenShutDown { [signals] in signals.isStopping.store(true, ordering: .relaxed) }
    workers = Threads(loop: loop, threads: Self.maxConnections, maxQueued: Self.maxWaiting)
  }

  public func send(_ letter: Letter, completion: @escaping (MailFailure?) -> Void) {
    let id = "\(UUID(random: entropy.next(), entropy.next()))"
    let message = Self.message(letter, id: id, from: settings.sender, atSeconds: clock.wallSeconds)
    let timeouts = signals.timeouts.load(ordering: .relaxed)
    let work = { @Sendable [settings, signals] () -> MailFailure? in
      if settings.url.hasPrefix("file:") {
        return Self.write(message, to: "\(settings.url.dropFirst("file:".count))/\(id).eml")
      }
      // A server that hangs costs the whole queue one timeout, not one for each email.
      guard signals.timeouts.load(ordering: .relaxed) == timeouts else {
        return MailFailure("the mail server timed out while this email was queued")
      }
      return SMTPTransfer(message, settings, signals).run(to: letter.recipient)
    }
    do throws(WorkersRefused) { try workers.run(work, completion: completion) } catch {
      completion(MailFailure("too many emails are queued"))
    }
  }

  /// As RFC 5322 has it.
  private static func message(_ letter: Letter, id: String, from sender: String, atSeconds now: Int64) -> [UInt8] {
    let host = sender.split(separator: "@").last.map(String.init) ?? "localhost"
    var seconds = time_t(now)
    var parts = unsafe tm()
    unsafe gmtime_r(&seconds, &parts)
    var date = [CChar](repeating: 0, count: 64)
    let count = unsafe strftime(&date, date.count, "%a, %d %b %Y %H:%M:%S +0000", &parts)
    let lines =
      [
        "From: \(sender)", "To: \(letter.recipient)", "Subject: \(letter.subject)",
        "Date: \(String(decoding: date.prefix(count).map(UInt8.init), as: UTF8.self))", "Message-ID: <\(id)@\(host)>",
        "MIME-Version: 1.0", "Content-Type: text/plain; charset=utf-8", "Content-Transfer-Encoding: 8bit", "",
      ] + letter.text.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
    return Array((lines.joined(separator: "\r\n") + "\r\n").utf8)
  }

  private static func write(_ message: [UInt8], to path: String) -> MailFailure? {
    do throws(SystemFailure) {
      try Files.write(message, to: try Files.open(path, O_WRONLY | O_CREAT | O_EXCL), at: 0)
      return nil
    } catch { return MailFailure("\(path): errno \(error.code)") }
  }
}
