// `marquee delivery simulate-steering`: what slow edges cost the viewers.

import Base
import CLI
import Placement

extension Command {
  static var steeringSimulation: Command {
    .reporting(
      ["delivery", "simulate-steering"],
      "Simulates stock players on mixed lines while some edges are slow for an hour.",
      options: [
        OptionRule(name: "--edges", value: "N", help: "The number of edges (default: 2000)."),
        OptionRule(name: "--viewers", value: "N", help: "Viewers for each edge (default: 30)."),
        OptionRule(name: "--slow", value: "PERCENT", help: "The share of slow edges (default: 5)."),
        OptionRule(name: "--seed", value: "S", help: "The same seed gives the same result (default: 1)."),
      ], notes: "The oracle knows the slow edges at once.", simulateSteering)
  }

  private static func simulateSteering(_ arguments: Arguments) throws -> CommandResult {
    var settings = SteeringSimulation.Settings()
    settings.edges = try arguments.integer("--edges", in: 10...4096, default: settings.edges)
    settings.viewersPerEdge = try arguments.integer("--viewers", in: 1...1000, default: settings.viewersPerEdge)
    settings.slowPercent = try arguments.integer("--slow", in: 0...100, default: settings.slowPercent)
    settings.seed = UInt64(try arguments.integer("--seed", in: 1...Int(UInt32.max), default: 1))
    let learning = SteeringSimulation.run(settings, policy: .learning)
    let stalls = [
      ("stalled_share", "Time stalled", learning),
      ("oracle_stalled_share", "  with an oracle", SteeringSimulation.run(settings, policy: .oracle)),
      ("blind_stalled_share", "  without players' reports", SteeringSimulation.run(settings, policy: .blind)),
    ].map { (name: $0.0, label: $0.1, share: $0.2.stalledSeconds / $0.2.viewerSeconds) }
    let counts = JSON.object([
      "healthy_edges": .count(learning.healthyEdges), "healthy_edges_left": .count(learning.healthyEdgesLeft),
      "slow_edges_left": .count(learning.slowEdgesLeft),
    ])
    let rows =
      stalls.map { [$0.label, TextTable.number(100 * $0.share, digits: 5) + "%"] } + [
        ["Slow edges that a network left", "\(learning.slowEdgesLeft) of \(settings.edges - learning.healthyEdges)"],
        ["Healthy edges that a network left", "\(learning.healthyEdgesLeft) of \(learning.healthyEdges)"],
      ]
    return CommandResult(
      counts.adding(stalls.map { JSON.Member($0.name, .number($0.share)) }), lines: TextTable.lines(rows))
  }
}
