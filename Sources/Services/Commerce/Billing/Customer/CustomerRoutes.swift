// What a customer does. Each answers with how the account stands then (Overview.swift).

import Base
import HTTP
import Ledger
import Payments
import Sessions
import Viewers
import Web

/// Loop-bound.
struct CustomerRoutes {
  /// As how many wishes a page for a card counts.
  private static let setupWeight: Int64 = 5
  private static let root = "/api/v1/billing"

  let processor: PaymentProcessor
  let checks: OrderChecks
  let methods: [Card.Kind]
  let saveReason: (CancellationReason, BillingRecord) async throws -> Void

  private var store: BillingStore { processor.store }
  private var provider: any PaymentProvider { processor.provider }
  private var codes: Codes { processor.codes }

  var routes: [Route] {
    [
      Route(
        .get, Self.root, access: .account, operation: "billing",
        summary: "Returns the account's subscription and what each plan would cost.",
        query: [RouteField("code", .string, isRequired: false, "A promotion code.")],
        answers: [(200, "The billing overview."), (404, "No such code."), (409, "The code was already redeemed.")],
        result: .response(Overview.self)
      ) { request in
        let promotion = try await self.promotion(request.query.optional("code")?.text(maxBytes: 64))
        return WebResponse(try Overview(await self.own(request).books, promotion))
      },
      change(
        .put, "/subscription", "choosePlan",
        "Subscribes or changes the plan. An upgrade applies immediately, a downgrade at the end of the period.",
        .request(PlanChoice.self), choose),
      change(
        .put, "/subscription/ending", "cancelSubscription",
        "Cancels the subscription or undoes a cancellation. Cancelling immediately credits the unused days.",
        .request(Cancellation.self), worksWhilePaused: true, needsCard: false
      ) { request, record in
        try await Cancellation(request: request.json).apply(to: &record, processor)
      },
      Route(
        .put, Self.root + "/subscription/cancellation-reason", access: .account, operation: "giveCancellationReason",
        summary: "Stores why the customer has cancelled. It is optional, and replaces an answer of the same month.",
        body: .request(CancellationReason.self),
        answers: [(204, "It is stored."), (409, "The subscription is not cancelled.")]
      ) { request in
        try await saveReason(CancellationReason(request: request.json), own(request))
        return WebResponse(204)
      },
      change(
        .post, "/subscription/withdrawal", "withdrawFromSubscription",
        "Ends a new subscription now and refunds its payments, up to the day withdrawal_until.", .none, needsCard: false
      ) { _, record in
        try await processor.act(on: &record, isSettledFirst: false) { try Withdrawal.exercise(in: &$0) }
      },
      change(
        .put, "/subscription/pause", "pauseSubscription",
        "Pauses the subscription at the end of the period. Choosing a plan ends a pause.",
        .request(PauseRequest.self)
      ) { request, record in
        let months = Int64(try PauseRequest(request: request.json).months)
        try await processor.act(on: &record) { try $0.setEnding(false, pauseMonths: months) }
      },
      change(.post, "/payments", "payInvoice", "Pays the invoice that is past due.", .request(ReturnPath.self)) {
        request, record in
        let url = try ReturnPath(request: request.json).url(for: request)
        try await processor.act(on: &record) { try $0.pay(returnURL: url) }
      },
      change(
        .delete, "/payments", "abandonPayment", "Cancels a payment that the customer began and that is still pending.",
        .none, abandon),
      change(
        .post, "/refresh", "refreshBilling",
        "Fetches the latest state from the payment provider. Call it on return from the provider's page.",
        .none, worksWhilePaused: true
      ) { _, record in
        try await processor.act(on: &record) { _ in }
      },
      change(
        .post, "/gifts", "redeemGift", "Redeems a gift code as account credit.", .request(GiftCode.self), redeem),
      Route(
        .post, Self.root + "/card-setups", access: .account, operation: "beginCardSetup",
        summary: "Creates a page at the payment provider where the customer enters a card.",
        body: .request(ReturnPath.self),
        answers: [
          (201, "The URL to open."),
          (403, "The account is deleted, or its email address must be confirmed."),
          (422, "No plans are sold in the account's country."), (429, "The daily limit of billing changes is reached."),
          BillingAnswer.unavailable,
        ],
        result: .response(CardSetupPage.self), handler: beginSetup),
      Route(
        .get, Self.root + "/details", access: .account, operation: "billingDetails",
        summary: "Returns the name, address, tax ID and region for the account's invoices.",
        answers: [(200, "The details.")], result: .response(BillingDetails.self)
      ) { try await details(of: own($0)) },
      Route(
        .put, Self.root + "/details", access: .account, operation: "setBillingDetails",
        summary: "Replaces the details for the account's future invoices.", body: .request(BillingDetails.self),
        answers: [(200, "The details."), (429, "The daily limit of billing changes is reached.")],
        result: .response(BillingDetails.self), handler: setDetails),
    ]
  }

