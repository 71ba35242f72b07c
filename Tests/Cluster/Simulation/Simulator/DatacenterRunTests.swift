import Testing

@testable import Simulator

@Suite struct DatacenterRunTests {
  /// Too short to measure a rate. `marquee sim --workloads datacenters` does that.
  @Test func losingADatacenterStopsNoStreamAndLeavesNoGap() {
    let report = DatacenterRun(seed: 1, renewals: 18).run()
    #expect(report.problems == [] && report.faults == 1)
    #expect(report.figures.contains("21 invoices audited") && report.figures.contains("9 of 9 streams kept playing"))
  }
}
