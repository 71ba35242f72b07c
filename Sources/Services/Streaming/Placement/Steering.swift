// Chooses the edges of one playback. It keeps no state about playbacks, so every node gives the same answer. Edges are
// indexed by client network, so the cost of a choice does not depend on the size of the fleet.

import Base

public struct Steering {
  public struct Edge {
    public let name: String
    let key: UInt64
    let site: String
    let siteKey: UInt64
    let capacityBytes: Int64
    let networks: Set<Network>
    /// Whether it is up, healthy and not draining.
    public var isServing = false
    /// From 0 for idle to 1 for saturated.
    public var load = 0.0
    /// The titles that the plan puts on it.
    public var titles: TitleSet = []

    /// - Parameter prefixes: in CIDR notation.
    public init(name: String, site: String, capacityBytes: Int64, prefixes: [String]) {
      self.name = name
      key = Rendezvous.key(name)
      self.site = site
      siteKey = Rendezvous.key(site)
      self.capacityBytes = capacityBytes
      networks = Set(prefixes.compactMap { Network($0) })
    }

    var isOverloaded: Bool { load >= Steering.overload }
    var headroom: Double { max(0.01, 1 - load) }
  }

  /// An edge that may serve a client, and the length of its longest prefix that matches.
  private struct Match {
    let edge: Edge
    let bits: Int
  }

  /// A serving match and its rank: the smaller comes first.
  private struct Candidate {
    let edge: Edge
    let rank: [Double]
  }

  /// Each pathway repeats every variant of an HLS playlist.
  public static let maxPathways = 3
  /// The web app may fetch only from the edges that its page names, and a page names no more than these.
  public static let maxCandidates = 64
  /// From this load on, an edge comes last.
  public static let overload = 0.9
  /// Below this load, an edge is unlikely to be overloaded soon.
  private static let steadyLoad = 0.7

  /// By the `Rendezvous.key` of their names.
  private var edges: [UInt64: Edge] = [:]
  /// The keys of the edges that serve each network, ordered by site and name.
  private var servers: [Network: [UInt64]] = [:]
  /// The prefix lengths that have been seen, the longest first.
  private var lengths: [Int] = []

  public init(_ edges: [Edge]) { for edge in edges { set(edge) } }

  /// Adds an edge, or replaces the one with its name.
  public mutating func set(_ edge: Edge) {
    remove(edge.key)
    edges[edge.key] = edge
    for network in edge.networks {
      let index = position(of: edge, in: servers[network] ?? [])
      servers[network, default: []].insert(edge.key, at: index)
      if !lengths.contains(network.bits) { lengths = (lengths + [network.bits]).sorted(by: >) }
    }
  }

  /// - Parameter key: the `Rendezvous.key` of its name.
  public mutating func remove(_ key: UInt64) {
    guard let edge = edges[key] else { return }
    for network in edge.networks {
      let index = position(of: edge, in: servers[network] ?? [])
      servers[network]?.remove(at: index)
      if servers[network]?.isEmpty == true { servers[network] = nil }
    }
    edges[key] = nil
  }

  /// Changes an edge's state, if there is such an edge.
  /// - Parameter key: the `Rendezvous.key` of its name.
  public mutating func update(_ key: UInt64, _ change: (inout Edge) -> Void) {
    if let index = edges.index(forKey: key) { change(&edges.values[index]) }
  }

  /// Edges in order of preference: by the longest matching prefix, then by holdings, then by load. The last is from
  /// another site if there is one, so that a playback survives the loss of its site.
  /// - Parameters:
  ///   - title: its `Rendezvous.key`.
  ///   - playback: any number that differs between playbacks.
  ///   - admits: is given an edge's name.
  ///   - hasLeft: whether the client's network has left an edge. That counts only while another remains.
  public func choose(
    client: String, title: UInt64, playback: UInt64, admits: (String) -> Bool,
    hasLeft: (String) -> Bool = { _ in false }
  ) -> [String] {
    let serving = matches(for: client).filter { $0.edge.isServing && admits($0.edge.name) }
    let kept = serving.filter { !hasLeft($0.edge.name) }
    let matches = kept.isEmpty ? serving : kept
    let siteHeadroom = Dictionary(matches.map { ($0.edge.siteKey, $0.edge.headroom) }, uniquingKeysWith: +)
    let ranked = matches.map { match in
      let edge = match.edge
      let isHolder = edge.titles.contains(title)
      let site = Rendezvous.score(of: edge.siteKey, for: playback, weight: siteHeadroom[edge.siteKey] ?? 0)
      // Viewers spread over the holders. Among the others a title sticks to one, so that a site caches it only once.
      let own =
        isHolder
        ? Rendezvous.score(of: edge.key, for: playback, weight: edge.headroom)
        : Rendezvous.score(of: edge.key, for: title, weight: Double(edge.capacityBytes))
      return Candidate(
        edge: edge, rank: [edge.isOverloaded ? 1 : 0, -Double(match.bits), -site, isHolder ? 0 : 1, -own])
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
    let serving = names.compactMap(servingEdge)
    return (serving.filter { !$0.isOverloaded } + serving.filter(\.isOverloaded)).map(\.name)
  }

  /// Whether all of a playback's edges serve, and have capacity to spare.
  public func isSteady(_ names: [String]) -> Bool {
    names.allSatisfy { (servingEdge(named: $0)?.load ?? 1) < Self.steadyLoad }
  }

  private func servingEdge(named name: String) -> Edge? {
    edges[Rendezvous.key(name)].flatMap { $0.name == name && $0.isServing ? $0 : nil }
  }

  /// The edges that `choose` may ever give this client, the nearest first.
  public func candidates(for client: String) -> [String] { matches(for: client).map(\.edge.name) }

  /// At most `maxCandidates`, the longest prefix first.
  private func matches(for client: String) -> [Match] {
    guard !edges.isEmpty, let address = InternetAddress.bytes(client) else { return [] }
    var matches: [Match] = []
    var seen: Set<UInt64> = []
    for bits in lengths where bits <= 8 * address.count && matches.count < Self.maxCandidates {
      guard let keys = servers[Network(address, bits: bits)] else { continue }
      let limit = Self.maxCandidates - matches.count
      let start = keys.count > limit ? start(in: keys, for: address, limit: limit) : 0
      for offset in keys.indices {
        guard matches.count < Self.maxCandidates else { break }
        let key = keys[(start + offset) % keys.count]
        if seen.insert(key).inserted, let edge = edges[key] { matches.append(Match(edge: edge, bits: bits)) }
      }
    }
    return matches
  }

  /// Where a client's share of too many edges begins. Neighbouring clients get the same share, and it begins with a
  /// whole site if that fits.
  private func start(in keys: [UInt64], for address: [UInt8], limit: Int) -> Int {
    let neighbourhood = Network(address, bits: address.count == 4 ? 24 : 48)
    let index = Int(neighbourhood.key % UInt64(keys.count))
    let site = edges[keys[index]]?.site ?? ""
    let first = keys.partitionPoint { (edges[$0]?.site ?? "") < site }
    return index - first < limit ? first : index
  }

  private func position(of edge: Edge, in keys: [UInt64]) -> Int {
    keys.partitionPoint { key in edges[key].map { ($0.site, $0.name) < (edge.site, edge.name) } ?? false }
  }
}
