// What `marquee init` writes. It is assembled in a staging folder, which gets its final name when it is complete.
//
//   DIRECTORY/operator/   the CAs with their keys, the secrets, the first CQL password, template.yaml, the
//                         script deploy, and the files of the load balancer and Varnish
//   DIRECTORY/ADDRESS/    one host's marquee.yaml, secrets and certificates, for its /etc/marquee

import Access
import Base
import Canary
import Configure
import Glibc
import LocalSystem
import Node
import Web

struct ClusterFiles {
  static let superuser = "cassandra"
  private static let template = "template.yaml"
  private static let rackPrefix = "host-"
  /// The operator's files that every host gets too.
  private static let shared = ["token-secret", "cluster-secret", "credentials", "internode-ca.pem"]

  var hosts: [HostPlan]
  /// DNS names by which clients reach the nodes.
  var names: [String]
  var clusterName: String
  var dataDirectory: String
  /// The operator's folder of a cluster that exists; nil for a new cluster.
  var existing: String?
  var proxy = ProxySettings()
  var proxies: [String] = []
  var services: ServiceOptions
  var balancer: Balancer?

  private var nodes: [String] { hosts.flatMap(\.addresses) }

  /// Whether those who sign up to a new cluster will be unable to play.
  var withholdsPlans: Bool { existing == nil && newTemplate.isExposed && !services.offersPlans }

  func write(to directory: String) throws {
    guard Files.type(of: directory) == nil else {
      throw CommandFailure("\(directory) exists, and init never overwrites. Name a new folder with --directory.")
    }
    let staging = "\(directory).partial-\(Hex.encode(try Files.randomBytes(4)))"
    do {
      try ProgramRunner.with { runner in
        try Files.makeNewFolder(staging, mode: 0o700)
        defer { Files.removeFolder(staging) }
        try await fill(staging, runner)
        try Files.move(staging, to: directory)
      }
    } catch let failure as FileFailure {
      throw CommandFailure(
        "cannot write \(directory): \(Files.reason(failure.number)). Name another place with --directory.")
    }
  }

  private func fill(_ directory: String, _ runner: ProgramRunner) async throws {
    let operatorFolder = existing ?? "\(directory)/operator"
    // Two CAs: any certificate of the internode CA admits its holder as a node.
    let clients = CertificateAuthority(runner: runner, stem: "\(operatorFolder)/ca")
    let internode = CertificateAuthority(runner: runner, stem: "\(operatorFolder)/internode-ca")
    if existing == nil {
      try Files.makeNewFolder(operatorFolder, mode: 0o700)
      try writeSecretsAndTemplate(to: operatorFolder)
      try await clients.create(name: "\(clusterName.prefix(50)) CA")
      try await internode.create(name: "\(clusterName.prefix(50)) internode CA")
      try await balancer?.write(in: operatorFolder, nodes: nodes, runner)
      try Files.write(DeployFile.script.text, to: "\(operatorFolder)/deploy", mode: 0o700)
    }
    let template = try readTemplate(in: operatorFolder)
    for host in hosts {
      let folder = "\(directory)/\(host.name)"
      try Files.makeNewFolder(folder, mode: 0o700)
      for name in Self.shared + serviceFiles(of: template, in: operatorFolder) {
        guard let text = String(validating: try Files.read("\(operatorFolder)/\(name)"), as: UTF8.self) else {
          throw CommandFailure("\(operatorFolder)/\(name) is not UTF-8 text. Move it away, and copy it yourself.")
        }
        try Files.write(text, to: "\(folder)/\(name)", mode: 0o600)
      }
      let file = configuration(of: host, template: template)
      let heading = "Host \(host.name), written by `marquee init`. Relative paths begin at this file's folder."
      try Files.write(file.renderedWithoutDefaults(heading: heading), to: "\(folder)/marquee.yaml", mode: 0o600)
      try await clients.issue(
        "\(folder)/server", addresses: host.addresses, names: file.adminNames, usage: "serverAuth")
      try await internode.issue("\(folder)/internode", addresses: host.addresses, usage: "serverAuth,clientAuth")
    }
  }

