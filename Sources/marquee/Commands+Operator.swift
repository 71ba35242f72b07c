// What operators ask of a node's admin endpoint: `marquee status` and `marquee ring`, laid out as nodetool does, and
// `marquee decommission` and `marquee removenode`, which wait until the node has left.

import Base
import Crypto
import Node
import World

extension Command {
  static let admin = OptionRule(
    name: "--node", value: "ADDRESS", help: "the node to ask, ADDRESS or ADDRESS:PORT (default: 127.0.0.1:10000)")

  static let trialDeparture = OptionRule(
    name: "--dry-run", value: nil, help: "says whether it could, and who would own which share; changes nothing")

  private static let force = OptionRule(
    name: "--force", value: nil, help: "though too few copies are left: what only the lost nodes had is lost")

  static var operatorCommands: [Command] {
    [
      Command(
        words: ["status"], summary: "the cluster as one node sees it, one line a node (as nodetool status)",
        options: [admin, secretFile], run: { try show($0) { $0.status } }),
      Command(
        words: ["ring"], summary: "the ring as one node sees it, one line a token (as nodetool ring)",
        options: [admin, secretFile], run: { try show($0) { $0.ring } }),
      Command(
        words: ["doctor"], summary: "what a stranger could do to a node as it is configured, and what to set instead",
        options: [
          admin, secretFile,
          OptionRule(name: "--security", value: nil, help: "looks at that alone, as it does without this"),
        ],
        notes: "Exits with 1 where a stranger gets in.", run: review),
      Command(
        words: ["canary"], summary: "what a node's probes have found since it started, and its error budget",
        options: [admin, secretFile], notes: "Exits with 1 where a probe fails now, or has overspent its budget.",
        run: canary),
      Command(
        words: ["schema", "apply"],
        summary: "makes the services' keyspace and tables, or adds what an older release's lack",
        options: [
          admin, secretFile, OptionRule(name: "--dry-run", value: nil, help: "prints the statements and runs none"),
        ],
        notes: "They are those of the release that the node runs. Once the keyspace exists, the cluster adds missing"
          + " tables and columns by itself; this command also resets the tables' options.",
        run: applySchema),
      Command(
        words: ["decommission"], summary: "has a node leave the cluster: others fetch its rows, then it stops",
        options: [admin, secretFile, trialDeparture],
        notes: "Its clients are served until then, and its films are taken to others first.\n"
          + "Its data directory is left as it is.",
        run: { try Departure($0).decommission() }),
      Command(
        words: ["removenode"], summary: "has a dead node leave the cluster: others fetch its rows from its peers",
        positions: ["NODE"], options: [admin, secretFile, trialDeparture, force],
        notes:
          "NODE is its host id or address, as marquee status shows it; several, with commas between, leave at once.\n"
          + "--force is for a datacenter or most of the disks lost at once: name all nodes that are gone.",
        run: { arguments in
          try Departure(arguments).remove(
            arguments.words[0].split(separator: ",").map(String.init), isForced: arguments.has(force.name))
        }),
    ]
  }

  private static func applySchema(_ arguments: Arguments) throws -> Int32 {
    let client = try APIClient(arguments, scope: "operations", port: 10_000)
    let isTrial = arguments.has("--dry-run")
    let told = try RealLoop.run { world in
      let url = "http://\(client.node)/schema"
      return try await client.send(
        FetchRequest(isTrial ? .get : .post, url, headers: client.headers(world)), "the schema", world: world)
    }
    for statement in told["statements"]?.array ?? [] { print("\(statement.string ?? "");") }
    let obstacles = (told["obstacles"]?.array ?? []).compactMap(\.string)
    guard obstacles.isEmpty else { throw CommandFailure("in the way: \(obstacles.joined(separator: "; "))") }
    if told["statements"]?.array?.isEmpty ?? true { print("-- the services' tables are as this release needs them") }
    return 0
  }

  private static func show(_ arguments: Arguments, _ text: (RingText) -> String) throws -> Int32 {
    let report = try read(RingReport.path, arguments, RingReport.init)
    print(text(RingText(report: report)), terminator: "")
    return 0
  }

  private static func review(_ arguments: Arguments) throws -> Int32 {
    let findings = try read(SecurityReview.path, arguments, SecurityReview.init).findings
    for finding in findings {
      let state = finding.state.rawValue.uppercased()
      let head = state + String(repeating: " ", count: 6 - state.count)
      print(TextTable.wrapped(head, "\(finding.subject): \(finding.text)"), terminator: "")
      if !finding.remedy.isEmpty { print(TextTable.wrapped("      ", finding.remedy), terminator: "") }
    }
    return findings.contains { $0.state == .open || $0.state == .fail } ? 1 : 0
  }

