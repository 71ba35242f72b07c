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
  let saveReason: (CancellationReason, BillingRecord) async throws -> Void

  var routes: [Route] {
    let answers = [(200, "The page."), (404, "The link is invalid or has expired.")]
    return [
      Route(
        .get, "/cancel/{code}", access: .open, operation: "cancellationPage",
        summary: "Returns the page of an emailed cancellation link.", answers: answers, result: .html
      ) { request in
        try await page(request) { record, t in content(record.books, t) }
      },
      Route(
        .post, "/cancel/{code}", access: .open, operation: "cancelByLink",
        summary: "Cancels the subscription at the end of its period.", body: .binary,
        answers: answers + [(409, "A payment is in progress.")], result: .html
      ) { request in
        try await page(request) { record, t in
          try await Cancellation(when: .periodEnd).apply(to: &record, processor)
          return content(record.books, t) + question(request, t)
        }
      },
      Route(
        .post, "/cancel/{code}/reason", access: .open, operation: "giveReasonByLink",
        summary: "Stores the answer to the question that follows a cancellation.",
        body: .form(of: CancellationReason.self), answers: answers, result: .html
      ) { request in
        try await page(request) { record, t in
          // The subscription is cancelled whatever becomes of the answer.
          guard (try? await saveReason(request.form(CancellationReason.self), record)) != nil else {
            return content(record.books, t)
          }
          return content(record.books, t) + "<p>\(t("Thank you for telling us.").escapedForMarkup)</p>"
        }
      },
    ]
  }

  /// - Parameter content: returns HTML.
  private func page(_ request: WebRequest, content: (inout BillingRecord, Translator) async throws -> String)
    async throws -> WebResponse
  {
    try await brand.load()
    let t = brand.translator(for: request.head)
    do {
      guard let account = try await links.account(of: request.parameters["code"] ?? "") else {
        throw Problem.notFound("The link is invalid or has expired.")
      }
      var record = try await processor.store.read(account)
      return brand.plainPage(try await content(&record, t), t)
    } catch let error where request.head.value(of: "accept")?.hasPrefix("text/html") == true {
      let status = Problem(error).status
      let invalid = t("The link is invalid or has expired. Ask for a new one.").escapedForMarkup
      let failed = t("The subscription could not be cancelled. Please try again in a few minutes.").escapedForMarkup
      return brand.plainPage(
        status == 404 ? #"<p><a href="/cancel">\#(invalid)</a>"# : "<p>\(failed)", t, status: status)
    }
  }

  private func question(_ request: WebRequest, _ t: Translator) -> String {
    let choices = CancellationReason.Kind.allCases.map {
      "<label><input type=radio name=reason value=\($0.rawValue) required> \($0.words(t).escapedForMarkup)</label>"
    }
    return """
      <form method=post action="\((request.parameters["code"] ?? "").escapedForMarkup)/reason">
      <h2>\(t("Will you tell us why?").escapedForMarkup)</h2>\(choices.joined())
      <p><button>\(t("Send").escapedForMarkup)</button></p></form>
      """
  }

  private func content(_ books: Books, _ t: Translator) -> String {
    guard let subscription = books.standing.subscription, subscription.state != .cancelled else {
      return Brand.section(t("Your {service} subscription has ended"), t("Nothing more will be charged."))
    }
    let wording = BillingEmail(t: t)
    if subscription.isEnding {
      return Brand.section(
        t("Your {service} subscription is cancelled"), wording.ending(lastDay: subscription.nextDay + -1))
    }
    let terms = books.nextRenewal.map(wording.terms) ?? subscription.terms.name
    return Brand.section(t("Cancel your subscription"), terms)
      + "<p>\(t("You can watch for the days that you have paid for.").escapedForMarkup)</p>"
      + "<form method=post><button>\(t("Cancel the subscription").escapedForMarkup)</button></form>"
  }
}
