// A drill from its health check to its report. Its keyspace has a copy on every node, so that in the end each node can
// be asked by itself whether it holds all that was acknowledged: a quorum would hide one that does not.

import Base
import Glibc
import Node
import Workloads
import World

/// Loop-bound.
struct Drill {
  struct Member {
    var number: Int
    var process: ServedNode
    var configuration: Configuration
  }

  struct Fault {
    /// An index of the members.
    var victim: Int
    var isPause: Bool
    var seconds: Int
  }

  /// Clients work so long before the fault, and after it.
  private static let margin = Duration.seconds(1)
  private static let patienceSeconds = 120
  private static let pollInterval = Duration.milliseconds(50)

  private let nodes: [Member]
  private let fault: Fault
  private let world: World
  private let probe: Probe
  private let runner: WorkloadRunner
  private let isInterrupted: () -> Bool
  private var victim: Member { nodes[fault.victim] }

  init(_ nodes: [Member], _ fault: Fault, world: World, isInterrupted: @escaping () -> Bool) {
    self.nodes = nodes
    self.fault = fault
    self.world = world
    self.isInterrupted = isInterrupted
    probe = Probe(world: world, secret: nodes[fault.victim].configuration.tokenSecret)
    var options = WorkloadOptions(endpoints: nodes.map(\.configuration.listen.cql), factor: nodes.count)
    for (index, node) in nodes.enumerated() { options.nodes[index].number = node.number }
    options.keyspace = "marquee_drill"
    options.workloads = ["registers", "swaps"]
    options.pauseMilliseconds = 20
    // So many that later writes and read repair do not cover up what a node has missed.
    options.partitions = 500
    options.requestTimeout = .seconds(3)
    options.tries = 4
    options.verifyAttempts = 3
    runner = WorkloadRunner(
      world: world.connecting(nodes.map(\.configuration.cqlConnection)), options: options, seed: world.entropy.next())
  }

  static func refusal(_ reason: String) -> CommandFailure { CommandFailure("nothing was done: \(reason)", status: 2) }

  private func say(_ line: String) { Console.out(TextTable.wrapped("", line)) }

  func run() async throws -> DrillReport {
    try await checkBlastRadius()
    say(
      "Blast radius: node \(victim.number) of \(nodes.count) (\(victim.configuration.listen.address)) for"
        + " \(fault.seconds) s; its clients must fail over. The drill writes only to \(runner.options.keyspace),"
        + " and drops that keyspace at the end.")
    // A drill that was killed has left its rows.
    _ = await runner.tearDown()
    let outcome: Result<DrillReport, any Error>
    do { outcome = .success(try await exercise()) } catch { outcome = .failure(error) }
    if await !runner.tearDown() { say("\(runner.options.keyspace) could not be dropped") }
    return try outcome.get()
  }

  // MARK: Health

  private func checkBlastRadius() async throws {
    for node in nodes where node.configuration.authentication == .password {
      throw Self.refusal("node \(node.number) requires a CQL password, and the drill's clients cannot log in")
    }
    if let trouble = await trouble() { throw Self.refusal(trouble) }
    if let backlog = await backlog() { throw Self.refusal("\(backlog); try again when hinted handoff has finished") }
    guard let copies = await runner.copiesByKeyspace() else { throw Self.refusal("the keyspaces cannot be read") }
    if let thin = copies.filter({ $0.value < 3 }).keys.min() {
      throw Self.refusal("the keyspace \(thin) has fewer than three replicas and would lose its quorum")
    }
  }

  /// Nil where all nodes serve, see one another, and no ranges move.
  private func trouble() async -> String? {
    for node in nodes where node.process.state != .running { return "node \(node.number) is \(node.process.state)" }
    for node in nodes {
      let admin = node.configuration.adminConnection
      guard await probe.isHealthy(admin), let ring = await probe.ring(admin) else {
        return "node \(node.number) is not healthy"
      }
      if let movement = ring.movement { return movement }
      if let line = ring.lines.first(where: { !$0.isUp }) { return "node \(node.number) sees \(line.address) down" }
      if ring.lines.count != nodes.count {
        return "node \(node.number) knows \(ring.lines.count) nodes, not \(nodes.count)"
      }
    }
    return nil
  }

