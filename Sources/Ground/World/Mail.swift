// How letters leave: one at a time, to one address.

import Base

public struct Letter: Equatable, Sendable {
  /// An e-mail address in ASCII.
  public var recipient: String
  public var subject: String
  public var text: String
  /// The display name of the sender; may be empty.
  public var senderName = ""
  /// An alternative to `text`.
  public var html: String?
  /// For a mail client's own button (RFC 8058). It must not contain control characters.
  public var unsubscribeURL: String?

  public init(recipient: String, subject: String, text: String) {
    self.recipient = recipient
    self.subject = subject
    self.text = text
  }
}

public struct MailFailure: Error, Equatable, Sendable, CustomStringConvertible {
  public var description: String
  /// Whether the recipient's address cannot receive email, so that a retry is pointless.
  public var isPermanent: Bool

  public init(_ description: String, isPermanent: Bool = false) {
    self.description = description
    self.isPermanent = isPermanent
  }
}

/// How the connection to the mail server is secured.
public enum MailTLS: String, CaseIterable, Sendable {
  /// STARTTLS if the server offers it. The certificate is verified, except on loopback.
  case auto
  /// Always TLS, with a verified certificate.
  case required
  /// STARTTLS if the server offers it, with any certificate.
  case unverified
  case none
}

/// Loop-bound.
public protocol Mailer: AnyObject {
  /// - Parameter completion: called once, on the loop; nil: whoever carries it on has it.
  func send(_ letter: Letter, completion: @escaping (MailFailure?) -> Void)
}
