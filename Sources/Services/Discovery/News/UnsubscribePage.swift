// The link in each email that withdraws the consent, without a sign-in. Opening it changes nothing, since mail scanners
// open links too. A mail client's own button posts to the same URL (RFC 8058).

import Base
import Branding
import Crypto
import HTTP
import Viewers
import Web
import World

/// Their codes permit nothing else.
struct UnsubscribeLinks {
  private static let audience = "marquee-unsubscribe"
  private static let lifetimeSeconds: Int64 = 10 * 365 * 86_400

  let tokens: BearerTokens
  let clock: any Clock

  func path(for userID: UUID) -> String {
    let now = clock.wallSeconds
    let claims = BearerClaims(
      subject: "\(userID)", audience: Self.audience, issuedAt: now, expiresAt: now + Self.lifetimeSeconds)
    return "/unsubscribe/\(tokens.mint(claims))"
  }

  func account(of code: String) -> UUID? {
    (try? tokens.verify(code, audiences: [Self.audience], nowSeconds: clock.wallSeconds)).flatMap { UUID($0.subject) }
  }
}

/// Loop-bound.
struct UnsubscribePage {
  let links: UnsubscribeLinks?
  let consents: Consents
  let brand: Brand

  var routes: [Route] {
    let answers = [(200, "The page."), (404, "The link is invalid.")]
    return [
      Route(
        .get, "/unsubscribe/{code}", access: .open, operation: "unsubscribePage",
        summary: "Returns a page that asks whether to stop the news.", answers: answers, result: .html
      ) { request in
        try await page(request) { _, t in
          Brand.section(t("Stop the news?"), t("You’ll still get emails about your account and your payments."))
            + "<form method=post><button>\(t("Unsubscribe").escapedForMarkup)</button></form>"
        }
      },
      Route(
        .post, "/unsubscribe/{code}", access: .open, operation: "unsubscribe",
        summary: "Withdraws the consent to news at once. The body is ignored.", body: .binary, answers: answers,
        result: .html
      ) { request in
        try await page(request) { userID, t in
          try await consents.withdraw(by: userID, from: .email)
          return "<h1>\(t("You’re unsubscribed").escapedForMarkup)</h1>"
            + Self.accountLink(t("You can turn the news on again on your account page."))
        }
      },
    ]
  }

  /// - Parameter content: returns HTML.
  private func page(_ request: WebRequest, content: (UUID, Translator) async throws -> String) async throws
    -> WebResponse
  {
    try? await brand.load()
    var t = brand.translator(for: request.head)
    guard let userID = links?.account(of: request.parameters["code"] ?? "") else {
      let remedy = t("This link doesn’t work. You can turn the news off on your account page.")
      guard request.head.value(of: "accept")?.hasPrefix("text/html") == true else { throw Problem.notFound(remedy) }
      return brand.plainPage(Self.accountLink(remedy), t, status: 404)
    }
    // As the email is.
    if let language = try? await consents.session.read(AccountDetails.of(userID)).language {
      t = brand.translator(for: language)
    }
    return brand.plainPage(try await content(userID, t), t)
  }

  private static func accountLink(_ text: String) -> String { #"<p><a href="/account">\#(text.escapedForMarkup)</a>"# }
}
