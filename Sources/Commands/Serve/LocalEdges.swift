// The edges of `marquee cluster`. Edge N is named edge-N, listens on 127.0.1.N, and has its files in DIRECTORY/edge-N.

import Base
import Configure
import Connect
import Crypto
import EdgeAPI
import Fleet
import LocalSystem
import Node
import Web
import World

struct LocalEdges {
  static let maxEdges = 9
  private static let capacityBytes: Int64 = 1_000_000_000
  private static let startDeadline = Duration.seconds(60)

  let layout: ClusterLayout

  /// Those that were set up here.
  var numbers: [Int] { (1...Self.maxEdges).filter { Files.exists(configuration($0)) } }
  var running: [Int] { numbers.filter { process($0).state != .stopped } }

  static func name(_ edge: Int) -> String { "edge-\(edge)" }
  static func address(_ edge: Int) -> String { "127.0.1.\(edge)" }
  static func url(_ edge: Int) -> String { "http://\(address(edge)):\(EdgeFile().httpPort)" }
  private func folder(_ edge: Int) -> String { "\(layout.directory)/\(Self.name(edge))" }
  private func configuration(_ edge: Int) -> String { "\(folder(edge))/edge.yaml" }

  func process(_ edge: Int) -> ServedNode {
    ServedNode(command: "edge", options: ["--config", configuration(edge)], folder: folder(edge))
  }

  /// Registers and configures those up to `count` that are missing. They alternate between two sites.
  func add(upTo count: Int) throws {
    let missing = (0..<count).map { $0 + 1 }.filter { !numbers.contains($0) }
    guard !missing.isEmpty else { return }
    let nodes = try layout.nodes.map { try ConfigurationReader.load(layout.configuration($0)) }
    _ = try ask(NodeOperations.upgradeSchema.call(), "the schema")
    for edge in missing {
      var record = EdgeRecord.blank
      record.name = Self.name(edge)
      record.url = Self.url(edge)
      record.site = edge % 2 == 1 ? "site-a" : "site-b"
      record.capacityBytes = Self.capacityBytes
      record.fill.window = "always"
      let added = try ask(FleetService.addEdge.call(input: record), "the edge")
      var file = ConfigurationFile()
      file.edge.settings.name = record.name
      file.edge.settings.nodes = nodes.map { "http://\($0.listen.http)" }
      file.edge.cacheDirectory = "data"
      file.edge.address = Self.address(edge)
      file.edge.adminAddress = Self.address(edge)
      try Files.makeFolders(folder(edge))
      try Files.write(added.key + "\n", to: "\(folder(edge))/\(file.edge.keyFile)", mode: 0o600)
      let heading = ["Edge \(edge), written by `marquee cluster up`. You may edit this file."]
      try Files.write(file.rendered(heading: heading, as: .edge), to: configuration(edge))
    }
  }

  /// Starts those that do not run, and waits until every running node has a report from each.
  func start(_ edges: [Int]) throws {
    guard !edges.isEmpty else { return }
    for edge in edges { try process(edge).start() }
    let clients = try clients()
    try RealLoop.run { world in
      let deadline = world.clock.now + Self.startDeadline
      let began = world.clock.wallMilliseconds
      for client in clients {
        try await Poller(world, every: .milliseconds(100)).waitUntil {
          guard let edge = try await firstMissing(of: edges, since: began, client, world) else { return true }
          if process(edge).state == .running, world.clock.now < deadline { return false }
          let cause = process(edge).reason ?? "the end of its log:\n\(process(edge).logTail())"
          throw CommandFailure("\(Self.name(edge)) has not checked in: \(cause)")
        }
      }
    }
  }

  /// - Returns: nil also for an edge that was removed from the registry.
  private func firstMissing(of edges: [Int], since time: Int64, _ client: APIClient, _ world: World) async throws
    -> Int?
  {
    let listed = try await FleetService.listEdges.call().sendRetrying("the edges", through: client, world: world)
    return edges.first { edge in
      guard let status = listed.value.items.first(where: { $0.record.name == Self.name(edge) }) else { return false }
      let isStarting = [EdgeReport.notCheckedIn, EdgeStatus.notProbed].contains(status.cause)
      return (status.reportMilliseconds ?? 0) < time || isStarting
    }
  }

  private func ask<Output: APIObject>(_ call: OperationCall<some APIObject, Output>, _ what: String) throws -> Output {
    guard let client = try clients().first else { throw CommandFailure("no node is running") }
    return try RealLoop.run { try await call.sendRetrying(what, through: client, world: $0).value }
  }

  private func clients() throws -> [APIClient] {
    try layout.nodes.filter { layout.process($0).state == .running }.map(layout.client)
  }

  /// Each one's process.
  var statuses: [(json: JSON, text: String, isRunning: Bool)] {
    numbers.map { edge in
      let process = process(edge)
      let state = process.state
      let pid = state == .stopped ? nil : process.pid
      let json = JSON.object([
        "name": .string(Self.name(edge)), "address": .string(Self.address(edge)), "state": .string(state.rawValue),
        "pid": pid.map { .integer(Int64($0)) } ?? .null, "log": .string(process.log),
      ])
      let words = [Self.name(edge), Self.address(edge), state.rawValue, pid.map { "pid \($0)" } ?? process.reason]
      return (json, words.compactMap(\.self).joined(separator: "  "), state == .running)
    }
  }
}
