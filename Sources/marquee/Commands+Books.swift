// `marquee billing`: prices and codes for operators; the audit and statements, which read the tables over CQL.

import Base
import Checkers
import Client
import Frames
import Ledger
import Ring
import World

extension Command {
  private static let reading = [
    OptionRule(name: "--node", value: "HOST[:PORT]", help: "a node's CQL address (default: 127.0.0.1:9042)"),
    OptionRule(name: "--user", value: "NAME", help: "who may read there, where passwords are asked for"),
    OptionRule(name: "--password-file", value: "FILE", help: "that user's password"),
  ]

  static var priceCommands: [Command] {
    [
      Command(
        words: ["billing", "prices"], summary: "prints the newest price book, or publishes one", positions: ["[FILE]"],
        options: [admin, secretFile],
        notes: "Amounts are minor units. A version holds from its day on, two days ahead at least, also for renewals.\n"
          + "Cluster/schema/prices.json is an example, and the test provider's.",
        run: prices),
      Command(
        words: ["billing", "promotion"], summary: "makes a code that takes so many percent off the first months",
        positions: ["CODE", "PERCENT", "MONTHS"],
        options: [
          OptionRule(name: "--until", value: "DAY", help: "the first day on which it is taken no more"), admin,
          secretFile,
        ],
        run: { arguments in
          let body = JSON.present([
            "code": arguments.words[0].json,
            "percent": Int64(try arguments.integer(word: 1, called: "PERCENT", in: 1...100)).json,
            "months": Int64(try arguments.integer(word: 2, called: "MONTHS", in: 1...36)).json,
            "until": arguments.text("--until")?.json,
          ])
          print(try billing(.post, "/promotions", arguments, body)["code"]?.string ?? "")
          return 0
        }),
      Command(
        words: ["billing", "gift"], summary: "makes a code that is worth an amount, once",
        positions: ["AMOUNT", "CURRENCY"],
        options: [admin, secretFile],
        run: { arguments in
          let body = JSON.object([
            "amount": try amount(arguments.words[0], in: arguments.words[1]).json, "currency": arguments.words[1].json,
          ])
          print(try billing(.post, "/gifts", arguments, body)["code"]?.string ?? "")
          return 0
        }),
      Command(
        words: ["billing", "audit"], summary: "reads all books, and finds any cent astray", options: reading,
        notes: "Billing may go on meanwhile. It fails where something is astray; what is under way is only counted.",
        run: audit),
      Command(
        words: ["billing", "statement"], summary: "the ledger's accounts from a day until another",
        positions: ["FROM", "UNTIL"], options: reading,
        notes:
          "UNTIL is the day behind the last. Debits are above zero, and revenue is below: it is earned day by day.",
        run: statement),
    ]
  }

  static func billing(
    _ method: FetchMethod, _ path: String, _ arguments: Arguments, _ body: JSON?, scope: String = "operations"
  ) throws -> JSON {
    do {
      return try operate(
        method, "/billing" + path, arguments, "it", scope: scope, body: body.map { .bytes($0.utf8) } ?? .none,
        isOnce: method == .post)
    } catch let failure as CommandFailure where failure.problem == "not-found" && !path.contains("adjustments") {
      throw CommandFailure(
        "this node sells no plans\(path.hasSuffix("/clock") ? " by the test provider" : ""): see billing.provider"
      )
    }
  }

  static func amount(_ text: String, in code: String) throws -> Int64 {
    guard let currency = Currency(code) else {
      throw UsageFailure(message: "\(code) is no currency that is known here, such as EUR")
    }
    guard let amount = currency.amount(text), amount > 0 else {
      throw UsageFailure(
        message: "AMOUNT is above zero and written as in \(Currency.text(1299, in: code)), without commas; not \(text)")
    }
    return amount
  }

  private static func prices(_ arguments: Arguments) throws -> Int32 {
    guard let path = arguments.words.first else {
      guard let newest = try billing(.get, "/prices", arguments, nil)["versions"]?.array?.last else {
        throw CommandFailure("no price book is published: marquee billing prices FILE")
      }
      print(newest.text)
      return 0
    }
    let book: JSON
    do { book = try JSON(parsing: Files.read(path)) } catch let failure as JSONError {
      throw CommandFailure("\(path): \(failure)")
    }
    _ = try billing(.post, "/prices", arguments, book)
    print("these prices hold from \(book["from"]?.string ?? "") on")
    return 0
  }

