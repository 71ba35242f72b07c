// Chooses the edges of one playback. It keeps no state about playbacks, so every node gives the same answer.

import Base

public struct Steering {
  public struct Edge {
    public let name: String
    let key: UInt64
    let site: String
    let capacityBytes: Int64
    let prefixes: [IPPrefix]
    /// Whether it is up, healthy and not draining.
    public var isServing = false
    /// From 0 for idle to 1 for saturated.
    public var load = 0.0
    /// The `Rendezvous.key` of each title that the plan puts on it.
    public var titles: Set<UInt64> = []

    public init(name: String, site: String, capacityBytes: Int64, prefixes: [IPPrefix]) {
      self.name = name
      key = Rendezvous.key(name)
      self.site = site
      self.capacityBytes = capacityBytes
      self.prefixes = prefixes
    }

    var isOverloaded: Bool { load >= 0.9 }
    var headroom: Double { max(0.01, 1 - load) }
  }

  /// An edge that may serve a client, and its rank: the smaller comes first.
  private struct Candidate {
    let edge: Edge
    let rank: [Double]
  }

  /// Each pathway repeats every variant of an HLS playlist.
  public static let maxPathways = 3

  private let edges: [Edge]

  public init(_ edges: [Edge]) { self.edges = edges }

  /// Edges in order of preference: by the longest matching prefix, then by holdings, then by load. The last is from
  /// another site if there is one, so that a playback survives the loss of its site.
  /// - Parameters:
  ///   - title: its `Rendezvous.key`.
  ///   - playback: any number that differs between playbacks.
  ///   - admits: is given an edge's name.
  public func choose(client: String, title: UInt64, playback: UInt64, admits: (String) -> Bool) -> [String] {
    guard !edges.isEmpty, let address = InternetAddress.bytes(client) else { return [] }
    let matches = edges.compactMap { edge -> (edge: Edge, bits: Int)? in
      guard edge.isServing, admits(edge.name) else { return nil }
      return edge.prefixes.lazy.filter { $0.contains(address) }.map(\.bits).max().map { (edge, $0) }
    }
    let siteHeadroom = Dictionary(matches.map { ($0.edge.site, $0.edge.headroom) }, uniquingKeysWith: +)
    let ranked = matches.map { edge, bits in
      let isHolder = edge.titles.contains(title)
      let site = Rendezvous.score(of: Rendezvous.key(edge.site), for: playback, weight: siteHeadroom[edge.site] ?? 0)
      // Viewers spread over the holders. Among the others a title sticks to one, so that a site caches it only once.
      let own =
        isHolder
        ? Rendezvous.score(of: edge.key, for: playback, weight: edge.headroom)
        : Rendezvous.score(of: edge.key, for: title, weight: Double(edge.capacityBytes))
      return Candidate(edge: edge, rank: [edge.isOverloaded ? 1 : 0, -Double(bits), -site, isHolder ? 0 : 1, -own])
    }
    .sorted { $0.rank.lexicographicallyPrecedes($1.rank) }.map(\.edge)
    var chosen = Array(ranked.prefix(Self.maxPathways))
    if let elsewhere = ranked.first(where: { $0.site != ranked[0].site }),
      chosen.allSatisfy({ $0.site == ranked[0].site })
    {
      chosen[chosen.count - 1] = elsewhere
    }
    return chosen.map(\.name)
  }

  /// A playback's edges as they are now: without those that do not serve, and with the overloaded ones last.
  public func reorder(_ names: [String]) -> [String] {
    let serving = names.compactMap { name in edges.first { $0.name == name && $0.isServing } }
    return (serving.filter { !$0.isOverloaded } + serving.filter(\.isOverloaded)).map(\.name)
  }

  /// The edges that `choose` may ever give this client, the nearest first.
  public func candidates(for client: String) -> [String] {
    guard !edges.isEmpty, let address = InternetAddress.bytes(client) else { return [] }
    let matches = edges.compactMap { edge in
      edge.prefixes.filter { $0.contains(address) }.map(\.bits).max().map { (name: edge.name, bits: $0) }
    }
    return matches.sorted { $0.bits > $1.bits }.map(\.name)
  }
}
