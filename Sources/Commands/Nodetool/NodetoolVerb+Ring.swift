// The verbs that show the ring: status, ring, describecluster and getendpoints.

import CLI
import Connect
import Glibc
import Node

extension NodetoolVerb {
  private static let resolve = NodetoolOption("-r --resolve-ip", "Prints host names instead of IP addresses.")

  static var ringVerbs: [NodetoolVerb] {
    [
      NodetoolVerb(
        name: "status", summary: "Shows each node's state, load and ownership.", positions: "[KEYSPACE]",
        wordCount: 0...1, options: [resolve]
      ) { try layout($0, NodetoolTarget($0)).status },
      NodetoolVerb(
        name: "ring", summary: "Shows the token ring.", positions: "[KEYSPACE]", wordCount: 0...1, options: [resolve]
      ) { try layout($0, NodetoolTarget($0)).tokens },
      NodetoolVerb(name: "describecluster", summary: "Shows the schema versions, datacenters and keyspaces.") {
        try layout($0, NodetoolTarget($0)).description
      },
      NodetoolVerb(
        name: "getendpoints", summary: "Lists the replicas of a partition key.", positions: "KEYSPACE TABLE KEY",
        wordCount: 3...3, run: endpoints),
    ]
  }

  private static func layout(_ invocation: NodetoolInvocation, _ target: NodetoolTarget) throws -> NodetoolRing {
    let keyspace = try invocation.words.first.map(target.keyspace) ?? NodetoolRing.commonKeyspace(of: target.node)
    var layout = NodetoolRing(
      ring: try target.ring(), node: target.node, keyspace: keyspace, showsPorts: invocation.has(.printPort))
    if invocation.has(resolve) {
      var names: [String: String] = [:]
      for line in layout.ring.lines { names[line.address] = hostName(of: line.address) }
      layout.name = { names[$0] ?? $0 }
    }
    return layout
  }

  private static func endpoints(_ invocation: NodetoolInvocation) throws -> [String] {
    let target = try NodetoolTarget(invocation)
    let table = try target.table(invocation.words[1], in: invocation.words[0])
    let call = TableRoutes.replicas.call(table.keyspace, table.name, query: ["key": invocation.words[2]])
    let replicas = try target.read(call, "the replicas")
    let layout = try layout(invocation, target)
    return replicas.hostIDs.compactMap { id in layout.ring.lines.first { $0.hostID == id } }.map(layout.address)
  }

  /// Nil if the IP address has no name.
  private static func hostName(of address: String) -> String? {
    var hints = unsafe addrinfo()
    unsafe hints.ai_flags = AI_NUMERICHOST
    var list: UnsafeMutablePointer<addrinfo>?
    guard unsafe getaddrinfo(address, nil, &hints, &list) == 0, let first = unsafe list else { return nil }
    defer { unsafe freeaddrinfo(first) }
    var text = [CChar](repeating: 0, count: Int(NI_MAXHOST))
    let size = socklen_t(text.count)
    let code = unsafe getnameinfo(first.pointee.ai_addr, first.pointee.ai_addrlen, &text, size, nil, 0, NI_NAMEREQD)
    guard code == 0 else { return nil }
    return String(decoding: text.prefix { $0 != 0 }.map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
  }
}
