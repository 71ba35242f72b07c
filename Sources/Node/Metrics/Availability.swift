// The JSON of `GET /availability`: which ranges have a quorum, as far as this node knows. It needs no other node.

import Base
import Metadata
import Ring
import Web

struct Availability: APIObject {
  struct Keyspace: APIObject {
    static let blank = Self()
    var name = ""
    var shareWithoutQuorum = 0.0
    var neededNodes: [String] = []

    mutating func list(_ field: inout APIFields) {
      field("name", &name)
      field("share_without_quorum", &shareWithoutQuorum, "The share of its tokens that lack a quorum, from 0 to 1.")
      field("needed_nodes", &neededNodes, "The addresses of the nodes whose loss would cost a range its quorum.")
    }
  }

  static let blank = Self()
  var downNodes: [String] = []
  var keyspaces: [Keyspace] = []

  mutating func list(_ field: inout APIFields) {
    field("down_nodes", &downNodes, "Their addresses.")
    field("keyspaces", &keyspaces, "A quorum is a majority of a range's replicas in all datacenters.")
  }
}

extension Availability.Keyspace {
  init(_ map: ReplicaMap, isUp: (Member) -> Bool) {
    self.init()
    let areUp = map.members.map(isUp)
    var needed: Set<Int> = []
    for (range, replicas) in map.parts(of: .all) {
      let up = replicas.filter { areUp[$0] }
      let quorum = replicas.count / 2 + 1
      if up.count < quorum { shareWithoutQuorum += Double(UInt64(bitPattern: range.last &- range.first)) / 0x1p64 }
      if up.count == quorum { needed.formUnion(up) }
    }
    neededNodes = needed.map { map.members[$0].address }.sorted()
  }
}

extension Availability {
  init(_ metadata: Metadata) {
    self.init()
    downNodes = metadata.snapshot.members.filter { !metadata.isAlive($0.hostID) }.map(\.address).sorted()
    // Keyspaces with the same replication share a map.
    var known: [ObjectIdentifier: Keyspace] = [:]
    for name in metadata.snapshot.schema.keyspaces.keys.sorted() {
      guard let map = metadata.replicaMap(keyspace: name) else { continue }
      var keyspace = known[ObjectIdentifier(map)] ?? Keyspace(map) { metadata.isAlive($0.hostID) }
      known[ObjectIdentifier(map)] = keyspace
      keyspace.name = name
      keyspaces.append(keyspace)
    }
  }
}
