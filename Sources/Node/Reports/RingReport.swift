// What a node tells an operator of its cluster: who is in it, who answers, who holds which tokens. The admin endpoint
// sends it as JSON under `/ring`; `marquee status` and `marquee ring` read it back and lay it out as nodetool does.

import Base
import Membership
import Metadata
import Ring
import Web

public struct RingReport: Equatable, Sendable {
  /// What a node is at.
  public enum State: String, CaseIterable, APIValue, Sendable {
    case normal
    /// It fetches its share of the rows still.
    case joining
    /// Others fetch theirs from it.
    case leaving
  }

  /// As `Vitals.Rows`.
  public enum Rows: String, CaseIterable, APIValue, Sendable {
    case whole, rebuilding, lost
  }

  public struct Line: Equatable, Sendable {
    public var address: String
    public var hostID: String
    public var datacenter: String
    public var rack: String
    public var isUp: Bool
    public var state = State.normal
    /// Bytes of the node's store; nil where the node that was asked does not know.
    public var loadBytes: Int64?
    public var tokens: [Token]
    /// How far its clock is ahead of the cluster's; nil where it has not told it lately.
    public var skewMilliseconds: Int64?
    /// It refuses writes that would go by that clock.
    public var isClockRefused = false
    /// Whether it refuses rows since a file was damaged or its data directory went back in time.
    public var rows = Rows.whole
    /// It has missed writes that hinted handoff or repair has yet to deliver.
    public var isBehind = false
    /// The time since its least recently repaired range was repaired; nil if that is not known.
    public var oldestUnrepairedSeconds: Int64?
    /// When it last crashed, since 1970; nil unless that was recently.
    public var crashedAtMilliseconds: Int64?
    public var ailments: [Ailment] = []

    /// Whether its clock is worth a warning.
    public var isSkewed: Bool { (skewMilliseconds ?? 0).magnitude > VitalsExchange.warnedMicroseconds / 1_000 }

    public init(
      address: String, hostID: String, datacenter: String, rack: String, isUp: Bool, loadBytes: Int64?, tokens: [Token]
    ) {
      self.address = address
      self.hostID = hostID
      self.datacenter = datacenter
      self.rack = rack
      self.isUp = isUp
      self.loadBytes = loadBytes
      self.tokens = tokens
    }
  }

  /// One table on the node that was asked.
  public struct TableLine: Equatable, Sendable {
    /// With its keyspace.
    public var name: String
    public var sizeBytes: Int64
    public var deadBytes: Int64
    /// The mean of recent reads.
    public var tombstonesPerRead: Double
    var oldestUnrepairedSeconds: Int64?
  }

  public var clusterName: String
  public var schemaEpoch: Int64
  /// The node that was asked.
  public var hostID = ""
  /// What moves between the nodes, and the step that is under way; nil where nothing does.
  public var movement: String?
  /// What that waits for: sentences that name the nodes, with the reason.
  public var waits: [String] = []
  /// The store's folder of the node that was asked: no two nodes of one machine have the same.
  public var dataDirectory = ""
  /// The seeds that refuse the node that was asked or cannot be reached, each with the reason.
  public var seedTroubles: [String] = []
  /// Why the node that was asked cannot join the others; nil where it can, or is one of them.
  public var joinTrouble: String?
  /// By datacenter, then address.
  public var lines: [Line]
  /// IP addresses of the nodes that are down or rebuilding: no tombstone in their ranges becomes purgeable.
  public var purgingHeldBy: [String] = []
  /// The first hundred, by name.
  public var tables: [TableLine] = []

  public init(clusterName: String, schemaEpoch: Int64, lines: [Line]) {
    self.clusterName = clusterName
    self.schemaEpoch = schemaEpoch
    self.lines = lines
  }

