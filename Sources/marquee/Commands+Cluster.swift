// `marquee cluster …`: several nodes on this machine, as processes of their own. Each command is one run of a loop:
// it asks, waits on the loop's timers, and says what it sees.

import Base
import Glibc
import Node
import World

extension Command {
  static let directory = OptionRule(
    name: "--directory", value: "DIR", help: "the cluster's folder (default: .marquee in this folder)")

  static var clusterCommands: [Command] {
    [
      Command(
        words: ["cluster", "up"], summary: "starts a cluster on loopback and waits until every node answers",
        options: [
          OptionRule(name: "--nodes", value: "N", help: "how many (default: those set up already, else 3)"),
          OptionRule(name: "--datacenters", value: "LIST", help: "instead: nodes by datacenter, such as dc1:3,dc2:3"),
          OptionRule(name: "--no-canary", help: "a new cluster's nodes do not probe themselves, as for a benchmark"),
          OptionRule(name: "--billing", help: "a new cluster sells plans, by the test provider: no money moves"),
          directory,
        ],
        notes:
          "Node N listens on 127.0.0.N: CQL 9042, HTTP 8080, internode 7000, admin 10000. Its files are in DIR/node-N.",
        run: { try ClusterCommands($0).up() }),
      Command(
        words: ["cluster", "down"], summary: "stops every node (drains it first)", options: [directory],
        run: { try ClusterCommands($0).down() }),
      Command(
        words: ["cluster", "status"], summary: "says of each node's process whether it runs and answers",
        options: [directory], run: { try ClusterCommands($0).status() }),
      Command(
        words: ["cluster", "kill"], summary: "kills node N at once (SIGKILL)", positions: ["N"], options: [directory],
        run: { try ClusterCommands($0).send(SIGKILL, done: "killed") }),
      Command(
        words: ["cluster", "pause"], summary: "freezes node N (SIGSTOP)", positions: ["N"], options: [directory],
        run: { try ClusterCommands($0).send(SIGSTOP, done: "paused") }),
      Command(
        words: ["cluster", "resume"], summary: "lets a frozen node N go on (SIGCONT)", positions: ["N"],
        options: [directory], run: { try ClusterCommands($0).send(SIGCONT, done: "resumed") }),
      Command(
        words: ["cluster", "stop"], summary: "stops node N (SIGTERM: it drains first)", positions: ["N"],
        options: [directory], run: { try ClusterCommands($0).stopOne() }),
      Command(
        words: ["cluster", "start"], summary: "starts node N again and waits until it answers", positions: ["N"],
        options: [
          directory, OptionRule(name: "--replace", help: "its disk is new: it fetches what it had from the others"),
        ], run: { try ClusterCommands($0).startOne() }),
      Command(
        words: ["cluster", "add"], summary: "starts one more node, which joins the others",
        options: [
          OptionRule(name: "--datacenter", value: "NAME", help: "where it stands (default: the first node's)"),
          directory,
        ], run: { try ClusterCommands($0).addOne() }),
      Command(
        words: ["cluster", "remove"], summary: "has node N leave the cluster, and removes its folder",
        positions: ["N"], options: [directory], run: { try ClusterCommands($0).removeOne() }),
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

  init(_ arguments: Arguments) {
    self.arguments = arguments
    layout = ClusterLayout(
      directory: Files.absolute(arguments.text("--directory") ?? ".marquee"), hasCanary: !arguments.has("--no-canary"),
      hasBilling: arguments.has("--billing"))
  }

  /// At once, also where a pipe stands behind: starting and stopping take their time.
  private func say(_ line: String) { Console.out(line + "\n") }

  func up() throws -> Int32 {
    let existing = layout.nodes
    let wanted = try datacenters(default: existing.isEmpty ? 3 : existing.count)
    guard wanted.nodes >= existing.count else {
      throw CommandFailure(
        "\(layout.directory) holds \(existing.count) nodes; marquee cluster remove N makes it smaller")
    }
    let isGrowing = !existing.isEmpty && wanted.nodes > existing.count
    if isGrowing || arguments.has("--datacenters") { try checkPlaces(of: existing, in: wanted) }
    return try isGrowing ? grow(existing, to: wanted) : start(existing + prepare(wanted, existing))
  }

  func addOne() throws -> Int32 {
    let existing = try existingNodes()
    guard existing.count < ClusterLayout.maxNodes else {
      throw CommandFailure("\(layout.directory) holds \(existing.count) nodes, and there can be no more")
    }
    let peers = try existing.map { try configuration($0) }
    let place = arguments.text("--datacenter") ?? peers[0].datacenter
    guard let peer = peers.first(where: { $0.datacenter == place }) else {
      let places = Set(peers.map(\.datacenter)).sorted().joined(separator: ", ")
      throw CommandFailure(
        "no node stands in datacenter \(place), but in \(places); marquee cluster up --datacenters makes a new one")
    }
    return try grow(existing, to: .init(nodes: existing.count + 1), beside: peer)
  }

  private func grow(
    _ existing: [Int], to wanted: ClusterLayout.Datacenters, beside peer: Configuration? = nil
  ) throws -> Int32 {
    // Who comes fetches its share of the rows from those that are there.
    let status = try start(existing)
    return status == 0 ? try start(prepare(wanted, existing, beside: peer)) : status
  }

  /// Writes what new nodes need.
  private func prepare(
    _ wanted: ClusterLayout.Datacenters, _ existing: [Int], beside peer: Configuration? = nil
  ) throws -> [Int] {
    // Where one has left, its number is free.
    let free = (1...ClusterLayout.maxNodes).filter { !existing.contains($0) }
    let new = Array(free.prefix(wanted.nodes - existing.count))
    try layout.prepare(new, of: wanted, beside: peer)
    return new
  }

  /// New nodes can be added behind those that are there, which stay in their datacenters.
  private func checkPlaces(of existing: [Int], in wanted: ClusterLayout.Datacenters) throws {
    for node in existing {
      let place = try configuration(node).datacenter
      guard place == wanted.name(of: node) else {
        throw CommandFailure(
          "node \(node) stands in datacenter \(place) and cannot move to \(wanted.name(of: node)): --datacenters names"
            + " the datacenters as they are, and new ones behind them; another --directory makes another cluster")
      }
    }
  }

  private func datacenters(default count: Int) throws -> ClusterLayout.Datacenters {
    guard let text = arguments.text("--datacenters") else {
      return .init(nodes: try arguments.integer("--nodes", in: 1...ClusterLayout.maxNodes, default: count))
    }
    if arguments.has("--nodes") { throw UsageFailure(message: "--datacenters says how many nodes there are") }
    guard let datacenters = ClusterLayout.Datacenters(text) else {
      throw UsageFailure(
        message:
          "--datacenters wants NAME:NODES with commas between, at most \(ClusterLayout.maxNodes) nodes, not \(text)")
    }
    return datacenters
  }

  func startOne() throws -> Int32 {
    let node = try node()
    if layout.process(node).state != .stopped {
      // One that runs and may not join has nothing: it begins anew with its place.
      guard arguments.has("--replace"), try isKeptOut(node) else { throw CommandFailure("node \(node) runs already") }
      guard try stop([node]) == 0 else { return 1 }
    }
    return try start([node])
  }

  private func isKeptOut(_ node: Int) throws -> Bool {
    let configuration = try configuration(node)
    return try RealLoop.run { world in
      await Probe(world: world, secret: configuration.tokenSecret).ring(configuration.listen.admin)?.joinTrouble != nil
    }
  }

  /// A node that runs hands its rows over; for one that does not, its peers do.
  func removeOne() throws -> Int32 {
    let node = try node()
    guard layout.process(node).state != .paused else {
      throw CommandFailure("node \(node) is paused: marquee cluster resume \(node) lets it go on, and then leave")
    }
    let others = layout.nodes.filter { $0 != node && layout.process($0).state == .running }
    let isRunning = layout.process(node).state == .running
    guard let asked = isRunning ? node : others.first else { throw CommandFailure("no node runs that could be asked") }
    let departure = try Departure(node: try configuration(asked).listen.admin, secretFile: layout.secretFile)
    let address = try configuration(node).listen.address
    // One that never got as far has only its folder.
    if try isRunning || departure.knows(address) {
      let status = try isRunning ? departure.decommission() : departure.remove([address])
      guard status == 0 else { return status }
    }
    try RealLoop.run { world in try await waitForEnd([node], world: world, deadline: Self.stopDeadline) }
    Files.removeFolder(layout.folder(node))
    say("node \(node): removed")
    return 0
  }

  func down() throws -> Int32 {
    let running = layout.nodes.filter { layout.process($0).state != .stopped }
    if running.isEmpty {
      say("no node of \(layout.directory) runs")
      return 0
    }
    return try stop(running)
  }

  func stopOne() throws -> Int32 {
    let node = try node()
    guard layout.process(node).state != .stopped else { throw CommandFailure("node \(node) does not run") }
    return try stop([node])
  }

  func send(_ signal: Int32, done: String) throws -> Int32 {
    let node = try node()
    guard layout.process(node).signal(signal) else { throw CommandFailure("node \(node) does not run") }
    if signal == SIGKILL {
      // The next `start` must not find the old process's port still held.
      try RealLoop.run { world in try await waitForEnd([node], world: world, deadline: .seconds(10)) }
    }
    say("node \(node): \(done)")
    return 0
  }

  func status() throws -> Int32 {
    let nodes = try existingNodes()
    return try RealLoop.run { world in
      var isAllWell = true
      for node in nodes {
        let configuration = try configuration(node)
        let probe = Probe(world: world, secret: configuration.tokenSecret)
        let (words, isWell) = await layout.process(node).status(configuration, probe)
        say("node \(node)  \(words)")
        if !isWell { isAllWell = false }
      }
      return isAllWell ? 0 : 1
    }
  }

  private func node() throws -> Int {
    let node = try arguments.integer(word: 0, called: "N", in: 1...ClusterLayout.maxNodes)
    guard Files.exists(layout.configuration(node)) else {
      throw CommandFailure(
        "\(layout.directory) has no node \(node); marquee cluster add makes the first that is missing, and what it says"
          + " gives the node its rows back")
    }
    return node
  }

  private func existingNodes() throws -> [Int] {
    let nodes = layout.nodes
    guard !nodes.isEmpty else {
      throw CommandFailure("\(layout.directory) holds no cluster: marquee cluster up makes one")
    }
    return nodes
  }

  private func configuration(_ node: Int) throws -> Configuration {
    try ConfigurationReader.load(layout.configuration(node))
  }

  // MARK: - Starting

  /// Starts what does not run, and says of each node whether it answers.
  private func start(_ nodes: [Int]) throws -> Int32 {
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
        if let obstacle = try await waitForAnswer(node, configuration, probe: probe, deadline: deadline) {
          failures += 1
          say("node \(node): \(obstacle)\n  its log: \(layout.process(node).log)")
        } else {
          say("node \(node): CQL \(listen.cql)  HTTP http://\(listen.http)  admin http://\(listen.admin)")
        }
      }
      guard failures == 0 else {
        let all = "\(nodes.count) \(nodes.count == 1 ? "node" : "nodes")"
        throw CommandFailure("\(failures) of \(all) did not come to serve")
      }
      try await waitUntilAllSeeAll(probe: probe, deadline: deadline)
      return 0
    }
  }

