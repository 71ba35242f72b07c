// The keys of an external store.

import Node

extension ConfigurationKey {
  static var externalStoreSection: ConfigurationSection {
    ConfigurationSection(
      name: "store.external",
      comment: "A Cassandra cluster that holds the services' keyspaces instead of the embedded store.")
  }

  static var externalStore: [ConfigurationKey] {
    func key(_ name: String, _ kind: Kind, _ comment: String) -> ConfigurationKey {
      ConfigurationKey(section: externalStoreSection.name, name: name, kind: kind, comment: comment)
    }
    return [
      key(
        "contact_points", .addresses(\.values.externalStore.contactPoints),
        "Some of its nodes, as HOST or HOST:PORT (default port: 9042). If empty, the embedded store is used."),
      key(
        "local_datacenter", .text(\.values.externalStore.localDatacenter),
        "The datacenter whose nodes are used. Required if the cluster has several."),
      key("user", .text(\.values.externalStore.user), "The role to log in as, if the cluster requires one."),
      key(
        "password_file", .text(\.values.externalStore.passwordFile),
        "A private file whose first line is that role's password. It is read for each new connection."),
      key(
        "ca_file", .text(\.values.externalStore.tls.authorityFile),
        "The CA of the cluster's certificates, in PEM. Setting it turns TLS on."),
      key(
        "verify_address", .flag(\.values.externalStore.tls.checksHost),
        "If true, each of its nodes' certificates must name that node's IP address."),
      key(
        "certificate", .text(\.values.externalStore.tls.certificateFile),
        "This node's certificate, if the cluster requires one of its clients."),
      key("private_key", .text(\.values.externalStore.tls.privateKeyFile), "That certificate's key."),
      key(
        "read_only", .flag(\.values.externalStore.isReadOnly),
        "If true, the services write nothing, so that the data can be moved. SIGHUP applies a change."),
    ]
  }
}

extension ConfigurationFile {
  var externalStoreProblems: [String] {
    let store = values.externalStore
    guard store.isEnabled else {
      return store == Configuration.ExternalStore() ? [] : ["store.external needs contact_points"]
    }
    let rules = [
      (
        store.user.isEmpty != store.passwordFile.isEmpty, "store.external needs both user and password_file, or neither"
      ),
      (
        store.tls.certificateFile.isEmpty != store.tls.privateKeyFile.isEmpty,
        "store.external needs both certificate and private_key, or neither"
      ),
      (!store.tls.certificateFile.isEmpty && store.security == .plain, "store.external.certificate needs ca_file"),
    ]
    return rules.filter(\.0).map(\.1)
  }

  public func resolvedExternalStore(in folder: String) -> Configuration.ExternalStore {
    var store = values.externalStore
    let files: [WritableKeyPath<Configuration.ExternalStore, String>] = [
      \.passwordFile, \.tls.authorityFile, \.tls.certificateFile, \.tls.privateKeyFile,
    ]
    for file in files where !store[keyPath: file].isEmpty {
      store[keyPath: file] = absolute(store[keyPath: file], in: folder)
    }
    return store
  }
}
