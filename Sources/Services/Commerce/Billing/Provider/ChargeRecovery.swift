// Records in one account the provider's charges and refunds that its ledger has lost.

import Base
import Ledger
import Payments
import Sessions
import Viewers
import Web

/// Loop-bound.
struct ChargeRecovery {
  struct Finding {
    let transaction: ProviderTransaction
    let match: Books.Match
  }

  let store: BillingStore
  let provider: any PaymentProvider
  var isDryRun = false

  /// - Parameters:
  ///   - record: must have been read after the list, or a payment in progress would look lost.
  ///   - instruction: the provider's copy.
  /// - Returns: nil if the account does not exist.
  func recover(_ listed: [ProviderTransaction], in record: inout BillingRecord, instruction: RenewalInstruction? = nil)
    async throws -> [Finding]?
  {
    var country = record.books.standing.country
    if record.version == 0 {
      guard let user = try await store.strong.read(UserTable.terms(of: record.id)) else { return nil }
      country = try user.country
    }
    let all = try await withFinalOutcomes(listed, record)
    // Of several charges under one number, at most one was confirmed.
    let confirmed = Set(all.filter { $0.refund == nil && $0.outcome.state != .failed }.map(\.payment))
    let ordered = all.filter { $0.refund != nil || $0.outcome.state != .failed || !confirmed.contains($0.payment) }
      .sorted { ($0.milliseconds, $0.payment, $0.refund ?? 0) < ($1.milliseconds, $1.payment, $1.refund ?? 0) }
    let earlier = try await pendingCharge(before: ordered, record)
    var findings: [Finding] = []
    func replay(_ record: inout BillingRecord) {
      let knownCount = record.books.payments.count
      record.books.standing.country = record.books.standing.country ?? country
      if let earlier { _ = record.books.reconcile(earlier) }
      findings = ordered.map { Finding(transaction: $0, match: record.books.reconcile($0)) }
      if let instruction, instruction.isNewer(than: record.books) {
        instruction.apply(to: &record.books)
      } else if record.books.payments.count > knownCount, let own = record.books.standing.instruction {
        own.apply(to: &record.books)
      }
    }
    if isDryRun { replay(&record) } else { try await store.change(&record, replay) }
    return findings
  }

  /// Cancels the charges that the old cluster began and did not complete, so that none succeeds unnoticed later.
  private func withFinalOutcomes(_ listed: [ProviderTransaction], _ record: BillingRecord) async throws
    -> [ProviderTransaction]
  {
    var transactions = listed
    for (index, charge) in listed.enumerated()
    where charge.refund == nil && charge.outcome.state == .pending && charge.payment > record.books.payments.count {
      if charge.outcome.isProcessing, charge.period != nil { continue }
      let id = charge.outcome.id ?? ""
      var outcome = Outcome(.failed, id: id, failure: FailureCode.abandoned)
      if !isDryRun { outcome = try await provider.cancel(payment: id) }
      guard outcome.state != .pending else { throw ProviderFailure("it is still processing the charge \(id)") }
      transactions[index].outcome = outcome
    }
    return transactions
  }

  /// A payment that was pending at the restored second may be older than the list. Later charges need its outcome.
  private func pendingCharge(before listed: [ProviderTransaction], _ record: BillingRecord) async throws
    -> ProviderTransaction?
  {
    guard let place = record.books.pending, let payment = record.books.payments.last,
      listed.contains(where: { $0.payment >= place }),
      !listed.contains(where: { $0.payment == place && $0.refund == nil }),
      let outcome = try await provider.find(
        Reference(record.id, payment: place), customer: record.books.standing.customerID ?? "")
    else { return nil }
    var charge = ProviderTransaction(account: record.id, payment: place, refund: nil, outcome: outcome)
    charge.amount = payment.amount
    charge.milliseconds = payment.beganMilliseconds
    return charge
  }
}
