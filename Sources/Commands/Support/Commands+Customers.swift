// `marquee customers`: lists, exports and imports accounts.

import Accounts
import Base
import CLI
import Connect
import Web

extension Command {
  public static var customerCommands: [Command] {
    let limit = OptionRule(name: "--limit", value: "N", help: "The most customers to list (default: 50).")
    return [
      AccountService.customers.command(
        "the customers", summary: "Lists customers, or those whose email address contains TEXT.", options: [limit],
        listCustomers),
      AccountService.exportCustomers.command(
        "the customers", summary: "Prints all customers as CSV, which `customers import` can read."
      ) {
        var given = $0
        var all = CustomerExportPage.blank
        repeat {
          given.call.query["cursor"] = all.nextCursor
          let page = try given.send().value
          if given.arguments.has(OptionRule.json.name) { all.csv += page.csv } else { Console.out(page.csv) }
          all.count += page.count
          all.nextCursor = page.nextCursor
        } while all.nextCursor != nil
        return CommandResult(all.json, "")
      },
      AccountService.importCustomers.command(
        "the customers", summary: "Imports customers and their subscriptions from a CSV, xlsx or JSON file.",
        positions: ["FILE"], options: CustomerImportCommand.options,
        notes:
          "The columns are email, name, country, language, plan, paid_until, stripe_customer, status, amount, currency"
          + " and interval. Only email is required. A live Stripe subscription overrides the file."
          + " Nobody is charged until the paid-until day has passed, and it is safe to import a file twice."
      ) { try CustomerImportCommand($0.call, $0.arguments).run() },
      HistoryImportCommand.command,
    ]
  }

  private static func listCustomers(_ given: OperationArguments<NoContent, APIPage<Customer>>) throws -> CommandResult {
    var given = given
    guard let limit = Int(given.arguments.text("--limit") ?? "50"), limit > 0 else {
      throw UsageFailure(message: "--limit must be a positive integer")
    }
    var all = APIPage<Customer>.blank
    repeat {
      given.call.query["limit"] = "\(min(AccountService.maxCustomersPerPage, limit - all.items.count))"
      given.call.query["cursor"] = all.nextCursor
      let page = try given.send().value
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
