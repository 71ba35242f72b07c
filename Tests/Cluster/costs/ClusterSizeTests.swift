import Sizing
import Testing

@Suite struct ClusterSizeTests {
  private func size(_ given: [Assumption: String] = [:], without missing: String = "") throws -> ClusterSize {
    let names = ["home", "home_cold", "search", "profiles", "manifest", "position", "renewal", "events", "unknown"]
    let operations = names.filter { $0 != missing }
      .map { #""\#($0)":{"cpu_us":100,"client_bytes":1000,"internode_bytes":500.0,"more":1}"# }.joined(separator: ",")
    let text = #"{"date":"2026-01-01","operations":{\#(operations)},"disk_bytes":{"viewing":50,"title":1000}}"#
    return try ClusterSize(Costs(Array(text.utf8)), assuming: given)
  }

  /// By hand: 4,175,926 writes and half of 60,000 reads a second; 146 billion viewings in three copies.
  @Test func theProductsNumbers() throws {
    let size = try size([.edge: "90"])
    #expect(
      size.loads.map { Int($0.perSecond) } == [24_000, 6000, 18_000, 12_000, 9259, 2_500_000, 1_250_000, 416_666])
    #expect(size.needs.map { Quantity.text($0.amount, $0.unit) } == ["420.6", "21.9 TB", "50.6 Gbit/s"])
    #expect(size.needs.map(\.nodes) == [842, 88, 102])
    #expect([size.nodes, size.machines, size.mediaBytes, size.originBitsPerSecond] == [842, 27, 3e15, 12.5e12])
  }

  @Test func theScarcestResourceDecidesAndThreeIsTheLeast() throws {
    #expect(try size([.nodeDisk: "10G"]).nodes == 4381)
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
