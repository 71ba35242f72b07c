// `marquee host …`: the nodes of one machine, one a core, by one configuration. `up` stays, as a service of the system,
// and starts again who dies; the others are asked beside it.

import Base
import CLI
import Configure
import Connect
import Data
import Glibc
import LocalSystem
import Loop
import Node
import Operate
import World

extension Command {
  private static let configuration = OptionRule(
    name: "--config", value: "FILE", help: "The machine's configuration, with its nodes in host_addresses.",
    isRequired: true)

  public static var hostCommands: [Command] {
    [
      Command(
        words: ["host", "up"], summary: "Runs this machine's nodes and restarts any that exit.",
        options: [
          configuration,
          OptionRule(
            name: "--replace", value: "MACHINE",
            help: "Replaces a dead machine: its rack, or its nodes' addresses or host IDs, separated by commas."),
        ],
        notes:
          "New nodes join the cluster together, in one move. SIGTERM drains and stops them all, and SIGHUP is passed"
          + " to them. A node that was stopped deliberately, or has left the cluster, is not restarted.",
        run: {
          ReloadSignal.hold()
          return try HostCommands($0).up(replacing: $0.text("--replace"))
        }),
      .reporting(
        ["host", "status"], "Shows whether this machine's nodes are running and responding.", options: [configuration]
      ) {
        try HostCommands($0).status()
      },
      .reporting(
        ["host", "drain"], "Decommissions all nodes of this machine together.",
        options: [configuration, trialDeparture]
      ) { try HostCommands($0).drain(isTrial: $0.has(trialDeparture.name)) },
      .reporting(["host", "down"], "Stops this machine's nodes and their supervisor.", options: [configuration]) {
        try HostCommands($0).down()
      },
    ]
  }
}

struct HostCommands {
  /// What is under way when a node stops gets less.
  private static let stopDeadline = Duration.seconds(30)
  private static let pollInterval = Duration.milliseconds(200)

  struct HostNode {
    var configuration: Configuration
    var process: ServedNode
    var address: String { configuration.listen.address }

    func probe(_ world: World) -> Probe { Probe(world: world, secret: configuration.tokenSecret) }
  }

  private let nodes: [HostNode]
  private let budget: HostBudget
  /// Holds the data of all.
  private let folder: String
  /// Whoever watches the nodes has the lock, and stands in the other file.
  private var lockFile: String { "\(folder)/host.lock" }
  private var watchFile: String { "\(folder)/host.pid" }

  init(_ arguments: Arguments) throws {
    let path = Files.absolute(arguments.text("--config") ?? "")
    let file = try ConfigurationReader.read(file: path)
    guard !file.hostAddresses.isEmpty else {
      throw CommandFailure("\(path) has no host_addresses; run a single node with marquee serve")
    }
    guard Set(file.hostAddresses).count == file.hostAddresses.count else {
      throw CommandFailure("\(path) lists an address twice in host_addresses")
    }
    budget = try HostBudget(file, on: .current)
    folder = file.absolute(file.values.dataDirectory, in: Files.folder(of: path))
    nodes = try file.hostAddresses.map { address in
      let configuration = try ConfigurationReader.load(path, address: address)
      let options = ["--config", path, "--address", address]
      return HostNode(
        configuration: configuration, process: ServedNode(options: options, folder: configuration.dataDirectory))
    }
  }

  static func check(replaced list: String?) throws(UsageFailure) {
    guard let names = list?.split(separator: ",", omittingEmptySubsequences: false) else { return }
    guard names.count <= Arrival.maxNodes, names.allSatisfy({ (1...Arrival.maxNameBytes).contains($0.utf8.count) })
    else {
      throw UsageFailure(
        message: "--replace takes a rack from marquee status, or up to \(Arrival.maxNodes) nodes separated by commas")
    }
  }

  /// Catches a single node's configuration to which only `host_addresses` was added.
  private func checkFirstStart() throws {
    func hasStore(_ directory: String) -> Bool { Files.exists("\(directory)/CURRENT") }
    guard !nodes.contains(where: { hasStore($0.configuration.dataDirectory) }) else { return }
    if hasStore(folder) {
      throw CommandFailure(
        "\(folder) has a single node's data, which these nodes would not use. Move its contents into"
          + " \(folder)/ADDRESS, with that node's address, or choose another data_directory")
    }
  }

  func up(replacing replaced: String?) throws -> Int32 {
    try Self.check(replaced: replaced)
    try checkFirstStart()
    try Files.makeFolders(folder)
    guard let lock = try FileLock(free: lockFile) else {
      throw CommandFailure("marquee host up is already running for this configuration")
    }
    defer { lock.release() }
    try Files.write("\(getpid())\n", to: watchFile)
    return HostWatch(nodes, options: [OptionRule.withHost.name] + (replaced.map { ["--replace", $0] } ?? [])).run()
  }

  func status() throws -> CommandResult {
    try RealLoop.run { world in
      var statuses: [ServedNode.Status] = []
      for node in nodes { statuses.append(await node.process.status(node.configuration, node.probe(world))) }
      let result = CommandResult(statuses)
      return CommandResult(
        result.json.adding([JSON.Member("budget", budget.json)]), lines: statuses.map(\.text) + [budget.text],
        status: result.status)
    }
  }

