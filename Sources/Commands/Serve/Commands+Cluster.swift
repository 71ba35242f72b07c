// `marquee cluster …`: several nodes on this machine, as processes of their own. Each command is one run of a loop:
// it asks, waits on the loop's timers, and says what it sees.

import Base
import Billing
import CLI
import Canary
import Configure
import Connect
import Glibc
import LocalSystem
import Node
import Operate
import Web
import World

extension Command {
  public static let directory = OptionRule(
    name: "--directory", value: "DIR", help: "The cluster's directory (default: .marquee).")

  public static var clusterCommands: [Command] {
    func command(
      _ word: String, _ summary: String, _ positions: [String] = [], _ options: [OptionRule] = [], notes: String = "",
      _ run: @escaping (ClusterCommands) throws -> Void
    ) -> Command {
      .reporting(["cluster", word], summary, positions: positions, options: options + [directory], notes: notes) {
        let cluster = ClusterCommands($0)
        try run(cluster)
        return CommandResult(cluster.processes(), "")
      }
    }
    let upOptions = [
      OptionRule(name: "--nodes", value: "N", help: "The number of nodes (default: the existing ones, or 3)."),
      OptionRule(name: "--datacenters", value: "LIST", help: "Nodes by datacenter instead, such as dc1:3,dc2:3."),
      OptionRule(name: "--edges", value: "N", help: "Also starts this many edge caches, and applies the schema."),
      OptionRule(name: "--no-canary", help: "Creates the cluster without self-probes, as for a benchmark."),
      OptionRule(
        name: "--billing", help: "Creates the cluster with billing by the test provider. No money is charged."),
      LocalExternalStore.option,
    ]
    let replace = OptionRule(
      name: "--replace", help: "For a node that lost its disk: streams its data from the others.")
    let datacenter = OptionRule(name: "--datacenter", value: "NAME", help: "The node's datacenter (default: node 1's).")
    return [
      command(
        "up", "Starts a cluster on loopback and waits until every node is ready.", [], upOptions,
        notes:
          "Node N listens on 127.0.0.N: CQL 9042, HTTP 8080, internode 7000, admin 10000. Its files are in DIR/node-N."
          + " Edge N listens on 127.0.1.N: HTTP 8081, admin 10001. To kill, pause, resume, stop or start it, write"
          + " edge-N for N."
      ) { try $0.up() },
      command("down", "Drains and stops every node.") { try $0.down() },
      .reporting(["cluster", "status"], "Shows whether each node is running and responding.", options: [directory]) {
        try ClusterCommands($0).status()
      },
      command("kill", "Kills node N, or edge-N (SIGKILL).", ["N"]) { try $0.send(SIGKILL, done: "killed") },
      command("pause", "Pauses node N (SIGSTOP).", ["N"]) { try $0.send(SIGSTOP, done: "paused") },
      command("resume", "Resumes a paused node N (SIGCONT).", ["N"]) { try $0.send(SIGCONT, done: "resumed") },
      command("stop", "Drains and stops node N (SIGTERM).", ["N"]) { try $0.stopOne() },
      command("start", "Starts node N and waits until it is ready.", ["N"], [replace]) { try $0.startOne() },
      command("add", "Adds a node to the cluster.", [], [datacenter]) { try $0.addOne() },
      command("remove", "Removes node N from the cluster and deletes its directory.", ["N"]) { try $0.removeOne() },
    ]
  }
}

/// One command's run.
struct ClusterCommands {
  private static let startDeadline = Duration.seconds(60)
  private static let joinPatience = Duration.seconds(3)
  private static let stopDeadline = Duration.seconds(30)
  private static let pollInterval = Duration.milliseconds(50)

  private let arguments: Arguments
  private let layout: ClusterLayout
  private var edges: LocalEdges { LocalEdges(layout: layout) }

  init(_ arguments: Arguments) {
    self.arguments = arguments
    var layout = ClusterLayout(directory: Files.absolute(arguments.text("--directory") ?? ".marquee"))
    layout.services = .local(hasCanary: !arguments.has("--no-canary"), hasBilling: arguments.has("--billing"))
    self.layout = layout
  }

