// Decides how an account's documents get their numbers: through the queue for the schedule, and at once for a request
// that has to show them.

import Ledger
import Payments

/// Loop-bound. Its results are the documents that lacked a number and now have one, by their indices.
struct DocumentNumbering {
  let numbers: InvoiceNumbers
  let queue: InvoiceQueue
  let metrics: BillingMetrics

  /// Numbers all documents before it returns, unless the provider fails or billing is paused after a restore.
  func numberNow(_ record: BillingRecord) async throws -> [Int: Document] {
    try await resolve(record) { document, key in
      if let serial = try await numbers.find([key], in: document.series)[key] { return serial }
      return try await numbers.assign(key, in: document.series)
    }
  }

  /// With the numbers of `numberNow`, which the schedule may not have come to yet.
  func numbered(_ read: BillingRecord) async throws -> BillingRecord {
    var record = read
    for (index, document) in try await numberNow(read) { record.books.documents[index] = document }
    return record
  }

  /// Collects the numbers that have been assigned, and queues the other documents.
  /// - Parameter knownCount: later documents were issued a moment ago, so their numbers are not looked for.
  func collectOrQueue(_ record: BillingRecord, knownCount: Int) async throws -> [Int: Document] {
    try await resolve(record) { document, key in
      if key.place <= knownCount, let serial = try await numbers.find([key], in: document.series)[key] { return serial }
      try await queue.submit(document, key, after: record.restore, attempt: record.tasks.stalls)
      return nil
    }
  }

  /// - Parameter serial: is asked about each document that has no number from before a restore.
  private func resolve(_ record: BillingRecord, serial: (Document, DocumentKey) async throws -> Int64?) async throws
    -> [Int: Document]
  {
    // A restored cluster may be a clone, which must not write to the original's provider.
    guard !record.restore.awaitsComparison else { return [:] }
    var numbered: [Int: Document] = [:]
    do {
      for (index, stored) in record.books.documents.enumerated() where stored.serial == nil {
        let key = DocumentKey(account: record.id, place: Int64(index) + 1)
        var document: Document
        repeat {
          document = try await numbers.afterRestores(stored, key, suffixes: record.restore.seriesSuffixes)
          if document.serial == nil { document.serial = try await serial(document, key) }
        } while try await missedItsSeries(document)
        guard let assigned = document.serial else { continue }
        try await numbers.seriesGuard.publish(assigned, in: document.series)
        numbered[index] = document
      }
    } catch let failure as ProviderFailure {
      metrics.report(failure, of: record.id)
    }
    return numbered
  }

  private func missedItsSeries(_ document: Document) async throws -> Bool {
    guard document.serial == nil else { return false }
    return try await numbers.seriesGuard.isClosed(document.series)
  }
}
