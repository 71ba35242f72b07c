// A run in which paying viewers use three nodes through a balancer, while one node is unwell or the quorum is lost.
// The other runs check that nothing is wrong. This one also checks that viewers are served (`ViewerHistory`).

import Base
import Billing
import Checkers
import Node
import Playback
import ServicesSchema
import World

public final class ViewerRun {
  /// As `--workloads` has it. It runs alone.
  public static let name = "viewers"
  /// An outage outlasts such a pass and a buffer. Leases then go to their streams' own rows, not to a journal.
  private static let shortPassSeconds = 50
  private static let viewerCount = 8
  private static let calmSeconds = 25.0
  /// For a dead node's journal to be replayed, and for events to be summed.
  private static let catchUpSeconds = 420.0

  let balancer: SimulatedBalancer
  let allowsStarts: Bool
  let passSeconds: Int
  var history: ViewerHistory
  var events = EventHistory()
  var actions = 0
  var resumes = 0
  private let site: OperatedCluster
  private let faults: [ViewerFault]
  private var viewers: [SimulatedViewer] = []
  private var random: SeededGenerator
  private var report: RunReport
  private var isOver = false

  public init(seed: UInt64, log: ((String) -> Void)? = nil) {
    var random = SeededGenerator(seed: ~seed)
    var swarm = Swarm()
    swarm.workloads = [Self.name]
    swarm.secondsBeforeHour = 30 + Int(seed % 90)
    let stressesStorage = random.oneIn(3)
    report = RunReport(seed: seed, swarm: swarm)
    let cluster = SimulatedCluster(seed: seed, swarm: swarm)
    cluster.stressesStorage = stressesStorage
    cluster.network.acceptsWhilePaused = true
    if let log { cluster.log = Logger(sink: SimulatedLog(simulation: cluster.simulation, print: log), minimum: .debug) }
    var playback = PlaybackSettings()
    if seed % 7 < 3 { playback.mediaPassSeconds = Self.shortPassSeconds }
    passSeconds = playback.mediaPassSeconds
    if random.oneIn(4) { playback.outageGraceSeconds = 20 }
    playback.allowsOutageStarts = random.oneIn(4)
    cluster.configure = { [playback] in
      $0.services[PlaybackSettings.self] = playback
      $0.services[BillingSettings.self].provider = .test
    }
    allowsStarts = playback.allowsOutageStarts
    history = ViewerHistory(graceSeconds: Double(playback.outageGraceSeconds), allowsStarts: allowsStarts)
    site = OperatedCluster(cluster)
    balancer = SimulatedBalancer(
      addresses: cluster.hosts.map(\.address), keepsAffinity: seed % 5 > 1, world: site.terminal.world)
    // Any twelve seeds in a row have each kind.
    let kinds = ViewerFault.allCases
    faults = [kinds[Int(seed % UInt64(kinds.count))], kinds[random.below(kinds.count)]]
    self.random = random
  }

  var world: World { site.terminal.world }
  var now: Double { Double(cluster.simulation.now) / 1e9 }
  private var cluster: SimulatedCluster { site.cluster }

  var anyNode: Int { random.below(cluster.hosts.count) }

  func oneIn(_ count: Int) -> Bool { random.oneIn(count) }

  public func run() -> RunReport {
    do {
      try prepare()
      watch()
      try check()
      checkStored()
    } catch { report.problems.append((error as? OperatorFailure)?.text ?? "\(error)") }
    report.problems += history.summary + cluster.problems
    report.counters.operations = actions
    report.faults = history.faults.count
    report.figures = faults.map { "\($0)" }.joined(separator: ",") + (allowsStarts ? " with outage starts" : "")
    report.figures += ", resumes \(resumes) events \(events.count)"
    report.virtualSeconds = now
    report.hash = cluster.hash
    site.switchOff()
    site.terminal.kill()
    return report
  }

  private func prepare() throws {
    try site.settle()
    let accounts = (0..<Self.viewerCount).map(ViewerAccount.init)
    let holders = cluster.hosts.compactMap { $0.node?.metadata.snapshot.localHostID }
    let statements =
      ServicesSchema.statements(replication: report.swarm.replication) + accounts.flatMap { $0.rows(holders: holders) }
    if let refused = site.execute(statements).firstIndex(of: nil) {
      throw OperatorFailure("\(statements[refused]) has failed")
    }
    cluster.run(seconds: 3)
    for account in accounts {
      let page = try ask(.post, "/api/v1/billing/card-setups", .object([]), as: account)["url"]?.string ?? ""
      _ = try? ask(.post, "/test-payments/\(page.split(separator: "/").last ?? "")/good", as: account)
      try ask(.post, "/api/v1/billing/refresh", as: account)
      try ask(.put, "/api/v1/billing/subscription", .object(["plan": "premium"]), as: account)
      viewers.append(SimulatedViewer(account, in: self))
    }
  }

  private func watch() {
    for node in cluster.hosts.indices { eachSecond { [balancer] in await balancer.check(node) } }
    for viewer in viewers {
      eachSecond { await viewer.act() }
      eachSecond { await viewer.renewIfDue() }
      eachSecond { await viewer.fillBuffer() }
    }
    cluster.run(seconds: 3)
    revoke(viewers[0], through: 0)
    cluster.run(seconds: Double(3 + random.below(20)))
    for (number, fault) in faults.enumerated() { inject(fault, revoking: viewers[number + 1]) }
    if oneIn(4) { pauseBriefly() }
    isOver = true
    cluster.run(seconds: 2)
  }

