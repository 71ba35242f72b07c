// The keys that say who may come in and what is encrypted, in the words of cassandra.yaml: an operator who has secured
// a Cassandra knows them. Files are PEM instead of Java's keystores, each under a key of its own, as Cassandra's
// PEMBasedSslContextFactory takes them in one value.
//
// Deviations: `optional` is false (a port that takes both would be in the open for whoever asks), and
// `internode_encryption` knows all or none (`dc` and `rack` leave most of the traffic in the open). Between nodes both
// sides always show a certificate and check the other's, so there is no `require_client_auth` for them.

import Base
import Node
import World

/// `client_encryption_options` and `admin_encryption_options`.
public struct ClientEncryption: Equatable {
  var isEnabled = false
  var optional = "false"
  var certificate = ""
  var privateKey = ""
  var authority = ""
  var requiresClientCertificate = false

  public static func enabled(certificate: String, privateKey: String) -> Self {
    Self(isEnabled: true, certificate: certificate, privateKey: privateKey)
  }
}

/// `server_encryption_options`.
public struct ServerEncryption: Equatable {
  static let modes = ["none", "all"]
  var mode = "none"
  var certificate = ""
  var privateKey = ""
  var authority = ""
  var checksHost = false

  public static func checkingHosts(certificate: String, privateKey: String, authority: String) -> Self {
    Self(mode: "all", certificate: certificate, privateKey: privateKey, authority: authority, checksHost: true)
  }
}

extension ConfigurationKey {
  static var clientEncryptionSection: ConfigurationSection {
    ConfigurationSection(
      name: "client_encryption_options",
      comment:
        "TLS for CQL and for https_port. Files are PEM, and are reloaded when they change and on SIGHUP. Relative"
        + " paths start at this file's directory."
    )
  }

  static var adminEncryptionSection: ConfigurationSection {
    ConfigurationSection(
      name: "admin_encryption_options",
      comment: "TLS for the admin listener. The files may be those of client_encryption_options.")
  }

  static var serverEncryptionSection: ConfigurationSection {
    ConfigurationSection(
      name: "server_encryption_options",
      comment:
        "Mutual TLS between nodes. Use a CA that issues no client certificates: any holder of one of its"
        + " certificates is trusted as a node."
    )
  }

  static var authentication: [ConfigurationKey] {
    [
      ConfigurationKey(
        name: "authenticator",
        kind: .choice(\.authenticator, Configuration.Authentication.allCases.map(\.rawValue)),
        comment:
          "CQL authentication. AllowAllAuthenticator accepts every client, so CQL then listens only on loopback."
          + " PasswordAuthenticator requires a login from credentials_file or a role. Without TLS, passwords are sent"
          + " unencrypted."
      ),
      ConfigurationKey(
        name: "allow_unauthenticated_cql", kind: .flag(\.allowsUnauthenticatedCQL),
        comment:
          "If true, CQL may leave loopback with neither a login nor a client certificate. Only the network then keeps"
          + " other clients from reading and changing every table."
      ),
      ConfigurationKey(
        name: "credentials_file", kind: .text(\.credentialsFile),
        comment:
          "CQL users and password hashes, written by `marquee credentials set NAME` and reloaded on change. Must be"
          + " the same on every node. Roles from CREATE ROLE can also log in; the user cassandra creates the first."
      ),
      ConfigurationKey(
        name: "allow_weak_passwords", kind: .flag(\.values.allowsWeakPasswords),
        comment:
          "If true, CREATE ROLE and ALTER ROLE accept a password of fewer than 8 characters or equal to the role's"
          + " name, as Cassandra does. For test rigs only."
      ),
      ConfigurationKey(
        name: "audit_read_tables", kind: .names(\.values.auditedTables), example: "crm.customers",
        comment:
          "Tables, as keyspace.table, whose reads by CQL clients go to the audit log. Each read then costs a write."
          + " Should be the same on every node."
      ),
      ConfigurationKey(
        name: "authorizer", kind: .choice(\.authorizer, Configuration.Authorization.allCases.map(\.rawValue)),
        comment:
          "CQL authorization. AllowAllAuthorizer permits everything. CassandraAuthorizer enforces GRANT and REVOKE."
          + " Must be the same on every node."
      ),
    ]
  }

