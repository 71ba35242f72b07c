// `marquee index`: a node's secondary indexes and materialized views.

import Base
import CLI
import Connect
import LocalSystem
import Node
import Web

extension Command {
  public static var indexCommands: [Command] {
    [
      IndexRoutes.list.command("the indexes", summary: "Lists a node's indexes and views, and how far they are built.")
      {
        indexTable(try $0.send())
      },
      IndexRoutes.verify.command(
        "the verification", summary: "Compares an index or a view with its table on one node.",
        positions: ["KEYSPACE.NAME"],
        notes:
          "Each node indexes its own rows, so run it on every node. It adds the entries that are missing, and exits"
          + " with 1 if there were any. Surplus entries do no harm, because queries check each one against its row."
      ) { try verifyIndex($0.arguments) },
    ]
  }

  private static func indexTable(_ list: OperationCall<NoContent, IndexList>.Answer) -> CommandResult {
    let rows = list.value.indexes.map { item in
      [
        "\(item.keyspace).\(item.name)", item.isView ? "view" : "index", item.table,
        item.buildPercent.map { "building, \($0)%" } ?? "ready", RingText.size(item.diskBytes),
      ]
    }
    let heads = ["NAME", "KIND", "TABLE", "STATE", "ON DISK"]
    return CommandResult(list.json, TextTable.text(heads, rows, orElse: "There are no indexes or views."))
  }

  private static func verifyIndex(_ arguments: Arguments) throws -> CommandResult {
    let names = (try? exactNames(arguments.words)) ?? []
    guard names.count == 2 else { throw UsageFailure(message: "expected KEYSPACE.NAME, not \"\(arguments.words[0])\"") }
    let client = try APIClient(arguments, for: IndexRoutes.verify.declaration)
    let total = try RealLoop.run { world in
      var total = IndexVerification.blank
      repeat {
        var body = IndexVerificationRequest.blank
        body.after = total.next
        let call = IndexRoutes.verify.call(names[0], names[1], input: body).allowing(.seconds(60))
        let part = try await call.send("the verification", through: client, world: world).value
        total.rows += part.rows
        total.entries += part.entries
        total.missing += part.missing
        total.omitted += part.omitted
        total.next = part.next
      } while total.next != nil
      return total
    }
    guard total.omitted == 0 else {
      let text =
        "\(names.joined(separator: ".")) omits \(TextTable.counted(total.omitted, "row")) on this node. That is a bug"
        + " in this release. Query the table with ALLOW FILTERING instead."
      return CommandResult(total.json, text, status: 1)
    }
    let outcome =
      total.missing == 0
      ? "is complete" : "lacked \(total.missing) of \(total.entries) entries, which have been added,"
    return CommandResult(
      total.json,
      "\(names.joined(separator: ".")) \(outcome) for \(TextTable.counted(total.rows, "row")) on this node.",
      status: total.missing == 0 ? 0 : 1)
  }
}
