// The `mail` section of the configuration.

import Web
import World

public struct EmailSettings: SettingsGroup {
  /// Empty: no email is sent.
  public var url = ""
  public var sender = ""
  var replyTo = ""
  public var user = ""
  public var passwordFile = ""
  public var tls = MailTLS.auto
  public var authorityFile = ""
  /// Where the company's pages are.
  public var site = ""

  public init() {}

  /// Empty if `reply_to` is not set, and nil if it is not an email address.
  public var replyAddress: String? { replyTo.isEmpty ? "" : EmailAddress(replyTo)?.text }

  /// Such a password would be sent even without TLS. The text does not repeat the URL.
  public var credentialsProblem: String? {
    guard url.contains("@"), !url.hasPrefix("file:") else { return nil }
    return "mail.url must not contain a user or a password. Use mail.user and mail.password_file, which log in only"
      + " over TLS"
  }

  public static var section: SettingsSection? {
    SettingsSection("mail", "Email to customers, such as password resets. Must be the same on every node.")
  }

  public static var keys: [SettingKey<Self>] {
    [
      SettingKey(
        section: "mail", name: "url", kind: .text(\.url),
        comment:
          "The mail server, as smtp://HOST:PORT or smtps://HOST:PORT, or file:/DIRECTORY for development. A path"
          + " sets the EHLO name, as in smtp://HOST:25/node1.example.org; the default is this machine's short host"
          + " name. If empty, no email is sent."
      ),
      SettingKey(
        section: "mail", name: "from", kind: .text(\.sender), comment: "The sender's email address."),
      SettingKey(
        section: "mail", name: "reply_to", kind: .text(\.replyTo),
        comment: "The email address for customers' replies. If empty, they go to the sender."),
      SettingKey(
        section: "mail", name: "user", kind: .text(\.user),
        comment: "The SMTP user, who logs in only over TLS. If empty, there is no login."),
      SettingKey(
        section: "mail", name: "password_file", kind: .file(\.passwordFile),
        comment: "A file with the SMTP user's password."),
      SettingKey(
        section: "mail", name: "tls", kind: .choice(\.tlsName, MailTLS.allCases.map(\.rawValue)),
        comment:
          "With auto, STARTTLS is used if offered, and the certificate is verified unless the server is on loopback."
          + " With required, which user and ca_file imply, TLS is always used and verified. With unverified, any"
          + " certificate is accepted. With none, STARTTLS is not used."),
      SettingKey(
        section: "mail", name: "ca_file", kind: .file(\.authorityFile),
        comment: "A PEM file with the mail server's CA or self-signed certificate. If empty, the system's CAs."),
      SettingKey(
        section: "mail", name: "site", kind: .text(\.site),
        comment:
          "The base URL of links in emails: SITE/password#CODE and SITE/address#CODE. If empty, listen.public_url;"
          + " without that, emails contain only the codes."
      ),
    ]
  }

  private var tlsName: String {
    get { tls.rawValue }
    set { tls = MailTLS(rawValue: newValue) ?? tls }
  }
}