  static var clientEncryption: [ConfigurationKey] {
    listenerEncryption(
      clientEncryptionSection.name, \.clientEncryption, enabled: "If true, the CQL port accepts only TLS.",
      clientAuth: "If true, CQL clients must present a certificate issued by ca.")
  }

  static var adminEncryption: [ConfigurationKey] {
    listenerEncryption(
      adminEncryptionSection.name, \.adminEncryption, enabled: "If true, the admin port accepts only HTTPS.",
      clientAuth:
        "If true, clients must present a certificate issued by ca. `marquee host` and `marquee cluster` present the"
        + " node's own certificate, so ca must cover that one too."
    )
  }

  /// - Parameters:
  ///   - enabled: the comment of that key.
  ///   - clientAuth: that of `require_client_auth`.
  private static func listenerEncryption(
    _ section: String, _ options: WritableKeyPath<ConfigurationFile, ClientEncryption>, enabled: String,
    clientAuth: String
  ) -> [ConfigurationKey] {
    func key(_ name: String, _ kind: Kind, _ comment: String) -> ConfigurationKey {
      ConfigurationKey(section: section, name: name, kind: kind, comment: comment)
    }
    return [
      key("enabled", .flag(options.appending(path: \.isEnabled)), enabled),
      key(
        "optional", .choice(options.appending(path: \.optional), ["false"]),
        "Must be false: a port never accepts both TLS and plain connections."),
      key(
        "certificate", .text(options.appending(path: \.certificate)),
        "The node's certificate, followed by any intermediate certificates."),
      key(
        "private_key", .text(options.appending(path: \.privateKey)),
        "The certificate's private key, without a passphrase."),
      key(
        "ca", .text(options.appending(path: \.authority)),
        "The CAs that issue client certificates, for require_client_auth."),
      key("require_client_auth", .flag(options.appending(path: \.requiresClientCertificate)), clientAuth),
    ]
  }

  static var serverEncryption: [ConfigurationKey] {
    let section = serverEncryptionSection.name
    return [
      ConfigurationKey(
        section: section, name: "internode_encryption", kind: .choice(\.serverEncryption.mode, ServerEncryption.modes),
        comment: "Either none or all. Must be the same on every node."),
      ConfigurationKey(
        section: section, name: "certificate", kind: .text(\.serverEncryption.certificate),
        comment: "The node's certificate, followed by any intermediate certificates."),
      ConfigurationKey(
        section: section, name: "private_key", kind: .text(\.serverEncryption.privateKey),
        comment: "The certificate's private key, without a passphrase."),
      ConfigurationKey(
        section: section, name: "ca", kind: .text(\.serverEncryption.authority),
        comment: "The CA that issues the nodes' certificates."),
      ConfigurationKey(
        section: section, name: "require_endpoint_verification", kind: .flag(\.serverEncryption.checksHost),
        comment:
          "If true, a node's certificate must list its IP address. A certificate that also lists host IDs"
          + " (URI:urn:uuid:HOST-ID, see `marquee status`) is valid only for those."
      ),
    ]
  }
}