  /// At once, also where a pipe stands behind: starting and stopping take their time.
  private func say(_ line: String) { Console.out(line + "\n") }

  func up() throws {
    let existing = layout.nodes
    let edgeCount = try arguments.integer("--edges", in: 0...LocalEdges.maxEdges, default: 0)
    let wanted = try datacenters(default: existing.isEmpty ? 3 : existing.count)
    guard wanted.nodes >= existing.count else {
      throw CommandFailure(
        "\(layout.directory) has \(existing.count) nodes; use marquee cluster remove N to shrink it")
    }
    let isGrowing = !existing.isEmpty && wanted.nodes > existing.count
    if isGrowing || arguments.has("--datacenters") { try checkPlaces(of: existing, in: wanted) }
    try isGrowing ? grow(existing, to: wanted) : start(existing + prepare(wanted, existing))
    try LocalExternalStore(layout: layout).prepare(say: say)
    try edges.add(upTo: edgeCount)
    try startEdges(edges.numbers)
    warnOfOtherNode()
  }

  func addOne() throws {
    let existing = try existingNodes()
    guard existing.count < ClusterLayout.maxNodes else {
      throw CommandFailure("\(layout.directory) already has \(existing.count) nodes, which is the limit")
    }
    let peers = try existing.map { try configuration($0) }
    let place = arguments.text("--datacenter") ?? peers[0].datacenter
    guard let peer = peers.first(where: { $0.datacenter == place }) else {
      let places = Set(peers.map(\.datacenter)).sorted().joined(separator: ", ")
      throw CommandFailure(
        "there is no datacenter \(place), only \(places); add one with marquee cluster up --datacenters")
    }
    try grow(existing, to: .init(nodes: existing.count + 1), beside: peer)
  }

  private func grow(
    _ existing: [Int], to wanted: ClusterLayout.Datacenters, beside peer: Configuration? = nil
  ) throws {
    // Who comes fetches its share of the rows from those that are there.
    try start(existing)
    try start(prepare(wanted, existing, beside: peer))
  }

  /// Writes what new nodes need.
  private func prepare(
    _ wanted: ClusterLayout.Datacenters, _ existing: [Int], beside peer: Configuration? = nil
  ) throws -> [Int] {
    // Where one has left, its number is free.
    let free = (1...ClusterLayout.maxNodes).filter { !existing.contains($0) }
    let new = Array(free.prefix(wanted.nodes - existing.count))
    var layout = layout
    layout.externalStore = try LocalExternalStore(layout: layout).settings(arguments)
    try layout.prepare(new, of: wanted, beside: peer)
    return new
  }

  /// New nodes can be added behind those that are there, which stay in their datacenters.
  private func checkPlaces(of existing: [Int], in wanted: ClusterLayout.Datacenters) throws {
    for node in existing {
      let place = try configuration(node).datacenter
      guard place == wanted.name(of: node) else {
        throw CommandFailure(
          "node \(node) is in datacenter \(place) and cannot move to \(wanted.name(of: node)); list the existing"
            + " datacenters first in --datacenters, or create a new cluster with another --directory")
      }
    }
  }

  private func datacenters(default count: Int) throws -> ClusterLayout.Datacenters {
    guard let text = arguments.text("--datacenters") else {
      return .init(nodes: try arguments.integer("--nodes", in: 1...ClusterLayout.maxNodes, default: count))
    }
    if arguments.has("--nodes") { throw UsageFailure(message: "pass either --nodes or --datacenters, not both") }
    guard let datacenters = ClusterLayout.Datacenters(text) else {
      throw UsageFailure(
        message:
          "--datacenters must be NAME:NODES,... with at most \(ClusterLayout.maxNodes) nodes, not \(text)")
    }
    return datacenters
  }

  func startOne() throws {
    if let edge = try edge() { return try startEdges([edge]) }
    let node = try node()
    if layout.process(node).state != .stopped {
      // One that runs and may not join has nothing: it begins anew with its place.
      guard arguments.has("--replace"), try isKeptOut(node) else {
        throw CommandFailure("node \(node) is already running")
      }
      try stop([node])
    }
    try start([node])
  }