  /// The cluster as `metadata` has it now.
  /// - Parameters:
  ///   - awaited: whom the transition under way waits for.
  ///   - loadBytes: a member's stored bytes, where known.
  public init(_ metadata: Metadata, awaited: [AwaitedMember], loadBytes: (UUID) -> Int64?) {
    let snapshot = metadata.snapshot
    clusterName = snapshot.clusterName
    schemaEpoch = Int64(snapshot.epoch)
    lines = snapshot.members.map { member in
      Line(
        address: member.address, hostID: "\(member.hostID)", datacenter: member.datacenter, rack: member.rack,
        isUp: metadata.isAlive(member.hostID), loadBytes: loadBytes(member.hostID), tokens: member.tokens.sorted())
    }
    hostID = "\(snapshot.localHostID)"
    let transition = snapshot.topology.transition
    if let transition {
      let text = MovementText(transition, in: snapshot)
      movement = text.step
      waits = text.waits(for: awaited)
    }
    for index in lines.indices {
      let member = snapshot.members[index].hostID
      if transition?.isJoining(member) ?? false { lines[index].state = .joining }
      if transition?.isLeaving(member) ?? false { lines[index].state = .leaving }
    }
    lines.sort { ($0.datacenter, $0.address) < ($1.datacenter, $1.address) }
  }

  /// Addresses of the nodes that answer and hold their share.
  public var addressesUp: Set<String> { Set(lines.filter { $0.isUp && $0.state != .joining }.map(\.address)) }
}

extension RingReport: APIObject {
  public static let blank = RingReport(clusterName: "", schemaEpoch: 0, lines: [])

  public static func apiValue(_ json: JSON) -> Self? {
    json["cluster"]?.string != nil && json["nodes"]?.array != nil ? Self(response: json) : nil
  }

  public mutating func list(_ field: inout APIFields) {
    field("cluster", &clusterName)
    field("schema_epoch", &schemaEpoch)
    field("host_id", &hostID, "The node that was asked.")
    field("movement", &movement, "The step of the topology change in progress.", presence: .nullable)
    field("waits", &waits)
    field("data_directory", &dataDirectory)
    field("seed_troubles", &seedTroubles)
    field("join_trouble", &joinTrouble, presence: .nullable)
    field("purging_held_by", &purgingHeldBy)
    field("tables", &tables)
    field("nodes", &lines)
  }
}

extension RingReport.Line: APIObject {
  public static let blank = Self(
    address: "", hostID: "", datacenter: "", rack: "", isUp: false, loadBytes: nil, tokens: [])

  private var status: String {
    get { isUp ? "up" : "down" }
    set { isUp = newValue == "up" }
  }

  public mutating func list(_ field: inout APIFields) {
    field("address", &address)
    field("host_id", &hostID)
    field("datacenter", &datacenter)
    field("rack", &rack)
    field("status", &status, kind: .oneOf(["up", "down"]))
    field("state", &state)
    field("load_bytes", &loadBytes, presence: .nullable)
    field("tokens", &tokens)
    field("clock_skew_ms", &skewMilliseconds, presence: .nullable)
    field("clock_refused", &isClockRefused)
    field("rows", &rows)
    field("behind", &isBehind)
    field("ailments", &ailments, "What is wrong with it, as the node that was asked sees it.")
    field("crashed_at_ms", &crashedAtMilliseconds, "Its last crash within seven days.", presence: .nullable)
    field("oldest_unrepaired_seconds", &oldestUnrepairedSeconds, presence: .nullable)
  }
}

extension RingReport.TableLine: APIObject {
  public static let blank = Self(name: "", sizeBytes: 0, deadBytes: 0, tombstonesPerRead: 0)

  public mutating func list(_ field: inout APIFields) {
    field("table", &name)
    field("size_bytes", &sizeBytes)
    field("dead_bytes", &deadBytes)
    field("tombstones_per_read", &tombstonesPerRead)
    field("oldest_unrepaired_seconds", &oldestUnrepairedSeconds, presence: .nullable)
  }
}
