// One email's SMTP transaction, through libcurl. It blocks, so it runs on a thread of `CurlMailer`.

import Base
import CCurl
import Glibc
import Synchronization
import World

/// What the sessions of one mailer share across threads.
final class SMTPSignals: Sendable {
  let isStopping = Atomic<Bool>(false)
  /// How many sessions have timed out.
  let timeouts = Atomic<Int>(0)
}

final class SMTPTransfer {
  private static let connectTimeout = Duration.seconds(10)

  private let message: [UInt8]
  private let settings: MailSettings
  private let signals: SMTPSignals
  private var sent = 0
  private var code = CURLE_OK
  /// The server's last reply, if that was an error.
  private var errorReply: SMTPReply?

  init(_ message: [UInt8], _ settings: MailSettings, _ signals: SMTPSignals) {
    self.message = message
    self.settings = settings
    self.signals = signals
  }

  func run(to recipient: String, over connections: SMTPConnections) -> MailFailure? {
    if let handle = unsafe connections.take() {
      guard let failure = unsafe send(to: recipient, handle, connections) else { return nil }
      // Servers limit the emails of one connection, so a refusal before the content is retried on a new one.
      if sent > 0 || failure.isPermanent || code == CURLE_OPERATION_TIMEDOUT { return failure }
      errorReply = nil
    }
    guard ccurl_start() == 0, let handle = unsafe curl_easy_init() else {
      return MailFailure("cannot initialize libcurl")
    }
    return unsafe send(to: recipient, handle, connections)
  }

  /// Keeps the connection after a success, and closes it otherwise.
  private func send(
    to recipient: String, _ handle: UnsafeMutableRawPointer, _ connections: SMTPConnections
  ) -> MailFailure? {
    let recipients = unsafe curl_slist_append(nil, recipient)
    let details = UnsafeMutablePointer<CChar>.allocate(capacity: Int(CURL_ERROR_SIZE))
    unsafe details.initialize(repeating: 0, count: Int(CURL_ERROR_SIZE))
    defer {
      // The cleanup may still talk to the server, and so call back.
      withExtendedLifetime(self) {
        if code == CURLE_OK { unsafe connections.keep(handle) } else { unsafe curl_easy_cleanup(handle) }
      }
      unsafe curl_slist_free_all(recipients)
      unsafe details.deallocate()
    }
    unsafe ccurl_set_text(handle, CURLOPT_ERRORBUFFER, details)
    unsafe ccurl_set_list(handle, CURLOPT_MAIL_RCPT, recipients)
    unsafe setOptions(handle)
    unsafe setCallbacks(handle)
    code = unsafe curl_easy_perform(handle)
    if code == CURLE_OK { return nil }
    if code == CURLE_OPERATION_TIMEDOUT { signals.timeouts.add(1, ordering: .relaxed) }
    let text = unsafe String(cString: details)
    return failure(code, text.isEmpty ? unsafe String(cString: curl_easy_strerror(code)) : text)
  }

  private func setOptions(_ handle: UnsafeMutableRawPointer) {
    func set(_ option: CURLoption, _ value: Int) { unsafe ccurl_set_long(handle, option, value) }
    unsafe ccurl_set_text(handle, CURLOPT_URL, settings.url)
    unsafe ccurl_set_text(handle, CURLOPT_PROTOCOLS_STR, "smtp,smtps")
    unsafe ccurl_set_text(handle, CURLOPT_PROXY, "")
    unsafe ccurl_set_text(handle, CURLOPT_MAIL_FROM, "<\(settings.sender)>")
    if !settings.user.isEmpty {
      unsafe ccurl_set_text(handle, CURLOPT_USERNAME, settings.user)
      unsafe ccurl_set_text(handle, CURLOPT_PASSWORD, settings.password)
    }
    if !settings.authorityFile.isEmpty {
      unsafe ccurl_set_text(handle, CURLOPT_CAINFO, settings.authorityFile)
      // Otherwise the system's authorities would be trusted as well.
      unsafe ccurl_set_text(handle, CURLOPT_CAPATH, nil)
    }
    let startTLS = settings.tls == .none ? ccurl_tls_none : ccurl_tls_try
    set(CURLOPT_USE_SSL, settings.requiresTLS ? ccurl_tls_all : startTLS)
    if !settings.verifiesCertificate {
      set(CURLOPT_SSL_VERIFYPEER, 0)
      set(CURLOPT_SSL_VERIFYHOST, 0)
    }
    set(CURLOPT_NOSIGNAL, 1)
    set(CURLOPT_UPLOAD, 1)
    set(CURLOPT_TIMEOUT_MS, Int(settings.timeout.wholeMilliseconds))
    set(CURLOPT_CONNECTTIMEOUT_MS, Int(min(settings.timeout, Self.connectTimeout).wholeMilliseconds))
  }