  /// Until every node that runs sees every node that runs as up: a schema change right after `up` reaches them all.
  private func waitUntilAllSeeAll(probe: Probe, deadline: Instant) async throws {
    let running = layout.nodes.filter { layout.process($0).state == .running }
    let listens = try running.map { try configuration($0).listen }
    let wanted = Set(listens.map(\.address))
    var joining: Set<String> = []
    var notes = WaitingNotes()
    for listen in listens {
      while true {
        let report = await probe.ring(listen.admin)
        if report?.addressesUp.isSuperset(of: wanted) == true { break }
        for node in running where layout.process(node).state == .stopped {
          throw CommandFailure("node \(node) \(end(node))")
        }
        // One that the others have given up sees itself joining still.
        let trouble = report?.joinTrouble.map { "\n  it cannot join: \($0)" }
        let newcomers = trouble == nil ? report?.lines.filter { $0.state == .joining }.map(\.address) ?? [] : []
        for address in newcomers where joining.insert(address).inserted {
          say("\(address) joins: it fetches its share of the rows")
        }
        if let report { notes.tell(report, probe.world) }
        // That takes as long as there is much.
        guard probe.world.clock.now < deadline || !newcomers.isEmpty else {
          throw CommandFailure(
            (["\(listen.admin) does not see all of \(wanted.sorted().joined(separator: ", ")) up\(trouble ?? "")"]
              + (report?.seedTroubles ?? [])).joined(separator: "\n  seed "))
        }
        try await probe.world.spawner.sleep(Self.pollInterval)
      }
    }
  }

