// Looks up the configuration's host names, at a start and for `marquee config check`.

import Base
import LocalSystem
import Loop
import Node
import World

extension Configuration {
  /// - Throws: if one of this node's own names does not resolve. Those of others may come to exist later.
  public func resolveNames(in world: World, log: Logger) throws(CommandFailure) {
    let own = [
      ("listen.address", listen.address), ("listen.broadcast_rpc_address", listen.driverAddress ?? listen.address),
    ]
    for (key, host) in own {
      world.resolve([host])
      if world.wire.addresses(of: host).isEmpty { throw CommandFailure("\(key): \(WireFailure.unresolved(host))") }
    }
    let others = (seeds + externalStore.endpoints).map(\.host)
    world.resolve(others)
    for host in others where world.wire.addresses(of: host).isEmpty {
      log.warning("a seed or contact point cannot be reached", ["why": "\(WireFailure.unresolved(host))"])
    }
    // Debian's /etc/hosts gives a machine's own name the address 127.0.1.1.
    if world.wire.addresses(of: listen.internode.host).first.map(InternetAddress.isLoopback) == true,
      !seeds.flatMap({ world.wire.addresses(of: $0.host) }).allSatisfy(InternetAddress.isLoopback)
    {
      log.warning(
        "this node listens on loopback, where its seeds cannot reach it; check /etc/hosts",
        ["address": listen.internode.host])
    }
  }
}
