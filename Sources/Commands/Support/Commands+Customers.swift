// `marquee customers`: lists, exports and imports accounts.

import Accounts
import Base
import CLI
import Connect
import Web
import World

extension Command {
  public static var customerCommands: [Command] {
    let limit = OptionRule(name: "--limit", value: "N", help: "The most customers to list (default: 50).")
    return [
      .remote(
        ["customers", "list"], "Lists customers, or those whose email address contains TEXT.", positions: ["[TEXT]"],
        options: [limit], listCustomers),
      .remote(["customers", "export"], "Prints all customers as CSV, which `customers import` can read.") { arguments in
        var all = CustomerExportPage.blank
        repeat {
          let page = CustomerExportPage(response: try customerPage("/export", [], after: all.nextCursor, arguments))
          if arguments.has(OptionRule.json.name) { all.csv += page.csv } else { Console.out(page.csv) }
          all.count += page.count
          all.nextCursor = page.nextCursor
        } while all.nextCursor != nil
        return CommandResult(all.json, "")
      },
      .remote(
        ["customers", "import"], "Imports customers and their subscriptions from a CSV, xlsx or JSON file.",
        positions: ["FILE"], options: CustomerImportCommand.options,
        notes:
          "The columns are email, name, country, language, plan, paid_until, stripe_customer, status, amount, currency"
          + " and interval. Only email is required. A live Stripe subscription overrides the file."
          + " Nobody is charged until the paid-until day has passed, and it is safe to import a file twice."
      ) { try CustomerImportCommand($0).run() },
    ]
  }

  private static func customerPage(
    _ path: String, _ query: [String], after cursor: String?, _ arguments: Arguments
  ) throws -> JSON {
    let query = (query + (cursor.map { ["cursor=\($0)"] } ?? [])).joined(separator: "&")
    return try operate(.get, "/customers\(path)?\(query)", arguments, "the customers", scope: "support")
  }

  private static func listCustomers(_ arguments: Arguments) throws -> CommandResult {
    guard let limit = Int(arguments.text("--limit") ?? "50"), limit > 0 else {
      throw UsageFailure(message: "--limit must be a positive integer")
    }
    var all = APIPage<Customer>.blank
    repeat {
      let query = ["limit=\(min(500, limit - all.items.count))"] + arguments.words.map { "search=\(inPath($0))" }
      let page = APIPage<Customer>(response: try customerPage("", query, after: all.nextCursor, arguments))
      all = APIPage(all.items + page.items, nextCursor: page.nextCursor)
    } while all.nextCursor != nil && all.items.count < limit
    if all.items.isEmpty { return CommandResult(all.json, "no customers were found") }
    let rows = all.items.sorted { $0.email < $1.email }.map { customer -> [String] in
      [customer.email, customer.country, customer.plan, customer.status, customer.paidUntil].map { $0 ?? "-" }
    }
    let more = all.nextCursor == nil ? [] : ["For more, raise --limit or use `marquee customers export`."]
    return CommandResult(
      all.json, lines: TextTable.lines([["email", "country", "plan", "status", "paid until"]] + rows) + more)
  }
}