  private func isKeptOut(_ node: Int) throws -> Bool {
    let configuration = try configuration(node)
    return try RealLoop.run { world in
      await Probe(world: world, secret: configuration.tokenSecret).ring(configuration.adminConnection)?.joinTrouble
        != nil
    }
  }

  /// A node that runs hands its rows over; for one that does not, its peers do.
  func removeOne() throws {
    let node = try node()
    guard layout.process(node).state != .paused else {
      throw CommandFailure("node \(node) is paused; run marquee cluster resume \(node) first")
    }
    let others = layout.nodes.filter { $0 != node && layout.process($0).state == .running }
    let isRunning = layout.process(node).state == .running
    guard let asked = isRunning ? node : others.first else {
      throw CommandFailure("no node is running; start the cluster with marquee cluster up")
    }
    var departure = try Departure(try configuration(asked))
    for peer in try others.map(configuration) { departure.peers[peer.listen.address] = peer.adminConnection }
    let address = try configuration(node).listen.address
    // One that never got as far has only its folder.
    if try isRunning || departure.knows(address) {
      say(try (isRunning ? departure.decommission() : departure.remove([address])).text)
    }
    try RealLoop.run { world in try await waitForEnd([node], world: world, deadline: Self.stopDeadline) }
    Files.removeFolder(layout.folder(node))
    say("node \(node): removed")
  }

  func down() throws {
    try stopEdges(edges.running)
    let running = layout.nodes.filter { layout.process($0).state != .stopped }
    if running.isEmpty { return say("no node of \(layout.directory) is running") }
    try stop(running)
  }

  func stopOne() throws {
    if let edge = try edge() { return try stopEdges([edge]) }
    let node = try node()
    guard layout.process(node).state != .stopped else { throw CommandFailure("node \(node) is not running") }
    try stop([node])
  }

  func send(_ signal: Int32, done: String) throws {
    let edge = try edge()
    let name = try edge.map(LocalEdges.name) ?? "node \(node())"
    let process = try edge.map(edges.process) ?? layout.process(node())
    guard process.signal(signal) else { throw CommandFailure("\(name) is not running") }
    if signal == SIGKILL {
      // The next `start` must not find the old process's port still held.
      try RealLoop.run { world in try await process.waitForEnd(world, until: world.clock.now + .seconds(10)) }
    }
    say("\(name): \(done)")
  }

  func status() throws -> CommandResult {
    let nodes = try existingNodes()
    return try RealLoop.run { world in
      var statuses: [ServedNode.Status] = []
      for node in nodes {
        let configuration = try configuration(node)
        let probe = Probe(world: world, secret: configuration.tokenSecret)
        var status = await layout.process(node).status(configuration, probe)
        status.number = node
        statuses.append(status)
      }
      var result = CommandResult(statuses)
      let edges = edges.statuses
      result.json = result.json.adding([JSON.Member("edges", .array(edges.map(\.json)))])
      result.text += edges.map { "\n" + $0.text }.joined()
      return result
    }
  }

  /// The nodes' processes as a command leaves them.
  func processes() -> JSON {
    let nodes = layout.nodes.map { node -> JSON in
      let process = layout.process(node)
      let state = process.state
      let pid = state == .stopped ? nil : process.pid
      return .object([
        "node": .count(node), "address": .optional(try? configuration(node).listen.address),
        "state": .string(state.rawValue),
        "pid": pid.map { .integer(Int64($0)) } ?? .null, "log": .string(process.log),
      ])
    }
    return .object([
      "directory": .string(layout.directory), "nodes": .array(nodes), "edges": .array(edges.statuses.map(\.json)),
    ])
  }

  /// Otherwise the commands that follow `cluster up` would silently go to another cluster.
  private func warnOfOtherNode() {
    guard let node = (try? ConnectionSettings(Arguments()))?.values[.node],
      let address = try? NodeAddress(node.text, origin: node.origin), !InternetAddress.isLoopback(address.host)
    else { return }
    Console.complain("note: other commands go to \(node.text) (from \(node.origin)), not to this cluster")
  }

