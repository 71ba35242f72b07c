// A drill from its health check to its report. Its keyspace has a copy on every node, so that in the end each node can
// be asked by itself whether it holds all that was acknowledged: a quorum would hide one that does not.

import Base
import CLI
import Connect
import Glibc
import LocalSystem
import Node
import Operate
import Serve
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

  /// Each node's counters of what the cluster would heal unnoticed.
  private struct Losses {
    var rollbacks: [Int]
    var droppedHints: [Int]
  }

  /// Clients work so long before the fault, and after it.
  private static let margin = Duration.seconds(1)
  private static let patienceSeconds = 120
  /// Before the drill, for a node that is just catching up.
  private static let catchUpSeconds = 30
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

  private static var interruption: CommandFailure { CommandFailure("interrupted; nothing was checked", status: 130) }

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
    if let behind = try await waitUntilNoneIsBehind(seconds: Self.catchUpSeconds) {
      throw Self.refusal("\(behind); run `marquee repair`, and try again")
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

  /// Nil if no node sees any node as behind.
  private func behind() async -> String? {
    for node in nodes {
      guard let ring = await probe.ring(node.configuration.adminConnection) else {
        return "node \(node.number) does not answer"
      }
      guard let line = ring.lines.first(where: \.isBehind) else { continue }
      let member = nodes.first { $0.configuration.listen.address == line.address }
      return "node \(member.map { "\($0.number)" } ?? line.address) is still behind"
    }
    return nil
  }

  private func waitUntilNoneIsBehind(seconds: Int) async throws -> String? {
    try await wait(seconds: seconds) {
      if isInterrupted() { throw Self.interruption }
      return await behind()
    }
  }

  private func losses() async -> Losses {
    Losses(rollbacks: await metric("rollbacks_total"), droppedHints: await metric("hints_dropped_total"))
  }

  /// Rebuilding and repair make up for these losses, so the checkers would not find them.
  private func brokenPromises(since before: Losses) async -> [String] {
    let now = await losses()
    var problems: [String] = []
    for (index, node) in nodes.enumerated() where now.rollbacks[index] > before.rollbacks[index] {
      problems.append("node \(node.number) went back in time: data that it had stored is lost, and must be rebuilt")
    }
    for (index, node) in nodes.enumerated() where now.droppedHints[index] > before.droppedHints[index] {
      let dropped = "node \(node.number) dropped \(now.droppedHints[index] - before.droppedHints[index]) hints"
      problems.append(index == fault.victim ? dropped : "node \(victim.number) needs a repair: \(dropped)")
    }
    return problems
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
    var lossesBefore = await losses()
    if !fault.isPause {
      // A new process counts from zero.
      lossesBefore.rollbacks[fault.victim] = 0
      lossesBefore.droppedHints[fault.victim] = 0
    }
    say("\(runner.options.clients) clients write, read and compare-and-set at QUORUM")
    runner.start()
    defer { runner.stop() }
    try await rest(Self.margin)
    var problems = try await breakAndMend()
    try await rest(Self.margin)
    runner.stop()
    _ = try await wait { runner.isIdle ? nil : "clients are still running" }
    let clients = runner.counters
    if problems.isEmpty { problems = try await check(since: lossesBefore) }
    problems = await brokenPromises(since: lossesBefore) + problems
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

  private func check(since lossesBefore: Losses) async throws -> [String] {
    // A coordinator knows who has missed a write only when that has timed out.
    let timeouts = nodes.map(\.configuration.timeouts.writeMilliseconds)
    try await rest(.milliseconds(timeouts.max() ?? 0))
    if let backlog = try await wait(until: { await backlog() }) { return [backlog] }
    // After a loss, nodes stay behind until they are repaired. The caller reports it.
    guard await brokenPromises(since: lossesBefore).isEmpty else { return [] }
    // Reads at ONE avoid a node that is behind, and so would not show what it stores.
    if let behind = try await waitUntilNoneIsBehind(seconds: Self.patienceSeconds) { return [behind] }
    await suspend { resume in runner.check { resume(()) } }
    return []
  }

  /// - Throws: on Ctrl-C, and where another node ends: the blast radius is one node.
  private func rest(_ duration: Duration) async throws {
    let end = world.clock.now + duration
    while world.clock.now < end {
      if isInterrupted() { throw Self.interruption }
      for node in nodes where node.number != victim.number && node.process.state == .stopped {
        throw CommandFailure("aborted: node \(node.number) has stopped as well")
      }
      try await world.spawner.sleep(Self.pollInterval)
    }
  }

  /// - Returns: what is still in the way when patience ends, or a node has.
  private func wait(
    seconds: Int = Drill.patienceSeconds, until obstacle: () async throws -> String?
  ) async throws -> String? {
    var found: String?
    var death: String?
    try await Poller(world, every: Self.pollInterval).wait(within: .seconds(seconds)) {
      found = try await obstacle()
      guard found != nil else { return true }
      guard let node = nodes.first(where: { $0.process.state == .stopped }) else { return false }
      death = "node \(node.number) has stopped: \(node.process.reason ?? "see \(node.process.log)")"
      return true
    }
    return death ?? found.map { "\($0) after \(seconds) s" }
  }
}
