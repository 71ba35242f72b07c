// What operators ask of a node's admin endpoint: `marquee status` and `marquee ring`, laid out as nodetool does, and
// `marquee decommission` and `marquee removenode`, which wait until the node has left.

import Backup
import Base
import CLI
import Canary
import Connect
import Crypto
import LocalSystem
import Node
import Web
import World

extension Command {
  public static let trialDeparture = OptionRule(
    name: "--dry-run",
    help: "Checks whether it is possible and shows the resulting ownership, without changing anything.")

  private static let force = OptionRule(
    name: "--force", help: "Proceeds even if too few replicas remain. Data that only these nodes stored is lost.")

  public static var operatorCommands: [Command] {
    [
      .remote(
        ["status"], "Shows each node's state, load and ownership, like nodetool status.",
        options: [
          OptionRule(
            name: "--by", value: "UNIT", help: "A line for each node or machine (default: machine above 100 nodes).")
        ], status),
      .remote(["ring"], "Shows the token ring, like nodetool ring.") { try show($0, \.ring) },
      .remote(
        ["doctor"], "Reviews a node's configuration for risks and suggests fixes.",
        options: [OptionRule(name: "--security", help: "Runs the security review, which is also the default.")],
        notes:
          "GOOD needs no action. LOOK depends on your network or setup. OPEN means that an unauthenticated client"
          + " can get in, and makes the exit status 1.",
        review),
      .remote(
        ["canary"], "Shows the results of a node's self-probes and their error budgets.",
        notes: "Exits with 1 if a probe is failing or has exceeded its error budget.", canary),
      .remote(
        ["schema", "apply"], "Creates the services' keyspace and tables, or upgrades them.",
        options: [OptionRule(name: "--dry-run", help: "Prints the statements without running them.")],
        notes:
          "The schema is that of the release that the node runs. Once the keyspace exists, the cluster adds missing"
          + " tables and columns automatically; this command also resets the tables' options.",
        applySchema),
      .remote(
        ["decommission"], "Removes a live node: it streams its data to the others and stops.",
        options: [trialDeparture],
        notes:
          "The node named by --node is the one that leaves. It serves clients until its rows and media have been"
          + " copied. Its data directory is not deleted."
      ) { try Departure($0).decommission() },
      .remote(
        ["removenode"], "Removes a dead node: its data is streamed from the other replicas.", positions: ["NODE"],
        options: [trialDeparture, force],
        notes:
          "NODE is a host ID, IP address, rack (a machine) or datacenter from `marquee status`, or a comma-separated"
          + " list of them. Use --force after losing a datacenter or most disks at once, and name every lost node."
      ) { arguments in
        try Departure(arguments).remove(
          arguments.words[0].split(separator: ",").map(String.init), isForced: arguments.has(force.name))
      },
    ]
  }

  /// An external store may take a second for each table.
  public static let schemaTimeout = Duration.seconds(600)

  private static func applySchema(_ arguments: Arguments) throws -> CommandResult {
    let result = try operate(
      arguments.has("--dry-run") ? .get : .post, "/schema", arguments, "the schema", timeout: schemaTimeout)
    let changes = SchemaChanges(response: result)
    let statements = changes.statements.map { "\($0);" }
    guard changes.obstacles.isEmpty else {
      Console.complain("schema apply: cannot apply the schema: \(changes.obstacles.joined(separator: "; "))")
      return CommandResult(result, lines: statements, status: 1)
    }
    return CommandResult(result, lines: statements.isEmpty ? ["-- the schema is up to date"] : statements)
  }

  private static func status(_ arguments: Arguments) throws -> CommandResult {
    let grouping = try arguments.text("--by").map { unit in
      guard let grouping = RingText.Grouping(rawValue: unit) else {
        throw UsageFailure(message: "--by takes node or machine")
      }
      return grouping
    }
    var result = try show(arguments) { grouping.map($0.status(by:)) ?? $0.status }
    // A node of an older release has no such route.
    guard let json = try? read(BackupStatus.path, arguments, { $0 }) else { return result }
    let text = BackupStatus(response: json).text
    guard !text.isEmpty else { return result }
    result.json = result.json.adding([JSON.Member("backup", json)])
    while result.text.hasSuffix("\n") { result.text.removeLast() }
    result.text += "\n\n" + text
    return result
  }