extension ConfigurationFile {
  /// What the keys of security want of each other: the key that is wrong, and what is wrong with it.
  var securityProblems: [(section: String?, message: String)] {
    var problems: [(section: String?, message: String)] = []
    func need(_ section: ConfigurationSection, _ name: String, _ value: String, _ why: String) {
      if value.isEmpty { problems.append((section.name, "\(section.name).\(name) is required when \(why)")) }
    }
    let client = ConfigurationKey.clientEncryptionSection
    for (isWanted, why) in [(clientEncryption.isEnabled, "enabled is true"), (ports.https != 0, "https_port is set")]
    where isWanted {
      need(client, "certificate", clientEncryption.certificate, why)
      need(client, "private_key", clientEncryption.privateKey, why)
    }
    if clientEncryption.isEnabled {
      if clientEncryption.requiresClientCertificate {
        need(client, "ca", clientEncryption.authority, "require_client_auth is true")
      }
    }
    if adminEncryption.isEnabled {
      let admin = ConfigurationKey.adminEncryptionSection
      need(admin, "certificate", adminEncryption.certificate, "enabled is true")
      need(admin, "private_key", adminEncryption.privateKey, "enabled is true")
      if adminEncryption.requiresClientCertificate {
        need(admin, "ca", adminEncryption.authority, "require_client_auth is true")
      }
    }
    let server = ConfigurationKey.serverEncryptionSection
    if serverEncryption.mode != "none" {
      need(server, "certificate", serverEncryption.certificate, "internode_encryption is all")
      need(server, "private_key", serverEncryption.privateKey, "internode_encryption is all")
      need(server, "ca", serverEncryption.authority, "internode_encryption is all")
    }
    if authenticator == Configuration.Authentication.password.rawValue, credentialsFile.isEmpty {
      problems.append((nil, "credentials_file is required when authenticator is \(authenticator)"))
    }
    if authorizer == Configuration.Authorization.roles.rawValue,
      authenticator == Configuration.Authentication.allowAll.rawValue
    {
      problems.append((nil, "authenticator must be PasswordAuthenticator when authorizer is \(authorizer)"))
    }
    for name in values.auditedTables where !Self.isTableName(name) {
      problems.append((nil, "audit_read_tables has \(name): write each as keyspace.table, without quotes or wildcards"))
    }
    let internode = hostAddresses + [ownAddresses.internode.isEmpty ? address : ownAddresses.internode]
    if let open = internode.first(where: { !$0.isEmpty && !InternetAddress.isLoopback($0) }),
      serverEncryption.mode == "none", clusterSecretFile.isEmpty, !trustsWhoeverReachesInternode
    {
      let what = "any client that reaches \(open) could join the cluster as a node"
      let remedy = "set cluster_secret_file, the same on every node, or server_encryption_options"
      problems.append(("listen", "\(what): \(remedy)"))
    }
    return problems
  }

  private static func isTableName(_ text: String) -> Bool {
    let parts = text.split(separator: ".", omittingEmptySubsequences: false)
    return parts.count == 2 && !parts.contains("")
      && parts.joined().allSatisfy { $0.isLetter || $0.isNumber || $0 == "_" }
  }

  /// Puts the settings into the node's configuration.
  func resolveSecurity(_ result: inout Configuration, folder: String) {
    func path(_ text: String) -> String { text.isEmpty ? "" : absolute(text, in: folder) }
    var clients = TLSSettings(
      certificateFile: path(clientEncryption.certificate), privateKeyFile: path(clientEncryption.privateKey))
    // Players have no certificates.
    if ports.https != 0 { result.webSecurity = .tls(clients) }
    if clientEncryption.requiresClientCertificate { clients.authorityFile = path(clientEncryption.authority) }
    if clientEncryption.isEnabled { result.clientSecurity = .tls(clients) }
    if adminEncryption.isEnabled {
      result.adminSecurity = .tls(
        TLSSettings(
          certificateFile: path(adminEncryption.certificate), privateKeyFile: path(adminEncryption.privateKey),
          authorityFile: adminEncryption.requiresClientCertificate ? path(adminEncryption.authority) : ""))
    }
    if serverEncryption.mode != "none" {
      result.internodeSecurity = .tls(
        TLSSettings(
          certificateFile: path(serverEncryption.certificate), privateKeyFile: path(serverEncryption.privateKey),
          authorityFile: path(serverEncryption.authority), checksHost: serverEncryption.checksHost))
    }
    result.authentication = Configuration.Authentication(rawValue: authenticator) ?? .password
    result.credentialsFile = path(credentialsFile)
    result.authorization = Configuration.Authorization(rawValue: authorizer) ?? .roles
  }
}
