// What a size rests on besides costs. The defaults give the numbers that Marquee is designed for.

import Base

/// Its raw value is its option's name.
public enum Assumption: String, CaseIterable, Sendable {
  case subscribers, daily, streaming, browsing, home, cold, images, search, viewings, minutes, playlists
  case historyDays = "history-days"
  case titles
  case titleBytes = "title-bytes"
  case bitrate, edge, datacenters, utilization
  case nodeDisk = "node-disk"
  case nodeNetwork = "node-network"
  case cores
  case signOuts = "sign-outs"
  case streamsPerConnection = "streams-per-connection"
  case nodeConnections = "node-connections"
  case edgeNetwork = "edge-network"
  case nodes

  /// delivery.json is the output of `marquee delivery simulate --json`.
  private static var simulatedEdgePercent: String {
    let share = (try? JSON(parsing: PackageResources.delivery_json))?["edge_hit_rate"]?.number ?? 0
    return Quantity.text(share * 100)
  }

  private var rule: (usual: String, range: ClosedRange<Double>, meaning: String) {
    switch self {
    case .subscribers: ("250M", 1...1e11, "subscriber accounts")
    case .daily: ("40", 0...100, "% of subscribers who watch on a given day")
    case .streaming: ("10", 0...100, "% of subscribers streaming at peak")
    case .browsing: ("240", 0...1e6, "browsing requests per second per million subscribers")
    case .home: ("50", 0...100, "% of browsing requests that are home pages")
    case .cold: ("20", 0...100, "% of home pages that miss the cache")
    case .images: ("88", 0...10_000, "images that nodes serve per uncached home page")
    case .search: ("30", 0...100, "% of browsing that is search (rest costed as profiles)")
    case .viewings: ("2", 0...1000, "viewings per day per active subscriber")
    case .minutes: ("45", 1...1440, "minutes per viewing")
    case .playlists: ("3", 0...1000, "media playlists per viewing")
    case .historyDays: ("730", 0...36_500, "days of viewing history kept on disk")
    case .titles: ("15k", 0...1e9, "titles in the catalogue")
    case .titleBytes: ("100G", 0...1e15, "bytes of media per title")
    case .bitrate: ("5M", 0...1e9, "bits per second per stream")
    case .edge: (Self.simulatedEdgePercent, 0...100, "% of media bytes served by edge caches")
    case .datacenters: ("3", 1...100, "datacenters, 3 replicas each; if several, one may fail")
    case .utilization: ("50", 1...100, "maximum % of a node's CPU, disk and network in use")
    case .nodeDisk: ("500G", 1e6...1e15, "bytes of disk per node")
    case .nodeNetwork: ("1G", 1e6...1e15, "network bits per second per node")
    case .cores: ("32", 1...4096, "cores per machine, with one node per core")
    case .signOuts: ("1", 0...100, "% of subscribers who sign a device out on a given day")
    case .streamsPerConnection: ("100", 1...1e6, "streams that share a load balancer's connection; 1 without one")
    case .nodeConnections: ("1024", 1...1e6, "HTTP connections per node (limits.http_connections)")
    case .edgeNetwork: ("40G", 1e6...1e15, "bits per second that an edge machine serves")
    case .nodes: ("0", 0...1e6, "nodes per datacenter, at least")
    }
  }

  public var option: String { "--\(rawValue)" }
  public var usual: String { rule.usual }
  public var meaning: String { rule.meaning }

  func value(of text: String) throws(SizingFailure) -> Double {
    let isCount = [.datacenters, .cores, .nodes].contains(self)
    guard let value = Quantity.value(of: text), rule.range.contains(value), !isCount || value == value.rounded() else {
      let range = "\(Quantity.text(rule.range.lowerBound)) to \(Quantity.text(rule.range.upperBound))"
      throw SizingFailure(
        description: "\(option) must be a \(isCount ? "whole " : "")number from \(range), not \(text)")
    }
    return value
  }
}

/// Numbers with SI prefixes.
public enum Quantity {
  private static let prefixes: [(letter: String, factor: Double)] = [
    ("P", 1e15), ("T", 1e12), ("G", 1e9), ("M", 1e6), ("k", 1e3),
  ]

  public static func value(of text: String) -> Double? {
    guard let prefix = prefixes.first(where: { text.uppercased().hasSuffix($0.letter.uppercased()) }) else {
      return Double(text)
    }
    return Double(text.dropLast()).map { $0 * prefix.factor }
  }

  /// Such as `2.5M`, or with a unit `2.5 MB`.
  public static func text(_ value: Double, _ unit: String = "") -> String {
    let (letter, factor) = prefixes.first { value >= $0.factor } ?? ("", 1)
    let digits = "\((value / factor * 10).rounded() / 10)"
    return "\(digits.dropLast(digits.hasSuffix(".0") ? 2 : 0))\(unit.isEmpty ? "" : " ")\(letter)\(unit)"
  }
}
