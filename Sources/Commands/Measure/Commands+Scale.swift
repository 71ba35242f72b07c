// `marquee sim scale`, `streams`, `gossip` and `ring`: what grows with the size of a cluster.

import Base
import CLI
import LocalSystem
import Ring
import Simulator

extension Command {
  public static var scaleCommands: [Command] {
    let seed = OptionRule(name: "--seed", value: "S", help: "The seed (default: 1).")
    let members = OptionRule(name: "--members", value: "N", help: "The number of members (default: 300).")
    return [
      reporting(
        ["sim", "scale"], "Counts the work of the busiest node and partition, idle and at a premiere.",
        options: [
          OptionRule(name: "--nodes", value: "N", help: "The number of simulated nodes (default: 12)."),
          OptionRule(name: "--viewers", value: "N", help: "Viewers for each node (default: 60)."),
          OptionRule(name: "--start-seconds", value: "S", help: "All viewers start within this time (default: 2)."),
          seed,
        ], notes: "Half of the viewers watch one title. All play for a minute.", simulateScale),
      reporting(
        ["sim", "streams"], "Counts what a minute of one stream costs a cluster.",
        options: [
          OptionRule(
            name: "--nodes", value: "N", help: "The nodes of one datacenter (default: three datacenters of 3)."),
          OptionRule(name: "--viewers", value: "N", help: "Viewers for each node (default: 200)."),
          OptionRule(name: "--minutes", value: "N", help: "How long is counted (default: 10)."), seed,
        ],
        notes: """
          Token refreshes and steering are included. The idle cluster's work is not. With fewer viewers or minutes
          than the default, the figures come out too high.
          """, simulateStreams),
      reporting(
        ["sim", "gossip"], "Measures gossip's traffic, and how soon all members know of a failure.",
        options: [members, seed], notes: "3,000 members need about 3 GiB of memory.", simulateGossip),
      reporting(
        ["sim", "ring"], "Measures how long the replica map of a random ring takes to build.",
        options: [
          members, OptionRule(name: "--cores", value: "N", help: "Nodes on each machine (default: 32)."), seed,
          OptionRule(name: "--replicas", help: "Adds the members and each token's replicas to the JSON."),
        ], notes: "The ring has three datacenters, with three replicas in each.", simulateRing),
    ]
  }

  private static func seed(_ arguments: Arguments) throws -> UInt64 {
    UInt64(try arguments.integer("--seed", in: 1...Int.max / 2, default: 1))
  }

  private static func simulateScale(_ arguments: Arguments) throws -> CommandResult {
    let run = ScaleRun(
      nodes: try arguments.integer("--nodes", in: 3...ScaleRun.maxNodes, default: 12),
      viewersPerNode: try arguments.integer("--viewers", in: 1...1_000, default: 60), seed: try seed(arguments))
    let startSeconds = try arguments.integer("--start-seconds", in: 1...20, default: 2)
    let (phases, problems) = run.run(startSeconds: startSeconds, restarts: true)
    guard problems.isEmpty else { throw CommandFailure("the run has failed: \(problems[0])") }
    let members: [JSON.Member] = phases.members ?? []
    return CommandResult(phases, lines: members.map(describe(phase:)))
  }

  private static func describe(phase: JSON.Member) -> String {
    let seconds = phase.value["seconds"]?.number ?? 1
    func rate(_ count: JSON?) -> Int { Int(((count?.number ?? 0) / seconds).rounded()) }
    let node = phase.value["busiest_node"]
    let partition = phase.value["busiest_partitions"]?.array?.first
    let table = partition?["table"]?.string ?? "none"
    return """
      \(phase.key), per second:
        busiest node       \(rate(node?["operations"])) replica operations, \(rate(node?["bytes"])) internode bytes
        busiest partition  \(rate(partition?["operations"])) replica operations, in \(table)
      """
  }

  private static func simulateStreams(_ arguments: Arguments) throws -> CommandResult {
    let nodes = arguments.has("--nodes") ? try arguments.integer("--nodes", in: 3...ScaleRun.maxNodes, default: 3) : nil
    let run = StreamMinuteRun(
      nodes: nodes, viewersPerNode: try arguments.integer("--viewers", in: 1...2_000, default: 200),
      seed: try seed(arguments))
    let (figures, problems) = run.run(minutes: try arguments.integer("--minutes", in: 1...120, default: 10))
    guard problems.isEmpty else { throw CommandFailure("the run has failed: \(problems[0])") }
    func text(_ name: String) -> String { figures[name]?.text ?? "0" }
    func heartbeat(_ name: String) -> String { figures["heartbeat"]?[name]?.text ?? "0" }
    return CommandResult(
      figures,
      lines: [
        "for each stream and minute:", "  \(text("operations")) replica operations",
        "  \(text("bytes_between_datacenters")) bytes between datacenters",
        "  \(text("refreshes")) token refreshes, \(text("steering_requests")) steering requests",
        "for each heartbeat:", "  \(heartbeat("operations")) replica operations",
        "  \(heartbeat("messages")) messages between nodes",
      ])
  }

  private static func simulateGossip(_ arguments: Arguments) throws -> CommandResult {
    let run = GossipRun(
      members: try arguments.integer("--members", in: 64...4_096, default: 300), seed: try seed(arguments))
    run.run(seconds: 2)
    let bytes = run.run(seconds: 10)
    let falseDeaths = run.deaths
    guard let node = run.silence(1), let machine = run.silence(32), let healed = run.heal() else {
      throw CommandFailure("the members did not agree within two minutes")
    }
    let json = JSON.object([
      "bytes_per_second": .count(bytes), "false_deaths": .count(falseDeaths), "node_death_seconds": .number(node),
      "machine_death_seconds": .number(machine), "return_seconds": .number(healed),
    ])
    return CommandResult(
      json,
      lines: [
        "the busiest member sends and receives \(bytes) bytes a second",
        "all know of a silent node after \(node) s, of 32 after \(machine) s, and of their return after \(healed) s",
      ])
  }

  private static func simulateRing(_ arguments: Arguments) throws -> CommandResult {
    let members = SyntheticRing.members(
      count: try arguments.integer("--members", in: 1...8_192, default: 300),
      nodesPerMachine: try arguments.integer("--cores", in: 1...4_096, default: 32), seed: try seed(arguments))
    let times = (0..<9).map { _ in
      let began = cpuSeconds()
      _ = SyntheticRing.replicaMap(of: members)
      return cpuSeconds() - began
    }
    let microseconds = Int(times.sorted()[times.count / 2] * 1e6)
    var json = JSON.object(["microseconds": .count(microseconds)])
    if arguments.has("--replicas") { json = json.adding([JSON.Member("members", describe(ring: members))]) }
    return CommandResult(json, "the replica map takes \(microseconds) µs of CPU (the median of \(times.count))")
  }

  private static func describe(ring members: [Member]) -> JSON {
    let map = SyntheticRing.replicaMap(of: members)
    return .array(
      members.map { member in
        let tokens = member.tokens.map { token in
          let replicas = map.replicas(of: token).map { map.members[$0].address }
          return JSON.object(["token": .string("\(token)"), "replicas": .strings(replicas)])
        }
        return .object([
          "address": .string(member.address), "datacenter": .string(member.datacenter), "rack": .string(member.rack),
          "tokens": .array(tokens),
        ])
      })
  }
}