  private static func show(_ arguments: Arguments, _ text: (RingText) -> String) throws -> CommandResult {
    let report = try read(RingReport.path, arguments, RingReport.init)
    let ring = RingText(report: report)
    return CommandResult(ring.json, text(ring))
  }

  private static func review(_ arguments: Arguments) throws -> CommandResult {
    let (json, findings) = try read(SecurityReview.path, arguments) { json in
      SecurityReview(json).map { (json, $0.findings) }
    }
    var text = ""
    for finding in findings {
      let state = finding.state.rawValue.uppercased()
      let head = state + String(repeating: " ", count: 6 - state.count)
      text += TextTable.wrapped(head, "\(finding.subject): \(finding.text)")
      if !finding.remedy.isEmpty { text += TextTable.wrapped("      ", finding.remedy) }
    }
    return CommandResult(json, text, status: findings.contains { $0.state == .open || $0.state == .fail } ? 1 : 0)
  }

  private static func canary(_ arguments: Arguments) throws -> CommandResult {
    let report = try read("/canary", arguments, missing: "has no canary: set canary: true in its configuration") { $0 }
    let canary = CanaryReport(response: report)
    let probes = canary.probes
    let rows = probes.map { [$0.name, "\($0.count)", "\($0.failures)", "\($0.budgetLeft)", $0.state] }
    let table = TextTable.lines([["Probe", "Made", "Failed", "Budget left", "Now"]] + rows)
    let isFailing = probes.contains { $0.state.hasPrefix("fails") }
    let isOverBudget = probes.contains { $0.budgetLeft < 0 }
    return CommandResult(
      report, lines: [canary.objective] + table, status: isFailing || isOverBudget ? 1 : 0)
  }

}

/// A node that leaves, watched until it has left.
public struct Departure {
  private static let pollInterval = Duration.milliseconds(200)
  private static let confirmationTimeout = Duration.seconds(10)

  private let client: APIClient
  /// Nobody is to leave: it is only said what would be.
  private var isTrial = false

  /// The admin listeners of other nodes by IP address, where their configurations are known.
  public var peers: [String: Connection] = [:]

  /// - Parameter arguments: with the connection options of the node that is asked.
  public init(_ arguments: Arguments) throws {
    client = try APIClient(arguments, scope: "operations", listener: .admin)
    isTrial = arguments.has(Command.trialDeparture.name)
  }

  /// For a node on this machine.
  public init(_ configuration: Configuration) throws {
    guard let tokens = BearerTokens(secret: configuration.tokenSecret) else {
      throw CommandFailure("removing a node requires a token secret; set token_secret_file in its configuration")
    }
    client = APIClient(configuration.adminConnection, .secret(tokens), scope: "operations")
  }

  /// - Throws: with the cause, where the node does not report its ring.
  public func ring(_ world: World) async throws -> RingReport {
    guard let report = RingReport(try await client.get(RingReport.path, "the ring", world: world)) else {
      throw CommandFailure("\(client.node) returned an invalid ring; check that this is a node's admin listener")
    }
    return report
  }

  static func result(removed addresses: [String]) -> CommandResult {
    let text = "\(addresses.joined(separator: ", ")) \(addresses.count == 1 ? "has" : "have") left the cluster"
    return CommandResult(.object(["removed": .strings(addresses)]), text)
  }

