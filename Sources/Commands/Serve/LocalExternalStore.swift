// `marquee cluster up --store`: a local cluster whose services' keyspaces are in a Cassandra cluster.

import Base
import CLI
import Configure
import Connect
import LocalSystem
import Node
import Operate
import World

struct LocalExternalStore {
  static let option = OptionRule(
    name: "--store", value: "HOST",
    help: "Creates the cluster with the services' tables in the Cassandra at this IP address, or IP:PORT.")

  let layout: ClusterLayout

  /// Nil for a new cluster.
  private var existing: Configuration.ExternalStore? {
    get throws {
      try layout.nodes.first.map { try ConfigurationReader.read(file: layout.configuration($0)).values.externalStore }
    }
  }

  /// Refuses an address that is none, and one that an existing cluster does not have.
  func settings(_ arguments: Arguments) throws -> Configuration.ExternalStore {
    var settings = Configuration.ExternalStore()
    guard let hosts = arguments.text(Self.option.name) else { return settings }
    settings.contactPoints = hosts.split(separator: ",").map(String.init)
    guard settings.isEnabled,
      settings.contactPoints.allSatisfy({ InternetAddress.isHost(Endpoint($0)?.host ?? $0) })
    else { throw UsageFailure(message: "--store must be HOST or HOST:PORT, such as 127.0.0.101, not \(hosts)") }
    if let existing = try existing, existing.contactPoints != settings.contactPoints {
      throw CommandFailure(
        "the cluster exists, and --store does not change it; edit store.external in each node's marquee.yaml, or use"
          + " another --directory")
    }
    return settings
  }

  /// Creates the tables, if the cluster has an external store.
  /// - Throws: what keeps the services from using it. The nodes keep running, and recover by themselves.
  func prepare(say: @escaping (String) -> Void) throws {
    guard let first = layout.nodes.first, try existing?.isEnabled == true else { return }
    say("external store: checking, and creating missing tables")
    let client = try layout.client(of: first)
    try RealLoop.run { world in
      let apply = NodeOperations.upgradeSchema.call().allowing(Command.schemaTimeout)
      var failure: (any Error)?
      do { try await apply.send("the schema", through: client, world: world) } catch { failure = error }
      let report = try await AdminRoutes.store.call().send("the store", through: client, world: world).value
      for finding in report.findings { say("external store: \(finding.text)\n  Remedy: \(finding.remedy)") }
      guard failure != nil || report.findings.contains(where: \.isFailure) else { return say("external store: ready") }
      throw CommandFailure(
        "the nodes are running, but cannot use the external store yet. Fix that and run this again"
          + (failure.map { " (\($0))" } ?? ""))
    }
  }
}
