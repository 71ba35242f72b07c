// What `marquee doctor` says about edges, and about what players have reported.

import Media
import Placement
import Web

struct FleetFindings {
  private static let maxOfOneKind = 10

  let edges: [EdgeStatus]
  /// By source, the networks that have left it.
  let left: [String: [String]]
  let verdicts: SourceVerdicts

  var all: [ServiceFinding] {
    shortened(edges.compactMap(trouble), rest: "edges are down, unhealthy or out of reach")
      + shortened(left.sorted { $0.key < $1.key }.map(departure), rest: "edges were left by some viewers")
      + verdicts.damaged.keys.sorted().map(damage)
  }

  private func trouble(of edge: EdgeStatus) -> ServiceFinding? {
    guard edge.state == .down || edge.state == .unhealthy || edge.cause != nil else { return nil }
    let name = edge.record.name
    let failsProbes = edge.cause != nil && edge.report?.trouble == nil
    return ServiceFinding(
      "edges", "edge \(name) is \(edge.state)\(edge.cause.map { ": \($0)" } ?? "")",
      remedy: failsProbes
        ? "correct its URL with marquee edge update \(name) --url, or use --probe off if only viewers reach it"
        : "read its log, or run marquee edge remove \(name)")
  }

  private func departure(from source: String, by networks: [String]) -> ServiceFinding {
    let name = source == Pathway.cdnID ? "the CDN" : "edge \(source)"
    let others = networks.count > 1 ? " and \(networks.count - 1) more networks" : ""
    return ServiceFinding(
      "edges", "the viewers of \(networks[0])\(others) have left \(name), because other sources were much faster",
      remedy: "check its network. It returns by itself when it is well")
  }

  private func damage(at url: String) -> ServiceFinding {
    ServiceFinding(
      "caches", "a player got other bytes from \(url) than from the nodes",
      remedy: url.contains("/cdn/")
        ? "purge that URL at the CDN. This ends an hour after the last report"
        : "an edge checks its own copies, so purge that file in any proxy before it")
  }

  private func shortened(_ findings: [ServiceFinding], rest: String) -> [ServiceFinding] {
    let more = findings.count - Self.maxOfOneKind
    guard more > 0 else { return findings }
    return findings.dropLast(more) + [ServiceFinding("edges", "\(more) more \(rest)", remedy: "run marquee edge list")]
  }
}
