// Acts on the payment provider's events. An event only says what to look at: the provider is then asked how that
// stands, so events may repeat and come in any order.

import Base
import Ledger
import Payments
import Web
import World

/// The raw values are the answer's and the metric's words.
enum WebhookOutcome: String, APIValue, CaseIterable {
  case applied, repeated, ignored, stray, refused, unknown
}

/// Loop-bound.
struct NoticeHandler {
  let processor: PaymentProcessor
  let comparison: AccountComparison

  private var store: BillingStore { processor.store }
  private var provider: any PaymentProvider { processor.provider }

  func take(_ notice: Notice) async throws -> WebhookOutcome {
    switch notice {
    case .other: return .ignored
    case .account(let id): return try await update(id) { _ in }
    case .paid(let id, let reference): return try await take(charge: id, reference)
    case .refund(let reference): return try await take(refund: reference)
    case .refunded(let id): return try await takeRefunds(ofCharge: id)
    case .dispute(let id): return try await take(dispute: id)
    case .card(let id, let customer): return try await take(card: id, of: customer)
    case .mandate(let id): return try await take(mandate: id)
    case .instruction(let instruction, let account, let customer):
      var record = try await store.read(account)
      guard record.books.standing.customerID == customer, instruction.isNewer(than: record.books) else {
        return .repeated
      }
      _ = try await comparison.compare(&record, customerID: customer)
      return .applied
    case .fraudWarning(let id):
      guard let charge = try await comparison.records?.charge(id) else { return .ignored }
      try await comparison.differences.raise(.fraudWarning(about: charge))
      return .applied
    }
  }

  /// The change comes first, since it may rule out a charge that is due.
  private func update(_ id: UUID, _ change: (inout BillingRecord) async throws -> Void) async throws -> WebhookOutcome {
    guard case var record = try await store.read(id), record.version > 0 else { return .unknown }
    let before = record.books.standing
    try await change(&record)
    try await processor.takeCard(&record)
    try await processor.settle(&record)
    let after = record.books.standing
    guard after.events > before.events || after.entries > before.entries else { return .repeated }
    try await processor.mirror(record)
    return .applied
  }

  /// Sees to it that the ledger has a successful charge.
  private func take(charge id: String, _ reference: Reference) async throws -> WebhookOutcome {
    var record = try await store.read(reference.account)
    var payment: Payment? { record.books.payments[place: reference.payment] }
    var isBooked: Bool { payment?.state == .succeeded && payment?.providerID == id }
    if isBooked { return .repeated }
    if payment == nil, let customer = try await comparison.records?.charge(id)?.customerID {
      _ = try await comparison.compare(&record, customerID: customer)
    }
    try await processor.settle(&record)
    try await processor.mirror(record)
    if isBooked { return .applied }
    if payment?.state == .pending { return .repeated }
    try await comparison.differences.raise(.strayCharge(id, of: record.id))
    guard record.version > 0 else { return .unknown }
    processor.metrics.logger.error(
      "a charge is not in the ledger: refund it at the payment provider", ["account": "\(record.id)", "charge": id])
    return .stray
  }

  /// Changes the account of a charge, once its ledger has that charge.
  private func update(
    charge id: String, _ reference: Reference, _ change: (inout BillingRecord) async throws -> Void
  ) async throws -> WebhookOutcome {
    guard [.applied, .repeated].contains(try await take(charge: id, reference)) else { return .unknown }
    return try await update(reference.account) { record in
      guard record.books.pending != reference.payment else { throw ProviderFailure("the payment is still pending") }
      try await change(&record)
    }
  }

  private func takeRefunds(ofCharge id: String) async throws -> WebhookOutcome {
    guard let charge = try await comparison.records?.charge(id) else { return .ignored }
    return try await update(charge: id, Reference(charge.account, payment: charge.payment)) {
      try await comparison.compareRefunds(ofPayment: charge.payment, in: &$0)
    }
  }

  /// One that has succeeded may fail days later.
  private func take(refund reference: Reference) async throws -> WebhookOutcome {
    try await update(reference.account) { record in
      guard let number = reference.refund, let payment = record.books.payments[place: reference.payment],
        let refund = payment.refunds[place: number], refund.state == .succeeded, refund.isExternal == nil
      else { return }
      let now = try await provider.refund(refund.amount, of: payment, reference)
      try await store.change(&record) { $0.books.take(now, ofRefund: number, of: reference.payment) }
      for difference in Difference.all(in: record) { try await comparison.differences.raise(difference) }
    }
  }

  private func take(dispute id: String) async throws -> WebhookOutcome {
    let dispute = try await provider.dispute(id)
    if dispute.details.isOpenInquiry {
      var owner = dispute.reference?.account
      if owner == nil, let customer = dispute.customerID { owner = try await account(of: customer) }
      try await comparison.differences.raise(.inquiry(id, of: owner))
      return .applied
    }
    guard dispute.details.state != nil else { return .ignored }
    guard let reference = dispute.reference else {
      guard let customer = dispute.customerID, let account = try await account(of: customer) else { return .ignored }
      return try await update(account) { try await comparison.compareEarlierDisputes(of: customer, in: &$0) }
    }
    return try await update(charge: dispute.paymentID, reference) { record in
      try await store.change(&record) { $0.books.take(dispute.details, ofPayment: reference.payment) }
    }
  }

  private func take(card id: String, of customer: String) async throws -> WebhookOutcome {
    guard let account = try await account(of: customer) else { return .ignored }
    let card = try await comparison.records?.card(id, of: customer)
    return try await update(account) { record in
      try await store.change(&record) { $0.books.refreshCard(id, to: card) }
    }
  }

  private func take(mandate id: String) async throws -> WebhookOutcome {
    guard let ended = try await comparison.records?.endedMandate(id),
      let account = try await account(of: ended.customer)
    else { return .ignored }
    return try await update(account) { record in
      try await store.change(&record) { $0.books.endMandate(ofCard: ended.cardID) }
    }
  }

  /// Nil for an imported customer whom Marquee has not charged yet. They are compared before their first charge.
  private func account(of customer: String) async throws -> UUID? {
    guard let records = comparison.records else { return nil }
    if let account = try await records.customer(customer)?.account { return account }
    return try await records.charges(of: customer, after: .max).first?.account
  }
}
