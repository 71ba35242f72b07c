// Asks nodes to leave the cluster, and waits until they have left.

import Base
import CLI
import Connect
import Crypto
import LocalSystem
import Node
import Web
import World

public struct Departure {
  private static let pollInterval = Duration.milliseconds(200)
  private static let confirmationTimeout = Duration.seconds(10)
  private static let moveInProgress = "change is in progress"
  /// The node that is asked may learn of a move a moment after the node that refused it.
  private static let refusalPatience = Duration.seconds(2)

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
    try await AdminRoutes.ring.call().send("the ring", through: client, world: world).value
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
      try await retire(world, "local")
      var isAnnounced = false
      var notes = WaitingNotes()
      let poller = Poller(world, every: Self.pollInterval)
      try await poller.waitUntil {
        guard let report = await probe.ring(client.connection) else { return true }
        guard let own = report.lines.first(where: { $0.state == .leaving && $0.hostID == report.hostID }) else {
          throw CommandFailure("\(client.node) is no longer leaving; see its log")
        }
        if !isAnnounced { Console.out("\(own.address) is leaving: streaming its data to the other nodes\n") }
        isAnnounced = true
        notes.tell(report, world)
        return false
      }
      // It has stopped. Whether that was the end, the others know, or will in a moment.
      let hasLeft = try await poller.wait(within: Self.confirmationTimeout) {
        for other in before.lines where other.isUp && other.hostID != before.hostID {
          var sameSettings = client.connection
          sameSettings.endpoint.host = other.address
          let report = await probe.ring(peers[other.address] ?? sameSettings)
          if report?.lines.contains(where: { $0.hostID == before.hostID }) == false { return true }
        }
        return false
      }
      let leaving = before.lines.first { $0.hostID == before.hostID }
      if hasLeft { return Self.result(removed: [leaving?.address ?? client.node.host]) }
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
      try await ask(world, isForced ? NodeOperations.abandonMembers : NodeOperations.removeMembers, selectors)
      let subject = NodeNames(lines).text
      Console.out("\(subject) \(lines.count == 1 ? "is" : "are") leaving: streaming data from the other replicas\n")
      var notes = WaitingNotes()
      return try await Poller(world, every: Self.pollInterval).wait {
        guard let report = await probe.ring(client.connection) else {
          throw CommandFailure(
            "\(client.node) stopped responding; run `marquee status` on another node to see the result")
        }
        let left = report.lines.filter { hosts.contains($0.hostID) }
        if left.isEmpty { return Self.result(removed: lines.map(\.address)) }
        if left.contains(where: { $0.state != .leaving }) {
          throw CommandFailure("\(subject) did not leave; see the nodes' logs")
        }
        notes.tell(report, world)
        return nil
      }
    }
  }

  /// Says what each node would own without these, if they may leave now.
  /// - Parameter selectors: name the same nodes more briefly.
  public func tryOut(_ world: World, _ hosts: [String], _ report: RingReport, as selectors: String? = nil) async throws
    -> CommandResult
  {
    try await ask(world, NodeOperations.tryRemoval, selectors ?? hosts.joined(separator: ","))
    let ring = RingText(report: report)
    return CommandResult(ring.sharesJSON(without: Set(hosts)), ring.shares(without: Set(hosts)))
  }

  /// Asks live nodes to leave. Another retirement takes them along only while it streams, so this waits for that.
  /// - Parameter hosts: as for `ask`.
  public func retire(_ world: World, _ hosts: String) async throws {
    var unexplainedSince: Instant?
    var isAnnounced = false
    try await Poller(world, every: Self.pollInterval).waitUntil {
      do {
        try await ask(world, NodeOperations.removeMembers, hosts)
        return true
      } catch let failure as CommandFailure where failure.message.contains(Self.moveInProgress) {
        let others = try await ring(world).lines.filter { $0.state != .normal }
        if others.isEmpty || !others.allSatisfy({ $0.state == .leaving && $0.isUp }) {
          if let unexplainedSince, world.clock.now - unexplainedSince >= Self.refusalPatience { throw failure }
          unexplainedSince = unexplainedSince ?? world.clock.now
          return false
        }
        unexplainedSince = nil
        if !isAnnounced { Console.out("waiting for the retirement of \(NodeNames(others).text), which is under way\n") }
        isAnnounced = true
        return false
      }
    }
  }

  /// - Parameter hosts: host ids with commas between, or `local`.
  private func ask(_ world: World, _ operation: Operation<NoContent, NoContent>, _ hosts: String) async throws {
    try await operation.call(hosts).send("the removal", through: client, world: world)
  }
}
