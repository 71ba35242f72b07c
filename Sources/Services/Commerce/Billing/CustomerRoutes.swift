// What a customer does. Each answers with how the account stands then (Overview.swift).

import Base
import HTTP
import Ledger
import Payments
import Sessions
import Viewers
import Web

extension BillingService {
  static let noQuorum = (503, "Too few nodes are up, or the payment provider is unavailable.")
  static let unavailable = (
    503, "Too few nodes are up, the payment provider is unavailable, or billing is paused after a restore."
  )
  /// As how many wishes a page for a card counts.
  private static let setupWeight: Int64 = 5
  private static let root = "/api/v1/billing"

  var customerRoutes: [Route] {
    [
      Route(
        .get, Self.root, access: .account, operation: "billing",
        summary: "Returns the account's subscription and what each plan would cost.",
        query: [RouteField("code", .string, isRequired: false, "A promotion code.")],
        answers: [
          (200, "The billing overview."), (400, "The request is malformed."), (404, "No such code."),
          (409, "The code was already redeemed."), Self.noQuorum,
        ],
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
        .request(Cancellation.self), worksWhilePaused: true
      ) { request, record in
        try await self.cancel(&record, when: Cancellation(request: request.json).when)
      },
      change(
        .put, "/subscription/pause", "pauseSubscription",
        "Pauses the subscription at the end of the period. Choosing a plan ends a pause.",
        .request(PauseRequest.self)
      ) { request, record in
        let months = Int64(try PauseRequest(request: request.json).months)
        try await self.act(on: &record) { try $0.setEnding(false, pauseMonths: months) }
      },
      change(.post, "/payments", "payInvoice", "Pays the invoice that is past due.", .request(ReturnPath.self)) {
        request, record in
        let url = try ReturnPath(request: request.json).url(for: request)
        try await self.act(on: &record) { try $0.pay(returnURL: url) }
      },
      change(
        .delete, "/payments", "abandonPayment", "Cancels a payment that the customer began and that is still pending.",
        .none, abandon),
      change(
        .post, "/refresh", "refreshBilling",
        "Fetches the latest state from the payment provider. Call it on return from the provider's page.",
        .none, worksWhilePaused: true
      ) { _, record in
        try await self.act(on: &record) { _ in }
      },
      change(
        .post, "/gifts", "redeemGift", "Redeems a gift code as account credit.", .request(GiftCode.self), redeem),
      Route(
        .post, Self.root + "/card-setups", access: .account, operation: "beginCardSetup",
        summary: "Creates a page at the payment provider where the customer enters a card.",
        body: .request(ReturnPath.self),
        answers: [
          (201, "The URL to open."), (400, "The request is malformed."), (403, "The account is deleted."),
          (422, "No plans are sold in the account's country."), (429, "The daily limit of billing changes is reached."),
          Self.unavailable,
        ],
        result: .response(CardSetupPage.self), handler: beginSetup),
    ]
  }

  private func change(
    _ method: HTTPMethod, _ path: String, _ operation: String, _ summary: String, _ body: RouteBody,
    worksWhilePaused: Bool = false, _ handle: @escaping (WebRequest, inout BillingRecord) async throws -> Void
  ) -> Route {
    Route(
      method, Self.root + path, access: .account, operation: operation, summary: summary, body: body,
      answers: [
        (200, "The updated billing overview."),
        (202, "A payment is pending: open its action_url if it has one, and refresh."),
        (400, "The request is malformed."), (402, "The account has no card, or the payment failed."),
        (403, "The account is deleted."),
        (404, "No such code."), (409, "The request conflicts with the account's billing state."),
        (422, "No plans are sold in the account's country."),
        (429, "The daily limit of billing changes is reached."), Self.unavailable,
      ], result: .response(Overview.self)
    ) { request in
      var record = try await self.own(request)
      if !worksWhilePaused { try record.restore.requireRunning() }
      let before = record.books.payments.count
      // While the provider is away one can still cancel.
      do { try await self.takeCard(&record) } catch let failure as ProviderFailure {
        self.report(failure, of: record.id)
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
      return WebResponse(try Overview(record.books, nil), status: record.books.pending == nil ? 200 : 202)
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
    try await act(on: &record) {
      let planID = try choice.planID ?? $0.planID(of: choice.tier ?? .basic)
      try $0.choose(planID, with: promotion, expectedTotal: choice.expectedTotal, returnURL: url)
    }
  }

  private func cancel(_ record: inout BillingRecord, when: Cancellation.Time) async throws {
    // The credit for unused days depends on the date, which is in doubt.
    if when == .now, record.restore.hasTimeGap { try record.restore.requireRunning() }
    let isPaused = record.restore.awaitsComparison
    try await act(on: &record, isSettledFirst: when == .never) {
      try when == .now ? $0.endNow() : $0.setEnding(when != .never, pauseMonths: 0)
      if isPaused { $0.noteCancellation(when != .never) }
    }
  }

  private func abandon(_ request: WebRequest, _ record: inout BillingRecord) async throws {
    guard let place = record.books.pending, let payment = record.books.payments.last,
      payment.returnURL != nil || payment.actionURL != nil, let id = payment.providerID
    else { return }
    let outcome = try await provider.cancel(payment: id)
    try await act(on: &record) { $0.take(outcome, ofPayment: place) }
  }

  private func redeem(_ request: WebRequest, _ record: inout BillingRecord) async throws {
    let digest = Codes.digest(of: try GiftCode(request: request.json).code)
    guard let gift = try await codes.gift(digest) else { throw Problem.noCode }
    guard [nil, record.id].contains(gift.owner), !record.books.hasRedeemed(digest) else { throw Problem.codeUsed }
    try await act(on: &record) { books in
      if !books.hasRedeemed(digest) { try books.claim(digest, in: gift.currency) }
    }
    guard record.books.hasRedeemed(digest) else { throw Problem.codeUsed }
  }

  /// An account without a subscription moves with its card to the country that it names now.
  private func beginSetup(_ request: WebRequest) async throws -> WebResponse {
    let url = try ReturnPath(request: request.json).url(for: request)
    var record = try await own(request)
    try record.restore.requireRunning()
    try await takeCard(&record)
    let country = try await country(of: record.id)
    var moved = record.books
    try moved.countWish(weight: Self.setupWeight)
    moved.move(to: country)
    let currency = try moved.requireMarket().currency.code
    let known = record.books.standing.customerID
    let setup: CardSetup
    do {
      setup = try await provider.beginSetup(for: record.id, customer: known, currency: currency, returnURL: url)
    } catch {
      report(error, of: record.id)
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