  private static func canary(_ arguments: Arguments) throws -> Int32 {
    let report = try read("/canary", arguments, missing: "has no canary: set canary: true in its configuration") { $0 }
    let probes = report["probes"]?.array ?? []
    let rows = probes.map { probe in
      ["name", "count", "failures", "budget_left", "state"].map { probe[$0]?.string ?? probe[$0]?.text ?? "" }
    }
    print(report["objective"]?.string ?? "")
    print(TextTable.lines([["Probe", "Made", "Failed", "Budget left", "Now"]] + rows).joined(separator: "\n"))
    let isFailing = probes.contains { $0["state"]?.string?.hasPrefix("fails") == true }
    return isFailing || probes.contains { ($0["budget_left"]?.integer ?? 0) < 0 } ? 1 : 0
  }

  /// What a node's admin endpoint has at a path.
  /// - Parameter missing: what to say of a node that has nothing there.
  static func read<Report: Sendable>(
    _ path: String, _ arguments: Arguments, missing: String? = nil, _ report: @escaping (JSON) -> Report?
  ) throws -> Report {
    let endpoint = try Endpoint.named(arguments.text("--node") ?? "127.0.0.1", port: 10_000, option: "--node")
    let identity = try reader(arguments, of: endpoint)
    return try RealLoop.run { world in
      let headers = identity.headers(scope: "operations", world)
      let response: FetchResponse
      do {
        response = try await world.fetch.send(FetchRequest(.get, "http://\(endpoint)\(path)", headers: headers))
      } catch {
        let hint = arguments.has("--node") ? "" : "; --node asks another node"
        throw CommandFailure("\(endpoint) does not answer: \(error)\(hint)")
      }
      if response.status == 404, let missing { throw CommandFailure("\(endpoint) \(missing)") }
      guard response.isSuccess, let json = try? JSON(parsing: response.body), let report = report(json) else {
        let isRefused = response.status == 401 || response.status == 403
        throw CommandFailure(
          "\(endpoint) answered \(response.status) for \(path)"
            + (isRefused
              ? ": --secret-file names the cluster's token secret (token_secret_file in each node's configuration)"
              : ""))
      }
      return report
    }
  }

  /// A node on loopback is read without a token: there need not be a secret.
  private static func reader(_ arguments: Arguments, of endpoint: Endpoint) throws -> Identity {
    let mayDoWithout = InternetAddress.isLoopback(endpoint.host) || !Files.exists(usualSecretFile)
    let isNamed = arguments.has("--secret-file") || Identity.staffToken != nil
    return mayDoWithout && !isNamed ? .anonymous : try Identity(arguments)
  }
}

/// A node that leaves, watched until it has left.
struct Departure {
  private static let pollInterval = Duration.milliseconds(200)

  private let client: APIClient
  /// Nobody is to leave: it is only said what would be.
  private var isTrial = false

  /// - Parameter arguments: with `--node`, the admin endpoint that is asked, and `--secret-file`.
  init(_ arguments: Arguments) throws {
    client = try APIClient(arguments, scope: "operations", port: 10_000)
    isTrial = arguments.has(Command.trialDeparture.name)
  }

  init(node: Endpoint, secretFile: String) throws {
    client = APIClient(node: node, .secret(try Command.bearerTokens(secretFile: secretFile)), scope: "operations")
  }

  init(node: Endpoint, secret: [UInt8]) throws {
    guard let tokens = BearerTokens(secret: secret) else {
      throw CommandFailure("the configuration names no token_secret_file: without it no node can be asked to leave")
    }
    client = APIClient(node: node, .secret(tokens), scope: "operations")
  }

