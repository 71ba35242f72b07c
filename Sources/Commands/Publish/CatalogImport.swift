// `marquee import FILE`: sends a catalogue's titles in batches as they are read, and reports how it was understood.

import Base
import CLI
import Catalog
import CatalogFiles
import Connect
import LocalSystem
import Records
import Text
import Web
import World

final class CatalogImport {
  static let options = [
    OptionRule(
      name: "--columns", value: "A=B,C=D", help: "Maps FILE's columns to fields, as in Nr=video_id,Score=ignore."),
    OptionRule(name: "--sheet", value: "NAME", help: "The workbook's sheet (default: the first that has titles)."),
    .encoding, .dateOrder,
    OptionRule(name: "--make-ids", help: "Gives titles without an ID one from their name and year."),
    OptionRule(name: "--clear-empty", help: "Makes an empty cell clear its field (default: the field is kept)."),
  ]
  private static let batchBytes = 1 << 20
  private static let maxSamples = 3

  private let path: String
  private let replaces: Bool
  private let file: RecordFile
  private let reader: CatalogReader
  /// Nil in a dry run.
  private let client: APIClient?
  private let showsProgress = Console.isErrorTerminal
  private var batch: [UInt8] = []
  /// For each title of the batch, its line in the file.
  private var batchLines: [Int] = []
  private var samples: [JSON] = []
  private var importedCount = 0

  init(_ arguments: Arguments) throws {
    path = arguments.words[0]
    replaces = arguments.has("--replace")
    file = RecordFile(path, encoding: arguments.text("--encoding"), sheet: arguments.text("--sheet"))
    let dateOrder = try arguments.dateOrder()
    do {
      reader = CatalogReader(
        try ColumnMapping(arguments.text("--columns") ?? ""), dateOrder: dateOrder,
        makesIDs: arguments.has("--make-ids"), clearsEmpty: arguments.has("--clear-empty"))
    } catch {
      throw UsageFailure(message: "--columns: \(error.message)")
    }
    client = arguments.has("--dry-run") ? nil : try APIClient(arguments)
  }

  func run() throws -> CommandResult {
    defer { printFindings() }
    do {
      let format = try reader.read(file, each: take)
      try sendBatch()
      return result(format: format)
    } catch let failure as RecordFailure {
      let done = client == nil || importedCount == 0 ? "Nothing was" : "\(importedCount) titles before that were"
      throw CommandFailure("\(place(failure.line)): \(failure.message) \(done) imported.")
    } catch let error where client != nil {
      // A node may have written any part of a batch that it has not answered or refused.
      let unanswered = (error as? CommandFailure)?.status == APIClient.finalStatus ? 0 : batchLines.count
      guard importedCount + unanswered > 0 else { throw error }
      let more = unanswered > 0 ? ", and up to \(unanswered) more may have been" : ""
      Console.error("at least \(importedCount) titles were imported\(more); it is safe to run the import again\n")
      throw error
    }
  }

  private func take(_ entry: CatalogReader.Entry) throws {
    guard client != nil else {
      if samples.count < Self.maxSamples { samples.append(try JSON(parsing: entry.utf8)) }
      importedCount += 1
      return
    }
    batch += entry.utf8
    batch.append(0x0A)
    batchLines.append(entry.line)
    if batch.count >= Self.batchBytes { try sendBatch() }
  }

  /// A batch is sent again if its node dies, which is safe because a line sets the same values again.
  private func sendBatch() throws {
    guard let client, !batch.isEmpty else { return }
    let call = CatalogService.importTitles.call(query: ["replace": replaces ? "true" : nil])
      .with(.bytes(batch), type: "application/x-ndjson").allowing(.seconds(120))
    let report = try RealLoop.run { try await call.sendRetrying("the titles", through: client, world: $0).value }
    importedCount += report.importedCount
    for problem in report.problems {
      let index = problem.line - 1
      reader.refuse(line: batchLines.indices.contains(index) ? batchLines[index] : 0, problem.why)
    }
    // A node names only its first refusals.
    for _ in stride(from: report.problems.count, to: report.refusedCount, by: 1) {
      reader.refusals.add("The node refused more titles than it lists. Fix those above and import again.")
    }
    batch = []
    batchLines = []
    if showsProgress { Console.error("\(importedCount) titles\r") }
  }

  private func place(_ line: Int?) -> String { line.map { "\(path):\($0)" } ?? path }

  private func printFindings() {
    reader.warnings.report(as: "warning", in: path)
    reader.refusals.report(as: "error", in: path)
  }

  private func result(format: String) -> CommandResult {
    let refusedCount = reader.refusedCount
    let counts = JSON.present([
      "imported": .count(client == nil ? 0 : importedCount), "valid": client == nil ? .count(importedCount) : nil,
    ])
    let json = counts.adding(
      reader.report(format: format).apiMembers + (client == nil ? [JSON.Member("first_titles", .array(samples))] : []))
    var lines: [String] = []
    if client == nil {
      let rows = reader.columnUses.map { [$0.name, $0.field ?? "(ignored)", $0.example ?? ""] }
      lines = ["Read as \(format).", ""] + TextTable.lines([["column", "field", "first value"]] + rows) + [""]
      if !samples.isEmpty { lines += ["The first titles:"] + samples.map(\.text) + [""] }
    }
    func outcome(_ count: Int, _ noun: String) -> String {
      let past = count == 1 ? "was" : "were"
      return "\(TextTable.counted(Int64(count), noun)) \(client == nil ? "would be" : past)"
    }
    let refused = refusedCount > 0 ? "; \(outcome(refusedCount, "line")) refused" : ""
    lines.append("\(outcome(importedCount, "title")) imported\(refused)")
    return CommandResult(json, lines: lines, status: refusedCount > 0 ? 1 : 0)
  }
}