  private func change(
    _ method: HTTPMethod, _ path: String, _ operation: String, _ summary: String, _ body: RouteBody,
    worksWhilePaused: Bool = false, needsCard: Bool = true,
    _ handle: @escaping (WebRequest, inout BillingRecord) async throws -> Void
  ) -> Route {
    Route(
      method, Self.root + path, access: .account, operation: operation, summary: summary, body: body,
      answers: [
        (200, "The updated billing overview."),
        (202, "A payment is pending: open its action_url if it has one, and refresh."),
        (402, "The account has no card, or the payment failed."),
        (403, "The account is deleted."),
        (404, "No such code."), (409, "The request conflicts with the account's billing state."),
        (422, "No plans are sold in the account's country."),
        (429, "The daily limit of billing changes is reached."), BillingAnswer.unavailable,
      ], result: .response(Overview.self)
    ) { request in
      var record = try await self.own(request)
      if !worksWhilePaused { try record.restore.requireRunning() }
      let before = record.books.payments.count
      do { if needsCard { try await processor.takeCard(&record) } } catch let failure as ProviderFailure {
        processor.metrics.report(failure, of: record.id)
      }
      try await handle(request, &record)
      if record.books.payments.count > before, let last = record.books.payments.last, last.state == .failed,
        last.returnURL != nil, last.failure != FailureCode.tooSmall
      {
        guard last.failure != FailureCode.providerError else { throw ProviderFailure(last.failure ?? "") }
        throw Problem(
          402, "declined", "The card payment failed",
          "Nothing was charged (\(last.forCustomer.failure ?? "declined")). Try another card.")
      }
      return WebResponse(
        try Overview(record.books, nil), status: record.books.pending == nil || record.books.awaitsDebit ? 200 : 202)
    }
  }

  /// Until its first change it is where its account says, and again once nothing is sold where it was.
  private func own(_ request: WebRequest) async throws -> BillingRecord {
    var record = try await store.read(request.account.userID)
    guard !record.books.standing.isErased else { throw Problem(403, "signed-out", "The account is deleted") }
    if record.books.standing.country == nil { record.books.standing.country = try await country(of: record.id) }
    if record.version > 0, record.books.choices.isEmpty, let country = try await country(of: record.id) {
      try await store.change(&record) { $0.books.move(to: country) }
    }
    return record
  }

  private func country(of account: UUID) async throws -> String? {
    try await store.strong.read(UserTable.terms(of: account))?.country
  }

  private func promotion(_ code: String?) async throws -> Promotion? {
    guard let code else { return nil }
    return try await codes.promotion(code)
  }

  private func choose(_ request: WebRequest, _ record: inout BillingRecord) async throws {
    let choice = try PlanChoice(request: request.json)
    let promotion = try await promotion(choice.code)
    let url = try choice.returnPath.url(for: request)
    func planID(_ books: Books) throws -> String { try choice.planID ?? books.planID(of: choice.tier ?? .basic) }
    func order(_ books: inout Books) throws {
      books.standing.ipCountry = checks.country(request.host)
      try books.choose(planID(books), with: promotion, expectedTotal: choice.expectedTotal, returnURL: url)
    }
    try await processor.settle(&record)
    var preview = record.books
    try order(&preview)
    let first = try record.books.order(planID(record.books), with: promotion)
    let begins = record.books.standing.terms?.isFree != false && !first.subscription.terms.isFree
    if begins { try await checks.admit(first, with: promotion, request, &record) }
    try await processor.act(on: &record, isSettledFirst: false) { books in
      // A cancellation in between must not turn a change of plan into an unchecked first order.
      guard begins || promotion == nil || books.standing.terms?.isFree == false || first.subscription.terms.isFree
      else {
        throw Problem.busy("The subscription has just changed. Try again.")
      }
      try order(&books)
    }
  }