  // MARK: Over CQL

  /// - Parameter body: is given what reads the rows of a `SELECT JSON`, page by page.
  private static func overCQL<Value>(
    _ arguments: Arguments,
    _ body: @escaping ((String, _ isSerial: Bool, _ take: (JSON) -> Void) async throws -> Void) async throws -> Value
  ) throws -> Value {
    let node = try Endpoint.named(arguments.text("--node") ?? "127.0.0.1", port: 9042, option: "--node")
    let credentials = try arguments.credentials("--user", "--password-file")
    return try RealLoop.run { world in
      let session = CQLSession(node, world: world, credentials: credentials)
      defer { session.close() }
      let peers = try await session.rows(
        "SELECT peer FROM system.peers", QueryParameters(consistency: Consistency.one.rawValue))
      // A single node has no quorum of three copies, and needs none.
      let plain: Consistency = peers.isEmpty ? .one : .quorum
      return try await body { statement, isSerial, take in
        var parameters = QueryParameters(
          consistency: (isSerial ? .serial : plain).rawValue, pageSize: 1000)
        repeat {
          guard case .rows(let page) = try await session.ask(.query(statement, parameters)) else { return }
          for row in page.rows { take(try JSON(parsing: (row.first ?? nil) ?? [])) }
          parameters.pagingState = page.pagingState
        } while parameters.pagingState != nil
      }
    }
  }

  private static func audit(_ arguments: Arguments) throws -> Int32 {
    let audit = try overCQL(arguments) { read in
      try await BooksAudit { statement, isSerial in
        var rows: [JSON] = []
        try await read(statement, isSerial) { rows.append($0) }
        return rows
      }
    }
    print(
      "\(audit.accounts) accounts, \(audit.documents) documents, \(audit.payments) payments, \(audit.entries) entries")
    print("\(audit.confirmed) payments were held against the test provider's own record")
    for (currency, sums) in audit.balances.sorted(by: { $0.key < $1.key }) {
      print("the ledger sums to \(Currency.text(sums.values.reduce(0, &+), in: currency))")
    }
    for text in audit.underWay.prefix(5) { print("under way: \(text)") }
    if audit.underWay.count > 5 { print("and \(audit.underWay.count - 5) more that are under way") }
    for problem in audit.problems.prefix(1000) { print("ASTRAY: \(problem)") }
    print(audit.problems.isEmpty ? "nothing is astray" : "\(audit.problems.count) things are astray")
    return audit.problems.isEmpty ? 0 : 1
  }

  private static func statement(_ arguments: Arguments) throws -> Int32 {
    guard let from = Day(arguments.words[0].json), let until = Day(arguments.words[1].json), from < until else {
      throw UsageFailure(message: "FROM and UNTIL are days such as 2026-12-01 and 2027-01-01, the earlier first")
    }
    let statement = try overCQL(arguments) { read in
      var statement = Statement(from: from, until: until)
      try await read("SELECT JSON body FROM marquee_strong.billing WHERE kind = 'entry' ALLOW FILTERING", false) {
        row in
        if let entry = (try? JSON(parsing: row["body"]?.string ?? "")).flatMap({ Entry($0) }) { statement.add(entry) }
      }
      return statement
    }
    var rows = [["ACCOUNT", "BEFORE \(from)", "CHANGE", "BEFORE \(until)"]]
    for (currency, balances) in statement.balances.sorted(by: { $0.key < $1.key }) {
      let lines = LedgerAccount.allCases.compactMap { account in
        balances[account.rawValue].map { (account.rawValue, $0) }
      }
      let sum = balances.values.reduce((opening: Int64(0), closing: Int64(0))) {
        ($0.opening &+ $1.opening, $0.closing &+ $1.closing)
      }
      for (name, (opening, closing)) in lines + [("sum", sum)] {
        rows.append([name] + [opening, closing &- opening, closing].map { Currency.text($0, in: currency) })
      }
    }
    print(TextTable.lines(rows).joined(separator: "\n"))
    return 0
  }
}