  private func failure(_ code: CURLcode, _ details: String) -> MailFailure {
    switch code {
    case CURLE_PEER_FAILED_VERIFICATION:
      let other = settings.user.isEmpty ? ", or set mail.tls: unverified" : ""
      return MailFailure("\(details). Name the mail server's CA or its own certificate in mail.ca_file\(other)")
    case CURLE_USE_SSL_FAILED:
      return MailFailure("\(details) TLS is required by mail.user, mail.ca_file or mail.tls: use a port that has it")
    case CURLE_SSL_CONNECT_ERROR:
      return MailFailure("\(details). In mail.url, use smtps:// for port 465 and smtp:// for ports 25 and 587")
    default:
      let remedy = code == CURLE_LOGIN_DENIED ? ". Check mail.user and mail.password_file" : ""
      guard let errorReply else { return MailFailure(details + remedy) }
      // Only libcurl's message tells which command was refused.
      let isPermanent = details.hasPrefix("RCPT failed") && errorReply.blamesRecipient
      return MailFailure("the mail server replied: \(errorReply)\(remedy)", isPermanent: isPermanent)
    }
  }

  // MARK: libcurl's callbacks

  private func setCallbacks(_ handle: UnsafeMutableRawPointer) {
    let me = unsafe Unmanaged.passUnretained(self).toOpaque()
    unsafe ccurl_set_bytes(
      handle, CURLOPT_READFUNCTION, { unsafe SMTPTransfer.of($3).next($0, $1 * $2) }, CURLOPT_READDATA, me)
    unsafe ccurl_set_bytes(
      handle, CURLOPT_HEADERFUNCTION, { unsafe SMTPTransfer.of($3).hear($0, $1 * $2) }, CURLOPT_HEADERDATA, me)
    unsafe ccurl_set_progress(
      handle, { context, _, _, _, _ in unsafe SMTPTransfer.of(context).isStopping ? 1 : 0 }, me)
  }

  private static func of(_ context: UnsafeMutableRawPointer?) -> SMTPTransfer {
    guard let context = unsafe context else { preconditionFailure("libcurl called back without a context") }
    return unsafe Unmanaged<SMTPTransfer>.fromOpaque(context).takeUnretainedValue()
  }

  private var isStopping: Bool { signals.isStopping.load(ordering: .relaxed) }

  private func next(_ space: UnsafeMutablePointer<CChar>?, _ count: Int) -> Int {
    guard let space = unsafe space else { return 0 }
    let size = min(count, message.count - sent)
    unsafe message.withUnsafeBytes { bytes in
      if let base = bytes.baseAddress { unsafe memcpy(space, base + sent, size) }
    }
    sent += size
    return size
  }

  private func hear(_ line: UnsafeMutablePointer<CChar>?, _ count: Int) -> Int {
    let bytes = unsafe [UInt8](UnsafeRawBufferPointer(start: line, count: count))
    // 221 answers the QUIT that follows an error.
    guard let reply = SMTPReply(line: bytes), reply.code != 221 else { return count }
    if reply.code < 400 {
      errorReply = nil
    } else if errorReply?.code == reply.code {
      errorReply?.append(reply)
    } else {
      errorReply = reply
    }
    return count
  }
}
