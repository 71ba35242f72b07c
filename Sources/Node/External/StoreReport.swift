// Which store holds the services' keyspaces and, for an external one, how it is.

import Web
import World

public struct StoreReport: APIObject, Sendable {
  public struct Member: APIObject, Sendable {
    public static let blank = Self()
    var address = ""
    var isUp = false
    var version: String?

    public mutating func list(_ field: inout APIFields) {
      field("address", &address)
      field("is_up", &isUp, "Whether it answers this node.")
      field("version", &version)
    }
  }

  public struct Finding: APIObject, Sendable {
    public static let blank = Self()
    public var text = ""
    public var remedy = ""
    public var isFailure = false

    public mutating func list(_ field: inout APIFields) {
      field("text", &text)
      field("remedy", &remedy)
      field("is_failure", &isFailure, "Whether requests fail because of it. Otherwise it is a warning.")
    }
  }

  public static let blank = Self()
  var isExternal = false
  var datacenter: String?
  var paxosVariant: String?
  var nodes: [Member] = []
  public var findings: [Finding] = []

  public mutating func list(_ field: inout APIFields) {
    field("is_external", &isExternal)
    field("datacenter", &datacenter, "The external store's local datacenter.")
    field("paxos_variant", &paxosVariant, "Absent if the store does not show its settings to this user.")
    field("nodes", &nodes, "The nodes of that datacenter.")
    field("findings", &findings)
  }

  /// One of the external store's nodes, preferably one that is up.
  public var liveEndpoint: Endpoint? { (nodes.first(where: \.isUp) ?? nodes.first).flatMap { Endpoint($0.address) } }

  var summary: String {
    let versions = Set(nodes.compactMap(\.version)).sorted().joined(separator: ", ")
    return "Cassandra \(versions), \(nodes.count(where: \.isUp)) of \(nodes.count) nodes up in \(datacenter ?? "")"
      + ", paxos_variant \(paxosVariant ?? "unknown (it needs SELECT on system_views.settings)")"
  }
}
