// `marquee billing`: prices and codes, for operators.

import Base
import Billing
import CLI
import Connect
import Ledger
import LocalSystem
import Web
import World

extension Command {
  private static let onDay = OptionRule(
    name: "--on", value: "DAY", help: "Shows the version that is in effect on this day (default: today).")

  public static var priceCommands: [Command] {
    [
      .remote(
        ["billing", "prices"], "Prints the price book in effect, or publishes the one in FILE.", positions: ["[FILE]"],
        options: [
          OptionRule(name: "--dry-run", help: "Shows how FILE is understood, without publishing it."),
          OptionRule(name: "--now", help: "Makes FILE take effect at once, whatever its `from` says."),
          onDay,
          OptionRule(name: "--encoding", value: "NAME", help: "The encoding of FILE (default: detected)."),
        ],
        notes:
          "FILE lists the plans and their prices, in minor units such as cents. It takes effect on its `from`, which is"
          + " `now` or a day at least two days ahead, and reaches renewals after a notice. With the test provider,"
          + " this command prints an example.",
        prices),
      .remote(["billing", "plans"], "Lists the plans in effect, with their limits and prices.", options: [onDay]) {
        let book = try currentPrices($0)
        let version = try PriceBook.Version(checking: book)
        let tables = TextTable.lines(version.planSummary) + [""] + TextTable.lines(version.summary)
        return CommandResult(book, lines: tables + ["these prices apply from \(version.from)"])
      },
      BillingService.withdrawPrices.command("billing", positions: ["DAY"]) { given in
        guard let day = Day(.string(given[0])) else { throw UsageFailure(message: "DAY must be like 2027-04-03") }
        try given.sendToBilling()
        return CommandResult("from", "\(day)", "the prices of \(day) were withdrawn")
      },
      BillingService.addPromotion.command(
        "billing", notes: "To change a code's limits, repeat it with the same discount."
      ) {
        let added = try $0.sendToBilling()
        return CommandResult(added.json, added.value.code)
      },
      BillingService.promotions.command("billing", promotions),
      BillingService.endPromotion.command("billing") {
        let ended = try $0.sendToBilling()
        return CommandResult(ended.json, "\(ended.value.code) is no longer accepted")
      },
      BillingService.addGift.command("billing", positions: ["AMOUNT"]) {
        var given = $0
        given.set("amount", to: .integer(try amount(given[0], in: given[1])))
        let gift = try given.sendToBilling()
        return CommandResult(gift.json, gift.value.code)
      },
      resumeBillingCommand,
    ] + ledgerCommands + differenceCommands
  }

  static func amount(_ text: String, in code: String) throws -> Int64 {
    guard let currency = Currency(code) else {
      throw UsageFailure(message: "unknown currency \(code); use an ISO 4217 code such as EUR")
    }
    guard let amount = currency.amount(text), amount > 0 else {
      let example = Currency.decimal(1299, in: code)
      throw UsageFailure(message: "AMOUNT must be a positive number of \(code), written like \(example); not \(text)")
    }
    return amount
  }

  private static func promotions(_ given: OperationArguments<NoContent, APIList<ListedPromotion>>) throws
    -> CommandResult
  {
    let answer = try given.sendToBilling()
    let rows = answer.value.items.map { listed -> [String] in
      let promotion = listed.promotion
      let uses = promotion.maxUses.map { "\(listed.uses ?? 0) of \($0)" } ?? "no limit"
      let end = promotion.isEnded == true ? "ended" : promotion.until?.description
      return [promotion.code, "\(promotion.percent)%", "\(promotion.months)", uses, end ?? "-"]
    }
    if rows.isEmpty { return CommandResult(answer.json, "there are no promotions") }
    return CommandResult(answer.json, lines: TextTable.lines([["CODE", "DISCOUNT", "MONTHS", "USES", "UNTIL"]] + rows))
  }

  private static func publishedPrices(_ arguments: Arguments) throws -> PriceBookVersions {
    try BillingService.priceBook.call().sendToBilling(arguments).value
  }

  private static func currentPrices(_ arguments: Arguments) throws -> JSON {
    let published = try publishedPrices(arguments)
    guard let day = Day(.string(arguments.text(onDay.name) ?? published.today))?.description else {
      throw UsageFailure(message: "--on must be a day such as 2027-04-03")
    }
    guard let book = published.versions.last(where: { $0.value.from <= day }) ?? published.versions.first else {
      throw CommandFailure("no price book is published; publish one with `marquee billing prices FILE`")
    }
    for later in published.days(after: book.value.from) {
      Console.error("another version takes effect on \(later); --on \(later) shows it\n")
    }
    return book.apiJSON
  }

  private static func prices(_ arguments: Arguments) throws -> CommandResult {
    guard let path = arguments.words.first else {
      let book = try currentPrices(arguments)
      return CommandResult(book, book.text)
    }
    let file = try PriceBookFile(path: path, encoding: arguments.text("--encoding"))
    if let encoding = file.guessedEncoding {
      Console.error("the file is not UTF-8 and was read as \(encoding); if names look wrong, set --encoding\n")
    }
    for warning in file.version.warnings { Console.error("warning: \(warning)\n") }
    let isDryRun = arguments.has("--dry-run")
    let earliest = Day(atMilliseconds: try RealLoop.run { $0.clock.wallMilliseconds }) + 2
    let isNow = arguments.has("--now") || file.version.isImmediate
    let book = isNow ? PriceBook.dated(file.json, from: "now") : file.json
    if isDryRun, !isNow, file.version.from < earliest {
      Console.error("warning: only a cluster's first price book may take effect before \(earliest)\n")
    }
    if !isDryRun {
      var call = BillingService.publishPrices.call()
      call.body = .bytes(book.utf8)
      try call.sendToBilling(arguments)
    }
    // A dry run also works without a cluster.
    if let published = try? publishedPrices(arguments) {
      for day in published.days(after: isNow ? published.today : "\(file.version.from)") {
        Console.error(
          "warning: the version of \(day) will replace these prices, taxes and sellers; to change it too, save it with"
            + " `marquee billing prices --on \(day)`, withdraw it and publish it again\n")
      }
    }
    let verb = isDryRun ? "would take" : "take"
    let plans = file.version.hasOwnPlans ? TextTable.lines(file.version.planSummary) + [""] : []
    let when = isNow ? "now" : "on \(file.version.from)"
    return CommandResult(
      book, lines: plans + TextTable.lines(file.version.summary) + ["these prices \(verb) effect \(when)"])
  }
}

extension PriceBookVersions {
  fileprivate func days(after day: String) -> [String] { versions.map(\.value.from).filter { $0 > day } }
}
