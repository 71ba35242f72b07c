// Lists, searches and exports customers. No index may hold email addresses, so a substring search scans `users`.

import AccountRecords
import Base
import Records
import Sessions
import Viewers
import Web
import World

extension AccountService {
  public static let maxCustomersPerPage = 500
  private static let search = "An email address, a part of one, or an account's ID."
  private static let page = (200, "A page, in no particular order. It may be empty although more follow.")
  private static let cursor = RouteField("cursor", .string, isRequired: false, Cursors.field.note, option: .omitted)

  public static let customers = Operation<NoContent, APIPage<Customer>>(
    .get, "/customers", access: .support, listener: .admin, name: "customers",
    summary: "Lists or searches the customers.", command: ["customers", "list"],
    query: [
      RouteField("search", .string, isRequired: false, search, option: .position("TEXT")),
      RouteField(
        "limit", .integer, isRequired: false, "From 1 to \(maxCustomersPerPage). Default: 50.", option: .omitted),
      cursor,
    ], answers: [page])
  public static let exportCustomers = Operation<NoContent, CustomerExportPage>(
    .get, "/customers/export", access: .support, listener: .admin, name: "exportCustomers",
    summary: "Exports the customers as CSV, page by page.", command: ["customers", "export"],
    query: [RouteField("search", .string, isRequired: false, search, option: .omitted), cursor], answers: [page])
}

/// Loop-bound.
struct CustomerList {
  private static let maxPage = AccountService.maxCustomersPerPage
  private static let maxAudited = 5
  /// What one request of a search reads.
  private static let scannedRows = 2000
  private static let columns = [
    "email", "country", "language", "plan", "status", "paid_until", "stripe_customer", "user_id", "created_at",
    "terms_version", "privacy_version", "amount", "currency", "interval", "news_consent_at",
  ]

  let available: AvailableSession
  let addresses: EmailDirectory
  let seller: (any PlanSeller)?
  let spawner: Spawner

  var routes: [Route] {
    [
      AccountService.customers.route { request, _ in
        try await page(request.query, limit: request.query.optional("limit")?.int(in: 1...Self.maxPage) ?? 50)
      },
      AccountService.exportCustomers.route { request, _ in
        let page = try await page(request.query, limit: Self.maxPage)
        let header = request.query.optional("cursor") == nil ? [CSVWriter.header(Self.columns)] : []
        let csv = (header + page.items.map(Self.row)).map { $0 + "\n" }.joined()
        return CustomerExportPage(csv: csv, count: page.items.count, nextCursor: page.nextCursor)
      },
    ]
  }

  private static func row(_ customer: Customer) -> String {
    func time(_ milliseconds: Int64?) -> String? {
      milliseconds.map { CivilTime.timestampText(milliseconds: $0, separator: "T") }
    }
    let texts = [
      customer.email, customer.country, customer.details.language, customer.plan, customer.status, customer.paidUntil,
      customer.stripeCustomer, "\(customer.userID)", time(customer.createdMilliseconds),
    ]
    let accepted = customer.details.accepted ?? [:]
    let rest = [customer.amount, customer.currency, customer.interval, time(customer.newsConsentMilliseconds)]
    return CSVWriter.row(
      texts.map(\.apiJSON) + [accepted["terms"].apiJSON, accepted["privacy"].apiJSON] + rest.map(\.apiJSON))
  }

  private func page(_ query: RequestValue, limit: Int) async throws -> APIPage<Customer> {
    let search = try query.optional("search")?.text().withoutSurroundingSpace.lowercased() ?? ""
    if let userID = try await exactMatch(search), let user = try await available.read(UserTable.user(userID)) {
      audit([userID])
      return APIPage([try await customer(userID, user)], nextCursor: nil)
    }
    let cursors = Cursors(of: "customers \(search)")
    let start = try cursors.place(query).flatMap { UUID($0) }
    let rowLimit = search.isEmpty ? limit + 1 : Self.scannedRows
    let users = try await available.read(UserTable.page(after: start, limit: rowLimit))
    let matches = try users.filter { try $0.email.map { search.isEmpty || $0.lowercased().contains(search) } ?? false }
    var last = users.count == rowLimit ? users.last : nil
    if matches.count > limit { last = matches[limit - 1] }
    let customers = try await spawner.map(Array(matches.prefix(limit)), atOnce: 16) { try await customer($0.id, $0) }
    if !search.isEmpty, !customers.isEmpty { audit(customers.map(\.userID)) }
    return APIPage(customers, nextCursor: cursors.cursor(at: try last?.id.description))
  }

  /// Has the audit log name the accounts that a search shows.
  private func audit(_ userIDs: [UUID]) {
    let names = userIDs.prefix(Self.maxAudited).map { "account \($0)" }
    let rest = userIDs.count > names.count ? " and \(userIDs.count - names.count) more" : ""
    RequestContext.current?.subject = names.joined(separator: ", ") + rest
  }

  private func exactMatch(_ search: String) async throws -> UUID? {
    guard let email = EmailAddress(search) else { return UUID(search) }
    return try await addresses.owner(of: addresses.digest(of: email))
  }

  private func customer(_ userID: UUID, _ user: UserRow) async throws -> Customer {
    let (details, consent) = try await available.read(AccountDetails.of(userID), NewsConsent.givenAt(by: userID))
    var customer = Customer(
      email: try user.email ?? "", userID: userID, country: try user.country,
      createdMilliseconds: try user.createdAtMilliseconds, plan: try user.subscription,
      details: details, newsConsentMilliseconds: consent)
    guard let subscription = try await seller?.subscription(of: userID) else { return customer }
    customer.stripeCustomer = subscription.customerID
    guard !subscription.state.isEmpty else { return customer }
    customer.plan = subscription.terms.id
    customer.planName = subscription.terms.name
    customer.status = subscription.isEnding && subscription.state != "cancelled" ? "ending" : subscription.state
    customer.paidUntil = subscription.paidUntil
    customer.amount = subscription.ownAmount
    customer.currency = subscription.ownCurrency
    if customer.amount != nil { customer.interval = subscription.terms.interval.rawValue }
    return customer
  }
}
