// The totals of clients that have left are bounded.

import Testing

@testable import Query

@Suite struct ClientTotalsTests {
  @Test func onlyDisconnectedClientsAreForgotten() {
    var totals = ClientTotals()
    let steady = ClientIdentity(role: "app", address: "steady")
    let index = totals.connect(steady)
    totals.record(index, microseconds: 5, hasFailed: false)
    totals.disconnect(index)
    _ = totals.connect(steady)
    for number in 0..<(ClientTotals.maxDisconnected + 10) {
      let other = totals.connect(ClientIdentity(role: "app", address: "\(number)"))
      totals.disconnect(other)
    }
    #expect(totals.all.count == ClientTotals.maxDisconnected + 1)
    #expect(totals.all[index].client == steady)
    #expect(totals.all[index].microseconds == 5)
  }
}
