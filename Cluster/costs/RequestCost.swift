// What one request costs a cluster of any size, and how much of that falls on each datacenter.
//
// Only one node speaks to the client. The replicas' part is measured with three replicas, and is multiplied by how far
// the request's statements reach among several datacenters.
//
// The measured cluster is small, so messages to the same peer often share a packet. In a large one they do not, and
// each packet that was saved is charged.

struct RequestCost {
  private static let copies = 3.0

  private var clientMicroseconds = 0.0
  private var replicaMicroseconds = 0.0
  private var internodeBytes: Double
  /// Shares of the replicas' work: sparse quorum writes, and statements that reach every datacenter. The rest is local.
  private var quorumShare = 0.0
  private var globalShare = 0.0
  let clientBytes: Double

  /// From the `paced` section, for a datacenter of `nodes`.
  init(paced name: String, in costs: Costs, nodes: Double) throws(SizingFailure) {
    func figure(_ key: String) throws(SizingFailure) -> Double { try costs.number("paced", "operations", name, key) }
    let remoteFactor = Self.remoteFactor(nodes, measuredOn: max(Self.copies, try costs.number("paced", "nodes")))
    let messages = try 2 * figure("internode_requests") * remoteFactor
    let savedPackets = try max(0, messages - figure("internode_packets"))
    let replica = try figure("replica_cpu_us")
    clientMicroseconds = try max(0, figure("cpu_us") - replica)
    replicaMicroseconds = try replica + savedPackets * costs.number("paced", "packet_cpu_us")
    internodeBytes = try figure("internode_bytes") * remoteFactor
    quorumShare = try min(1, figure("quorum_share"))
    globalShare = try min(1 - quorumShare, figure("global_share"))
    clientBytes = try figure("client_bytes")
  }

  /// From a file without that section. It does not tell the parts apart, so every datacenter pays for a whole write.
  init(unpaced name: String, writes: Bool, in costs: Costs, growth: Growth, nodes: Double) throws(SizingFailure) {
    func figure(_ key: String) throws(SizingFailure) -> Double { try costs.number("operations", name, key) }
    let grown = Growth.Work(rawValue: name).map { growth.cost(of: $0, nodes: nodes).cpuMicroseconds } ?? 0
    replicaMicroseconds = try max(grown, figure("cpu_us"))
    internodeBytes = try figure("internode_bytes") * Self.remoteFactor(nodes, measuredOn: Self.copies)
    globalShare = writes ? 1 : 0
    clientBytes = try figure("client_bytes")
  }

  /// The larger a cluster is, the more rarely a replica is the coordinator itself.
  private static func remoteFactor(_ nodes: Double, measuredOn measured: Double) -> Double {
    (1 - 1 / nodes) / (1 - 1 / measured)
  }

  /// Summed over the `running` of all `datacenters`.
  func total(datacenters: Double, running: Double) -> (cpuMicroseconds: Double, internodeBytes: Double) {
    let quorum = (Self.copies * datacenters / 2).rounded(.down) + 1
    // A sparse write goes to all local replicas, and to as many remote ones as the quorum needs.
    let sparseFactor = min(max(1, quorum / Self.copies), running)
    let reach = (1 - quorumShare - globalShare) + quorumShare * sparseFactor + globalShare * running
    return (clientMicroseconds + reach * replicaMicroseconds, reach * internodeBytes)
  }
}
