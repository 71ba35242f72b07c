// The email about a billing event. The ledger records an event's text in English, so its sentences are recognised by
// their wording, as an invoice's lines are. Any other sentence is sent as it was recorded.

import Branding
import Emails
import Ledger
import Receipts
import Viewers

struct BillingEmail {
  let t: Translator

  /// Nil if customers are not told of the event.
  func subject(of event: Event) -> String? {
    switch event.type {
    case "invoice.paid": t("Your receipt from {service}")
    case "invoice.past_due": t("Your payment to {service} did not go through")
    case "card.expiring": t("Your card for {service} expires soon")
    case "subscription.changed" where event.lastDay != nil: t("Your {service} subscription is cancelled")
    case "subscription.paused": t("Your {service} subscription is paused")
    case "subscription.ended": t("Your {service} subscription has ended")
    case "refund.succeeded": t("Your refund from {service}")
    case Withdrawal.eventType: t("We have received your withdrawal from {service}")
    case "card.removed" where event.renewal != nil: t("Please add a card for {service}")
    case ChargeNotice.trialStarted.rawValue: t("Your {service} trial has started")
    case ChargeNotice.trialEnding.rawValue: t("Your {service} trial ends soon")
    case ChargeNotice.offerEnding.rawValue: t("Your {service} offer ends soon")
    case ChargeNotice.renewal.rawValue: t("Your {service} subscription will renew")
    case ChargeNotice.higherPrice.rawValue: t("The price of your {service} subscription is changing")
    default: nil
    }
  }

  func email(about event: Event, site: String, cancellationPath: String? = nil) -> Email {
    let paragraphs = [body(of: event), event.renewal.map(terms)].compactMap(\.self)
    var email = Email(subject: subject(of: event) ?? "", body: paragraphs.joined(separator: "\n\n"))
    if event.renewal != nil { email.footer = t("You can cancel at any time on your membership page.") }
    guard !site.isEmpty else { return email }
    if let cancellationPath, event.renewal != nil || event.type == "invoice.past_due" {
      email.footerLink = Email.Link(t("Cancel the subscription"), url: site + cancellationPath)
      email.footer = nil
    }
    let url = "\(site)/membership"
    email.link = Email.Link(t("Plan and payment"), url: url)
    email.instructions = t("Your plan, card and receipts: {0}", url)
    return email
  }

  func terms(of renewal: UpcomingRenewal) -> String {
    let day = "\(renewal.day)"
    return renewal.terms.interval == .year
      ? t(
        "{0} renews on {1} for {2}, and then every year until you cancel.", renewal.terms.name, day, renewal.amountText)
      : t(
        "{0} renews on {1} for {2}, and then every month until you cancel.", renewal.terms.name, day, renewal.amountText
      )
  }

  func ending(lastDay: Day) -> String {
    t("Your subscription will not renew. The last day on which you can watch is {0}.", "\(lastDay)")
  }

  /// Nil for a notice, which only states the terms.
  private func body(of event: Event) -> String? {
    if ChargeNotice(rawValue: event.type) != nil { return nil }
    if let day = event.lastDay { return ending(lastDay: day) }
    if event.type == "card.removed" { return t("Your card can no longer be used. Add another to keep your plan.") }
    if event.type == Withdrawal.eventType {
      return t("You withdrew from your contract on {0}. Your payments for it will be refunded.", "\(event.day)")
    }
    if t.language == "en" { return event.text }
    if let match = event.text.wholeMatch(of: /(.+?) (was paid|is settled with your next payment): (.*)\./) {
      let line = LedgerWording(t: t).line(String(match.3))
      return match.2 == "was paid"
        ? t("{0} was paid: {1}.", String(match.1), line)
        : t("{0} is settled with your next payment: {1}.", String(match.1), line)
    }
    return (event.text + " ").split(separator: ". ").map { sentence(String($0)) }.joined(separator: " ")
  }

  /// - Parameter text: without its full stop.
  private func sentence(_ text: String) -> String {
    if let match = text.wholeMatch(of: /The payment of (.+) failed \((.+)\)/) {
      return t("The payment of {0} failed ({1}).", String(match.1), String(match.2))
    }
    guard let match = text.firstMatch(of: /(?:[A-Z]{3} )?\d\S*/) else { return fixedSentence(text) }
    let value = String(match.0)
    switch text.replacing(value, with: "_") {
    case "_ was refunded to the card": return t("{0} was refunded to the card.", value)
    case "The card expires at the end of _": return t("The card expires at the end of {0}.", value)
    case "We will try again on _": return t("We will try again on {0}.", value)
    case "Please add another card before _": return t("Please add another card before {0}.", value)
    case "Please pay on your membership page before _":
      return t("Please pay on your membership page before {0}.", value)
    case "The subscription is paused and resumes on _":
      return t("The subscription is paused and resumes on {0}.", value)
    case "The subscription is paused, and ends on _ unless a plan is chosen":
      return t("The subscription is paused, and ends on {0} unless a plan is chosen.", value)
    default: return text + "."
    }
  }

  private func fixedSentence(_ text: String) -> String {
    switch text {
    case "It was cancelled": t("It was cancelled.")
    case "It was not paid": t("It was not paid.")
    case "Its payment was charged back": t("Its payment was charged back.")
    case "An earlier payment was disputed": t("An earlier payment was disputed.")
    case "The account has no card": t("The account has no card.")
    case "The plan is no longer sold in this country": t("The plan is no longer sold in this country.")
    case "The subscription has ended": t("The subscription has ended.")
    case "We will not try this card again": t("We will not try this card again.")
    case "Your bank wants you to confirm it": t("Your bank wants you to confirm it.")
    default: text + "."
    }
  }
}