  /// The node that is asked.
  func decommission() throws -> Int32 {
    try RealLoop.run { world in
      let probe = Probe(world: world, client.identity)
      if isTrial {
        guard let report = await probe.ring(client.node) else { throw CommandFailure("\(client.node) does not answer") }
        return try await tryOut(world, [report.hostID], report)
      }
      try await ask(world, "local")
      var last: RingReport?
      var notes = WaitingNotes()
      while let report = await probe.ring(client.node) {
        guard let own = report.lines.first(where: { $0.state == .leaving && $0.hostID == report.hostID }) else {
          throw CommandFailure("\(client.node) leaves no more: its log says why")
        }
        if last == nil { Console.out("\(own.address) is leaving: others fetch its rows\n") }
        last = report
        notes.tell(report, world)
        try await world.spawner.sleep(Self.pollInterval)
      }
      // It has stopped. Whether that was the end, the others know.
      let leaving = last?.lines.first { $0.hostID == last?.hostID }
      for other in last?.lines ?? [] where other.isUp && other.hostID != leaving?.hostID {
        guard let report = await probe.ring(Endpoint(other.address, client.node.port)) else { continue }
        guard !report.lines.contains(where: { $0.hostID == leaving?.hostID }) else { break }
        print("\(leaving?.address ?? client.node.host) has left the cluster")
        return 0
      }
      throw CommandFailure("\(client.node) does not answer, and has not left as far as others say: start it again")
    }
  }

  /// Whether the node that is asked knows a member at an address.
  func knows(_ address: String) throws -> Bool {
    try RealLoop.run { world in
      guard let report = await Probe(world: world, client.identity).ring(client.node) else {
        throw CommandFailure("\(client.node) does not answer")
      }
      return report.lines.contains { $0.address == address }
    }
  }

  /// - Parameters:
  ///   - names: dead nodes' host ids or addresses.
  ///   - isForced: they leave even where too few copies are left.
  func remove(_ names: [String], isForced: Bool = false) throws -> Int32 {
    try RealLoop.run { world in
      let probe = Probe(world: world, client.identity)
      guard let report = await probe.ring(client.node) else { throw CommandFailure("\(client.node) does not answer") }
      let lines = try names.map { name in
        let found = report.lines.filter { $0.hostID == name || $0.address == name }
        guard let line = found.first(where: { !$0.isUp }) ?? found.first else {
          throw CommandFailure("the cluster has no node \(name): marquee status lists them")
        }
        return line
      }
      let hosts = lines.map(\.hostID)
      if isTrial { return try await tryOut(world, hosts, report) }
      try await ask(world, hosts.joined(separator: ","), under: isForced ? "lost-members" : "members")
      let (subject, verb) = (
        lines.map(\.address).joined(separator: ", "), lines.count == 1 ? ("is", "has") : ("are", "have")
      )
      Console.out("\(subject) \(verb.0) leaving: others fetch the rows\n")
      var notes = WaitingNotes()
      while true {
        guard let report = await probe.ring(client.node) else {
          throw CommandFailure("\(client.node) does not answer any more; marquee status says who has left")
        }
        let left = report.lines.filter { hosts.contains($0.hostID) }
        if left.isEmpty { break }
        if left.contains(where: { $0.state != .leaving }) {
          throw CommandFailure("\(subject) did not leave: the nodes' logs say why")
        }
        notes.tell(report, world)
        try await world.spawner.sleep(Self.pollInterval)
      }
      print("\(subject) \(verb.1) left the cluster")
      return 0
    }
  }

  /// Says what each node would own without these, if they may leave now.
  func tryOut(_ world: World, _ hosts: [String], _ report: RingReport) async throws -> Int32 {
    try await ask(world, hosts.joined(separator: ","), .get)
    print(RingText(report: report).shares(without: Set(hosts)), terminator: "")
    return 0
  }

  /// - Parameters:
  ///   - hosts: host ids with commas between, or `local`.
  ///   - method: GET has only the checks made.
  ///   - folder: of the path: `lost-members` for who is lost for good.
  func ask(
    _ world: World, _ hosts: String, _ method: FetchMethod = .delete, under folder: String = "members"
  ) async throws {
    let request = FetchRequest(method, "http://\(client.node)/\(folder)/\(hosts)", headers: client.headers(world))
    _ = try await client.send(request, "the node's leaving", world: world)
  }
}

extension Endpoint {
  /// `ADDRESS` or `ADDRESS:PORT`.
  static func named(_ text: String, port: UInt16, option: String) throws(UsageFailure) -> Endpoint {
    if let endpoint = Endpoint(text) { return endpoint }
    let isAddress = !text.isEmpty && text.utf8.allSatisfy { Hex.digit($0) != nil || $0 == 0x2E || $0 == 0x3A }
    guard isAddress else { throw UsageFailure(message: "\(option) wants ADDRESS or ADDRESS:PORT, not \(text)") }
    return Endpoint(text, port)
  }
}
