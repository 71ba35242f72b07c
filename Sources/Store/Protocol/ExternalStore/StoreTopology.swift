// The external store's nodes and tokens, from the system tables of one of them.

import Base
import Data
import Frames
import World

struct StoreTopology {
  struct Member {
    var endpoint: Endpoint
    var datacenter: String
    /// Empty for a partitioner other than Murmur3, whose requests then go to the nodes in turn.
    var tokens: [Token]
  }

  var members: [Member]

  var datacenters: [String] { Set(members.map(\.datacenter)).sorted() }

  /// Nil if the node does not answer. All nodes are taken to have its port.
  init?(asking node: StoreNode) async {
    // A name may lead to any node, so the one that answers is then known by its address, as the others are.
    let isName = InternetAddress.isHostName(node.endpoint.host)
    guard
      let local = await node.rows(
        "SELECT data_center, tokens\(isName ? ", rpc_address, broadcast_address" : "") FROM system.local"),
      let peers = await node.rows("SELECT data_center, tokens, rpc_address, peer FROM system.peers"),
      local.columns.count >= 2, peers.columns.count == 4, let own = local.rows.first
    else { return nil }
    let endpoint = Endpoint(Self.address(in: own) ?? node.endpoint.host, node.endpoint.port)
    members = [Self.member(own, at: endpoint, tokensType: local.columns[1].type)]
    for row in peers.rows where row[0] != nil && row[1] != nil {
      guard let address = Self.address(in: row) else { continue }
      members.append(Self.member(row, at: Endpoint(address, node.endpoint.port), tokensType: peers.columns[1].type))
    }
  }

  private static func address(in row: [[UInt8]?]) -> String? {
    let addresses = row[2...].compactMap(\.self).filter { [4, 16].contains($0.count) }.map(InternetAddress.text)
    return addresses.first { !InternetAddress.isUnspecified($0) }
  }

  private static func member(_ row: [[UInt8]?], at endpoint: Endpoint, tokensType: CQLType) -> Member {
    let texts = row[1].flatMap { try? tokensType.unfrozen.collectionElements(of: $0) } ?? []
    let tokens = texts.compactMap { Token(String(decoding: $0, as: UTF8.self)) }
    return Member(endpoint: endpoint, datacenter: row.text(at: 0) ?? "", tokens: tokens)
  }
}
