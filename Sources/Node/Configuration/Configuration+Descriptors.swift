// Descriptors are shared out before anybody connects: storage has its own, whatever clients do.

import CQLServer
import HTTPServer
import Storage

extension Configuration.Memory {
  /// A table of 16 MiB has an index of about 150 KiB.
  private static let tableBytesPerIndexByte = 109

  /// As many as have their indexes in three eighths of the store's memory. A read of any other table has to open it
  /// and unpack its index first.
  var openTables: Int {
    let indexBytes = databaseOptions.tableBytes / Self.tableBytesPerIndexByte
    return min(max(storeBytes / 8 * 3 / indexBytes, Configuration.Limits.minOpenTables), 32_768)
  }
}

extension Configuration {
  /// The limits, with as many open tables as the store's memory allows.
  public var wantedLimits: Limits {
    var wanted = limits
    wanted.openTables = memory.openTables
    return wanted
  }
}

extension Configuration.Limits {
  /// Logs, listeners, the loop's own, media that are being sent, ffmpeg's pipes.
  private static let otherDescriptors = 112
  /// The fewest tables that LevelDB works with.
  fileprivate static let minOpenTables = 74

  /// Two lanes from each of as many members as gossip admits.
  private static let maxPeerConnections = 16_384

  /// What a node opens at most.
  public var descriptors: Int {
    openTables + Self.otherDescriptors + connections(cql: cqlConnections, http: httpConnections)
  }

  /// Those of peers count twice: this node makes as many to them.
  private func connections(cql: Int, http: Int) -> Int {
    var server = CQLConfiguration()
    server.maxConnections = cql
    return 2 * peerConnections + cql + server.maxTurnedAway
      + [http, adminConnections].reduce(0) { $0 + $1 + HTTPListener.moreDescriptors(maxConnections: $1) }
  }

  /// A large cluster needs more peer connections than are reserved, so descriptors that nothing else needs go to them.
  public mutating func useSpare(descriptors allowed: Int) {
    let spare = max(0, allowed - descriptors) / 2
    peerConnections = max(peerConnections, min(peerConnections + spare, Self.maxPeerConnections))
  }

  /// Admits no more connections than fit beside what storage needs.
  public mutating func fit(descriptors allowed: Int) {
    guard descriptors > allowed else { return }
    openTables = min(openTables, max(Self.minOpenTables, allowed / 4))
    let left = max(0, allowed - openTables - Self.otherDescriptors)
    peerConnections = min(peerConnections, max(1, left / 8))
    adminConnections = min(adminConnections, max(1, left / 16))
    httpConnections = min(httpConnections, max(1, left / 8))
    // What is told that there are too many takes an eighth more.
    let rest = left - connections(cql: 0, http: httpConnections)
    cqlConnections = min(cqlConnections, max(1, rest * 8 / 9 - 1))
  }
}
