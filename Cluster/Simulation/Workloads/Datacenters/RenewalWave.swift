// Subscriptions of one seller whose renewals fall due at a steady rate, and how fast their invoices get numbers.

import Base
import Data
import Frames
import Ring
import World

struct RenewalWave {
  struct Numbering {
    var count = 0
    /// The count over time, from the first batch to the last.
    var samples: [(seconds: Double, count: Double)] = []
    /// The longest that the count of numbers was behind the count of renewals due.
    var maxLagMilliseconds: Int64 = 0

    /// The slope of the samples, by least squares.
    var perSecond: Int {
      let meanSeconds = samples.map(\.seconds).reduce(0, +) / Double(samples.count)
      let variance = samples.map { ($0.seconds - meanSeconds) * ($0.seconds - meanSeconds) }.reduce(0, +)
      let covariance = samples.map { ($0.seconds - meanSeconds) * $0.count }.reduce(0, +)
      return variance > 0 ? Int(covariance / variance) : 0
    }

    func text(withRate: Bool) -> String {
      "\(count) invoices numbered\(withRate ? " at \(perSecond) a second" : ""), at most \(maxLagMilliseconds) ms late"
    }
  }

  /// More than must be numbered, so that the measured rate is not limited by what is offered.
  static let perSecond = 180
  /// Imports enter at all datacenters, whose transactions on the schedule's 16 shards compete from about 100 a second.
  static let importsPerSecond = 50
  private static let dayMilliseconds: Int64 = 86_400_000
  private static let patienceMilliseconds: Int64 = 300_000

  static var prices: JSON {
    let market = JSON.object([
      "countries": .array(["GB"]), "currency": "GBP", "zone": "UTC", "seller": "UK",
      "prices": .object(["basic": 699, "standard": 999, "premium": 1499]),
    ])
    let seller = JSON.object(["name": "Seller", "address": "Street", "tax_id": "1"])
    return .object(["from": "now", "sellers": .object(["UK": seller]), "markets": .array([market])])
  }

  let startMilliseconds: Int64
  private let client: WorkloadClient
  /// Earlier waves have those before them, and so the earlier invoice numbers.
  private let accounts: Range<Int>
  private var world: World { client.runner.world }

  /// - Parameter startMilliseconds: the wave must lie within the first 20 hours of today, in UTC.
  init(_ client: WorkloadClient, accounts: Range<Int>, startMilliseconds: Int64) {
    self.client = client
    self.accounts = accounts
    self.startMilliseconds = startMilliseconds
  }

  var endMilliseconds: Int64 { dueMilliseconds(of: accounts.upperBound) }

  private func dueMilliseconds(of account: Int) -> Int64 {
    startMilliseconds + Int64(1000 * (account - accounts.lowerBound) / Self.perSecond)
  }

  /// Billing takes an account's time of day from the low half of its ID.
  private func id(of account: Int) -> UUID {
    let random = client.runner.random.next() >> 32
    return UUID(
      high: UInt64(account) << 48 | random << 16 | 0x4000 | random & 0xFFF,
      low: UInt64(dueMilliseconds(of: account) % Self.dayMilliseconds))
  }

  /// Imports subscriptions that were paid for until yesterday.
  func importAccounts() async {
    let body = JSON.object([
      "plan": "basic", "stripe_customer": "cus_good_1",
      "paid_until": .string(CivilTime.dateText(days: startMilliseconds / Self.dayMilliseconds - 1)),
    ])
    let imports = accounts.map { account -> () async -> Void in
      {
        try? await world.spawner.sleep(.milliseconds(1000 * (account - accounts.lowerBound) / Self.importsPerSecond))
        let id = id(of: account)
        let insert = "INSERT INTO marquee.users (user_id, country) VALUES (\(id), 'GB')"
        guard await client.insert([insert]) else { return client.runner.fail("account \(account) was not created") }
        let path = "/billing/accounts/\(id)/import"
        let answer = await client.demand(.put, path, body, as: "olga", scopes: ["operations"])
        if answer?.isSuccess == false { client.runner.fail("an import is refused: \(answer?.json.text ?? "")") }
        client.runner.counters.operations += 1
      }
    }
    _ = await world.spawner.concurrently(imports)
  }

  /// Follows the series' last number until every renewal has one.
  func watchNumbers(through node: Int) async -> Numbering {
    let year = CivilTime.date(days: startMilliseconds / Self.dayMilliseconds).year
    let select = "SELECT JSON last FROM marquee_strong.invoice_numbers WHERE series = 'UK-\(year)' LIMIT 1"
    var result = Numbering()
    while result.count < accounts.count {
      try? await world.spawner.sleep(.milliseconds(200))
      let rows = await client.read(select, [], level: .quorum, node: node)?.rows
      let last = rows?.first.flatMap { try? JSON(parsing: text($0, 0) ?? "") }?["last"]?.integer ?? 0
      let now = world.clock.wallMilliseconds
      let lag = now - dueMilliseconds(of: accounts.lowerBound + result.count)
      result.maxLagMilliseconds = max(result.maxLagMilliseconds, lag)
      result.count = max(result.count, Int(last) - accounts.lowerBound)
      if result.count > 0 { result.samples.append((Double(now - startMilliseconds) / 1000, Double(result.count))) }
      guard now < endMilliseconds + Self.patienceMilliseconds else {
        client.runner.fail("only \(result.count) of \(accounts.count) renewals have an invoice number")
        break
      }
    }
    return result
  }
}
