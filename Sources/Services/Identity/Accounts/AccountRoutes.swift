// A customer's own account over HTTP: its plan, its country, its export and its erasure.

import AccountRecords
import Base
import Sessions
import Viewers
import Web
import World

private struct AccountSummary: APIObject {
  static var blank: Self { Self() }
  var email: String?
  var country: String?
  var plan: String?
  var planID: String?
  var planName: String?
  var maxStreams: Int?
  var maxDownloads: Int?
  var maxLines: Int?
  var hasBilling: Bool?
  var details = AccountDetails()
  var pendingEmail: PendingEmail?
  var bounce: EmailBounce?

  mutating func list(_ field: inout APIFields) {
    field("email", &email)
    field("country", &country)
    field("plan", &plan, "Absent until the account subscribes.", kind: .oneOf(Plan.names))
    field("plan_id", &planID)
    field("plan_name", &planName)
    field("max_streams", &maxStreams)
    field("max_downloads", &maxDownloads)
    field("max_lines", &maxLines, "Highest video resolution, in lines.")
    field("has_billing", &hasBilling, "Whether billing is enabled. See /api/v1/billing.")
    details.list(&field)
    field("pending_email", &pendingEmail, "A change of the email address that has not applied yet.")
    field("email_bounce", &bounce, "Present while emails to the account's address cannot be delivered.")
  }
}

private struct CountryChange: APIObject {
  static var blank: Self { Self() }
  var country = ""

  mutating func list(_ field: inout APIFields) {
    field("country", &country, "ISO 3166 country code, such as GB.") { try $0.country() }
  }
}

private struct LanguageChange: APIObject {
  static var blank: Self { Self() }
  var language = ""

  mutating func list(_ field: inout APIFields) {
    field("language", &language, "BCP 47 language tag, such as de or pt-BR.") { try $0.languageTag() }
  }
}

private struct ErasureRequest: APIObject {
  static var blank: Self { Self() }
  var password = ""

  mutating func list(_ field: inout APIFields) { field("password", &password) { try $0.password() } }
}

struct AccountRoutes {
  let available: AvailableSession
  let passwords: Passwords
  let personalData: PersonalData
  let seller: (any PlanSeller)?
  let freePlan: Plan?
  let logger: Logger

  private func summary(of userID: UUID) async throws -> AccountSummary {
    let user = try await available.acting(for: .user(userID)).read(UserTable.user(userID))
    let stored = try user?.subscription
    let plan = stored == nil ? freePlan : Plan(stored: stored)
    var summary = AccountSummary(email: try user?.email, country: try user?.country)
    summary.hasBilling = seller == nil ? nil : true
    summary.plan = plan?.rawValue
    summary.details = try await personalData.details(of: userID)
    try? await addEmailState(of: userID, to: &summary)
    guard let plan else { return summary }
    // Without a quorum the account is still shown, but not its limits.
    let terms = seller == nil ? PlanTerms(plan) : try? await seller?.terms(of: userID, tier: plan)
    summary.planID = terms?.id
    summary.planName = terms?.name
    summary.maxStreams = terms?.limits.maxStreams
    summary.maxDownloads = terms?.limits.maxDownloads
    summary.maxLines = terms?.limits.maxLines
    return summary
  }

  private func addEmailState(of userID: UUID, to summary: inout AccountSummary) async throws {
    summary.pendingEmail = try await personalData.emailChanges.pending(of: userID)?.shown
    summary.bounce = try await personalData.emailChanges.bounces.bounce(of: userID)
  }

  var routes: [Route] {
    [
      Route(
        .get, "/api/v1/account", access: .account, operation: "ownAccount",
        summary: "Returns the account's email address and plan.", answers: [(200, "The account.")],
        result: .response(AccountSummary.self)
      ) { request in WebResponse(try await summary(of: request.account.userID)) },
      Route(
        .put, "/api/v1/account/country", access: .account, operation: "setCountry",
        summary: "Sets the account's country. A title must be licensed both there and at the viewer's IP address.",
        body: .request(CountryChange.self),
        answers: [(204, "The country was set."), (400, "There is no such country.")]
      ) { request in
        let userID = try request.account.userID
        let update = UserTable.set(country: try CountryChange(request: request.json).country, of: userID)
        try await available.acting(for: .user(userID)).write(update)
        return WebResponse(204)
      },
      Route(
        .put, "/api/v1/account/language", access: .account, operation: "setAccountLanguage",
        summary: "Sets the language of the account's emails, and of its profiles that have none.",
        body: .request(LanguageChange.self),
        answers: [(204, "The language was set.")]
      ) { request in
        let language = try LanguageChange(request: request.json).language
        try await available.write(AccountDetails.update(request.account.userID, language: language))
        return WebResponse(204)
      },
      Route(
        .get, "/api/v1/account/data", access: .account, operation: "personalData",
        summary: "Exports all personal data of the account and its profiles.",
        query: [
          RouteField(
            "before_ms", .integer, format: "int64", isRequired: false,
            "Returns viewing history and playback decisions older than this time. Use continues_before_ms or"
              + " playback_decisions_continue_before_ms of the previous response.")
        ],
        answers: [(200, "One field for each kind of data."), (400, "before_ms is not an integer.")], result: .freeForm
      ) { request in
        let before = try request.query.optional("before_ms")?.integer(in: .min ... .max) ?? .max
        return WebResponse(json: try await personalData.export(request.account, before: before))
      },
      Route(
        .post, "/api/v1/account/erasure", access: .account, operation: "eraseAccount",
        summary: "Permanently deletes the account and all its personal data.", body: .request(ErasureRequest.self),
        answers: [
          (204, "The account was deleted."), (403, "The password is wrong."),
          (429, "Too many wrong passwords. See Retry-After."),
        ]
      ) { request in
        let userID = try request.account.userID
        let password = try ErasureRequest(request: request.json).password
        guard try await passwords.isRight(password, of: userID, from: request.place) else {
          throw AccountFailure.wrongPassword
        }
        try await personalData.eraseAndConfirm(userID)
        logger.info("an account was erased", ["account": "\(userID)"])
        return WebResponse(204)
      },
    ]
  }
}
