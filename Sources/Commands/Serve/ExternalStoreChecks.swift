// What a node checks at its start about the store that its services use.

import Backup
import LocalSystem
import Loop
import Node
import Web
import World

struct ExternalStoreChecks {
  /// In the data directory, while the services' data is in an external store.
  private static let markerName = "EXTERNAL_STORE"

  let configuration: Configuration

  private var store: Configuration.ExternalStore { configuration.externalStore }

  /// Reads only the configuration and the files that it names.
  func checkSettings() throws {
    guard store.isEnabled else { return }
    guard configuration.services[BackupSettings.self].target.isEmpty else {
      throw CommandFailure(
        "backup.target would not back up the data in store.external: remove it, and back up that cluster")
    }
    let own = configuration.listen.cql
    let addresses = store.endpoints.filter { $0.port == own.port }.flatMap { HostNames.addresses(of: $0.host) }
    if HostNames.addresses(of: own.host).contains(where: addresses.contains) {
      throw CommandFailure(
        "store.external.contact_points lists this node's own CQL port; to use the embedded store, leave it empty")
    }
    let ports = Set(store.endpoints.map(\.port))
    if ports.count > 1 || ports.contains(0) {
      throw CommandFailure("store.external.contact_points must all have the same port, from 1 to 65535")
    }
    if !store.user.isEmpty, try SecretFile.line(at: store.passwordFile).isEmpty {
      throw CommandFailure("store.external.password_file: the first line of \(store.passwordFile) is empty")
    }
  }

  /// Refuses to go back to an embedded store that the data has not been moved to: customers would sign up anew there.
  func checkAgainstLastStart(of node: Node) throws {
    let marker = "\(configuration.dataDirectory)/\(Self.markerName)"
    if store.isEnabled {
      return try Files.write(store.contactPoints.joined(separator: ", ") + "\n", to: marker)
    }
    guard Files.exists(marker) else { return }
    guard node.metadata.snapshot.schema.keyspaces[ServiceTable.mainKeyspace] != nil else {
      throw CommandFailure(
        "the services' data is in an external store, and store.external is no longer set. Set it again, and move the"
          + " data with marquee migrate. To start without that data, delete \(marker)")
    }
    Files.remove(marker)
  }
}
