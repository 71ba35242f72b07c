// The configured seeds, spelled as the members advertise themselves. A seed may be a name for a member that advertises
// an address, or the reverse, or another spelling. A node must still know itself, and keep one connection to each.

import Base
import Metadata
import Ring
import World

struct SeedList {
  let configured: [Endpoint]
  let metadata: Metadata
  let wire: any Wire

  var all: [Endpoint] { configured.map(advertised) }

  /// Without this node.
  var others: [Endpoint] {
    let local = metadata.snapshot.local
    return all.filter { $0 != Endpoint(local.address, local.internodePort) }
  }

  private func advertised(_ seed: Endpoint) -> Endpoint {
    let hosts = metadata.snapshot.members.lazy.filter { $0.internodePort == seed.port }.map(\.address)
    if let host = hosts.first(where: { InternetAddress.areSame($0, seed.host) }) { return Endpoint(host, seed.port) }
    // Every node takes the same of a name's addresses, so that only one is the first seed.
    guard let address = wire.addresses(of: seed.host).first else { return seed }
    if let host = hosts.first(where: { wire.addresses(of: $0).contains { InternetAddress.areSame($0, address) } }) {
      return Endpoint(host, seed.port)
    }
    // Where nodes advertise addresses, their certificates list those.
    return InternetAddress.isHostName(metadata.snapshot.local.address) ? seed : Endpoint(address, seed.port)
  }
}
