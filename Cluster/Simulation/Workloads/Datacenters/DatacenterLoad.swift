// The clients of a run in which a datacenter is lost. A first wave of renewals measures how fast one seller's invoices
// are numbered. The datacenter fails in the middle of a second wave. Viewers play throughout.

import Base
import Checkers
import World

/// Clients that report figures beside their problems.
public protocol MeasuredLoad {
  var problems: [String] { get }
  var counters: WorkloadCounters { get }
  var figures: String { get }
}

public final class DatacenterLoad: MeasuredLoad {
  private static let requiredPerSecond = 150
  /// A shorter wave is numbered in too few batches for its rate to be judged.
  private static let minRenewalsForRate = 15 * RenewalWave.perSecond
  /// Longer than a stream's lease and one heartbeat.
  private static let secondsAfterLoss = 70

  /// Is told each result as soon as it is known.
  public var log = Logger.silent
  private let runner: WorkloadRunner
  private let client: WorkloadClient
  private let renewals: Int
  private let lostDatacenter: Int
  /// A node that stays up.
  private let survivor: Int
  private let viewers: SimulatedViewers
  private var results: [String] = []

  public init(world: World, options: WorkloadOptions, seed: UInt64, renewals: Int, lostDatacenter: Int) {
    var options = options
    options.workloads = []
    // As long as the web player waits for a first answer.
    options.requestTimeout = .seconds(5)
    runner = WorkloadRunner(world: world, options: options, seed: seed)
    client = WorkloadClient(number: 0, runner: runner)
    self.renewals = renewals
    self.lostDatacenter = lostDatacenter
    survivor = options.nodes.firstIndex { $0.datacenter != lostDatacenter } ?? 0
    viewers = SimulatedViewers(client: client, count: max(options.nodes.count, renewals / 50))
  }

  public var problems: [String] { runner.problems }
  public var counters: WorkloadCounters { runner.counters }
  public var figures: String { (results + viewers.figures).joined(separator: "; ") }

  private func setUp() async -> Bool {
    guard await viewers.setUp() else { return false }
    let answer = await client.demand(.post, "/billing/prices", RenewalWave.prices, as: "olga", scopes: ["operations"])
    // Until every node has read them, and the viewers' plans no longer count as just changed.
    await sleep(milliseconds: 30_000)
    return answer?.isSuccess == true
  }

  public func run(cutPower: () -> Void) async {
    guard await setUp() else { return runner.fail("the tables, accounts or prices could not be created") }
    let secondCount = max(1, renewals / 6)
    // With a quarter more for retries.
    let importMilliseconds = Int64(1250 * (renewals + secondCount) / RenewalWave.importsPerSecond)
    let first = RenewalWave(client, accounts: 0..<renewals, startMilliseconds: now + importMilliseconds + 15_000)
    let second = RenewalWave(
      client, accounts: renewals..<renewals + secondCount, startMilliseconds: first.endMilliseconds + 20_000)
    await first.importAccounts()
    await second.importAccounts()
    note("\(renewals + secondCount) accounts imported")
    if now > first.startMilliseconds { runner.fail("the imports have not ended before the renewals begin") }
    viewers.start()
    let steady = await first.watchNumbers(through: survivor)
    note("all up: \(steady.text(withRate: steady.perSecond > 0))")
    if renewals >= Self.minRenewalsForRate, steady.perSecond < Self.requiredPerSecond {
      runner.fail("\(steady.perSecond) invoices were numbered a second, not \(Self.requiredPerSecond)")
    }
    await sleep(milliseconds: (second.startMilliseconds + second.endMilliseconds) / 2 - now)
    cutPower()
    viewers.noteLoss(of: lostDatacenter)
    let end = now + Int64(1000 * Self.secondsAfterLoss)
    note("during the loss: \(await second.watchNumbers(through: survivor).text(withRate: false))")
    await sleep(milliseconds: end - now)
    viewers.stop()
    await audit(documents: renewals + secondCount)
  }

  private func audit(documents: Int) async {
    await client.converge(within: .seconds(120)) {
      let began = now
      guard let audit = await client.auditLedger(through: survivor, parallelism: 64) else {
        return ["the audit is not answered"]
      }
      guard audit.underWay.isEmpty else { return audit.underWay }
      audit.problems.forEach(runner.fail)
      if audit.documents != documents { runner.fail("there are \(audit.documents) invoices, not \(documents)") }
      note("\(audit.documents) invoices audited in \((now - began) / 1000) s")
      return []
    }
  }

  private func note(_ result: String) {
    results.append(result)
    log.info("a phase has ended", ["result": result])
  }

  private var now: Int64 { runner.world.clock.wallMilliseconds }

  private func sleep(milliseconds: Int64) async {
    try? await runner.world.spawner.sleep(.milliseconds(max(0, milliseconds)))
  }
}
