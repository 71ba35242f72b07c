// The account emails: how urgent each is, how long its code lasts, and what it says.

import Branding
import Emails
import Web

/// The raw values are stored in the queue. All but the first two need feature level 4.
enum EmailKind: String {
  case address, password, invitation
  /// To the new email address of a viewer's change.
  case confirmChange = "confirm_change"
  /// To the old email address, before a change by support.
  case announceChange = "announce_change"
  /// To the old email address, after either change.
  case changed
  /// Sends nothing. When it is due, the account's change of email address is applied or completed.
  case changeTimer = "change_timer"

  /// In the order in which they are sent.
  enum Priority: Int64, CaseIterable { case urgent, normal, bulk }

  var priority: Priority {
    switch self {
    case .address: .normal
    case .invitation: .bulk
    default: .urgent
    }
  }

  /// A reset is retried for 42 minutes, and any other email for 45 hours.
  var backoff: Backoff { Backoff(firstSeconds: 10, maxRetries: self == .password ? 8 : 14) }

  /// An invitation's code sets a password, as a reset's does.
  var audience: String { "marquee-letter-\((self == .invitation ? .password : self).rawValue)" }

  var lastsSeconds: Int64 {
    switch self {
    case .password: 3600
    case .confirmChange: 86_400
    case .invitation: 14 * 86_400
    default: 7 * 86_400
    }
  }

  func email(code: String, site: String, _ t: Translator) -> Email {
    func withCode(_ subject: String, _ body: String, page: String, button: String, footer: String? = nil) -> Email {
      var email = Email(subject: subject, body: body)
      let url = "\(site)/\(page)#\(code)"
      let lead = site.isEmpty ? t("Enter this code:") : t("Open {0}", url) + "\n" + t("or enter this code:")
      email.link = site.isEmpty ? nil : Email.Link(button, url: url)
      email.instructions = "\(lead)\n\n\(code)"
      email.footer = footer ?? t("If this was not you, you can ignore this email.")
      return email
    }
    switch self {
    case .address:
      return withCode(
        t("Confirm your email for {service}"),
        t("A {service} account was created with this email address. Please confirm that it is yours."),
        page: "address", button: t("Confirm email address"))
    case .password:
      return withCode(
        t("Reset your {service} password"),
        t("We received a request to reset your {service} password. You have one hour to set a new one."),
        page: "password", button: t("Set a new password"))
    case .invitation:
      return withCode(
        t("Your {service} account is ready"), t("Your account has moved to {service}. Set a password to sign in."),
        page: "password", button: t("Set a new password"),
        footer: t("This invitation is valid for 14 days. After that, reset your password on the sign-in page."))
    case .confirmChange:
      return withCode(
        t("Confirm your new email for {service}"),
        t("Confirm within 24 hours that your {service} account should use this email address."),
        page: "new-email", button: t("Confirm email address"))
    case .announceChange:
      return withCode(
        t("Your email for {service} is about to change"),
        t("Our support will move your account to another email address in 48 hours. You can cancel that here."),
        page: "keep-email", button: t("Keep my email address"),
        footer: t("If you asked for this change, you can ignore this email."))
    case .changed, .changeTimer:
      return Email(
        subject: t("Your email for {service} has changed"),
        body: t("Your account now uses another email address. If you did not ask for this, contact us at once."))
    }
  }
}
