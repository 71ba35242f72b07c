// Rates at the peak times what each operation costs: a straight line from three nodes, which knows nothing of what
// grows with their number, such as gossip.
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

  private static let copies = 3.0
  private static let mediaCopies = 2.0

  private var values: [Assumption: Double] = [:]
  public private(set) var loads: [Load] = []
  private var rowBytes = 0.0

  /// - Parameter given: what differs from the usual, such as `250M`.
  /// - Throws: where an assumption makes no sense, or a cost is missing.
  public init(_ costs: Costs, assuming given: [Assumption: String]) throws(SizingFailure) {
    for assumption in Assumption.allCases {
      values[assumption] = try assumption.value(of: given[assumption] ?? assumption.usual)
    }
    guard self[.home] + self[.search] <= 100 else {
      throw SizingFailure(description: "--home and --search must not add up to more than 100%")
    }
    for (name, perSecond, writes) in rates(
      hasHeartbeat: (try? costs.number("operations", "heartbeat", "cpu_us")) != nil)
    {
      let served = perSecond / max(1, datacenters - 1)
      let worked = writes ? perSecond : served
      loads.append(
        Load(
          name: name, perSecond: perSecond, cores: try worked * costs.number("operations", name, "cpu_us") / 1e6,
          clientBitsPerSecond: try served * 8 * costs.number("operations", name, "client_bytes"),
          internodeBitsPerSecond: try worked * 8 * costs.number("operations", name, "internode_bytes")))
    }
    let viewings = percent(.daily, of: self[.subscribers]) * self[.viewings] * self[.historyDays]
    rowBytes =
      try viewings * costs.number("disk_bytes", "viewing") + self[.titles] * costs.number("disk_bytes", "title")
  }

  private subscript(assumption: Assumption) -> Double { values[assumption] ?? 0 }

  private func percent(_ assumption: Assumption, of whole: Double) -> Double { whole * self[assumption] / 100 }

  /// A player sends a heartbeat each 20 s, with its position, and every third one with events.
  /// - Parameter hasHeartbeat: false for costs of an older release, whose player used three routes.
  private func rates(hasHeartbeat: Bool) -> [(name: String, perSecond: Double, writes: Bool)] {
    let intervals: [(name: String, seconds: Double)] =
      hasHeartbeat ? [("heartbeat", 20)] : [("position", 10), ("renewal", 20), ("events", 60)]
    let browsing = self[.subscribers] / 1e6 * self[.browsing]
    let (home, search) = (percent(.home, of: browsing), percent(.search, of: browsing))
    let cold = percent(.cold, of: home)
    return [
      ("home", home - cold, false), ("home_cold", cold, false), ("search", search, false),
      ("profiles", max(0, browsing - home - search), false), ("manifest", streams / self[.minutes] / 60, true),
    ] + intervals.map { ($0.name, streams / $0.seconds, true) }
  }

  public var needs: [Need] {
    func need(_ resource: String, _ amount: Double, _ unit: String, perNode: Double) -> Need {
      Need(
        resource: resource, amount: amount, unit: unit,
        nodes: (amount / percent(.utilization, of: perNode)).rounded(.up))
    }
    // What one node sends, another receives.
    let bits = loads.reduce(0.0) { $0 + $1.clientBitsPerSecond + 2 * $1.internodeBitsPerSecond }
    return [
      need("Cores", loads.map(\.cores).reduce(0, +), "", perNode: 1),
      need("Disk", rowBytes * Self.copies, "B", perNode: self[.nodeDisk]),
      need("Network", bits, "bit/s", perNode: self[.nodeNetwork]),
    ]
  }

  public var streams: Double { percent(.streaming, of: self[.subscribers]) }
  public var datacenters: Double { self[.datacenters] }
  /// In one datacenter.
  public var nodes: Double { needs.map(\.nodes).reduce(Self.copies, max) }
  /// In one datacenter; no two copies share one.
  public var machines: Double { max(Self.copies, (nodes / self[.cores]).rounded(.up)) }
  public var mediaBytes: Double { self[.titles] * self[.titleBytes] * Self.mediaCopies }
  public var mediaBitsPerSecond: Double { streams * self[.bitrate] }
  public var originBitsPerSecond: Double { mediaBitsPerSecond - percent(.edge, of: mediaBitsPerSecond) }
}
