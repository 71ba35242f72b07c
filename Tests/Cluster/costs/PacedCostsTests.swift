import Sizing
import Testing

/// The expected figures are computed by hand, for 1,250,000 heartbeats a second.
@Suite struct PacedCostsTests {
  private static let names = [
    "home", "home_cold", "search", "profiles", "manifest", "artwork", "playlist", "first_heartbeats", "last_heartbeat",
    "heartbeat", "steering", "refresh",
  ]

  /// Every request takes 40 µs on the client's node and 60 on replicas. The saturated heartbeat must not count.
  private func size(
    _ given: [Assumption: String] = [:], quorum: Double = 0, global: Double = 0, requests: Double = 0,
    packets: Double = 0, without missing: String = ""
  ) throws -> ClusterSize {
    let cost = """
      {"cpu_us":100,"replica_cpu_us":60,"client_bytes":1000,"internode_bytes":800,"internode_requests":\(requests),
      "internode_packets":\(packets),"quorum_share":\(quorum),"global_share":\(global)}
      """
    let operations = Self.names.filter { $0 != missing }.map { #""\#($0)":\#(cost)"# }.joined(separator: ",")
    let text = """
      {"date":"2026-01-01","operations":{"heartbeat":{"cpu_us":9000,"client_bytes":1,"internode_bytes":1}},
      "disk_bytes":{"viewing":1,"title":1},"interval_s":{"steering":30,"refresh":3900},
      "paced":{"nodes":9,"streams_per_node":20000,"idle_cpu_us":10000,"packet_cpu_us":20,"operations":{\(operations)}}}
      """
    return try ClusterSize(Costs(Array(text.utf8)), assuming: given)
  }

  private func load(_ name: String, in size: ClusterSize) throws -> ClusterSize.Load {
    try #require(size.loads.first { $0.name == name })
  }

  /// With three datacenters, two run, and each has 625,000 heartbeats a second. A quorum is five of nine replicas.
  @Test(arguments: [
    ("3", 0.0, 0.0, 62.5), ("3", 1, 0, 87.5), ("3", 0, 1, 100), ("3", 0.5, 0.25, 84.375),
    ("1", 1, 0, 125), ("1", 0, 1, 125), ("2", 1, 0, 125), ("5", 1, 0, 62.5), ("5", 0, 1, 87.5),
  ])
  func aDatacenterPaysForItsOwnClientsAndForTheReplicasThatAreReached(
    datacenters: String, quorum: Double, global: Double, cores: Double
  ) throws {
    let heartbeat = try load("heartbeat", in: size([.datacenters: datacenters], quorum: quorum, global: global))
    #expect(abs(heartbeat.cores - cores) < 0.001)
  }

  /// Eight remote requests among nine nodes are nine among many, and so 18 messages.
  @Test(arguments: [(4.0, 237.5), (18, 62.5), (30, 62.5)])
  func messagesShareNoPacketsInALargeCluster(packets: Double, cores: Double) throws {
    let heartbeat = try load("heartbeat", in: size([.nodes: "1M"], requests: 8, packets: packets))
    #expect(abs(heartbeat.cores - cores) < 0.001)
    #expect(abs(heartbeat.internodeBitsPerSecond / 4.5e9 - 1) < 0.001)
  }

  @Test func artworkPlaylistsAndTheEndsOfAViewingCount() throws {
    let size = try size([.images: "10", .playlists: "4"])
    let names = ["artwork", "playlist", "first_heartbeats", "last_heartbeat"]
    #expect(try names.map { Int(try load($0, in: size).perSecond) } == [60_000, 37_037, 18_518, 9259])
    #expect(!size.omissions.contains("artwork") && size.omissions.contains("encoding"))
  }

  /// 2,283,818 requests a second take 114.2 cores in each of two datacenters, and an idle node a hundredth of one.
  @Test func idleWorkCountsAndThePlannedLoadIsStated() throws {
    let size = try size([.images: "10", .playlists: "4", .streamsPerConnection: "1k"])
    #expect(size.nodes == 234)
    #expect(Int(size.streamsPerNode) == 53_418 && size.measuredStreamsPerNode == 20_000)
  }

  @Test func aMissingCostIsRefused() {
    #expect(throws: SizingFailure.self) { try size(without: "artwork") }
  }
}
