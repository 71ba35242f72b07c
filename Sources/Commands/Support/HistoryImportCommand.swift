// `marquee history import FILE`: reads the whole file, then sends its rows in batches.

import Base
import CLI
import Connect
import CustomerFiles
import History
import LocalSystem
import Records
import Web
import World

final class HistoryImportCommand {
  static var command: Command {
    HistoryImportService.importHistory.command(
      "the history", summary: "Imports viewing history and ratings from a CSV, xlsx or JSON file.", positions: ["FILE"],
      options: [
        OptionRule(name: "--account", value: "EMAIL", help: "The account of rows that have none."),
        OptionRule(name: "--date", value: "DATE", help: "When rows without a date were watched, such as 2026-12-01."),
        OptionRule(name: "--only-ratings", help: "Takes a row's date as that of its rating, and adds no viewing."),
        OptionRule(
          name: "--rating-scale", value: "N", help: "The best rating (default: 1, 5, 10 or 100, by the file)."),
        OptionRule(name: "--columns", value: "A=B,C=D", help: "Maps FILE's columns to fields, as in Mail=account."),
        OptionRule(name: "--sheet", value: "NAME", help: "The workbook's sheet (default: the first with titles)."),
        .encoding, .dateOrder,
      ],
      notes:
        "The fields are account, profile, video_id, title, series, year, season, episode, watched_at, position,"
        + " percent, completed and rating. Import the catalogue and the customers first."
        + " It is safe to import a file twice."
    ) { try HistoryImportCommand($0.call, $0.arguments).run() }
  }

  private let path: String
  private let isDryRun: Bool
  private let call: OperationCall<HistoryBatch, HistoryImportReport>
  private let client: APIClient
  private let problems = Findings()
  private let warnings = Findings()
  private var reader = HistoryReader()

  private init(_ call: OperationCall<HistoryBatch, HistoryImportReport>, _ arguments: Arguments) throws {
    self.call = call
    path = arguments.words[0]
    isDryRun = arguments.has("--dry-run")
    reader.columns = arguments.text("--columns") ?? ""
    reader.sheet = arguments.text("--sheet")
    reader.encoding = arguments.text("--encoding")
    reader.account = arguments.text("--account")
    reader.date = arguments.text("--date")
    reader.isOnlyRatings = arguments.has("--only-ratings")
    reader.dateOrder = try arguments.dateOrder()
    if arguments.has("--rating-scale") {
      reader.ratingScale = try arguments.integer("--rating-scale", in: 1...100, default: 5)
    }
    client = try APIClient(arguments, for: call.operation)
  }

  private func run() throws -> CommandResult {
    defer {
      warnings.report(as: "warning", in: path)
      problems.report(as: "error", in: path)
    }
    do {
      let file = try reader.read(path, problems: problems, warnings: warnings)
      if file.rows.isEmpty, problems.groups.isEmpty { throw RecordFailure("The file has no viewings or ratings.") }
      return result(file, try send(file.rows))
    } catch let failure as RecordFailure {
      throw CommandFailure("\(path)\(failure.line.map { ":\($0)" } ?? ""): \(failure.message) Nothing was imported.")
    }
  }

  private func send(_ rows: [ImportedViewing]) throws -> HistoryImportReport {
    let status = StatusLine()
    defer { status.finish() }
    var total = HistoryImportReport.blank
    for start in stride(from: 0, to: rows.count, by: HistoryBatch.maxRows) {
      if start > 0 { status.show(isDryRun ? "checking" : "importing", percent: 100 * start / rows.count) }
      let batch = HistoryBatch(rows: Array(rows[start...].prefix(HistoryBatch.maxRows)))
      let call = call.with(.bytes(batch.json.utf8)).allowing(.seconds(120))
      do {
        let answer = try RealLoop.run { [client] world in
          try await call.sendRetrying("the history", through: client, world: world).value
        }
        total.viewings += answer.viewings
        total.ratings += answer.ratings
        total.refused += answer.refused
      } catch let error where start > 0 && !isDryRun {
        status.say("stopped after \(start) rows; it is safe to run the import again")
        throw error
      }
    }
    total.refused.sort { $0.line < $1.line }
    return total
  }

  private func result(_ file: HistoryFile, _ total: HistoryImportReport) -> CommandResult {
    for refusal in total.refused { problems.add(refusal.why, line: refusal.line, example: refusal.value) }
    let refused = problems.groups.reduce(0) { $0 + $1.count }
    let json = JSON.object([
      "dry_run": .bool(isDryRun), "viewings": .count(total.viewings), "ratings": .count(total.ratings),
      "refused": .count(refused), "unmatched": total.refused.apiJSON,
      "problems": CustomerFile.Finding.all(of: problems).apiJSON,
      "warnings": CustomerFile.Finding.all(of: warnings).apiJSON,
    ])
    var lines: [String] = []
    if isDryRun {
      lines =
        ["Read as \(file.format).", ""]
        + TextTable.lines([["column", "field"]] + file.columns.map { [$0.name, $0.field] })
      lines += ["", "Nothing was changed. An import would give:"]
    }
    let scale = file.ratingScale.map { " (from ratings out of \($0))" } ?? ""
    lines += TextTable.lines([
      ["viewings", "\(total.viewings)"], ["thumbs", "\(total.ratings)\(scale)"], ["refused rows", "\(refused)"],
    ])
    return CommandResult(json, lines: lines + Self.mostRefused(total.refused), status: refused > 0 ? 1 : 0)
  }

  private static func mostRefused(_ refusals: [HistoryImportReport.Refusal]) -> [String] {
    let groups = Dictionary(grouping: refusals, by: \.value).values.sorted {
      ($1.count, $0[0].line) < ($0.count, $1[0].line)
    }
    guard !groups.isEmpty else { return [] }
    let rows = groups.prefix(20).map { ["\($0.count)", "\($0[0].line)", $0[0].value.shortened] }
    let more = groups.count > rows.count ? ["and \(groups.count - rows.count) more, which --json lists"] : []
    return [""] + TextTable.lines([["rows", "first line", "not matched"]] + rows) + more
  }
}
