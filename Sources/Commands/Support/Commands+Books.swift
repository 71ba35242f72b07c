// `marquee billing`: prices and codes, for operators.

import Base
import Billing
import CLI
import Connect
import Ledger
import LocalSystem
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
      .remote(["billing", "withdraw"], "Withdraws a price book that is at least two days ahead.", positions: ["DAY"]) {
        guard let day = Day($0.words[0].json) else { throw UsageFailure(message: "DAY must be like 2027-04-03") }
        _ = try billing(.delete, "/prices/\(day)", $0, nil)
        return CommandResult(.object(["from": day.json]), "the prices of \(day) were withdrawn")
      },
      .remote(
        ["billing", "promotion"], "Creates a code for a percentage off the first months.",
        positions: ["CODE", "PERCENT", "MONTHS"],
        options: [
          OptionRule(name: "--until", value: "DAY", help: "The first day on which the code is no longer accepted."),
          OptionRule(name: "--max-uses", value: "N", help: "How many accounts may use the code (default: any number)."),
        ], notes: "To change a code's limits, repeat it with the same discount."
      ) { arguments in
        var body = PromotionRequest.blank
        body.code = arguments.words[0]
        body.percent = try arguments.integer(word: 1, called: "PERCENT", in: 1...100)
        body.months = try arguments.integer(word: 2, called: "MONTHS", in: 1...36)
        body.until = arguments.text("--until")
        if arguments.has("--max-uses") {
          body.maxUses = try arguments.integer("--max-uses", in: 1...1_000_000, default: 1)
        }
        let promotion = try billing(.post, "/promotions", arguments, body.requestJSON)
        return CommandResult(promotion, Promotion(promotion)?.code ?? "")
      },
      .remote(["billing", "promotions"], "Lists the promotion codes.", promotions),
      .remote(
        ["billing", "end-promotion"], "Ends a promotion code. Its users keep their discount.", positions: ["CODE"]
      ) {
        let ended = try billing(.delete, "/promotions/\(inPath($0.words[0]))", $0, nil, scope: "support")
        return CommandResult(ended, "\(Promotion(ended)?.code ?? "") is no longer accepted")
      },
      .remote(["billing", "gift"], "Creates a single-use gift code.", positions: ["AMOUNT", "CURRENCY"]) { arguments in
        var body = GiftRequest.blank
        body.currency = arguments.words[1]
        body.amount = try amount(arguments.words[0], in: body.currency)
        let gift = try billing(.post, "/gifts", arguments, body.requestJSON)
        return CommandResult(gift, GiftCode(response: gift).code)
      },
      resumeBillingCommand,
    ] + ledgerCommands + differenceCommands
  }

  static func billing(
    _ method: FetchMethod, _ path: String, _ arguments: Arguments, _ body: JSON?, scope: String = "operations"
  ) throws -> JSON {
    do {
      return try operate(
        method, "/billing" + path, arguments, "billing", scope: scope, body: body.map { .bytes($0.utf8) } ?? .none,
        isOnce: method == .post)
    } catch let failure as CommandFailure where failure.problem == "not-found" && !path.contains("adjustments") {
      throw CommandFailure(
        "billing\(path.hasSuffix("/clock") ? " with the test provider" : "") is not enabled on this node; set"
          + " billing.provider"
      )
    }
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

  private static func promotions(_ arguments: Arguments) throws -> CommandResult {
    let answer = try billing(.get, "/promotions", arguments, nil, scope: "support")
    let rows = PromotionList(response: answer).promotions.map { json -> [String] in
      let promotion = Promotion(json) ?? Promotion()
      let uses = promotion.maxUses.map { "\(json["uses"]?.integer ?? 0) of \($0)" } ?? "no limit"
      let end = promotion.isEnded == true ? "ended" : promotion.until?.description
      return [promotion.code, "\(promotion.percent)%", "\(promotion.months)", uses, end ?? "-"]
    }
    if rows.isEmpty { return CommandResult(answer, "there are no promotions") }
    return CommandResult(answer, lines: TextTable.lines([["CODE", "DISCOUNT", "MONTHS", "USES", "UNTIL"]] + rows))
  }

  private static func publishedPrices(_ arguments: Arguments) throws -> PriceBookVersions {
    PriceBookVersions(response: try billing(.get, "/prices", arguments, nil))
  }

  private static func currentPrices(_ arguments: Arguments) throws -> JSON {
    let published = try publishedPrices(arguments)
    guard let day = Day((arguments.text(onDay.name) ?? published.today).json)?.description else {
      throw UsageFailure(message: "--on must be a day such as 2027-04-03")
    }
    guard let book = published.versions.last(where: { $0.firstDay <= day }) ?? published.versions.first else {
      throw CommandFailure("no price book is published; publish one with `marquee billing prices FILE`")
    }
    for later in published.days(after: book.firstDay) {
      Console.error("another version takes effect on \(later); --on \(later) shows it\n")
    }
    return book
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
    if !isDryRun { _ = try billing(.post, "/prices", arguments, book) }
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
  fileprivate func days(after day: String) -> [String] { versions.map(\.firstDay).filter { $0 > day } }
}

extension JSON {
  /// The day from which a price book version applies.
  fileprivate var firstDay: String { self["from"]?.string ?? "" }
}
