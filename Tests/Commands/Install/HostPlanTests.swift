import Testing

@testable import CLI
@testable import Install

@Suite struct HostPlanTests {
  private func list(machines: Int, nodes: Int) -> String {
    (0..<machines).map { machine in
      (0..<nodes).map { "10.\(machine).\($0 / 100).\(100 + $0 % 100)" }.joined(separator: "+") + "@paris"
    }.joined(separator: ",")
  }

  @Test func oneRunTakesTheLargestCluster() throws {
    #expect(try HostPlan.parse(list(machines: 128, nodes: 32)).flatMap(\.addresses).count == 4096)
    #expect(throws: UsageFailure.self) { try HostPlan.parse(list(machines: 129, nodes: 32)) }
    #expect(throws: UsageFailure.self) { try HostPlan.parse(list(machines: 1, nodes: 257)) }
    #expect(throws: UsageFailure.self) { try HostPlan.parse("Node.example,node.example") }
  }
}
