// Where a cluster on one machine stands: a folder with the token secret and one folder a node, which holds its
// configuration, data, log and process id. Node N listens on 127.0.0.N at the usual ports, so stock drivers find all.
//
//   DIRECTORY/{token-secret,cluster-secret}
//   DIRECTORY/node-1/{marquee.yaml,data/,node.log,pid}

import Base
import Configure
import Connect
import Crypto
import LocalSystem
import Node
import Operate
import Web

public struct ClusterLayout {
  /// Datacenters with how many nodes each has: `dc1:3,dc2:3`. Nodes are numbered through them in order.
  struct Datacenters: Equatable {
    static let usual = "datacenter1"

    var parts: [(name: String, nodes: Int)]

    init(nodes: Int) { parts = [(Self.usual, nodes)] }

    init?(_ text: String) {
      parts = []
      for part in text.split(separator: ",", omittingEmptySubsequences: false) {
        let words = part.split(separator: ":", omittingEmptySubsequences: false)
        guard words.count == 2, !words[0].isEmpty, let nodes = Int(words[1]), (1...maxNodes).contains(nodes),
          words[0].allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "_-".contains($0)) }),
          !parts.contains(where: { $0.name == String(words[0]) })
        else { return nil }
        parts.append((String(words[0]), nodes))
      }
      guard nodes <= maxNodes else { return nil }
    }

    var nodes: Int { parts.reduce(0) { $0 + $1.nodes } }

    func name(of node: Int) -> String {
      var last = 0
      for part in parts {
        last += part.nodes
        if node <= last { return part.name }
      }
      return parts.last?.name ?? Self.usual
    }

    /// The first node of each datacenter, then the second of each, and so on, up to three: whichever datacenter is
    /// gone, a seed is left.
    var seeds: [Int] {
      var starts: [Int] = []
      var first = 1
      for part in parts {
        starts.append(first)
        first += part.nodes
      }
      var seeds: [Int] = []
      for step in 0..<maxNodes {
        for (start, part) in zip(starts, parts) where step < part.nodes { seeds.append(start + step) }
      }
      return Array(seeds.prefix(max(3, parts.count)))
    }

    static func == (a: Datacenters, b: Datacenters) -> Bool {
      a.parts.map(\.name) == b.parts.map(\.name) && a.parts.map(\.nodes) == b.parts.map(\.nodes)
    }
  }

  static let maxNodes = 9
  /// Absolute.
  public var directory: String
  /// For the nodes of a new cluster. Later nodes follow the first.
  var services = Settings.local()
  var externalStore = Configuration.ExternalStore()

  public init(directory: String) { self.directory = directory }

  func folder(_ node: Int) -> String { "\(directory)/node-\(node)" }
  public func configuration(_ node: Int) -> String { "\(folder(node))/marquee.yaml" }
  public func process(_ node: Int) -> ServedNode {
    ServedNode(options: ["--config", configuration(node)], folder: folder(node))
  }
  var secretFile: String { "\(directory)/token-secret" }
  private var clusterSecretFile: String { "\(directory)/cluster-secret" }
  static func address(_ node: Int) -> String { "127.0.0.\(node)" }

  /// An operator's, for a node's admin listener.
  func client(of node: Int) throws -> APIClient {
    let configuration = try ConfigurationReader.load(configuration(node))
    let identity = BearerTokens(secret: configuration.tokenSecret).map(Identity.secret) ?? .anonymous
    return APIClient(configuration.adminConnection, identity, scope: "operations")
  }

  /// The nodes that were set up here, by number.
  public var nodes: [Int] {
    (1...Self.maxNodes).filter { Files.exists(configuration($0)) }
  }

  /// Writes what is missing: secrets, and each node's configuration. What is there stays as a person left it.
  /// - Parameter peer: a node that is there; new ones stand in its datacenter and have its seeds.
  func prepare(_ nodes: [Int], of datacenters: Datacenters, beside peer: Configuration? = nil) throws {
    try Files.makeFolders(directory)
    for file in [secretFile, clusterSecretFile] where !Files.exists(file) {
      try Files.write(Hex.encode(try Files.randomBytes(32)) + "\n", to: file, mode: 0o600)
    }
    // Where the others have no cluster's secret, a new one has none either.
    let first = self.nodes.first
    let other = try first.map { try ConfigurationReader.read(file: configuration($0)) }
    let isProven = other?.clusterSecretFile.isEmpty != true
    for node in nodes {
      try Files.makeFolders(folder(node))
      guard !Files.exists(configuration(node)) else { continue }
      let text = Self.text(
        node: node, of: datacenters, beside: peer, isProven: isProven,
        services: other?.values.services.forAnotherLocalNode ?? services,
        externalStore: other?.resolvedExternalStore(in: folder(first ?? node)) ?? externalStore)
      try Files.write(text, to: configuration(node))
    }
  }

  /// Node N's configuration file.
  /// - Parameter isProven: whether the cluster has a secret.
  static func text(
    node: Int, of datacenters: Datacenters, beside peer: Configuration? = nil, isProven: Bool = true,
    services: Settings = .local(), externalStore: Configuration.ExternalStore = .init()
  ) -> String {
    var file = file(node: node, of: datacenters)
    file.values.services = services
    file.values.externalStore = externalStore
    if !isProven { file.clusterSecretFile = "" }
    if let peer {
      file.values.datacenter = peer.datacenter
      file.seeds = peer.seeds.map { "\($0)" }
    }
    return file.rendered(heading: [
      "Node \(node) of a cluster of \(datacenters.nodes), written by `marquee cluster up`. You may edit this file."
    ])
  }

  /// Node N of a cluster on loopback, a few of its nodes seeds.
  static func file(node: Int, of datacenters: Datacenters) -> ConfigurationFile {
    var file = ConfigurationFile()
    file.values.clusterName = "marquee"
    file.values.dataDirectory = "data"
    file.address = address(node)
    file.values.datacenter = datacenters.name(of: node)
    file.seeds = datacenters.seeds.map(address)
    file.tokenSecretFile = "../token-secret"
    file.clusterSecretFile = "../cluster-secret"
    return file
  }
}
