// Rates at the peak times what each operation costs. The costs of three nodes are corrected by `Growth`, since a large
// cluster has hardly any local replica, and batches hardly any messages.
//
// All is sized for one datacenter while another is lost. Clients spread over those that are left. What writes is
// charged to each datacenter in full, since each keeps three copies: an upper bound, as only one speaks to the client.

public struct ClusterSize {
  /// One kind of request at the peak.
  public struct Load {
    public let name: String
    /// In the whole world.
    public let perSecond: Double
    /// These three in one datacenter.
    public let cores: Double
    public let clientBitsPerSecond: Double
    public let internodeBitsPerSecond: Double
  }

  /// What one datacenter needs of a resource, and how many nodes have that much to give.
  public struct Need {
    public let resource: String
    public let amount: Double
    public let unit: String
    public let nodes: Double
  }

  /// A limit that more nodes do not lift.
  public struct Ceiling {
    public let name: String
    /// At which it is reached, with the other assumptions unchanged.
    public let subscribers: Double
    public let cause: String
  }

  private static let copies = 3.0
  private static let eventDays = 7.0
  /// A day's peak rate over its mean.
  private static let peakFactor = 3.0
  private static let maxMembers = 8_192.0
  private static let maxEdges = 4_096.0
  private static let maxSignOutsPerSecond = 200.0

  private var values: [Assumption: Double] = [:]
  private var rowBytes = 0.0
  public let growth: Growth
  public private(set) var loads: [Load] = []
  /// In one datacenter.
  public private(set) var nodes = ClusterSize.copies

  /// - Parameter given: what differs from the usual, such as `250M`.
  /// - Throws: where an assumption makes no sense, or a cost is missing.
  public init(_ costs: Costs, assuming given: [Assumption: String]) throws(SizingFailure) {
    growth = try Growth(costs)
    for assumption in Assumption.allCases {
      values[assumption] = try assumption.value(of: given[assumption] ?? assumption.usual)
    }
    guard self[.home] + self[.search] <= 100 else {
      throw SizingFailure(description: "--home and --search must not add up to more than 100%")
    }
    let dailyViewings = percent(.daily, of: self[.subscribers]) * self[.viewings]
    rowBytes =
      try dailyViewings * self[.historyDays] * costs.number("disk_bytes", "viewing")
      + dailyViewings * self[.minutes] * Self.eventDays * costs.number("disk_bytes", "event")
      + self[.titles] * costs.number("disk_bytes", "title")
    // The costs depend on the size. They change little from a few dozen nodes on, so this settles quickly.
    for _ in 0..<8 {
      loads = try loads(costs)
      nodes = needs.map(\.nodes).reduce(max(Self.copies, self[.nodes]), max)
    }
  }

  private func loads(_ costs: Costs) throws(SizingFailure) -> [Load] {
    // With three nodes, one of a row's three replicas is always local.
    let bytesFactor = (1 - 1 / nodes) / (1 - 1 / Self.copies)
    var loads: [Load] = []
    for (name, perSecond, writes) in try rates(costs) {
      let served = perSecond / max(1, datacenters - 1)
      let worked = writes ? perSecond : served
      let grown = Growth.Work(rawValue: name).map { growth.cost(of: $0, nodes: nodes).cpuMicroseconds } ?? 0
      loads.append(
        Load(
          name: name, perSecond: perSecond,
          cores: try worked * max(grown, costs.number("operations", name, "cpu_us")) / 1e6,
          clientBitsPerSecond: try served * 8 * costs.number("operations", name, "client_bytes"),
          internodeBitsPerSecond: try worked * 8 * bytesFactor * costs.number("operations", name, "internode_bytes")))
    }
    return loads
  }

  private subscript(assumption: Assumption) -> Double { values[assumption] ?? 0 }

  private func percent(_ assumption: Assumption, of whole: Double) -> Double { whole * self[assumption] / 100 }