  /// Nil once the node answers; else what keeps it from that.
  private func waitForAnswer(
    _ node: Int, _ configuration: Configuration, probe: Probe, deadline: Instant
  ) async throws -> String? {
    let listen = configuration.listen
    // Who it waits for may be starting itself.
    let patience = probe.world.clock.now + Self.joinPatience
    while true {
      switch layout.process(node).state {
      case .stopped: return end(node)
      case .paused: return "is paused; marquee cluster resume \(node) lets it go on"
      case .running: break
      }
      // Whoever else has these ports would answer too: what counts is whose data it has.
      let report = await probe.ring(listen.admin)
      if let trouble = report?.joinTrouble, probe.world.clock.now >= patience {
        return "cannot join: \(trouble)\n  it runs and serves nobody; marquee cluster start \(node) --replace has it"
          + " take a dead node's place"
      }
      if report?.dataDirectory == configuration.dataDirectory,
        await probe.isHealthy(listen.admin), await probe.answersHTTP(listen.http),
        await probe.answersCQL(listen.cql, security: configuration.clientSecurity)
      {
        return nil
      }
      guard probe.world.clock.now < deadline else { return "does not answer after \(Self.startDeadline)" }
      try await probe.world.spawner.sleep(Self.pollInterval)
    }
  }

  /// How a node ended, in the words of its log.
  private func end(_ node: Int) -> String {
    let process = layout.process(node)
    let reason = process.reason ?? "its log ends so:\n\(process.logTail())"
    let hasLeft = reason.contains("\(NodeStartFailure.hasLeft)")
    var cure = hasLeft ? "; marquee cluster remove \(node) removes its folder" : ""
    if reason.contains("serve --replace") { cure = "; here that is marquee cluster start \(node) --replace" }
    return "stopped: \(reason)\(cure)"
  }

  // MARK: - Stopping

  private func stop(_ nodes: [Int]) throws -> Int32 {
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
      return 0
    }
  }

  private func waitForEnd(_ nodes: [Int], world: World, deadline: Duration) async throws {
    let end = world.clock.now + deadline
    for node in nodes { try await layout.process(node).waitForEnd(world, until: end) }
  }
}
