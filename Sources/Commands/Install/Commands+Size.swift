// `marquee size`: how large a cluster has to be.

import Base
import CLI
import LocalSystem
import Sizing

extension Command {
  private static let sizeCaveat =
    "Clusters have run with at most 36 real nodes on one machine, and with 150 simulated ones."

  public static var sizeCommand: Command {
    let assumptions = Assumption.allCases.map { assumption in
      let meaning = assumption.meaning.prefix(1).uppercased() + assumption.meaning.dropFirst()
      return OptionRule(name: assumption.option, value: "N", help: "\(meaning) (default: \(assumption.usual)).")
    }
    let costs = OptionRule(
      name: "--costs", value: "FILE", help: "Measured costs from Tools/bench --size --output (default: built in).")
    return .reporting(
      ["size"], "Estimates the machines, disk, CPU and network for a number of subscribers.",
      options: assumptions + [costs], notes: "Numbers may end in k, M, G, T or P."
    ) { arguments in
      let costs = try Costs(arguments.text("--costs").map { try Files.unmarked($0) } ?? Costs.builtIn)
      var given: [Assumption: String] = [:]
      for assumption in Assumption.allCases { given[assumption] = arguments.text(assumption.option) }
      let size = try ClusterSize(costs, assuming: given)
      let rows = Assumption.allCases.map { [$0.option, given[$0] ?? $0.usual, $0.meaning] }
      let assumed = rows.map { JSON.object(["option": .string($0[0]), "value": .string($0[1])]) }
      return CommandResult(
        json(of: size).adding(JSON.members(["costs": .string(costs.origin), "assumptions": .array(assumed)])),
        "Costs: \(costs.origin)\n\n" + table("Assumptions", rows) + text(of: size))
    }
  }

  private static func table(_ heading: String, _ rows: [[String]]) -> String {
    ([heading] + TextTable.lines(rows)).joined(separator: "\n  ") + "\n\n"
  }

  private static func json(of size: ClusterSize) -> JSON {
    let loads = size.loads.map { load -> JSON in
      .object([
        "name": .string(load.name), "per_second": .number(load.perSecond), "cores": .number(load.cores),
        "client_bits_per_second": .number(load.clientBitsPerSecond),
        "internode_bits_per_second": .number(load.internodeBitsPerSecond),
      ])
    }
    let needs = size.needs.map { need -> JSON in
      .object([
        "resource": .string(need.resource), "amount": .number(need.amount), "unit": .string(need.unit),
        "nodes": .number(need.nodes), "machines": .number(size.machines(for: need.nodes)),
      ])
    }
    let ceilings = size.ceilings.map { ceiling -> JSON in
      .object([
        "name": .string(ceiling.name), "subscribers": .number(ceiling.subscribers.rounded()),
        "cause": .string(ceiling.cause),
      ])
    }
    let work = Growth.Work.allCases.map { work in
      let cost = size.growth.cost(of: work, nodes: size.nodes)
      return JSON.Member(
        work.rawValue,
        .object(["operations": .number(cost.replicaOperations), "bytes": .number(cost.internodeBytes)]))
    }
    return .object([
      "datacenters": .number(size.datacenters), "nodes_per_datacenter": .number(size.nodes),
      "machines_per_datacenter": .number(size.machines), "peak_streams": .number(size.streams), "loads": .array(loads),
      "needs": .array(needs), "media_bytes": .number(size.mediaBytes),
      "media_bits_per_second": .number(size.mediaBitsPerSecond),
      "origin_bits_per_second": .number(size.originBitsPerSecond), "caveat": .string(sizeCaveat),
      "media_copies": .number(size.mediaCopies), "ceilings": .array(ceilings), "work": .object(work),
      "streams_per_node": .number(size.streamsPerNode.rounded()),
      "measured_streams_per_node": size.measuredStreamsPerNode.map(JSON.number) ?? .null,
      "not_counted": .strings(size.omissions),
    ])
  }

  private static func conditions(of size: ClusterSize) -> String {
    guard let measured = size.measuredStreamsPerNode else {
      return "These costs are partly of saturated nodes, and each datacenter is charged for every write."
        + " Tools/bench --size measures better ones."
    }
    return "A node is planned for \(Quantity.text(size.streamsPerNode.rounded())) streams. Heartbeats were measured at"
      + " \(Quantity.text(measured)), with TLS and continuous backup."
  }

  private static func text(of size: ClusterSize) -> String {
    func bits(_ value: Double) -> String { Quantity.text(value, "bit/s") }
    func whole(_ value: Double) -> String { Int(exactly: value).map { "\($0)" } ?? Quantity.text(value) }
    let loads = size.loads.map {
      [
        $0.name, Quantity.text($0.perSecond), Quantity.text($0.cores), bits($0.clientBitsPerSecond),
        bits($0.internodeBitsPerSecond),
      ]
    }
    var text = table(
      "At the peak of \(Quantity.text(size.streams)) streams: total request rates and their cost per datacenter",
      [["", "Per second", "Cores", "With clients", "Between nodes"]] + loads)
    let needs = size.needs.map {
      [$0.resource, Quantity.text($0.amount, $0.unit), whole(size.machines(for: $0.nodes)), whole($0.nodes)]
    }
    text += table("One datacenter needs", [["", "Amount", "Machines", "Nodes"]] + needs)
    let ceiling = size.ceilings.first.map {
      "The first ceiling is at \(Quantity.text($0.subscribers)) subscribers: \($0.cause)."
    }
    for case let paragraph? in [
      "In all: \(whole(size.machines * size.datacenters)) machines with \(whole(size.nodes * size.datacenters)) nodes,"
        + " \(whole(size.machines)) with \(whole(size.nodes)) in each datacenter.",
      ceiling,
      "Media, in addition: \(Quantity.text(size.mediaBytes, "B")) in \(whole(size.mediaCopies)) copies;"
        + " \(bits(size.mediaBitsPerSecond)) to viewers, \(bits(size.originBitsPerSecond)) of it from the origin.",
      "This is an extrapolation. \(sizeCaveat) \(conditions(of: size))",
      "Not counted: \(size.omissions.joined(separator: "; ")).",
    ] {
      text += TextTable.wrapped("", paragraph)
    }
    return text
  }
}
