// Letters by SMTP, through libcurl; or into a folder, where somebody develops.

import Base
import CCurl
import Glibc
import World

public struct MailSettings: Sendable {
  /// `smtp://HOST:PORT`, `smtps://HOST:PORT`, or `file:FOLDER` with an absolute path.
  public var url: String
  /// The sender's address.
  public var sender: String
  /// Empty: nobody logs in. Passwords travel over TLS alone.
  public var user = ""
  public var password = ""

  public init(url: String, sender: String) {
    self.url = url
    self.sender = sender
  }
}

/// Loop-bound. A letter goes on a thread of its own, one behind the other.
public final class CurlMailer: Mailer {
  private static let maxWaiting = 64
  private let settings: MailSettings
  private let workers: Threads
  private let clock: any Clock
  private let entropy: any Entropy

  public init(loop: Loop, entropy: any Entropy, settings: MailSettings) {
    self.settings = settings
    self.entropy = entropy
    clock = loop
    workers = Threads(loop: loop, threads: 1, maxQueued: Self.maxWaiting)
  }

  public func send(_ letter: Letter, completion: @escaping (MailFailure?) -> Void) {
    let id = "\(UUID(random: entropy.next(), entropy.next()))"
    let message = Self.message(letter, id: id, from: settings.sender, atSeconds: clock.wallSeconds)
    let work = { @Sendable [settings] in
      settings.url.hasPrefix("file:")
        ? Self.write(message, to: "\(settings.url.dropFirst("file:".count))/\(id).eml")
        : SMTPTransfer(message).run(settings, to: letter.recipient)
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

/// One letter on its thread.
private final class SMTPTransfer {
  private static let timeoutSeconds = 30
  private let message: [UInt8]
  private var sent = 0

  init(_ message: [UInt8]) { self.message = message }

  func run(_ settings: MailSettings, to recipient: String) -> MailFailure? {
    guard ccurl_start() == 0, let handle = unsafe curl_easy_init() else {
      return MailFailure("cannot initialize libcurl")
    }
    defer { unsafe curl_easy_cleanup(handle) }
    let recipients = unsafe curl_slist_append(nil, recipient)
    defer { unsafe curl_slist_free_all(recipients) }
    unsafe ccurl_set_text(handle, CURLOPT_URL, settings.url)
    unsafe ccurl_set_text(handle, CURLOPT_PROTOCOLS_STR, "smtp,smtps")
    unsafe ccurl_set_text(handle, CURLOPT_PROXY, "")
    unsafe ccurl_set_text(handle, CURLOPT_MAIL_FROM, "<\(settings.sender)>")
    unsafe ccurl_set_list(handle, CURLOPT_MAIL_RCPT, recipients)
    if !settings.user.isEmpty {
      unsafe ccurl_set_text(handle, CURLOPT_USERNAME, settings.user)
      unsafe ccurl_set_text(handle, CURLOPT_PASSWORD, settings.password)
    }
    let security = settings.user.isEmpty ? CURLUSESSL_TRY : CURLUSESSL_ALL
    for (option, value) in [
      (CURLOPT_NOSIGNAL, 1), (CURLOPT_UPLOAD, 1), (CURLOPT_TIMEOUT, Self.timeoutSeconds),
      (CURLOPT_USE_SSL, Int(security.rawValue)),
    ] { unsafe ccurl_set_long(handle, option, value) }
    let me = unsafe Unmanaged.passUnretained(self).toOpaque()
    unsafe ccurl_set_bytes(
      handle, CURLOPT_READFUNCTION,
      { space, size, count, context in
        guard let space = unsafe space, let context = unsafe context else { return 0 }
        return unsafe Unmanaged<SMTPTransfer>.fromOpaque(context).takeUnretainedValue().next(space, size * count)
      }, CURLOPT_READDATA, me)
    let code = unsafe curl_easy_perform(handle)
    return code == CURLE_OK ? nil : MailFailure(unsafe String(cString: curl_easy_strerror(code)))
  }

  private func next(_ space: UnsafeMutablePointer<CChar>, _ count: Int) -> Int {
    let size = min(count, message.count - sent)
    unsafe message.withUnsafeBytes { bytes in
      if let base = bytes.baseAddress { unsafe memcpy(space, base + sent, size) }
    }
    sent += size
    return size
  }
}
