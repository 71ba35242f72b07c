// Keeps an invoice number from being used twice when the ledger goes back in time unnoticed, as with disk copies.
//
// The payment provider gets a number after the ledger and before any reader. So a provider that is ahead of the ledger
// proves that numbers were lost. Their series is then closed, and continues under another suffix.

import Base
import Crypto
import Ledger
import Payments
import Sessions
import Web
import World

/// Loop-bound.
final class SeriesGuard {
  private struct ClosedSeries: StoredObject {
    var lastAtProvider: Int64 = 0

    mutating func list(_ field: inout APIFields) { field("last_at_provider", &lastAtProvider) }
  }

  /// How late a node may learn that another has closed a series. Its documents wait for their numbers meanwhile.
  private static let maxOpenAge = Duration.seconds(10)
  private static let maxSaves = 3

  private let provider: any PaymentProvider
  private let session: StrongSession
  private let clock: any Clock
  private var closed: Set<String> = []
  private var openUntil: [String: Instant] = [:]
  /// By series, a number that the provider is known to have reached.
  private var published: [String: Int64] = [:]
  private let publications = GroupCommit<String, Int64, Void>(maxItems: .max)

  init(provider: any PaymentProvider, session: StrongSession, clock: any Clock) {
    self.provider = provider
    self.session = session
    self.clock = clock
  }

  /// The same on every node. A ledger that goes back again finds that series ahead too, and closes it in turn.
  static func suffix(after series: String) -> String {
    Hex.encode(SHA256.digest(Array(series.utf8)).prefix(4)).uppercased()
  }

  /// Does not ask the provider.
  func isClosed(_ series: String) async throws -> Bool {
    if !closed.contains(series), let until = openUntil[series], clock.now < until { return false }
    return try await readIsClosed(series)
  }

  /// Whether the ledger's next number is unused. If it is not, this closes the series.
  func mayContinue(_ series: String) async throws -> Bool {
    guard try await !readIsClosed(series) else { return false }
    // The provider is read first, so that a number that is assigned meanwhile cannot look lost.
    let atProvider = try await provider.lastInvoiceNumber(in: series)
    if try await atProvider <= InvoiceNumbers.last(in: series, session, isSerial: false) { return true }
    if try await atProvider <= InvoiceNumbers.last(in: series, session, isSerial: true) { return true }
    let record = ClosedSeries(lastAtProvider: atProvider)
    try await Checkpoints(session: session).write(record, as: Self.checkpoint(of: series))
    closed.insert(series)
    return false
  }

  /// Call it before an assigned number is stored in its document or shown.
  func publish(_ serial: Int64, in series: String) async throws {
    guard serial > published[series, default: 0] else { return }
    try await publications.submit(serial, to: series) { serials in
      try await save(atLeast: serials.max() ?? serial, in: series)
      return serials.map { _ in () }
    }
  }

  /// The provider has no compare-and-set, so a save may overwrite another node's higher number. The ledger has that
  /// number by then, and the next save restores it.
  private func save(atLeast serial: Int64, in series: String) async throws {
    guard serial > published[series, default: 0] else { return }
    for _ in 0..<Self.maxSaves {
      let last = max(serial, try await InvoiceNumbers.last(in: series, session, isSerial: false))
      guard last > published[series, default: 0] else { return }
      try await provider.raiseLastInvoiceNumber(to: last, in: series)
      published[series] = last
    }
  }

  private func readIsClosed(_ series: String) async throws -> Bool {
    if closed.contains(series) { return true }
    let record: ClosedSeries? = try await Checkpoints(session: session).read(Self.checkpoint(of: series))
    if record == nil { openUntil[series] = clock.now + Self.maxOpenAge } else { closed.insert(series) }
    return record != nil
  }

  private static func checkpoint(of series: String) -> String { "closed_series/\(series)" }
}
