import Testing

@testable import Simulator

@Suite struct DatacenterRunTests {
  /// Too short to measure a rate. `marquee sim --workloads datacenters` does that.
  @Test func losingADatacenterStopsNoStreamAndLeavesNoGap() {
    let report = DatacenterRun(seed: 1, renewals: 18).run()
    #expect(report.problems == [] && report.faults == 1)
    #expect(report.figures.contains("21 invoices audited") && report.figures.contains("9 of 9 streams kept playing"))
  }

  /// Many more starts than round trips. `marquee sim --workloads premiere` has 2,000 a second.
  @Test func aPremiereStartsAsSoonAsManyTitlesAndFollowsItsRights() {
    let report = PremiereRun(seed: 1, startsPerSecond: 45).run()
    #expect(report.problems == [] && report.figures.contains("one episode: 225 starts"))
  }
}
