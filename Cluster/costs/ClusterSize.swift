// Rates at the peak times what each request costs (`RequestCost`).
//
// All is sized for one datacenter while another is lost. Clients spread over those that are left.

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

  private struct Rate {
    let name: String
    let perSecond: Double
    let writes: Bool

    init(_ name: String, _ perSecond: Double, writes: Bool = false) {
      self.name = name
      self.perSecond = perSecond
      self.writes = writes
    }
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
  private let costs: Costs
  public let growth: Growth
  /// The load of the node on which heartbeats were measured; nil if the costs are not paced.
  public let measuredStreamsPerNode: Double?
  private let measuredIdleMicroseconds: Double?
  public private(set) var loads: [Load] = []
  /// In one datacenter.
  public private(set) var nodes = ClusterSize.copies

  /// - Parameter given: what differs from the usual, such as `250M`.
  /// - Throws: where an assumption makes no sense, or a cost is missing.
  public init(_ costs: Costs, assuming given: [Assumption: String]) throws(SizingFailure) {
    self.costs = costs
    growth = try Growth(costs)
    measuredStreamsPerNode = try costs.isPaced ? costs.number("paced", "streams_per_node") : nil
    measuredIdleMicroseconds = try costs.isPaced ? costs.number("paced", "idle_cpu_us") : nil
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
      loads = []
      for rate in try rates() { loads.append(try load(at: rate)) }
      nodes = needs.map(\.nodes).reduce(max(Self.copies, self[.nodes]), max)
    }
  }

  private func load(at rate: Rate) throws(SizingFailure) -> Load {
    let cost =
      try costs.isPaced
      ? RequestCost(paced: rate.name, in: costs, nodes: nodes)
      : RequestCost(unpaced: rate.name, writes: rate.writes, in: costs, growth: growth, nodes: nodes)
    let total = cost.total(datacenters: datacenters, running: runningDatacenters)
    let served = rate.perSecond / runningDatacenters
    return Load(
      name: rate.name, perSecond: rate.perSecond, cores: served * total.cpuMicroseconds / 1e6,
      clientBitsPerSecond: served * 8 * cost.clientBytes, internodeBitsPerSecond: served * 8 * total.internodeBytes)
  }

  private subscript(assumption: Assumption) -> Double { values[assumption] ?? 0 }

  private func percent(_ assumption: Assumption, of whole: Double) -> Double { whole * self[assumption] / 100 }

  /// A player sends a heartbeat each 20 s, with its position, and every third one with events.
  private func rates() throws(SizingFailure) -> [Rate] {
    let browsing = self[.subscribers] / 1e6 * self[.browsing]
    let home = percent(.home, of: browsing)
    let search = percent(.search, of: browsing)
    let cold = percent(.cold, of: home)
    let starts = streams / self[.minutes] / 60
    var rates = [
      Rate("home", home - cold), Rate("home_cold", cold), Rate("search", search),
      Rate("profiles", max(0, browsing - home - search)), Rate("manifest", starts, writes: true),
    ]
    if costs.isPaced {
      rates += [
        Rate("artwork", cold * self[.images]), Rate("playlist", starts * self[.playlists]),
        Rate("first_heartbeats", 2 * starts, writes: true), Rate("last_heartbeat", starts, writes: true),
      ]
    }
    // The player of an older release used three routes.
    let hasHeartbeat = costs.isPaced || (try? costs.number("operations", "heartbeat", "cpu_us")) != nil
    let intervals: [(name: String, seconds: Double)] =
      hasHeartbeat ? [("heartbeat", 20)] : [("position", 10), ("renewal", 20), ("events", 60)]
    rates += intervals.map { Rate($0.name, streams / $0.seconds, writes: true) }
    let steering = try streams / costs.interval("steering", inEarlierReleases: 10)
    let refreshes = try streams / costs.interval("refresh", inEarlierReleases: 300)
    return rates + [Rate("steering", self[.edge] > 0 ? steering : 0), Rate("refresh", refreshes, writes: true)]
  }

  /// What the size does not include.
  public var omissions: [String] {
    let always = [
      "load balancers and TLS handshakes", "serving video and audio", "pages, scripts and browsers' token refreshes",
      "sign-ins", "pauses and seeks", "billing", "DRM licences", "encoding", "training",
      "repair, base backups and compaction of large tables",
      "forwarding between datacenters and hints for a lost one", "rows other than viewings, events and titles",
    ]
    let unpaced = ["TLS", "continuous backup", "artwork", "playlists", "a viewing's first and last heartbeats"]
    return costs.isPaced ? always : unpaced + always
  }

  public var needs: [Need] {
    func need(_ resource: String, _ amount: Double, _ unit: String, perNode: Double) -> Need {
      Need(
        resource: resource, amount: amount, unit: unit,
        nodes: (amount / percent(.utilization, of: perNode)).rounded(.up))
    }
    // What one node sends, another receives.
    let bits = loads.reduce(0.0) { $0 + $1.clientBitsPerSecond + 2 * $1.internodeBitsPerSecond }
    let idleCores = nodes * (measuredIdleMicroseconds ?? growth.cost(of: .idle, nodes: nodes).cpuMicroseconds) / 1e6
    let connections = streams / runningDatacenters / self[.streamsPerConnection]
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
  private var runningDatacenters: Double { max(1, datacenters - 1) }
  /// While a datacenter is lost.
  public var streamsPerNode: Double { streams / runningDatacenters / nodes }
  /// In one datacenter; no two copies share one.
  public var machines: Double { max(Self.copies, machines(for: nodes)) }
  public func machines(for nodes: Double) -> Double { (nodes / self[.cores]).rounded(.up) }
  /// As many as the rows have.
  public var mediaCopies: Double { Self.copies * datacenters }
  public var mediaBytes: Double { self[.titles] * self[.titleBytes] * mediaCopies }
  public var mediaBitsPerSecond: Double { streams * self[.bitrate] }
  public var originBitsPerSecond: Double { mediaBitsPerSecond - percent(.edge, of: mediaBitsPerSecond) }
}
