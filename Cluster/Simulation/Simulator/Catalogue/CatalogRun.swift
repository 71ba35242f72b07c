// A run in which an editor changes titles at random, and every viewer's route that names a title is compared with
// `CatalogModel`. Each comparison waits out the two seconds that lists may lag. Before the last round, other titles
// and another viewer go through `ConcurrentChanges`, with hang-ups and power cuts.

import Base
import Billing
import Checkers
import ServicesSchema
import Web

public final class CatalogRun {
  /// As `--workloads` has it. It runs alone.
  public static let name = "catalogue"
  private static let rounds = 12
  private static let lagMilliseconds: Int64 = 2_000
  /// One viewer's requests take less.
  private static let probeMilliseconds: Int64 = 1_500

  private let site: OperatedCluster
  private let client: CatalogClient
  private let editor: SimulatedEditor
  private let viewers: [CatalogViewer]
  private let audience: CatalogAudience
  private var random: SeededGenerator
  private var report: RunReport

  public init(seed: UInt64, log: ((String) -> Void)? = nil) {
    var swarm = Swarm()
    swarm.workloads = [Self.name]
    swarm.factor = seed % 4 == 0 ? 3 : 1
    swarm.datacenters = [swarm.factor]
    swarm.isGroupDurable = seed % 3 != 0
    report = RunReport(seed: seed, swarm: swarm)
    let cluster = SimulatedCluster(seed: seed, swarm: swarm)
    cluster.stressesStorage = false
    if let log { cluster.log = Logger(sink: SimulatedLog(simulation: cluster.simulation, print: log), minimum: .debug) }
    cluster.configure = { $0.services[BillingSettings.self].provider = .test }
    site = OperatedCluster(cluster)
    client = CatalogClient(site)
    editor = SimulatedEditor(client, seed: seed)
    viewers = [
      CatalogViewer(number: 0, level: "kids", country: "US", plan: "premium", seed: seed),
      CatalogViewer(number: 1, level: "teen", country: "GB", plan: "premium", seed: seed),
      CatalogViewer(number: 2, level: "adult", country: "US", plan: "basic", seed: seed),
    ]
    audience = CatalogAudience(seed: seed)
    random = SeededGenerator(seed: ~seed)
  }

  public func run() -> RunReport {
    do {
      try prepare()
      for _ in 0..<Self.rounds { try round() }
      try audience.check(site)
      try ConcurrentChanges(client, seed: report.seed).run()
      try round()
      try viewers[0].remind(of: SimulatedEditor.series[0], probe())
      report.problems += client.uncovered.map { "the route \($0) names a title, but CatalogRun does not ask it" }
    } catch { report.problems.append((error as? OperatorFailure)?.text ?? "\(error)") }
    report.problems += site.cluster.problems
    report.counters.operations = client.requestCount
    report.virtualSeconds = Double(site.cluster.simulation.now) / 1e9
    report.hash = site.cluster.hash
    site.switchOff()
    site.terminal.kill()
    return report
  }

  private func prepare() throws {
    try site.settle()
    let statements =
      ServicesSchema.statements(replication: report.swarm.replication) + viewers.flatMap(\.rows) + audience.rows
    if let refused = site.execute(statements).firstIndex(of: nil) {
      throw OperatorFailure("\(statements[refused]) has failed")
    }
    site.cluster.run(seconds: 2)
    site.ask(.put, "/storefront", .object(["is_on": true]))
    try client.readRoutes()
    try editor.fillCatalog()
    site.cluster.run(seconds: 3)
    // So that every route is asked, whatever the edits allow later.
    let id = SimulatedEditor.episodes.first { editor.model[$0].encode != nil } ?? ""
    for isWatched in [true, false] {
      try viewers[0].play(id, probe())
      try viewers[0].mark(id, isWatched: isWatched, probe())
      try viewers[0].download(id, probe())
    }
    try viewers[0].forget(SimulatedEditor.series[0], probe())
  }

  private func round() throws {
    let edited = [try editor.edit(), try editor.edit()]
    site.cluster.run(seconds: Double(Self.lagMilliseconds) / 1000)
    let others = [pick(SimulatedEditor.all), pick(SimulatedEditor.series)]
    for id in edited + others {
      let viewer = pick(viewers)
      try viewer.play(id, probe())
      try viewer.download(id, probe())
    }
    let viewer = pick(viewers)
    try viewer.browse(pick(edited), probe())
    try viewer.mark(pick(SimulatedEditor.episodes), isWatched: random.oneIn(2), probe())
    try viewer.sendFigures(others[0], probe())
    if random.oneIn(8) { try viewer.forget(others[1], probe()) }
    try probe().visit(pick(edited))
    for id in [edited[0], others[0]] { try audience.watch(id, probe) }
  }

  /// At another node, once no date or window is about to take effect or has just done so.
  private func probe() -> CatalogProbe {
    let moments = editor.model.moments
    while moments.contains(where: (client.now - Self.lagMilliseconds...client.now + Self.probeMilliseconds).contains) {
      site.cluster.run(seconds: 0.5)
    }
    client.node += 1
    return CatalogProbe(client: client, model: editor.model, now: client.now)
  }

  private func pick<Value>(_ values: [Value]) -> Value { values[random.below(values.count)] }
}
