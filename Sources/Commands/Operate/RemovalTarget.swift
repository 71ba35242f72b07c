// What a name in `marquee removenode` stands for: a node, a rack or a datacenter.

import Base
import LocalSystem
import Node

struct RemovalTarget {
  let lines: [RingReport.Line]
  /// For the admin route's path.
  let selector: String

  init(_ name: String, in report: RingReport) throws(CommandFailure) {
    let nodes = report.lines.filter { $0.hostID == name || InternetAddress.areSame($0.address, name) }
    if let node = nodes.first(where: { !$0.isUp }) ?? nodes.first {
      lines = [node]
      selector = node.hostID
      return
    }
    let rack = report.lines.filter { $0.rack == name }
    let datacenter = report.lines.filter { $0.datacenter == name }
    lines = rack + datacenter
    guard let first = lines.first else { throw CommandFailure("the cluster has no node \(name); see `marquee status`") }
    guard rack.isEmpty || datacenter.isEmpty && rack.allSatisfy({ $0.datacenter == first.datacenter }) else {
      throw CommandFailure("\(name) names several racks or datacenters; list the nodes' addresses instead")
    }
    if let live = lines.first(where: \.isUp) {
      throw CommandFailure(
        "\(live.address) in \(name) is up; list the dead nodes' addresses, or run marquee host drain on a live machine")
    }
    let extent: MemberGroup.Extent = rack.isEmpty ? .datacenter : .rack
    selector = extent.rawValue + first.hostID
  }
}
