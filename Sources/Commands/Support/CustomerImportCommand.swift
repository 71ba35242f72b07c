// `marquee customers import FILE`: reads the whole file, then sends its customers in batches.

import Accounts
import Base
import CLI
import Connect
import CustomerFiles
import LocalSystem
import Records
import Text
import Viewers
import Web
import World

final class CustomerImportCommand {
  static let options =
    [
      OptionRule(name: "--country", value: "CODE", help: "The country of rows that have none, such as GB."),
      OptionRule(name: "--columns", value: "A=B,C=D", help: "Maps FILE's columns to fields, as in Mail=email."),
      OptionRule(name: "--values", value: "FIELD:A=B", help: "Maps a field's values, as in plan:price_1Q=monthly."),
      OptionRule(name: "--sheet", value: "NAME", help: "The workbook's sheet (default: the first with customers)."),
      .encoding, .dateOrder,
    ]

  private let path: String
  private let isDryRun: Bool
  private let call: OperationCall<NoContent, CustomerImportReport>
  private let client: APIClient
  private let problems = Findings()
  private let warnings = Findings()
  private var reader = CustomerReader()

  init(_ call: OperationCall<NoContent, CustomerImportReport>, _ arguments: Arguments) throws {
    self.call = call
    path = arguments.words[0]
    isDryRun = arguments.has("--dry-run")
    reader.columns = arguments.text("--columns") ?? ""
    reader.values = arguments.text("--values") ?? ""
    reader.sheet = arguments.text("--sheet")
    reader.encoding = arguments.text("--encoding")
    reader.country = arguments.text("--country")
    reader.dateOrder = try arguments.dateOrder()
    client = try APIClient(arguments, for: call.operation)
  }

  func run() throws -> CommandResult {
    defer {
      warnings.report(as: "warning", in: path)
      problems.report(as: "error", in: path)
    }
    do {
      let file = try reader.read(path, problems: problems, warnings: warnings)
      if file.customers.isEmpty, file.problems.isEmpty { throw RecordFailure("The file has no customers.") }
      return result(file, try send(file.customers))
    } catch let failure as RecordFailure {
      throw CommandFailure("\(path)\(failure.line.map { ":\($0)" } ?? ""): \(failure.message) Nothing was imported.")
    }
  }

  private func send(_ customers: [ImportedCustomer]) throws -> CustomerImportReport {
    let status = StatusLine()
    defer { status.finish() }
    var total = CustomerImportReport.blank
    let asksStripe = customers.contains { $0.stripeCustomer != nil }
    let size = asksStripe ? ImportedCustomer.maxStripeBatch : ImportedCustomer.maxBatch
    for start in stride(from: 0, to: customers.count, by: size) {
      if start > 0 { status.show(isDryRun ? "checking" : "importing", percent: 100 * start / customers.count) }
      let lines = FetchBody.bytes(customers[start...].prefix(size).flatMap { $0.json.utf8 + [0x0A] })
      let call = call.with(lines, type: "application/x-ndjson").allowing(.seconds(120))
      do {
        let answer = try RealLoop.run { [client] world in
          try await call.sendRetrying("the customers", through: client, world: world).value
        }
        total.add(answer)
      } catch let error where start > 0 && !isDryRun {
        status.say("stopped after \(start) rows; it is safe to run the import again")
        throw error
      }
    }
    for note in total.problems { problems.add(note.why, line: note.line) }
    for note in total.warnings { warnings.add(note.why, line: note.line) }
    if total.ending > 1, total.renewals.isEmpty {
      warnings.add(
        "No subscription will renew. If you stopped them yourself, import an earlier export with --trust-file.")
    }
    return total
  }

  private static func table(of renewals: [CustomerImportReport.Renewal]) -> [String] {
    guard !renewals.isEmpty else { return [] }
    let rows = renewals.sorted { ($0.day, $0.email) < ($1.day, $1.email) }.prefix(50).map {
      [$0.email, $0.plan, $0.day, $0.amount, $0.interval.rawValue]
    }
    let more = renewals.count > rows.count ? ["and \(renewals.count - rows.count) more, which --json lists"] : []
    return ["", "The next charges:", ""] + TextTable.lines([["email", "plan", "on", "amount", "every"]] + rows) + more
  }

  private func result(_ file: CustomerFile, _ total: CustomerImportReport) -> CommandResult {
    let refused = problems.groups.reduce(0) { $0 + $1.count }
    let json = JSON.object([
      "dry_run": .bool(isDryRun), "created": .count(total.created), "existing": .count(total.existing),
      "subscriptions": .count(total.subscriptions), "invited": .count(total.invited), "refused": .count(refused),
      "ending": .count(total.ending), "renewals": total.renewals.apiJSON,
      "problems": CustomerFile.Finding.all(of: problems).apiJSON,
      "warnings": CustomerFile.Finding.all(of: warnings).apiJSON,
    ])
    var lines: [String] = []
    if isDryRun {
      let first = file.customers.prefix(3).map { customer -> [String] in
        [customer.email, customer.country, customer.plan, customer.paidUntil, customer.stripeCustomer].map { $0 ?? "-" }
      }
      lines = ["Read as \(file.format). The first customers:", ""]
      lines += TextTable.lines([["email", "country", "plan", "paid until", "Stripe customer"]] + first)
      lines += Self.table(of: total.renewals)
      lines += ["", "Nothing was changed. An import would give:"]
    }
    lines += TextTable.lines([
      ["new accounts", "\(total.created)"], ["existing accounts", "\(total.existing)"],
      ["subscriptions", "\(total.subscriptions)"], ["will renew", "\(total.renewals.count)"],
      ["will end", "\(total.ending)"],
      ["invitations", "\(total.invited)"], ["refused rows", "\(refused)"],
    ])
    return CommandResult(json, lines: lines, status: refused > 0 ? 1 : 0)
  }
}
