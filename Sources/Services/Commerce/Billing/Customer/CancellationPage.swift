// The page behind a cancellation link. Opening it changes nothing, since mail scanners open links too.

import Base
import Branding
import HTTP
import Ledger
import Web

/// Loop-bound.
struct CancellationPage {
  let processor: PaymentProcessor
  let links: CancellationLinks
  let brand: Brand

  var routes: [Route] {
    let answers = [(200, "The page."), (404, "The link is invalid or has expired.")]
    return [
      Route(
        .get, "/cancel/{code}", access: .open, operation: "cancellationPage",
        summary: "Returns the page of an emailed cancellation link.", answers: answers, result: .html
      ) { try await page($0, cancels: false) },
      Route(
        .post, "/cancel/{code}", access: .open, operation: "cancelByLink",
        summary: "Cancels the subscription at the end of its period.", body: .binary,
        answers: answers + [(409, "A payment is in progress.")], result: .html
      ) { try await page($0, cancels: true) },
    ]
  }

  private func page(_ request: WebRequest, cancels: Bool) async throws -> WebResponse {
    try await brand.load()
    let t = brand.translator(for: request.head)
    do {
      guard let account = try await links.account(of: request.parameters["code"] ?? "") else {
        throw Problem.notFound("The link is invalid or has expired.")
      }
      var record = try await processor.store.read(account)
      if cancels { try await Cancellation(when: .periodEnd).apply(to: &record, processor) }
      return brand.plainPage(content(record.books, t), t)
    } catch let error where request.head.value(of: "accept")?.hasPrefix("text/html") == true {
      let status = Problem(error).status
      let invalid = t("The link is invalid or has expired. Ask for a new one.").escapedForMarkup
      let failed = t("The subscription could not be cancelled. Please try again in a few minutes.").escapedForMarkup
      return brand.plainPage(
        status == 404 ? #"<p><a href="/cancel">\#(invalid)</a>"# : "<p>\(failed)", t, status: status)
    }
  }

  private func content(_ books: Books, _ t: Translator) -> String {
    func section(_ heading: String, _ text: String) -> String {
      "<h1>\(heading.escapedForMarkup)</h1><p>\(text.escapedForMarkup)</p>"
    }
    guard let subscription = books.standing.subscription, subscription.state != .cancelled else {
      return section(t("Your {service} subscription has ended"), t("Nothing more will be charged."))
    }
    let wording = BillingEmail(t: t)
    if subscription.isEnding {
      return section(t("Your {service} subscription is cancelled"), wording.ending(lastDay: subscription.nextDay + -1))
    }
    let terms = books.nextRenewal.map(wording.terms) ?? subscription.terms.name
    return section(t("Cancel your subscription"), terms)
      + "<p>\(t("You can watch for the days that you have paid for.").escapedForMarkup)</p>"
      + "<form method=post><button>\(t("Cancel the subscription").escapedForMarkup)</button></form>"
  }
}
