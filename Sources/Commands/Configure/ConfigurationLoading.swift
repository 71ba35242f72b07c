// The options that name a node's configuration, and loading it with its secrets.

import Base
import CLI
import Crypto
import LocalSystem
import Node

extension OptionRule {
  public static let configuration = OptionRule(
    name: "--config", value: "FILE", help: "The node's configuration file.", isRequired: true)
  public static let hostAddress = OptionRule(
    name: "--address", value: "ADDRESS", help: "Which node is meant, if the file has host_addresses.")
}

extension Arguments {
  /// The words that name a node, for advice that can be pasted.
  public var nodeOptions: String {
    "--config \(Files.absolute(text("--config") ?? ""))" + (text("--address").map { " --address \($0)" } ?? "")
  }
}

extension ConfigurationFile {
  /// One node on a laptop: `Cluster/topologies/one-node.yaml`.
  public static var sample: String {
    defaults.rendered(heading: [
      "A single node, with every key at its default. Only cluster_name, data_directory and listen.address are"
        + " required.",
      "Check this file with `marquee config check FILE`, and run it with `marquee serve --config FILE`.",
    ])
  }

  /// With examples for the required keys.
  public static var defaults: ConfigurationFile {
    var file = ConfigurationFile()
    file.values.clusterName = "marquee"
    file.values.dataDirectory = "data"
    file.address = "127.0.0.1"
    return file
  }
}

extension ConfigurationReader {
  /// Reads a file and the secret it names.
  /// - Parameter address: of the node that is meant, where the file is about all of a machine.
  public static func load(_ path: String, address: String? = nil) throws -> Configuration {
    var file = try read(file: path)
    let machine = MachineResources.current
    if let address, !file.hostAddresses.isEmpty {
      file = try HostBudget(file, on: machine).share(of: address)
    } else if file.hostAddresses.isEmpty, machine.isMemoryLimited {
      file = try HostBudget(file, on: machine).share(of: file.address)
    }
    file = try file.ofNode(at: address)
    if let problem = file.plainHTTPProblem { throw CommandFailure(problem) }
    let folder = Files.folder(of: path)
    func secret(_ name: String, _ read: (String) throws -> [UInt8]) throws -> [UInt8] {
      name.isEmpty ? [] : try read(file.absolute(name, in: folder))
    }
    var configuration = try file.resolved(folder: folder, secret: secret(file.tokenSecretFile, SecretFile.tokenKeys))
    configuration.shownSettings = file.settings
    configuration.sharedSettings = SharedKeys.values(in: configuration.shownSettings)
    if !configuration.tokenSecret.isEmpty, BearerTokens(secret: configuration.tokenSecret) == nil {
      throw CommandFailure(
        "token_secret_file: \(file.tokenSecretFile) has no usable secret. Save it as UTF-8, with at least"
          + " \(SecretFile.minKeyCharacters) characters on each line")
    }
    configuration.clusterSecret = try secret(file.clusterSecretFile, SecretFile.key)
    return configuration
  }
}

extension ConfigurationFile {
  /// The same for one node of a machine, whose folder has its address for a name.
  public func ofNode(at address: String?) throws(CommandFailure) -> ConfigurationFile {
    guard let address else {
      guard hostAddresses.isEmpty else {
        throw CommandFailure(
          "the file has host_addresses; run all its nodes with marquee host up, or choose one with --address")
      }
      return self
    }
    guard let index = hostAddresses.firstIndex(of: address) else {
      throw CommandFailure("host_addresses does not list \(address)")
    }
    guard ownAddresses == ("", "", "", ""), driverAddress.isEmpty else {
      throw CommandFailure(
        "listen.cql_address and the other listen.*_address keys cannot be combined with host_addresses; remove them")
    }
    var file = self
    if seeds.isEmpty { file.seeds = Array(hostAddresses.prefix(1)) }
    file.hostAddresses = []
    file.address = address
    file.nodeNumber = index + 1
    file.values.dataDirectory += "/\(address)"
    if !mediaDirectory.isEmpty { file.mediaDirectory += "/\(address)" }
    return file
  }
}