  private func details(of record: BillingRecord) async throws -> WebResponse {
    let buyer = try await BuyerTable(session: store.session).versions(of: record.id).last ?? .blank
    return WebResponse(BillingDetails(buyer: buyer, region: record.books.standing.region))
  }

  private func setDetails(_ request: WebRequest) async throws -> WebResponse {
    let details = try BillingDetails(request: request.json)
    var record = try await own(request)
    if let typed = details.region {
      let country = record.books.standing.country ?? ""
      let region = String(typed.uppercased().trimmingPrefix("\(country)-"))
      guard Regions.isValid(region, in: country) else {
        throw request.json["region"].refused("Expected the code of a state or province of \(country), as NY is of US.")
      }
      try await processor.act(on: &record) { books in
        if books.standing.region != region { try books.countWish() }
        books.standing.region = region
      }
    }
    try await BuyerTable(session: store.session).set(details.buyer, of: record)
    return try await self.details(of: record)
  }

  private func abandon(_ request: WebRequest, _ record: inout BillingRecord) async throws {
    guard let place = record.books.pending, let payment = record.books.payments.last,
      payment.returnURL != nil || payment.actionURL != nil, let id = payment.providerID
    else { return }
    let outcome = try await provider.cancel(payment: id)
    try await processor.act(on: &record) { $0.take(outcome, ofPayment: place) }
  }

  private func redeem(_ request: WebRequest, _ record: inout BillingRecord) async throws {
    let digest = Codes.digest(of: try GiftCode(request: request.json).code)
    guard let gift = try await codes.gift(digest) else { throw Problem.noCode }
    guard [nil, record.id].contains(gift.owner), !record.books.hasRedeemed(digest) else { throw Problem.codeUsed }
    try await processor.act(on: &record) { books in
      if !books.hasRedeemed(digest) { try books.claim(digest, in: gift.currency) }
    }
    guard record.books.hasRedeemed(digest) else { throw Problem.codeUsed }
  }

  /// An account without a subscription moves with its card to the country that it names now.
  private func beginSetup(_ request: WebRequest) async throws -> WebResponse {
    let url = try ReturnPath(request: request.json).url(for: request)
    var record = try await own(request)
    try record.restore.requireRunning()
    try await processor.takeCard(&record)
    let country = try await country(of: record.id)
    var moved = record.books
    try moved.countWish(weight: Self.setupWeight)
    moved.move(to: country)
    let currency = try moved.requireMarket().currency.code
    let known = record.books.standing.customerID
    try await checks.admitCardPage(request, record)
    let usable = methods.filter { $0 != .sepaDebit || currency == "EUR" }
    let offered = usable.isEmpty ? [.card] : usable
    let setup: CardSetup
    do {
      setup = try await provider.beginSetup(
        for: record.id, customer: known, currency: currency, methods: offered, returnURL: url)
    } catch {
      processor.metrics.report(error, of: record.id)
      throw error
    }
    try await store.change(&record) {
      // A card is its customer's, and another request may have made another one.
      guard [nil, known, setup.customer].contains($0.books.standing.customerID) else {
        throw Problem.busy("Another card setup ran at the same time. Try again.")
      }
      $0.books.move(to: country)
      try $0.books.countWish(weight: Self.setupWeight)
      if $0.books.standing.customerID != setup.customer { $0.books.standing.card = nil }
      $0.books.standing.customerID = setup.customer
      if !$0.books.standing.isErased { $0.books.standing.setupID = setup.id }
    }
    return WebResponse(CardSetupPage(url: setup.url), status: 201)
  }
}
