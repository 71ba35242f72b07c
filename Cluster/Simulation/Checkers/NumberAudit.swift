// The audit's checks of invoice numbers: each series has no gap and no duplicate, each document shows the number that
// its series gave it, and each number belongs to a document.
//
// Billing goes on meanwhile. A number is assigned after its document is written, and before the document shows it. So
// only the numbers from before the audit must have their documents, and numbers are read after the accounts.

import Base

/// What the checks need of a document.
struct DocumentNumber {
  /// Its series without the suffix of a restore.
  let sellerAndYear: String
  let series: String
  let serial: Int64?

  init(_ document: JSON) {
    sellerAndYear = "\(document["seller"]?.text("id") ?? "")-\(document.text("day").prefix(4))"
    series = sellerAndYear + (document["series_suffix"]?.string.map { "-\($0)" } ?? "")
    serial = document["serial"]?.integer
  }
}

final class NumberAudit {
  private struct Assigned {
    let series: String
    let place: Int64
    let serial: Int64
  }

  private static let table = "marquee_strong.invoice_numbers"

  private let scan: TokenScan
  /// By series, its last number when the audit began.
  private var lastNumbers: [String: Int64] = [:]
  /// By series, how many of those numbers its rows have, and how many the audited accounts have.
  private var stored: [String: Int64] = [:]
  private var claimed: [String: Int64] = [:]

  init(_ scan: TokenScan) { self.scan = scan }

  var series: [String] { lastNumbers.keys.sorted() }

  func begin() async throws {
    for row in try await scan.rows("SELECT JSON DISTINCT series, last FROM \(Self.table)", isSerial: false) {
      lastNumbers[row.text("series")] = row.number("last")
    }
  }

  private static func partition(_ series: String) -> String {
    "FROM \(table) WHERE series = '\(series.replacing("'", with: "''"))'"
  }

  func problems(of series: String) async throws -> [String] {
    var tally = SerialTally(last: lastNumbers[series] ?? 0)
    try await scan.read("SELECT JSON serial \(Self.partition(series))", false) { rows in
      for row in rows { if let serial = row["serial"]?.integer { tally.add(serial) } }
    }
    stored[series] = tally.count
    let last = try await scan.rows("SELECT JSON last \(Self.partition(series)) LIMIT 1", isSerial: true)
    let isBeyond = tally.highest > (last.first?.number("last") ?? 0)
    return [tally.problem, isBeyond ? "has the number \(tally.highest), which is beyond its last" : nil]
      .compactMap { $0.map { "\(series) \($0)" } }
  }

  /// - Parameter accounts: the documents of a few accounts, by their IDs.
  func problems(of accounts: [String: [DocumentNumber]]) async throws -> [String] {
    var assigned = try await read(accounts, isSerial: false)
    // A quorum may not yet have a number that was assigned a moment ago. Serial reads would slow numbering down.
    if !compare(accounts, assigned).isEmpty { assigned = try await read(accounts, isSerial: true) }
    for number in assigned.values.joined() where isFromBefore(number) { claimed[number.series, default: 0] += 1 }
    return compare(accounts, assigned)
  }

  /// Valid once all series and all accounts have been checked.
  var unclaimed: [String] {
    series.compactMap { series in
      let count = stored[series, default: 0] - claimed[series, default: 0]
      return count > 0 ? "\(series) has numbers that belong to no document: \(count)" : nil
    }
  }

  private func isFromBefore(_ number: Assigned) -> Bool { number.serial <= (lastNumbers[number.series] ?? 0) }

  /// - Returns: the numbers by account.
  private func read(_ accounts: [String: [DocumentNumber]], isSerial: Bool) async throws -> [String: [Assigned]] {
    var owners: [String: Set<String>] = [:]
    for (id, documents) in accounts {
      // After a restore, a document may be numbered in another series than the one that it was issued in.
      let years = Set(documents.map(\.sellerAndYear))
      let related = lastNumbers.keys.filter { series in years.contains { series.hasPrefix($0) } }
      for series in related + documents.map(\.series) { owners[series, default: []].insert(id) }
    }
    var assigned: [String: [Assigned]] = [:]
    for (series, ids) in owners.sorted(by: { $0.key < $1.key }) {
      let list = ids.sorted().joined(separator: ", ")
      let select = "SELECT JSON user_id, document, serial \(Self.partition(series)) AND user_id IN (\(list))"
      for row in try await scan.rows(select, isSerial: isSerial) {
        let number = Assigned(series: series, place: row.number("document"), serial: row.number("serial"))
        assigned[row.text("user_id"), default: []].append(number)
      }
    }
    return assigned
  }

  private func compare(_ accounts: [String: [DocumentNumber]], _ assigned: [String: [Assigned]]) -> [String] {
    accounts.flatMap { id, documents in compare(documents, assigned[id] ?? []).map { "account \(id): \($0)" } }
  }

  private func compare(_ documents: [DocumentNumber], _ assigned: [Assigned]) -> [String] {
    var problems = assigned.filter { isFromBefore($0) && ($0.place < 1 || $0.place > documents.count) }
      .map { "document \($0.place) has a number and is not there" }
    let byPlace = Dictionary(grouping: assigned, by: \.place)
    for (place, document) in zip(Int64(1)..., documents) {
      let own = byPlace[place] ?? []
      if own.count > 1 { problems.append("document \(place) has a number in \(own.count) series") }
      if let serial = document.serial, !own.contains(where: { $0.series == document.series && $0.serial == serial }) {
        problems.append("document \(place) has \(document.series)-\(serial), which is not its number")
      }
    }
    return problems
  }
}
