// Numbers without gaps. One conditional batch counts a series on and notes which document has the new number, so a
// document that is asked about twice has one, and whoever dies before its account hears of it loses none.

import Base
import Ledger
import Query
import Web
import World

/// Loop-bound.
final class InvoiceNumbers {
  private static let table = "marquee_strong.invoice_numbers"
  private static let maxTries = 32

  private let session: StrongSession
  /// By series, its last number as far as this node knows.
  private var last: [String: Int64] = [:]
  private let turns = Turns<String>()

  init(session: StrongSession) { self.session = session }

  /// Numbers a document in the current series, unless it has a number from before a restore.
  /// - Parameter suffixes: as `RestoreState.seriesSuffixes`.
  func numbered(_ document: Document, at place: Int64, of account: UUID, suffixes: [String]) async throws -> Document {
    var numbered = document
    // The old cluster may have used any later number of an earlier series.
    for next in suffixes.dropFirst(suffixes.firstIndex { $0 == document.seriesSuffix }.map { $0 + 1 } ?? 0) {
      let rows = try await session.read(
        "SELECT serial FROM \(Self.table) WHERE series = ? AND user_id = ? AND document = ?",
        [.text(numbered.series), .uuid(account), .int(place)])
      numbered.serial = try rows.first?.optional("serial")
      if numbered.serial != nil { return numbered }
      numbered.seriesSuffix = next
    }
    numbered.serial = try await serial(of: place, of: account, in: numbered.series)
    return numbered
  }

  /// - Parameter document: its place within its account; it must have been written.
  private func serial(of document: Int64, of account: UUID, in series: String) async throws -> Int64 {
    await turns.wait(for: series)
    defer { turns.end(series) }
    let key: [CQLValue] = [.text(series), .uuid(account), .int(document)]
    for _ in 0..<Self.maxTries {
      let next = last[series, default: 0] + 1
      let outcome = try await session.change([
        SimpleStatement(
          "UPDATE \(Self.table) SET last = ? WHERE series = ? IF last = ?", [.int(next), key[0], .int(last[series])]),
        SimpleStatement(
          "UPDATE \(Self.table) SET serial = ? WHERE series = ? AND user_id = ? AND document = ? IF serial = null",
          [.int(next)] + key),
      ])
      switch outcome {
      case .applied:
        last[series] = next
        return next
      case .refused(let row):
        last[series] = try? row.optional("last")
        if let serial: Int64 = try? row.optional("serial") { return serial }
      case .unknown: continue
      }
    }
    throw QueryFailure.request(.overloaded("too many concurrent requests for an invoice number"))
  }
}

extension InvoiceNumbers {
  static let tables = [
    ServiceTable(
      "marquee_strong.invoice_numbers",
      "Which document has which number in a seller's year (a series, such as EU-2026). last is the highest.",
      """
      (series TEXT, last BIGINT STATIC, user_id UUID, document BIGINT, serial BIGINT, PRIMARY KEY ((series), user_id,
      document))
      """)
  ]
}
