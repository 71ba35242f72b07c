// `marquee serve` runs one node; `marquee config` prints a configuration to begin with.

import Node

extension Command {
  static var nodeCommands: [Command] {
    [
      Command(
        words: ["serve"], summary: "runs one node until SIGTERM, which drains and stops it",
        options: [
          OptionRule(name: "--config", value: "FILE", help: "the node's configuration", isRequired: true),
          OptionRule(
            name: "--replace", value: "NODE", help: "a new node takes a dead one's place: its host id or address"),
          OptionRule(name: "--address", value: "ADDRESS", help: "which of the configuration's host_addresses it is"),
        ],
        notes: "`marquee config` prints a commented configuration to begin with.",
        run: { arguments in
          let path = Files.absolute(arguments.text("--config") ?? "")
          let address = arguments.text("--address")
          var configuration = try ConfigurationReader.load(path, address: address)
          configuration.replacedNode = arguments.text("--replace")
          return NodeProcess.run(configuration, options: arguments.nodeOptions) {
            try ConfigurationReader.load(path, address: address)
          }
        }),
      Command(
        words: ["config"], summary: "prints a commented configuration with the defaults",
        run: { _ in
          print(ConfigurationFile.sample, terminator: "")
          return 0
        }),
    ]
  }
}

extension Arguments {
  /// The words that name a node, for advice that can be pasted.
  var nodeOptions: String {
    "--config \(Files.absolute(text("--config") ?? ""))" + (text("--address").map { " --address \($0)" } ?? "")
  }
}

extension ConfigurationFile {
  /// One node on a laptop: `Cluster/topologies/one-node.yaml`.
  static var sample: String {
    var file = ConfigurationFile()
    file.values.clusterName = "marquee"
    file.values.dataDirectory = "data"
    file.address = "127.0.0.1"
    return file.rendered(heading: [
      "One node. Every key stands here with its default; only cluster_name, data_directory and listen.address",
      "must be there. Run it with `marquee serve --config FILE`.",
    ])
  }
}

extension ConfigurationReader {
  private static let minSecretCharacters = 32

  /// Reads a file and the secret it names.
  /// - Parameter address: of the node that is meant, where the file is about all of a machine.
  static func load(_ path: String, address: String? = nil) throws -> Configuration {
    let file = try read(try Files.read(path), path: path).ofNode(at: address)
    let folder = Files.folder(of: path)
    func secret(_ name: String) throws -> [UInt8] {
      name.isEmpty ? [] : try Self.secret(at: file.absolute(name, in: folder))
    }
    var configuration = try file.resolved(folder: folder, secret: secret(file.tokenSecretFile))
    configuration.clusterSecret = try secret(file.clusterSecretFile)
    return configuration
  }

  /// A secret file's text without the line's end.
  static func secret(at path: String) throws -> [UInt8] {
    try Files.checkSecret(path)
    var bytes = try Files.read(path)
    while let last = bytes.last, last == 0x0A || last == 0x0D || last == 0x20 { bytes.removeLast() }
    guard bytes.count >= minSecretCharacters else {
      throw CommandFailure("\(path) holds \(bytes.count) characters; a secret has at least \(minSecretCharacters)")
    }
    return bytes
  }
}

extension ConfigurationFile {
  /// The same for one node of a machine, whose folder has its address for a name.
  func ofNode(at address: String?) throws(CommandFailure) -> ConfigurationFile {
    guard let address else {
      guard hostAddresses.isEmpty else {
        throw CommandFailure(
          "host_addresses names several nodes: marquee host up runs them, serve --address one of them")
      }
      return self
    }
    guard hostAddresses.contains(address) else { throw CommandFailure("host_addresses does not name \(address)") }
    guard ownAddresses == ("", "", "", "") else {
      throw CommandFailure("host_addresses names several nodes: listen.cql_address and its like are for one")
    }
    var file = self
    file.hostAddresses = []
    file.address = address
    file.values.dataDirectory += "/\(address)"
    if !mediaDirectory.isEmpty { file.mediaDirectory += "/\(address)" }
    return file
  }
}
