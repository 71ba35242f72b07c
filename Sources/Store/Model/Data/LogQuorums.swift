// Which nodes' write logs together hold every write that a quorum has acknowledged, for one state of the ring.

import Base
import Ring

public struct LogQuorums: Hashable, Sendable {
  /// The replicas of some token ranges, or those of them in one datacenter. Every quorum is a majority of a group, so
  /// up to half of each group's logs may be missing.
  private let groups: Set<[UUID]>

  public init(groups: [[UUID]]) { self.groups = Set(groups.filter { !$0.isEmpty }.map { $0.sorted() }) }

  /// - Parameter maps: of all keyspaces that have tables.
  public init(_ maps: [ReplicaMap]) {
    var groups: [[UUID]] = []
    for map in maps {
      for part in map.parts(of: .all) {
        // A write that only a datacenter's single replica has acknowledged is no safer than one at ONE.
        let local = Dictionary(grouping: part.replicas) { map.datacenterOf[$0] }.values.filter { $0.count > 1 }
        for group in local + [part.replicas] { groups.append(group.map { map.members[$0].hostID }) }
      }
    }
    self.init(groups: groups)
  }

  public func areMet(by hostIDs: Set<UUID>) -> Bool {
    !hostIDs.isEmpty && groups.allSatisfy { group in group.count { !hostIDs.contains($0) } <= group.count / 2 }
  }
}

extension LogQuorums: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    writer.list(groups.sorted { $0.lexicographicallyPrecedes($1) }) { $0.list($1) }
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    self.init(
      groups: try reader.list { (reader: inout ByteReader) throws(DecodeError) in try reader.list(UUID.init(from:)) })
  }
}
