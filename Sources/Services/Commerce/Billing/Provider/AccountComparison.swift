// Compares one account with the payment provider, and books what its ledger lacks: lost charges and cancellations,
// refunds, disputes and a reissued card.

import Base
import Ledger
import Payments

/// Loop-bound.
struct AccountComparison {
  let store: BillingStore
  let provider: any PaymentProvider
  var records: (any ProviderRecords)?
  let differences: DifferenceTable

  /// It takes two requests if nothing differs, and a third for a customer who may have other charges.
  func compare(_ record: inout BillingRecord, customerID: String) async throws -> ProviderCustomer? {
    guard let records else { return nil }
    let id = record.id
    let count = Int64(record.books.payments.count)
    let charges = try await records.charges(of: customerID, after: count).filter { $0.account == id }
    let customer = try await records.customer(customerID)
    let lost = charges.filter { $0.payment > count }
    if !lost.isEmpty || customer?.instructions[id]?.isNewer(than: record.books) == true {
      try await recover(lost, instruction: customer?.instructions[id], in: &record)
    }
    for charge in charges.reversed() { try await compare(charge, in: &record, records) }
    if let card = charges.lazy.compactMap(\.card).first {
      try await store.change(&record) { $0.books.refreshCard(card.id, to: card) }
    }
    if count == 0, record.books.standing.isCardAtProvider == true, let imported = record.books.standing.card,
      imported.id != customer?.card?.id, try await records.card(imported.id, of: customerID) == nil
    {
      // It was replaced since the import, so the customer's present one is looked up.
      try await store.change(&record) { if $0.books.standing.card == imported { $0.books.standing.card = nil } }
    }
    if let customer, customer.account == nil || !customer.subscriptions.isEmpty {
      try await compareEarlierDisputes(of: customerID, in: &record)
    }
    try await raiseRivals(of: customer, record)
    return customer
  }

  func compareEarlierDisputes(of customerID: String, in record: inout BillingRecord) async throws {
    guard let records, record.books.standing.card != nil else { return }
    let disputes = EarlierDisputes(try await records.earlierDisputes(of: customerID))
    // The difference comes first, since a card that was removed is not looked at again.
    var preview = record.books
    if let milliseconds = disputes.holdCard(in: &preview) {
      try await differences.raise(.earlierDispute(of: customerID, record.id, milliseconds: milliseconds))
    }
    try await store.change(&record) { disputes.holdCard(in: &$0.books) }
  }

  func raiseRivals(of customer: ProviderCustomer?, _ record: BillingRecord) async throws {
    let isDue = record.books.nextRenewal.map { $0.day <= record.books.today } ?? false
    for rival in customer?.rivals(of: record.books) ?? [] where rival.mayCharge || (isDue && !rival.isTakenOver) {
      try await differences.raise(.rival(rival, of: record.id))
    }
  }

  private func recover(_ lost: [ProviderTransaction], instruction: RenewalInstruction?, in record: inout BillingRecord)
    async throws
  {
    record = try await store.read(record.id)
    let count = record.books.payments.count
    let recovery = ChargeRecovery(store: store, provider: provider)
    let findings = try await recovery.recover(lost.filter { $0.payment > count }, in: &record, instruction: instruction)
    for finding in findings ?? [] {
      let charge = finding.transaction
      switch finding.match {
      case .known: break
      case .recorded: try await differences.raise(.ledgerBehind(on: Day(atMilliseconds: record.books.nowMilliseconds)))
      case .credited: try await differences.raise(.credited(charge))
      case .conflicting where charge.outcome.state == .pending:
        throw ProviderFailure("it is still processing the charge \(charge.outcome.id ?? "")")
      case .conflicting: try await differences.raise(.strayCharge(charge.outcome.id, of: record.id))
      }
    }
  }

  private func compare(_ charge: ProviderTransaction, in record: inout BillingRecord, _ records: any ProviderRecords)
    async throws
  {
    guard let payment = record.books.payments[place: charge.payment], payment.state == .succeeded,
      let id = payment.providerID, id == charge.outcome.id
    else { return }
    let accepted = payment.refunds.filter { $0.providerID != nil && $0.state != .failed }
    if accepted.reduce(0, { $0 + $1.amount }) != charge.refunded {
      try await compareRefunds(ofPayment: charge.payment, in: &record)
    }
    if charge.isDisputed, (payment.dispute ?? .open) == .open, let dispute = try await records.dispute(ofCharge: id) {
      try await store.change(&record) { $0.books.take(dispute, ofPayment: charge.payment) }
    }
  }

  /// - Returns: whether the ledger has changed.
  @discardableResult
  func compareRefunds(ofPayment place: Int64, in record: inout BillingRecord) async throws -> Bool {
    guard let records, let payment = record.books.payments[place: place], payment.state == .succeeded,
      let id = payment.providerID
    else { return false }
    let refunds = try await records.refunds(ofCharge: id, Reference(record.id, payment: place))
    let own = refunds.filter { $0.refund != nil }.sorted { ($0.refund ?? 0) < ($1.refund ?? 0) }
    var strays: [ProviderTransaction] = []
    let hasChanged = try await store.change(&record) { record in
      strays = own.filter { record.books.take(own: $0) == .conflicting }
      ExternalRefunds(ofPayment: place, among: refunds).book(in: &record.books)
    }
    for stray in strays { try await differences.raise(.strayRefund(stray)) }
    let refunded = refunds.reduce(0) { $1.outcome.state == .failed ? $0 : $0 + $1.amount }
    if refunds.count > own.count, refunded == payment.amount, place == record.books.payments.count,
      record.books.nextRenewal != nil
    {
      try await differences.raise(.fullRefund(of: id, record.id))
    }
    return hasChanged
  }
}
