// Connections never take the descriptors that storage needs.

import Storage
import Testing

@testable import Node

@Suite struct DescriptorTests {
  @Test(arguments: [256, 400, 1024, 4096, 5000])
  func connectionsFitBesideStorage(allowed: Int) {
    var limits = Configuration.Limits()
    limits.fit(descriptors: allowed)
    #expect(limits.descriptors <= allowed)
    #expect(limits.openTables >= 74)
    #expect(limits.cqlConnections >= 20)
    #expect(limits.httpConnections >= 4)
  }

  /// The manual asks for 24 MiB for each GB of data.
  @Test(arguments: [16, 64, 256, 2400])
  func allTablesOfTheAdvisedDataSizeStayOpen(storeMiB: Int) {
    var memory = Configuration.Memory()
    memory.storeBytes = storeMiB << 20
    #expect(memory.openTables * memory.databaseOptions.tableBytes >= storeMiB * 1_000_000_000 / 24)
  }

  @Test(arguments: [4096, 24_000, 65_536])
  func spareDescriptorsGoToPeers(allowed: Int) {
    var limits = Configuration.Limits()
    limits.fit(descriptors: allowed)
    limits.useSpare(descriptors: allowed)
    #expect(limits.descriptors <= allowed)
    #expect((limits.peerConnections >= 2 * 4_096) == (allowed > 4096))
  }

  @Test func whatFitsStaysAsItIs() {
    var limits = Configuration.Limits()
    limits.fit(descriptors: limits.descriptors)
    #expect(limits == Configuration.Limits())
  }
}