  private func inject(_ fault: ViewerFault, revoking viewer: SimulatedViewer) {
    let node = random.below(cluster.hosts.count)
    let seconds = Double(oneIn(fault.isOutage ? 2 : 6) ? 95 : 15 + random.below(20))
    // Requests that meet the fault before the balancer has noticed it.
    for viewer in viewers { viewer.wish = [.start, .refresh, nil][random.below(3)] }
    cluster.run(seconds: Double(random.below(500)) / 1000)
    let end = now + seconds
    history.faults.append(.init("\(fault) of node \(node + 1)", now...end, isOutage: fault.isOutage))
    cluster.log.info("a fault begins", ["fault": "\(fault)", "node": cluster.hosts[node].address])
    fault.begin(on: cluster.hosts[node], of: cluster, seconds: seconds)
    resumeElsewhere()
    cluster.run(seconds: 10)
    if !fault.isOutage { revoke(viewer, through: (node + 1) % cluster.hosts.count) }
    cluster.run(seconds: max(0, end - now))
    ViewerFault.endAll(in: cluster)
    cluster.run(seconds: Self.calmSeconds)
  }

  /// Each viewer's tablet, at some time in the first seconds of a fault.
  private func resumeElsewhere() {
    for viewer in viewers {
      site.terminal.schedule(after: Int64(random.below(8_000)) * 1_000_000) { [self] in
        world.spawner.spawn { await viewer.resumeElsewhere() }
      }
    }
  }

  /// The node stays up in every view, so it runs requests that their clients have already repeated elsewhere.
  private func pauseBriefly() {
    let node = random.below(cluster.hosts.count)
    let seconds = 2.5 + Double(random.below(1_500)) / 1000
    for viewer in viewers { (viewer.wish, viewer.isImpatient) = (.start, true) }
    history.faults.append(.init("a brief pause of node \(node + 1)", now...now + seconds, isOutage: false))
    cluster.hosts[node].pause()
    cluster.run(seconds: seconds)
    cluster.hosts[node].resume()
    cluster.run(seconds: Self.calmSeconds)
  }

  private func revoke(_ viewer: SimulatedViewer, through node: Int) {
    let account = viewer.account
    viewer.revocation = oneIn(2) ? .signOut : .takeDown
    let isDone: Bool
    if viewer.revocation == .signOut {
      isDone = (try? ask(.delete, "/api/v1/sessions", as: account, node: node)) != nil
    } else {
      site.ask(.put, "/licences/\(account.title)/take-down", .object(["why": "a court order"]), node: node)
      isDone = site.ask(.get, "/licences/\(account.title)", node: node)?["taken_down_at_ms"] != nil
    }
    if isDone { viewer.revokedAt = now } else { history.fail("a healthy node has refused a revocation", at: now) }
  }

  private func check() throws {
    for viewer in viewers {
      _ = site.wait { _ in await viewer.checkPosition() }
      let count = try ask(.get, "/api/v1/billing/documents", as: viewer.account)["documents"]?.array?.count ?? 0
      if count != 1 { history.fail("a subscriber was charged \(count) times on the first day", at: now) }
    }
  }

  private func checkStored() {
    let deadline = now + Self.catchUpSeconds
    var problems = storedProblems
    while !problems.isEmpty, now < deadline {
      cluster.run(seconds: 3)
      problems = storedProblems
    }
    for problem in problems { history.fail(problem, at: now) }
  }

  private var storedProblems: [String] {
    func numbers(_ column: String, from rows: String) -> [Int64] {
      (site.execute(["SELECT toJson(\(column)) FROM marquee.\(rows)"])[0] ?? []).compactMap { Int64($0) }
    }
    let bookmarks = viewers.map {
      $0.checkBookmark(numbers("position_ms", from: "bookmarks WHERE profile_id = \($0.account.profile)").first ?? 0)
    }
    let counted = Int(numbers("rebuffers", from: "playback_quality").reduce(0, +))
    let stored = numbers("sequence", from: "playback_events")
    return (bookmarks + [events.check(stored: stored), events.check(counted: counted, isFinal: true)]).compactMap { $0 }
  }

  @discardableResult
  private func ask(_ method: FetchMethod, _ path: String, _ body: JSON? = nil, as owner: ViewerAccount, node: Int = 0)
    throws -> JSON
  {
    let request = ViewerRequest(method: method, path: path, body: body, token: owner.ownerToken(now: site.nowSeconds))
    let answer = site.wait { [balancer] _ in await balancer.send(request, to: node) }
    guard let answer, answer.isSuccess else { throw OperatorFailure("\(path) has failed: \(answer?.json.text ?? "")") }
    return answer.json
  }

  private func eachSecond(_ step: @escaping () async -> Void) {
    site.terminal.schedule(after: Int64(random.below(1_000_000_000))) { [self] in
      world.spawner.spawn { [self] in
        while !isOver {
          await step()
          try? await world.spawner.sleep(.seconds(1))
        }
      }
    }
  }
}
