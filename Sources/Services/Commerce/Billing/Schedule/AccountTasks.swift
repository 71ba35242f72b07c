// The schedule's visit to one account: its payments, and all that others have yet to be told.

import Base
import Ledger
import Payments
import Web
import World

/// Loop-bound.
struct AccountTasks {
  private struct Delivery {
    /// By subscriber, the last event that it has had.
    var told: [String: Int64]
    var notified: [Int64] = []
  }

  let processor: PaymentProcessor
  let numbering: DocumentNumbering
  let subscribers: [Subscriber]

  private var store: BillingStore { processor.store }
  private var logger: Logger { processor.metrics.logger }

  /// - Parameter rows: that have it due.
  /// - Returns: those that are of no more use.
  func look(at id: UUID, dueBy rows: [DueRow]) async throws -> [DueRow] {
    var record = try await store.read(id)
    func isLeft(_ row: DueRow) -> Bool {
      // One of a version to come may belong to a change that is on its way; the look's own change puts an end to that.
      row.version > record.version
        || (row.milliseconds, row.version) == (record.tasks.dueMilliseconds, record.tasks.dueVersion)
    }
    guard rows.contains(where: isLeft) else { return rows }
    do { try await runTasks(&record) } catch {
      if Problem(error).status == 500 {
        logger.error("an account's billing is stuck", ["account": "\(id)", "why": "\(error)"])
      }
      throw error
    }
    return rows.filter { !isLeft($0) }
  }

  private func runTasks(_ record: inout BillingRecord) async throws {
    let knownCount = record.books.documents.count
    let isSettled = try await processor.settle(&record)
    try await processor.mirror(record)
    let saved = try await saveInstruction(of: &record)
    let before = record
    for difference in Difference.all(in: record) { try await processor.comparison.differences.raise(difference) }
    let documents = try await numbering.collectOrQueue(record, knownCount: knownCount)
    let delivery = try await tell(of: record)
    var isForgotten = false
    if before.books.standing.isErased, before.books.pending == nil, let customer = before.books.standing.customerID {
      isForgotten = (try? await processor.provider.removeCustomer(customer)) != nil
    }
    try await store.change(&record) { record in
      for (index, document) in documents { record.books.documents[index] = document }
      // Unless a replay was asked for meanwhile.
      if record.tasks.told == before.tasks.told { record.tasks.told = delivery.told }
      ChargeNotice.markSent(events: delivery.notified, in: &record.books)
      if isForgotten { record.books.standing.customerID = nil }
      record.tasks.mirroredStamp = max(record.tasks.mirroredStamp, before.tasks.planStamp)
      record.tasks.savedInstruction = saved
      record.hasProviderFailed = !isSettled
      record.isLookedAt = true
    }
  }

  /// - Returns: the time of the instruction that the provider now has.
  private func saveInstruction(of record: inout BillingRecord) async throws -> Int64? {
    guard let instruction = record.unsavedInstruction else { return record.tasks.savedInstruction }
    guard let records = processor.provider.records, let id = record.books.standing.customerID else {
      return instruction.milliseconds
    }
    do {
      let customer = try await records.customer(id)
      try await processor.comparison.raiseRivals(of: customer, record)
      if customer?.instructions[record.id]?.isNewer(than: record.books) == true {
        _ = try await processor.comparison.compare(&record, customerID: id)
      } else {
        try await records.save(instruction, of: record.id, customer: id)
      }
      return instruction.milliseconds
    } catch let failure as ProviderFailure {
      processor.metrics.report(failure, of: record.id)
      return record.tasks.savedInstruction
    }
  }

  private func tell(of record: BillingRecord) async throws -> Delivery {
    var delivery = Delivery(told: record.tasks.told)
    for subscriber in subscribers
    where delivery.told[subscriber.name, default: 0] < record.books.standing.events && !subscriber.isAway {
      for (number, event) in try await store.events(of: record.id, after: delivery.told[subscriber.name] ?? 0) {
        do {
          if try await subscriber.tell(event, number: number, of: record.id) { delivery.notified.append(number) }
        } catch {
          processor.metrics.count("event_failures", "")
          logger.warning(
            "a billing event could not be delivered",
            ["by": subscriber.name, "account": "\(record.id)", "why": "\(error)"])
          break
        }
        delivery.told[subscriber.name] = number
      }
    }
    return delivery
  }
}
