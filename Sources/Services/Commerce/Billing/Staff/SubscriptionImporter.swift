// Takes over one customer's subscription from another system, on the terms that the payment provider has.

import Base
import Ledger
import Payments
import Sessions
import Viewers
import Web
import World

/// Loop-bound.
struct SubscriptionImporter {
  let processor: PaymentProcessor

  private var store: BillingStore { processor.store }
  private var records: (any ProviderRecords)? { processor.provider.records?.paced }

  var route: Route {
    Route(
      .put, BillingService.accountPath + "/import", access: .operations, listener: .admin,
      operation: "importSubscription",
      summary: "Gives an account a subscription that was paid for elsewhere. Nothing is charged until it renews.",
      body: .request(SubscriptionImportRequest.self),
      answers: [(200, "What was done."), (404, "No such account."), BillingAnswer.unsuited, BillingAnswer.unavailable],
      result: .response(SubscriptionImportRequest.self)
    ) { request in
      var body = try SubscriptionImportRequest(request: request.json)
      let id = try request.parameter("user_id").uuid()
      guard let user = try await self.store.strong.read(UserTable.terms(of: id)) else {
        throw Problem(404, "no-customer", "No account has this ID")
      }
      body.imported.country = try user.country
      body.result = try await prepare(body.imported, for: id).apply()
      return WebResponse(body)
    }
  }

  func prepare(_ imported: ImportedSubscription, for account: UUID) async throws -> PreparedImport {
    try await store.restores.state().requireRunning()
    let prices = try await store.prices.book(maxAge: .seconds(1))
    let terms = try ImportedTerms(
      imported, customer: await customer(ImportedTerms.checked(customerID: imported.customerID), for: account),
      prices: prices, nowMilliseconds: processor.clock.wallMilliseconds)
    let record = try await store.read(account)
    var books = record.books
    var preview = SubscriptionImport(terms)
    var prepared = PreparedImport { try await apply(terms, to: record) }
    prepared.result = preview.apply(to: &books)
    let isPaying = books.standing.terms?.isFree == false && books.standing.subscription?.isGranted != true
    if terms.subscriptionToStop != nil, !isPaying {
      throw Problem.badRequest(
        "The account's plan is free or has ended, but Stripe's still renews. Cancel it there, or pass --trust-file"
          + " if an earlier import was wrong.", pointer: "/stripe_customer")
    }
    prepared.isDecidedByStripe = terms.isDecidedByStripe
    prepared.nextCharge = books.nextCharge
    prepared.isEnding = books.standing.terms != nil && books.standing.subscription?.isEnding == true
    prepared.warnings = terms.warnings + preview.warnings
    return prepared
  }

  private func apply(_ terms: ImportedTerms, to read: BillingRecord) async throws -> ImportedSubscription.Result {
    var record = read
    var result = ImportedSubscription.Result.unchanged
    try await store.change(&record) {
      var change = SubscriptionImport(terms)
      result = change.apply(to: &$0.books)
    }
    try await processor.mirror(record)
    if let unpaid = terms.unpaidSubscription {
      try await processor.comparison.differences.raise(.rival(unpaid, of: record.id))
    }
    // Last: until it is stopped, Marquee holds its own charges back.
    if let id = terms.subscriptionToStop ?? terms.lapsedSubscriptionToStop {
      do { try await records?.takeOver(subscription: id) } catch { throw problem(error, record.id) }
    }
    return result
  }

  private func customer(_ id: String?, for account: UUID) async throws -> ProviderCustomer? {
    guard let id else { return nil }
    do throws(ProviderFailure) {
      guard let records else {
        var customer = ProviderCustomer()
        customer.card = try await processor.provider.savedCard(of: id)
        return customer
      }
      guard var customer = try await records.customer(id) else { return nil }
      if customer.card == nil, customer.subscriptions.count != 1 || customer.subscriptions[0].card == nil {
        customer.card = try await records.newestCard(of: id)
      }
      return customer
    } catch { throw problem(error, account) }
  }

  /// Unlike a customer, an operator is told the provider's reason.
  private func problem(_ failure: ProviderFailure, _ account: UUID) -> Problem {
    processor.metrics.report(failure, of: account)
    var problem = failure.problem
    problem.detail = "\(failure). Check billing.key_file, and run the import again."
    return problem
  }
}
