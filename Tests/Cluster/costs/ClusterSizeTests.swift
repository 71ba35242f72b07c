import Sizing
import Testing

@Suite struct ClusterSizeTests {
  private static let names = [
    "home", "home_cold", "search", "profiles", "manifest", "position", "renewal", "events", "steering", "refresh",
    "unknown",
  ]

  /// A request has 900 - 900 / nodes internode bytes.
  private static func scale(nodes: Int) -> String {
    let request = #"{"operations":6,"bytes":\#(900 - 900 / nodes),"cpu_us":50}"#
    let idle = #"{"operations":9,"own_operations":2,"bytes":9,"cpu_us":0}"#
    return #""\#(nodes)":{"idle":\#(idle),"manifest":\#(request),"heartbeat":\#(request)}"#
  }

  private func size(
    _ given: [Assumption: String] = [:], without missing: String = "", sizes: [Int] = [3, 6, 12]
  ) throws -> ClusterSize {
    let operations = Self.names.filter { $0 != missing }
      .map { #""\#($0)":{"cpu_us":100,"client_bytes":1000,"internode_bytes":500.0,"more":1}"# }.joined(separator: ",")
    let text = """
      {"date":"2026-01-01","operations":{\(operations)},"disk_bytes":{"viewing":50,"title":1000,"event":10},
      "scale":{\(sizes.map(Self.scale).joined(separator: ","))}}
      """
    return try ClusterSize(Costs(Array(text.utf8)), assuming: given)
  }

  /// By hand: 4,259,259 writes and half of 2,560,000 reads a second; 146 billion viewings and 63 billion events in
  /// three copies; media in nine.
  @Test func theProductsNumbers() throws {
    let size = try size([.edge: "90"])
    #expect(
      size.loads.map { Int($0.perSecond) }
        == [24_000, 6000, 18_000, 12_000, 9259, 2_500_000, 1_250_000, 416_666, 2_500_000, 83_333])
    #expect(size.needs.map { Quantity.text($0.amount, $0.unit) } == ["553.9", "23.8 TB", "93.7 Gbit/s", "125k"])
    #expect(size.needs.map(\.nodes) == [1108, 96, 188, 245])
    #expect([size.nodes, size.machines, size.mediaBytes, size.originBitsPerSecond] == [1108, 35, 13.5e15, 12.5e12])
  }

  @Test func theModelContinuesTheMeasuredSizes() throws {
    let cost = try size().growth.cost(of: .heartbeat, nodes: 150)
    #expect(abs(cost.internodeBytes - 894) < 0.01 && abs(cost.replicaOperations - 6) < 0.01)
    #expect(try size().growth.cost(of: .idle, nodes: 84).replicaOperations == 3)
    #expect(throws: SizingFailure.self) { try size(sizes: [3]) }
  }

  @Test func theLowestCeilingComesFirst() throws {
    #expect(
      try size([.signOuts: "0.1", .edgeNetwork: "10G"]).ceilings.map(\.name) == ["edges", "members", "sign_outs"])
    #expect(try size([.signOuts: "0", .edge: "0"]).ceilings.map(\.name) == ["members"])
    let ceiling = try #require(try size([.signOuts: "10"]).ceilings.first)
    #expect(ceiling.name == "sign_outs" && Quantity.text(ceiling.subscribers) == "57.6M")
  }

  @Test func theBuiltInCostsHaveRareRefreshesAndNoCeilingBelow250Million() throws {
    let size = try ClusterSize(Costs(Costs.builtIn), assuming: [:])
    #expect(size.loads.suffix(2).map { Int($0.perSecond) } == [833_333, 6410])
    #expect(size.ceilings.allSatisfy { $0.subscribers >= 250e6 })
  }

  @Test func costsOfAnEarlierReleaseAreCompletedWithTheBuiltInOnes() throws {
    let operations = Self.names.prefix(8).map { #""\#($0)":{"cpu_us":1,"client_bytes":1,"internode_bytes":1}"# }
    let text = """
      {"date":"2026-01-01","operations":{\(operations.joined(separator: ","))},"disk_bytes":{"viewing":1,"title":1}}
      """
    #expect(try ClusterSize(Costs(Array(text.utf8)), assuming: [:]).loads.allSatisfy { $0.cores > 0 })
  }

  @Test func costsThatAreNotPacedSayWhatTheyLack() throws {
    let size = try size()
    #expect(size.measuredStreamsPerNode == nil && size.omissions.contains("TLS") && size.omissions.contains("artwork"))
  }

  @Test func theScarcestResourceDecidesAndThreeIsTheLeast() throws {
    #expect(try size([.nodeDisk: "10G"]).nodes == 4759)
    #expect(try size([.subscribers: "1.5k", .datacenters: "1"]).nodes == 3)
  }

  @Test func nonsenseIsRefused() {
    for text in ["", "M", "-1", "nan", "inf", "many", "1e99"] {
      #expect(throws: SizingFailure.self) { try size([.subscribers: text]) }
    }
    #expect(throws: SizingFailure.self) { try size([.datacenters: "2.5"]) }
    #expect(throws: SizingFailure.self) { try size([.home: "80"]) }
    #expect(throws: SizingFailure.self) { try size(without: "renewal") }
    #expect(throws: SizingFailure.self) { try Costs(Array("[]".utf8)) }
  }

  @Test func theBuiltInCostsAreComplete() throws { _ = try ClusterSize(Costs(Costs.builtIn), assuming: [:]) }
}
