// What the account emails say.

import Branding
import Emails
import Viewers

struct AccountEmails {
  /// The base of links; may be empty.
  let site: String
  let t: Translator

  func confirmation(code: String) -> Email {
    withCode(
      code, t("Confirm your email for {service}"),
      t("A {service} account was created with this email address. Please confirm that it is yours."),
      page: "address", button: t("Confirm email address"))
  }

  func reset(code: String) -> Email {
    withCode(
      code, t("Reset your {service} password"),
      t("We received a request to reset your {service} password. You have one hour to set a new one."),
      page: "password", button: t("Set a new password"))
  }

  func invitation(code: String, charge: NextCharge?, cancellationPath: String?) -> Email {
    var body = [t("Your account has moved to {service}. Set a password to sign in.")]
    var footer = [t("This invitation is valid for 14 days. After that, reset your password on the sign-in page.")]
    if let charge {
      body.append(renewal(charge) + " " + t("You can cancel at any time on your account page."))
      if let cancellationPath, !site.isEmpty {
        footer.append(t("To cancel without signing in, open {0}", site + cancellationPath))
      }
    }
    var email = withCode(
      code, t("Your {service} account is ready"), body.joined(separator: "\n\n"), page: "password",
      button: t("Set a new password"))
    email.footer = footer.joined(separator: "\n\n")
    return email
  }

  func changeConfirmation(code: String) -> Email {
    withCode(
      code, t("Confirm your new email for {service}"),
      t("Confirm within 24 hours that your {service} account should use this email address."),
      page: "new-email", button: t("Confirm email address"))
  }

  func changeAnnouncement(code: String) -> Email {
    var email = withCode(
      code, t("Your email for {service} is about to change"),
      t("Our support will move your account to another email address in 48 hours. You can cancel that here."),
      page: "keep-email", button: t("Keep my email address"))
    email.footer = t("If you asked for this change, you can ignore this email.")
    return email
  }

  var changed: Email {
    Email(
      subject: t("Your email for {service} has changed"),
      body: t("Your account now uses another email address. If you did not ask for this, contact us at once."))
  }

  func cancellation(path: String) -> Email {
    var email = Email(
      subject: t("Cancel your {service} subscription"),
      body: t("You asked for a link to cancel your subscription. Nothing changes until you confirm on that page."))
    email.link = site.isEmpty ? nil : Email.Link(t("Continue to cancel"), url: site + path)
    email.instructions = site.isEmpty ? t("Open this page of our website: {0}", path) : t("Open {0}", site + path)
    email.footer = t("If this was not you, you can ignore this email.")
    return email
  }

  func erasure(endsSubscription: Bool) -> Email {
    var lines = [t("Your account, its profiles and their viewing history have been deleted.")]
    if endsSubscription { lines.append(t("Your subscription has ended with it, and will not renew.")) }
    return Email(subject: t("Your {service} account has been deleted"), body: lines.joined(separator: "\n\n"))
  }

  private func renewal(_ charge: NextCharge) -> String {
    let name = charge.terms.name
    if charge.terms.interval == .year {
      return t("Your plan {0} renews every year. The next charge is {1} on {2}.", name, charge.amount, charge.day)
    }
    return t("Your plan {0} renews every month. The next charge is {1} on {2}.", name, charge.amount, charge.day)
  }

  private func withCode(_ code: String, _ subject: String, _ body: String, page: String, button: String) -> Email {
    var email = Email(subject: subject, body: body)
    let url = "\(site)/\(page)#\(code)"
    let lead = site.isEmpty ? t("Enter this code:") : t("Open {0}", url) + "\n" + t("or enter this code:")
    email.link = site.isEmpty ? nil : Email.Link(button, url: url)
    email.instructions = "\(lead)\n\n\(code)"
    email.footer = t("If this was not you, you can ignore this email.")
    return email
  }
}
