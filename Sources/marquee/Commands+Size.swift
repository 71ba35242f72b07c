// `marquee size`: how large a cluster has to be.

import Sizing

extension Command {
  static var sizeCommand: Command {
    Command(
      words: ["size"], summary: "the nodes, disk, CPU and network that so many subscribers need",
      options: Assumption.allCases.map {
        OptionRule(name: $0.option, value: "N", help: "\($0.meaning) (default: \($0.usual))")
      }
        + [
          OptionRule(name: "--costs", value: "FILE", help: "from Tools/bench --services --output (default: built in)")
        ],
      notes: "Numbers may end in k, M, G, T or P.",
      run: { arguments in
        let costs = try Costs(arguments.text("--costs").map { try Files.read($0) } ?? Costs.builtIn)
        var given: [Assumption: String] = [:]
        for assumption in Assumption.allCases { given[assumption] = arguments.text(assumption.option) }
        let size = try ClusterSize(costs, assuming: given)
        print("Costs: \(costs.origin)\n")
        printTable("Assumptions", Assumption.allCases.map { [$0.option, given[$0] ?? $0.usual, $0.meaning] })
        printSize(size)
        return 0
      })
  }

  private static func printTable(_ heading: String, _ rows: [[String]]) {
    print(([heading] + TextTable.lines(rows)).joined(separator: "\n  ") + "\n")
  }

  private static func printSize(_ size: ClusterSize) {
    func bits(_ value: Double) -> String { Quantity.text(value, "bit/s") }
    func whole(_ value: Double) -> String { Int(exactly: value).map { "\($0)" } ?? Quantity.text(value) }
    let loads = size.loads.map {
      [
        $0.name, Quantity.text($0.perSecond), Quantity.text($0.cores), bits($0.clientBitsPerSecond),
        bits($0.internodeBitsPerSecond),
      ]
    }
    printTable(
      "At the peak of \(Quantity.text(size.streams)) streams: all requests, and what they cost one datacenter",
      [["", "A second", "Cores", "With clients", "Between nodes"]] + loads)
    printTable(
      "One datacenter needs",
      size.needs.map { [$0.resource, Quantity.text($0.amount, $0.unit), "nodes: \(whole($0.nodes))"] })
    for paragraph in [
      "In all: \(whole(size.nodes * size.datacenters)) nodes on \(whole(size.machines * size.datacenters)) machines,"
        + " \(whole(size.nodes)) on \(whole(size.machines)) in each datacenter.",
      "Media, besides: \(Quantity.text(size.mediaBytes, "B")) in two copies; \(bits(size.mediaBitsPerSecond)) to"
        + " viewers, \(bits(size.originBitsPerSecond)) of it from the origin.",
      "This is a straight line from three nodes. Not counted: gossip, which grows with the cluster; sign-ins, encoding"
        + " and training; rows other than viewings and titles.",
    ] {
      print(TextTable.wrapped("", paragraph), terminator: "")
    }
  }
}