  /// A player sends a heartbeat each 20 s, with its position, and every third one with events.
  private func rates(_ costs: Costs) throws(SizingFailure) -> [(name: String, perSecond: Double, writes: Bool)] {
    // The player of an older release used three routes.
    let hasHeartbeat = (try? costs.number("operations", "heartbeat", "cpu_us")) != nil
    let steeringSeconds = try costs.interval("steering", inEarlierReleases: 10)
    let refreshSeconds = try costs.interval("refresh", inEarlierReleases: 300)
    let intervals: [(name: String, seconds: Double)] =
      hasHeartbeat ? [("heartbeat", 20)] : [("position", 10), ("renewal", 20), ("events", 60)]
    let browsing = self[.subscribers] / 1e6 * self[.browsing]
    let (home, search) = (percent(.home, of: browsing), percent(.search, of: browsing))
    let cold = percent(.cold, of: home)
    return [
      ("home", home - cold, false), ("home_cold", cold, false), ("search", search, false),
      ("profiles", max(0, browsing - home - search), false), ("manifest", streams / self[.minutes] / 60, true),
    ] + intervals.map { ($0.name, streams / $0.seconds, true) } + [
      ("steering", self[.edge] > 0 ? streams / steeringSeconds : 0, false),
      ("refresh", streams / refreshSeconds, true),
    ]
  }

  public var needs: [Need] {
    func need(_ resource: String, _ amount: Double, _ unit: String, perNode: Double) -> Need {
      Need(
        resource: resource, amount: amount, unit: unit,
        nodes: (amount / percent(.utilization, of: perNode)).rounded(.up))
    }
    // What one node sends, another receives.
    let bits = loads.reduce(0.0) { $0 + $1.clientBitsPerSecond + 2 * $1.internodeBitsPerSecond }
    let idleCores = nodes * growth.cost(of: .idle, nodes: nodes).cpuMicroseconds / 1e6
    let connections = streams / max(1, datacenters - 1) / self[.streamsPerConnection]
    return [
      need("Cores", loads.map(\.cores).reduce(idleCores, +), "", perNode: 1),
      need("Disk", rowBytes * Self.copies, "B", perNode: self[.nodeDisk]),
      need("Network", bits, "bit/s", perNode: self[.nodeNetwork]),
      need("Connections", connections, "", perNode: self[.nodeConnections]),
    ]
  }

  /// The lowest first.
  public var ceilings: [Ceiling] {
    let neededNodes = needs.map { $0.nodes * datacenters }.reduce(1, max)
    let signOutsPerSubscriber = percent(.signOuts, of: Self.peakFactor / 86_400)
    let all = [
      Ceiling(
        name: "members", subscribers: self[.subscribers] * Self.maxMembers / neededNodes,
        cause: "a cluster has at most 8,192 nodes"),
      Ceiling(
        name: "edges",
        subscribers: self[.subscribers] * Self.maxEdges * self[.edgeNetwork] / percent(.edge, of: mediaBitsPerSecond),
        cause: "a cluster steers to at most 4,096 edges, so further traffic needs a CDN"),
      Ceiling(
        name: "sign_outs", subscribers: Self.maxSignOutsPerSecond / signOutsPerSubscriber,
        cause: "every node follows all sign-outs, and above 200 a second each request needs a serial read"),
    ]
    return all.filter(\.subscribers.isFinite).sorted { $0.subscribers < $1.subscribers }
  }

  public var streams: Double { percent(.streaming, of: self[.subscribers]) }
  public var datacenters: Double { self[.datacenters] }
  /// In one datacenter; no two copies share one.
  public var machines: Double { max(Self.copies, machines(for: nodes)) }
  public func machines(for nodes: Double) -> Double { (nodes / self[.cores]).rounded(.up) }
  /// As many as the rows have.
  public var mediaCopies: Double { Self.copies * datacenters }
  public var mediaBytes: Double { self[.titles] * self[.titleBytes] * mediaCopies }
  public var mediaBitsPerSecond: Double { streams * self[.bitrate] }
  public var originBitsPerSecond: Double { mediaBitsPerSecond - percent(.edge, of: mediaBitsPerSecond) }
}
