// Decides how an account's documents get their numbers: through the queue for the schedule, and at once for a request
// that has to show them.

import Ledger

/// Loop-bound. Its results are the documents that lacked a number and now have one, by their indices.
struct DocumentNumbering {
  let numbers: InvoiceNumbers
  let queue: InvoiceQueue

  /// Numbers all documents before it returns.
  func numberNow(_ record: BillingRecord) async throws -> [Int: Document] {
    try await resolve(record) { document, key in
      if let serial = try await numbers.find([key], in: document.series)[key] { return serial }
      return try await numbers.assign(key, in: document.series)
    }
  }

  /// With all its documents' numbers, which the schedule may not have come to yet.
  func numbered(_ read: BillingRecord) async throws -> BillingRecord {
    var record = read
    for (index, document) in try await numberNow(read) { record.books.documents[index] = document }
    return record
  }

  /// Collects the numbers that have been assigned, and queues the other documents.
  /// - Parameter knownCount: later documents were issued a moment ago, so their numbers are not looked for.
  func collectOrQueue(_ record: BillingRecord, knownCount: Int) async throws -> [Int: Document] {
    try await resolve(record) { document, key in
      if queue.isOpen {
        if key.place <= knownCount, let serial = try await numbers.find([key], in: document.series)[key] {
          return serial
        }
        if try await queue.submit(document, key, attempt: record.tasks.stalls) { return nil }
      }
      return try await numbers.assign(key, in: document.series)
    }
  }

  /// - Parameter serial: is asked about each document that has no number from before a restore.
  private func resolve(_ record: BillingRecord, serial: (Document, DocumentKey) async throws -> Int64?) async throws
    -> [Int: Document]
  {
    var numbered: [Int: Document] = [:]
    for (index, stored) in record.books.documents.enumerated() where stored.serial == nil {
      let key = DocumentKey(account: record.id, place: Int64(index) + 1)
      var document = try await numbers.afterRestores(stored, key, suffixes: record.restore.seriesSuffixes)
      if document.serial == nil { document.serial = try await serial(document, key) }
      if document.serial != nil { numbered[index] = document }
    }
    return numbered
  }
}