  private func node() throws -> Int {
    let node = try arguments.integer(word: 0, called: "N", in: 1...ClusterLayout.maxNodes)
    guard Files.exists(layout.configuration(node)) else {
      throw CommandFailure(
        "\(layout.directory) has no node \(node); marquee cluster add recreates the first missing node"
          + " and explains how to restore its data")
    }
    return node
  }

  private func existingNodes() throws -> [Int] {
    let nodes = layout.nodes
    guard !nodes.isEmpty else {
      throw CommandFailure("\(layout.directory) has no cluster; create one with marquee cluster up")
    }
    return nodes
  }

  private func configuration(_ node: Int) throws -> Configuration {
    try ConfigurationReader.load(layout.configuration(node))
  }

  // MARK: - Edges

  /// Nil unless N names an edge.
  private func edge() throws -> Int? {
    let name = arguments.words[0]
    guard name.hasPrefix("edge") else { return nil }
    guard let edge = edges.numbers.first(where: { LocalEdges.name($0) == name }) else {
      throw CommandFailure("\(layout.directory) has no \(name); marquee cluster up --edges N adds edge-1 to edge-N")
    }
    return edge
  }

  private func startEdges(_ numbers: [Int]) throws {
    try edges.start(numbers)
    for edge in numbers { say("\(LocalEdges.name(edge)): HTTP \(LocalEdges.url(edge))") }
  }

  private func stopEdges(_ numbers: [Int]) throws {
    guard !numbers.isEmpty else { return }
    for edge in numbers { edges.process(edge).terminate() }
    try RealLoop.run { world in
      let deadline = world.clock.now + Self.stopDeadline
      for edge in numbers { try await edges.process(edge).waitForEnd(world, until: deadline) }
    }
    say("stopped: \(numbers.map(LocalEdges.name).joined(separator: ", "))")
  }

  // MARK: - Starting

  /// Starts what does not run, and says of each node whether it answers.
  private func start(_ nodes: [Int]) throws {
    let configurations = try nodes.map { try configuration($0) }
    for node in nodes where layout.process(node).state == .stopped {
      try layout.process(node).start(
        more: arguments.has("--replace") ? ["--replace", ClusterLayout.address(node)] : [])
    }
    return try RealLoop.run { world in
      let deadline = world.clock.now + Self.startDeadline
      let probe = Probe(world: world, secret: configurations.first?.tokenSecret ?? [])
      var failures = 0
      for (node, configuration) in zip(nodes, configurations) {
        let listen = configuration.listen
        let start = try await waitForAnswer(node, among: nodes, configuration, probe: probe, deadline: deadline)
        if case .failed(let obstacle) = start {
          failures += 1
          say("node \(node): \(obstacle)\n  its log: \(layout.process(node).log)")
        } else {
          say(
            "node \(node): CQL \(listen.cql)  HTTP http://\(listen.http)  admin"
              + " \(configuration.adminConnection.url(""))"
          )
        }
      }
      guard failures == 0 else {
        let all = "\(nodes.count) \(nodes.count == 1 ? "node" : "nodes")"
        throw CommandFailure("\(failures) of \(all) failed to start")
      }
      try await waitUntilAllSeeAll(probe: probe, deadline: deadline)
    }
  }

  /// Until every node that runs sees every node that runs as up: a schema change right after `up` reaches them all.
  private func waitUntilAllSeeAll(probe: Probe, deadline: Instant) async throws {
    let running = layout.nodes.filter { layout.process($0).state == .running }
    let configurations = try running.map { try configuration($0) }
    let wanted = Set(configurations.map(\.listen.address))
    var joining: Set<String> = []
    var notes = WaitingNotes()
    for admin in configurations.map(\.adminConnection) {
      try await Poller(probe.world, every: Self.pollInterval).waitUntil {
        let report = await probe.ring(admin)
        if report?.addressesUp.isSuperset(of: wanted) == true { return true }
        for node in running where layout.process(node).state == .stopped {
          throw CommandFailure("node \(node) \(end(node))")
        }
        // One that the others have given up sees itself joining still.
        let trouble = report?.joinTrouble.map { "\n  it cannot join: \($0)" }
        let newcomers = trouble == nil ? report?.lines.filter { $0.state == .joining }.map(\.address) ?? [] : []
        for address in newcomers where joining.insert(address).inserted {
          say("\(address) is joining: streaming its share of the data")
        }
        if let report { notes.tell(report, probe.world) }
        // That takes as long as there is much.
        guard probe.world.clock.now < deadline || !newcomers.isEmpty else {
          throw CommandFailure(
            (["\(admin.endpoint) does not see all of \(wanted.sorted().joined(separator: ", ")) up\(trouble ?? "")"]
              + (report?.seedTroubles ?? [])).joined(separator: "\n  seed "))
        }
        return false
      }
    }
  }

