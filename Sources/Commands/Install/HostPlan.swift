// The machines that `marquee init` is given: `ADDRESS[+ADDRESS...][@DATACENTER]`, separated by commas.

import Base
import CLI
import Data

struct HostPlan: Equatable {
  static let maxNodes = 4096
  private static let maxNames = 32
  /// Linux passes no longer argument to a program.
  private static let maxTextBytes = 128 << 10

  /// One for each node of the machine. The first names the machine's folder.
  var addresses: [String]
  var datacenter: String?

  var name: String { addresses[0] }

  static func parse(_ text: String) throws(UsageFailure) -> [HostPlan] {
    guard text.utf8.count <= maxTextBytes else { throw UsageFailure(message: "--hosts is longer than 128 KiB") }
    let hosts = try text.split(separator: ",", omittingEmptySubsequences: false).map(host)
    let addresses = hosts.flatMap(\.addresses)
    guard addresses.count <= maxNodes else { throw UsageFailure(message: "--hosts takes at most \(maxNodes) nodes") }
    if let large = hosts.first(where: { $0.addresses.count > Arrival.maxNodes }) {
      throw UsageFailure(message: "a host has at most \(Arrival.maxNodes) nodes, and \(large.name) has more")
    }
    var seen: Set<[UInt8]> = []
    for address in addresses
    where !seen.insert(InternetAddress.bytes(address) ?? Array(address.lowercased().utf8)).inserted {
      throw UsageFailure(message: "--hosts lists \(address) twice")
    }
    guard Set(hosts.map { $0.datacenter == nil }).count == 1 else {
      throw UsageFailure(message: "--hosts needs @DATACENTER on every host or on none")
    }
    return hosts
  }

  private static func host(_ text: Substring) throws(UsageFailure) -> HostPlan {
    let parts = text.split(separator: "@", maxSplits: 1, omittingEmptySubsequences: false)
    let addresses = parts[0].split(separator: "+", omittingEmptySubsequences: false).map(String.init)
    for address in addresses where !InternetAddress.isHost(address) || address == "operator" {
      throw UsageFailure(
        message: "--hosts needs each node's IP address or host name, such as node1.example.org, not \(quoted(address))")
    }
    guard parts.count == 2 else { return HostPlan(addresses: addresses) }
    let datacenter = String(parts[1])
    guard isLabel(datacenter, punctuation: "-_") else {
      throw UsageFailure(message: "a datacenter's name has 1 to 63 letters, digits, - or _, not \(quoted(datacenter))")
    }
    return HostPlan(addresses: addresses, datacenter: datacenter)
  }

  /// The DNS names of `--names`.
  static func parseNames(_ text: String) throws(UsageFailure) -> [String] {
    let names = text.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
    guard names.count <= maxNames else { throw UsageFailure(message: "--names takes at most \(maxNames) names") }
    for name in names where !InternetAddress.isHostName(name) {
      throw UsageFailure(message: "--names needs DNS names, such as tv.example.org, not \(quoted(name))")
    }
    return names
  }

  /// The first host of each datacenter, then the second of each, and so on, so that losing one leaves a seed.
  static func seeds(of hosts: [HostPlan]) -> [String] {
    var counts: [String?: Int] = [:]
    var ranked: [(rank: Int, position: Int)] = []
    for (position, host) in hosts.enumerated() {
      ranked.append((counts[host.datacenter, default: 0], position))
      counts[host.datacenter, default: 0] += 1
    }
    return ranked.sorted { $0 < $1 }.prefix(max(3, counts.count)).map { hosts[$0.position].name }
  }

  static func isLabel(_ text: String, punctuation: String) -> Bool {
    (1...63).contains(text.utf8.count)
      && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || punctuation.contains($0)) }
  }

  private static func quoted(_ text: String) -> String { String(text.prefix(80)).debugDescription }
}
