// `marquee audit`: lists the audit log.

import Base
import CLI
import Connect
import Web

extension Command {
  private static let defaultAuditLimit = 10_000

  public static var auditCommand: Command {
    AuditService.list.command(
      "the audit log", summary: "Lists the audit log, newest first.",
      options: [
        OptionRule(name: "--from", value: "TIME", help: "The start of a range, such as 2026-12-24T18:00Z."),
        OptionRule(name: "--until", value: "TIME", help: "The end of a range, exclusive."),
        OptionRule(name: "--limit", value: "N", help: "At most this many entries (default: \(defaultAuditLimit))."),
        OptionRule(name: "--cursor", value: "CURSOR", help: "Continues a list that reached its limit."),
      ], listAuditLog)
  }

  private static func listAuditLog(_ given: OperationArguments<NoContent, APIPage<AuditEntry>>) throws -> CommandResult
  {
    let arguments = given.arguments
    guard let limit = Int(arguments.text("--limit") ?? "\(defaultAuditLimit)"), limit > 0 else {
      throw UsageFailure(message: "--limit must be a positive integer")
    }
    var given = given
    for name in ["from", "until"] { given.call.query["\(name)_ms"] = try time("--\(name)", arguments).map { "\($0)" } }
    var all = APIPage<AuditEntry>([], nextCursor: arguments.text("--cursor"))
    repeat {
      given.call.query["limit"] = "\(min(limit - all.items.count, AuditEntry.maxPerPage))"
      given.call.query["cursor"] = all.nextCursor
      let page = try given.send().value
      all.items += page.items
      all.nextCursor = page.nextCursor
    } while all.nextCursor != nil && all.items.count < limit
    if all.items.isEmpty {
      let hint = arguments.text("--operation").map { _ in "--operation needs a whole name, such as cql_truncate" }
      return CommandResult(all.json, lines: ["no entries were found"] + (hint.map { [$0] } ?? []))
    }
    let rows = all.items.map {
      [TextTable.time($0.atMilliseconds), "\($0.status)", $0.who, $0.operation, $0.about, $0.what ?? ""]
    }
    let more = all.nextCursor.map { ["For older entries, repeat the command with --cursor=\($0)"] } ?? []
    return CommandResult(all.json, lines: TextTable.lines(rows) + more)
  }
}