  /// The node that is asked.
  public func decommission() throws -> CommandResult {
    try RealLoop.run { world in
      let probe = Probe(world: world, client.identity)
      // Before it is asked, because a node without data may be gone at once.
      let before = try await ring(world)
      if isTrial { return try await tryOut(world, [before.hostID], before) }
      try await ask(world, "local")
      var isAnnounced = false
      var notes = WaitingNotes()
      while let report = await probe.ring(client.connection) {
        guard let own = report.lines.first(where: { $0.state == .leaving && $0.hostID == report.hostID }) else {
          throw CommandFailure("\(client.node) is no longer leaving; see its log")
        }
        if !isAnnounced { Console.out("\(own.address) is leaving: streaming its data to the other nodes\n") }
        isAnnounced = true
        notes.tell(report, world)
        try await world.spawner.sleep(Self.pollInterval)
      }
      // It has stopped. Whether that was the end, the others know, or will in a moment.
      let leaving = before.lines.first { $0.hostID == before.hostID }
      let deadline = world.clock.now + Self.confirmationTimeout
      while world.clock.now < deadline {
        for other in before.lines where other.isUp && other.hostID != before.hostID {
          var sameSettings = client.connection
          sameSettings.endpoint.host = other.address
          guard let report = await probe.ring(peers[other.address] ?? sameSettings),
            !report.lines.contains(where: { $0.hostID == before.hostID })
          else { continue }
          return Self.result(removed: [leaving?.address ?? client.node.host])
        }
        try await world.spawner.sleep(Self.pollInterval)
      }
      throw CommandFailure(
        "\(client.node) stopped responding, and no other node confirms that it has left; if `marquee status` on"
          + " another node still lists it, start it again"
      )
    }
  }

  /// Whether the node that is asked knows a member at an address.
  public func knows(_ address: String) throws -> Bool {
    try RealLoop.run { world in try await ring(world).lines.contains { $0.address == address } }
  }

  /// - Parameters:
  ///   - names: dead nodes' host ids or addresses, or their racks or datacenters.
  ///   - isForced: they leave even where too few copies are left.
  public func remove(_ names: [String], isForced: Bool = false) throws -> CommandResult {
    try RealLoop.run { world in
      let probe = Probe(world: world, client.identity)
      let report = try await ring(world)
      let targets = try names.map { try RemovalTarget($0, in: report) }
      let lines = targets.flatMap(\.lines)
      let hosts = Set(lines.map(\.hostID))
      let selectors = targets.map(\.selector).joined(separator: ",")
      if isTrial { return try await tryOut(world, Array(hosts), report, as: selectors) }
      try await ask(world, selectors, under: isForced ? "lost-members" : "members")
      let subject = NodeNames(lines).text
      Console.out("\(subject) \(lines.count == 1 ? "is" : "are") leaving: streaming data from the other replicas\n")
      var notes = WaitingNotes()
      while true {
        guard let report = await probe.ring(client.connection) else {
          throw CommandFailure(
            "\(client.node) stopped responding; run `marquee status` on another node to see the result")
        }
        let left = report.lines.filter { hosts.contains($0.hostID) }
        if left.isEmpty { break }
        if left.contains(where: { $0.state != .leaving }) {
          throw CommandFailure("\(subject) did not leave; see the nodes' logs")
        }
        notes.tell(report, world)
        try await world.spawner.sleep(Self.pollInterval)
      }
      return Self.result(removed: lines.map(\.address))
    }
  }

  /// Says what each node would own without these, if they may leave now.
  /// - Parameter selectors: name the same nodes more briefly.
  public func tryOut(_ world: World, _ hosts: [String], _ report: RingReport, as selectors: String? = nil) async throws
    -> CommandResult
  {
    try await ask(world, selectors ?? hosts.joined(separator: ","), .get)
    let ring = RingText(report: report)
    return CommandResult(ring.sharesJSON(without: Set(hosts)), ring.shares(without: Set(hosts)))
  }

  /// - Parameters:
  ///   - hosts: host ids with commas between, or `local`.
  ///   - method: GET has only the checks made.
  ///   - folder: of the path: `lost-members` for who is lost for good.
  public func ask(
    _ world: World, _ hosts: String, _ method: FetchMethod = .delete, under folder: String = "members"
  ) async throws {
    let request = FetchRequest(method, client.url("/\(folder)/\(hosts)"), headers: client.headers(world))
    _ = try await client.send(request, "the removal", world: world)
  }
}
