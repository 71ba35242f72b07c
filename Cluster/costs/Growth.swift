// How a node's work depends on the size of its cluster, from `Tools/bench --scale`.
//
// Each figure is fitted as a + b / nodes. The second term is the share of a request's replicas that are local, or of
// the jobs that only one node runs. No term grows with the cluster.
//
// Idle operations are the exception. Shared polls become more frequent over the first few nodes and then level off,
// which a fit would take for work of every node. So their first term is measured: it is what the quietest node causes.

import Base

public struct Growth {
  public enum Work: String, CaseIterable, Sendable {
    /// For one node and second.
    case idle
    /// These two for one request, over all nodes.
    case manifest, heartbeat
  }

  public struct Cost {
    public let replicaOperations: Double
    /// Sent and received.
    public let internodeBytes: Double
    let cpuMicroseconds: Double
  }

  private struct Line {
    var limit: Double
    var slope: Double

    init(limit: Double, through point: (nodes: Double, value: Double)) {
      self.limit = limit
      slope = (point.value - limit) * point.nodes
    }

    /// By least squares.
    init(_ points: [(nodes: Double, value: Double)]) {
      let meanX = points.reduce(0) { $0 + 1 / $1.nodes } / Double(points.count)
      let meanY = points.reduce(0) { $0 + $1.value } / Double(points.count)
      let spread = points.reduce(0) { $0 + (1 / $1.nodes - meanX) * (1 / $1.nodes - meanX) }
      slope = points.reduce(0) { $0 + (1 / $1.nodes - meanX) * ($1.value - meanY) } / spread
      limit = meanY - slope * meanX
    }

    func value(nodes: Double) -> Double { max(0, limit + slope / nodes) }
  }

  private static let figures = ["operations", "bytes", "cpu_us"]

  private var lines: [Work: [Line]] = [:]
  /// The largest cluster that was measured.
  private let measuredNodes: Double

  init(_ costs: Costs) throws(SizingFailure) {
    let sizes = costs.measuredSizes
    guard Set(sizes.map(\.nodes)).count >= 2 else {
      throw SizingFailure(description: "the costs file needs two sizes under scale; run Tools/bench --scale --costs")
    }
    measuredNodes = sizes.reduce(0) { max($0, $1.nodes) }
    for work in Work.allCases {
      for figure in Self.figures {
        var points: [(nodes: Double, value: Double)] = []
        for size in sizes { points.append((size.nodes, try costs.number("scale", size.key, work.rawValue, figure))) }
        lines[work, default: []].append(Line(points))
      }
    }
    guard let largest = sizes.max(by: { $0.nodes < $1.nodes }),
      let own = try? costs.number("scale", largest.key, "idle", "own_operations")
    else { return }
    let mean = try costs.number("scale", largest.key, "idle", "operations")
    lines[.idle]?[0] = Line(limit: own, through: (largest.nodes, mean))
  }

  public func cost(of work: Work, nodes: Double) -> Cost {
    let lines = lines[work] ?? []
    // CPU times are too noisy to be extrapolated.
    return Cost(
      replicaOperations: lines[0].value(nodes: nodes), internodeBytes: lines[1].value(nodes: nodes),
      cpuMicroseconds: lines[2].value(nodes: min(nodes, measuredNodes)))
  }
}
