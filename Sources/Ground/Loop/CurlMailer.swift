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
  /// The email address for replies; may be empty.
  public var replyTo = ""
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
  private static let maxIdle = Duration.seconds(2)
  private let connections = SMTPConnections()
  private let signals = SMTPSignals()
  private let settings: MailSettings
  private let workers: Threads
  private let clock: any Clock
  private let entropy: any Entropy
  private let timers: any Timers
  private var idleTimer: TimerToken?

  public init(loop: Loop, entropy: any Entropy, settings: MailSettings) {
    self.settings = settings
    self.entropy = entropy
    clock = loop
    timers = loop
    // Registered first, because the shutdown of the threads waits for their sessions.
    loop.whenShutDown { [signals] in signals.isStopping.store(true, ordering: .relaxed) }
    workers = Threads(loop: loop, threads: Self.maxConnections, maxQueued: Self.maxWaiting)
  }

  public func send(_ letter: Letter, completion: @escaping (MailFailure?) -> Void) {
    let id = "\(UUID(random: entropy.next(), entropy.next()))"
    let message = MIMEMessage(
      letter: letter, id: id, sender: settings.sender, seconds: clock.wallSeconds, replyTo: settings.replyTo)
    guard message.hasValidRecipient else {
      return completion(MailFailure("the recipient is not an email address", isPermanent: true))
    }
    let timeouts = signals.timeouts.load(ordering: .relaxed)
    let work = { @Sendable [settings, signals, connections] () -> MailFailure? in
      if settings.url.hasPrefix("file:") {
        return Self.write(message.bytes, to: "\(settings.url.dropFirst("file:".count))/\(id).eml")
      }
      // A server that hangs costs the whole queue one timeout, not one for each email.
      guard signals.timeouts.load(ordering: .relaxed) == timeouts else {
        return MailFailure("the mail server timed out while this email was queued")
      }
      return SMTPTransfer(message.bytes, settings, signals).run(to: letter.recipient, over: connections)
    }
    do throws(WorkersRefused) {
      try workers.run(work) { failure in
        if failure == nil { self.closeConnectionsWhenIdle() }
        completion(failure)
      }
    } catch {
      completion(MailFailure("too many emails are queued"))
    }
  }

  private func closeConnectionsWhenIdle() {
    if let idleTimer { timers.cancel(idleTimer) }
    idleTimer = timers.schedule(after: Self.maxIdle) { [self] in
      idleTimer = nil
      try? workers.run({ [connections] in connections.closeAll() }, completion: {})
    }
  }

  private static func write(_ message: [UInt8], to path: String) -> MailFailure? {
    do throws(SystemFailure) {
      try Files.write(message, to: try Files.open(path, O_WRONLY | O_CREAT | O_EXCL), at: 0)
      return nil
    } catch { return MailFailure("\(path): errno \(error.code)") }
  }
}