  /// Together, so that no row goes from one of them to the next.
  func drain(isTrial: Bool) throws -> CommandResult {
    try RealLoop.run { world in
      let running = nodes.filter { $0.process.state == .running }
      guard let first = running.first else {
        throw CommandFailure("no node of this machine is running; start them with marquee host up")
      }
      let departure = try Departure(first.configuration)
      let report = try await departure.ring(world)
      let addresses = Set(running.map(\.address))
      let hosts = report.lines.filter { addresses.contains($0.address) && $0.isUp }.map(\.hostID)
      if isTrial { return try await departure.tryOut(world, hosts, report) }
      try await departure.retire(world, hosts.joined(separator: ","))
      Console.out("\(addresses.sorted().joined(separator: ", ")) leaving: streaming data to the other nodes\n")
      var notes = WaitingNotes()
      for node in running {
        try await Poller(world, every: Self.pollInterval).waitUntil {
          if node.process.state == .stopped { return true }
          // One that does not answer is about to stop.
          if let report = await node.probe(world).ring(node.configuration.adminConnection) {
            guard report.lines.first(where: { $0.hostID == report.hostID })?.state != .normal else {
              throw CommandFailure("\(node.address) is no longer leaving; see the nodes' logs")
            }
            notes.tell(report, world)
          }
          return false
        }
        Console.line("\(node.address) has left the cluster")
      }
      return CommandResult(.object(["removed": .strings(running.map(\.address))]), "")
    }
  }

  private func isSupervised() throws -> Bool {
    guard Files.exists(lockFile) else { return false }
    guard let lock = try FileLock(free: lockFile) else { return true }
    lock.release()
    return false
  }

  func down() throws -> CommandResult {
    try RealLoop.run { world in
      let pid = (try? Files.text(watchFile))?.split(separator: "\n").first.flatMap { pid_t($0) }
      if try isSupervised(), let pid, pid > 1 { kill(pid, SIGTERM) }
      let deadline = world.clock.now + Self.stopDeadline + .seconds(nodes.first?.configuration.proxy.drainSeconds ?? 0)
      for node in nodes { node.process.terminate() }
      for node in nodes { try await node.process.waitForEnd(world, until: deadline) }
      try await Poller(world, every: Self.pollInterval).wait(within: deadline - world.clock.now) { try !isSupervised() }
      let addresses = nodes.map(\.address)
      return CommandResult(.object(["stopped": .strings(addresses)]), "stopped: \(addresses.joined(separator: ", "))")
    }
  }
}

/// Keeps the nodes of a machine running.
private final class HostWatch {
  private static let interval = Duration.seconds(1)
  /// Before a node that died is started again: at first, at most.
  private static let pauses = (first: Duration.seconds(1), last: Duration.seconds(60))
  /// Who has run for so long is well.
  private static let trial = Duration.seconds(600)

  private struct Watched {
    var node: HostCommands.HostNode
    var pause = HostWatch.pauses.first
    /// When it is to be started; nil while it runs.
    var due: Instant?
    var started: Instant
    /// It has ended as it was told to.
    var isOver = false
  }

  private let loop = Loop()
  private let log: Logger
  /// For `marquee serve`.
  private let options: [String]
  private var watched: [Watched]
  private var isStopping = false

  init(_ nodes: [HostCommands.HostNode], options: [String]) {
    self.options = options
    log = LineLog.logger(clock: loop, nodes[0].configuration.logging)
    let now = loop.now
    watched = nodes.map { Watched(node: $0, due: $0.process.state == .stopped ? now : nil, started: now) }
  }

  func run() -> Int32 {
    defer { loop.shutDown() }
    for signal in [LoopSignal.terminate, .interrupt] {
      loop.onSignal(signal) { [self] in
        isStopping = true
        for each in watched { each.node.process.terminate() }
      }
    }
    ReloadSignal.handle(on: loop) { [self] in
      log.info("passing SIGHUP to the nodes")
      for each in watched { each.node.process.signal(SIGHUP) }
    }
    let timer = loop.every(Self.interval) { [self] in look() }
    look()
    loop.run()
    timer.stop()
    return 0
  }

  private func look() {
    for index in watched.indices where !watched[index].isOver {
      if watched[index].node.process.state == .stopped { revive(&watched[index]) }
    }
    if watched.allSatisfy(\.isOver) { loop.stop() }
  }

  private func revive(_ each: inout Watched) {
    let node = each.node
    let now = loop.now
    guard let due = each.due else {
      if isStopping || node.process.hasEndedInOrder {
        each.isOver = true
        return log.info(
          "a node has stopped", ["node": node.address, "why": node.process.reason ?? "stopped on request"])
      }
      if now >= each.started + Self.trial { each.pause = Self.pauses.first }
      each.due = now + each.pause
      log.error(
        "a node died",
        [
          "node": node.address, "why": node.process.reason ?? "killed, perhaps for lack of memory",
          "again": "\(each.pause)",
        ])
      each.pause = min(each.pause * 2, Self.pauses.last)
      return
    }
    if isStopping { each.isOver = true }
    guard !isStopping, now >= due else { return }
    do {
      try node.process.start(more: options)
      log.info("a node was started", ["node": node.address])
    } catch { log.error("cannot start a node", ["node": node.address, "why": "\(error)"]) }
    each.due = nil
    each.started = now
  }
}