  private enum Start {
    case ready
    case failed(String)
  }

  private func waitForAnswer(
    _ node: Int, among started: [Int], _ configuration: Configuration, probe: Probe, deadline: Instant
  ) async throws -> Start {
    let listen = configuration.listen
    // Who it waits for may be starting itself.
    let patience = probe.world.clock.now + Self.joinPatience
    return try await Poller(probe.world, every: Self.pollInterval).wait { () -> Start? in
      switch layout.process(node).state {
      case .stopped: return .failed(end(node))
      case .paused: return .failed("is paused; run marquee cluster resume \(node)")
      case .running: break
      }
      // Whoever else has these ports would answer too: what counts is whose data it has.
      let report = await probe.ring(configuration.adminConnection)
      if let trouble = report?.joinTrouble, probe.world.clock.now >= patience {
        return .failed(
          "cannot join: \(trouble)\n  it is running but not serving; to replace a dead node, run"
            + " marquee cluster start \(node) --replace")
      }
      if report?.dataDirectory == configuration.dataDirectory,
        await probe.isHealthy(configuration.adminConnection), await probe.answersHTTP(configuration.apiConnection),
        await probe.answersCQL(listen.cql, security: configuration.clientSecurity)
      {
        return .ready
      }
      if probe.world.clock.now >= patience, let dead = started.first(where: { layout.process($0).state == .stopped }) {
        return .failed(
          "is running but not ready, and node \(dead) has stopped; fix that and run marquee cluster up again")
      }
      return probe.world.clock.now < deadline ? nil : .failed("is not ready after \(Self.startDeadline)")
    }
  }

  /// How a node ended, in the words of its log.
  private func end(_ node: Int) -> String {
    let process = layout.process(node)
    let reason = process.reason ?? "the end of its log:\n\(process.logTail())"
    let hasLeft = reason.contains("\(NodeStartFailure.hasLeft)")
    var cure = hasLeft ? "; delete its directory with marquee cluster remove \(node)" : ""
    if reason.contains("serve --replace") { cure = "; in this cluster, run marquee cluster start \(node) --replace" }
    return "stopped: \(reason)\(cure)"
  }

  // MARK: - Stopping

  private func stop(_ nodes: [Int]) throws {
    for node in nodes { layout.process(node).terminate() }
    return try RealLoop.run { world in
      do {
        try await waitForEnd(nodes, world: world, deadline: Self.stopDeadline)
      } catch {
        let left = nodes.filter { layout.process($0).state != .stopped }
        for node in left { layout.process(node).signal(SIGKILL) }
        throw CommandFailure("nodes \(left) did not stop within \(Self.stopDeadline) and were killed")
      }
      say("stopped: \(nodes.map { "node \($0)" }.joined(separator: ", "))")
    }
  }

  private func waitForEnd(_ nodes: [Int], world: World, deadline: Duration) async throws {
    let end = world.clock.now + deadline
    for node in nodes { try await layout.process(node).waitForEnd(world, until: end) }
  }
}

extension Settings {
  /// What the options of `cluster up` choose.
  static func local(hasCanary: Bool = true, hasBilling: Bool = false) -> Settings {
    var settings = Settings()
    settings[CanarySettings.self].isEnabled = hasCanary
    if hasBilling { settings[BillingSettings.self].provider = .test }
    return settings
  }

  var forAnotherLocalNode: Settings {
    .local(hasCanary: self[CanarySettings.self].isEnabled, hasBilling: self[BillingSettings.self].provider == .test)
  }
}