  private func writeSecretsAndTemplate(to folder: String) throws {
    func put(_ text: String, _ name: String) throws { try Files.write(text, to: "\(folder)/\(name)", mode: 0o600) }
    for name in ["token-secret", "cluster-secret"] { try put(Hex.encode(try Files.randomBytes(32)) + "\n", name) }
    let password = Hex.encode(try Files.randomBytes(16))
    let salt = try Files.randomBytes(StoredPassword.saltBytes)
    guard let stored = StoredPassword(password: Array(password.utf8), salt: salt) else {
      throw CommandFailure("there is too little memory to hash a password. Free some, and try again.")
    }
    var credentials = Credentials()
    credentials.set(Self.superuser, stored)
    try put(credentials.text, "credentials")
    try put(password + "\n", "cql-password")
    var template = newTemplate
    try services.apply(to: &template, in: folder, nodes: nodes)
    if template.closesPlainHTTP || (balancer != nil && !services.hasVarnish) { template.ports.http = 0 }
    let heading = "`marquee init --from` copies this file for each host, and sets its address, datacenter and rack."
    try put(template.renderedWithoutDefaults(heading: heading), Self.template)
  }

  /// Secrets beside the template that it names, such as the backups' key. Other files may be large or binary.
  private func serviceFiles(of template: ConfigurationFile, in folder: String) -> [String] {
    ConfigurationKey.serviceKeys.compactMap { key in
      guard case .file(let path) = key.kind, key.name.hasSuffix("_file") else { return nil }
      let name = template[keyPath: path]
      return !name.isEmpty && !name.contains("/") && Files.exists("\(folder)/\(name)") ? name : nil
    }
  }

  private func readTemplate(in folder: String) throws -> ConfigurationFile {
    for name in Self.shared + [Self.template, "ca.pem", "ca.key", "internode-ca.key"] {
      guard (try? Files.size("\(folder)/\(name)")) != nil, (try? Files.read("\(folder)/\(name)")) != nil else {
        throw CommandFailure("cannot read \(folder)/\(name). --from needs the folder `operator` of the first init.")
      }
    }
    let path = "\(folder)/\(Self.template)"
    return try ConfigurationReader.read(file: path)
  }

  private var newTemplate: ConfigurationFile {
    var file = ConfigurationFile()
    file.values.clusterName = clusterName
    file.values.dataDirectory = dataDirectory
    file.values.services[CanarySettings.self].isEnabled = true
    file.seeds = HostPlan.seeds(of: hosts)
    file.address = hosts[0].name
    if let datacenter = hosts[0].datacenter { file.values.datacenter = datacenter }
    if hosts.contains(where: { $0.addresses.count > 1 }) { file.hostAddresses = hosts[0].addresses }
    file.values.rack = Self.rackPrefix + hosts[0].name
    // A load balancer verifies all nodes' certificates against one name.
    let publicName = proxy.publicURL.split(separator: "/").dropFirst().map { String($0.prefix { $0 != ":" }) }
    file.adminNames = names + publicName.filter { InternetAddress.isHostName($0) && !names.contains($0) }
    file.values.services[ProxySettings.self] = proxy
    file.httpProxies = proxies
    file.ports.https = 8443
    file.ports.media = 7001
    file.tokenSecretFile = "token-secret"
    file.clusterSecretFile = "cluster-secret"
    file.authenticator = Configuration.Authentication.password.rawValue
    file.authorizer = Configuration.Authorization.roles.rawValue
    file.credentialsFile = "credentials"
    file.clientEncryption = .enabled(certificate: "server.pem", privateKey: "server.key")
    file.adminEncryption = file.clientEncryption
    file.serverEncryption = .checkingHosts(
      certificate: "internode.pem", privateKey: "internode.key", authority: "internode-ca.pem")
    return file
  }

  private func configuration(of host: HostPlan, template: ConfigurationFile) -> ConfigurationFile {
    var file = template
    file.address = host.name
    file.hostAddresses = host.addresses.count > 1 ? host.addresses : []
    file.adminNames += names.filter { !template.adminNames.contains($0) }
    if let datacenter = host.datacenter { file.values.datacenter = datacenter }
    // Nodes that share a machine fail together, so each machine is a rack. A node's rack cannot change, and the
    // template of an earlier release gave all single nodes the same.
    if template.values.rack.hasPrefix(Self.rackPrefix) || !template.hostAddresses.isEmpty || !file.hostAddresses.isEmpty
    {
      file.values.rack = Self.rackPrefix + host.name
    }
    return file
  }
}