  private func backlog() async -> String? {
    for (node, count) in zip(nodes, await metric("hints_waiting")) where count > 0 {
      return "node \(node.number) holds \(count) hints"
    }
    return nil
  }

  private func metric(_ name: String) async -> [Int] {
    var values: [Int] = []
    for node in nodes { values.append(await probe.metric(name, node.configuration.adminConnection) ?? 0) }
    return values
  }

  // MARK: The fault

  private func exercise() async throws -> DrillReport {
    guard await suspend({ runner.setUp(completion: $0) }) else {
      throw Self.refusal("cannot create the drill's tables")
    }
    let hintsBefore = await metric("hints_kept_total")
    say("\(runner.options.clients) clients write, read and compare-and-set at QUORUM")
    runner.start()
    defer { runner.stop() }
    try await rest(Self.margin)
    var problems = try await breakAndMend()
    try await rest(Self.margin)
    runner.stop()
    _ = try await wait { runner.isIdle ? nil : "clients are still running" }
    let clients = runner.counters
    if problems.isEmpty { problems = try await check() }
    let hints = zip(await metric("hints_kept_total"), hintsBefore).map { $0 - $1 }
    return DrillReport(
      clients: clients, hintsKept: zip(nodes, hints).map { ($0.number, $1) }.filter { $0.0 != victim.number },
      problems: problems + runner.problems)
  }

  /// - Returns: what keeps the cluster from being whole again.
  private func breakAndMend() async throws -> [String] {
    if let trouble = await trouble() { throw Self.refusal(trouble) }
    victim.process.signal(fault.isPause ? SIGSTOP : SIGKILL)
    if !fault.isPause { runner.suffer(.processEnded(node: fault.victim)) }
    say("node \(victim.number): \(fault.isPause ? "paused" : "killed")")
    // Whatever cuts this short, the node comes back first.
    try? await rest(.seconds(fault.seconds))
    if fault.isPause {
      victim.process.signal(SIGCONT)
    } else {
      try await victim.process.waitForEnd(world, until: world.clock.now + .seconds(Self.patienceSeconds))
      try victim.process.start()
    }
    if let trouble = try await wait(until: { await trouble() }) { return [trouble] }
    say("node \(victim.number): back")
    return []
  }

  private func check() async throws -> [String] {
    // A coordinator knows who has missed a write only when that has timed out.
    let timeouts = nodes.map(\.configuration.timeouts.writeMilliseconds)
    try await rest(.milliseconds(timeouts.max() ?? 0))
    if let backlog = try await wait(until: { await backlog() }) { return [backlog] }
    await suspend { resume in runner.check { resume(()) } }
    return []
  }

  /// - Throws: on Ctrl-C, and where another node ends: the blast radius is one node.
  private func rest(_ duration: Duration) async throws {
    let end = world.clock.now + duration
    while world.clock.now < end {
      if isInterrupted() { throw CommandFailure("interrupted; nothing was checked", status: 130) }
      for node in nodes where node.number != victim.number && node.process.state == .stopped {
        throw CommandFailure("aborted: node \(node.number) has stopped as well")
      }
      try await world.spawner.sleep(Self.pollInterval)
    }
  }

  /// - Returns: what is still in the way when patience ends, or a node has.
  private func wait(until obstacle: () async -> String?) async throws -> String? {
    let deadline = world.clock.now + .seconds(Self.patienceSeconds)
    while let found = await obstacle() {
      for node in nodes where node.process.state == .stopped {
        return "node \(node.number) has stopped: \(node.process.reason ?? "see \(node.process.log)")"
      }
      if world.clock.now >= deadline { return "\(found) after \(Self.patienceSeconds) s" }
      try await world.spawner.sleep(Self.pollInterval)
    }
    return nil
  }
}
