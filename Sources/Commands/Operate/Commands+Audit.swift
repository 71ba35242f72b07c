// `marquee audit`: lists the audit log.

import Base
import CLI
import Connect
import LocalSystem
import Web
import World

extension Command {
  private static let defaultAuditLimit = 10_000

  public static var auditCommand: Command {
    .remote(
      ["audit"], "Lists the audit log, newest first.",
      options: [
        OptionRule(name: "--days-back", value: "N", help: "Which day: 0 is today (default), 1 is yesterday."),
        OptionRule(name: "--from", value: "TIME", help: "The start of a range, such as 2026-12-24T18:00Z."),
        OptionRule(name: "--until", value: "TIME", help: "The end of a range, exclusive."),
        OptionRule(name: "--who", value: "NAME", help: "Only this author's entries."),
        OptionRule(name: "--operation", value: "NAME", help: "Only this operation, such as setPlan."),
        OptionRule(name: "--subject", value: "TEXT", help: "Only subjects that contain this, such as an account ID."),
        OptionRule(name: "--limit", value: "N", help: "At most this many entries (default: \(defaultAuditLimit))."),
        OptionRule(name: "--cursor", value: "CURSOR", help: "Continues a list that reached its limit."),
      ], listAuditLog)
  }

  private static func auditFilters(_ arguments: Arguments) throws -> [String] {
    var query: [String] = []
    for name in ["days_back", "who", "operation", "subject"] {
      if let text = arguments.text("--" + name.replacing("_", with: "-")) { query.append("\(name)=\(inPath(text))") }
    }
    for name in ["from", "until"] {
      if let milliseconds = try time("--\(name)", arguments) { query.append("\(name)_ms=\(milliseconds)") }
    }
    return query
  }

  private static func listAuditLog(_ arguments: Arguments) throws -> CommandResult {
    guard let limit = Int(arguments.text("--limit") ?? "\(defaultAuditLimit)"), limit > 0 else {
      throw UsageFailure(message: "--limit must be a positive integer")
    }
    let filters = try auditFilters(arguments)
    var all = APIPage<AuditEntry>([], nextCursor: arguments.text("--cursor"))
    repeat {
      var query = filters
      if limit - all.items.count < AuditEntry.maxPerPage { query.append("limit=\(limit - all.items.count)") }
      if let cursor = all.nextCursor { query.append("cursor=\(inPath(cursor))") }
      let path = "/audit?" + query.joined(separator: "&")
      let page = APIPage<AuditEntry>(response: try operate(.get, path, arguments, "the audit log"))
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
