// An edge's configuration file: its keys, and the checks that need more than one of them.

import Base
import Edge
import EdgeAPI
import LocalSystem
import Node
import World

/// The file's values, before paths and the key are resolved.
public struct EdgeFile: Equatable {
  public var settings = EdgeSettings()
  public var keyFile = "edge-key"
  public var cacheDirectory = ""
  var authorityFile = ""
  public var address = "0.0.0.0"
  public var httpPort = 8081
  var httpsPort = 0
  var certificateFile = ""
  var privateKeyFile = ""
  public var adminAddress = "127.0.0.1"
  var adminPort = 10001

  public init() {}
}

extension ConfigurationFormat {
  public static var edge: Self {
    let sections = [
      ConfigurationSection(name: "listen", comment: "Where the edge accepts connections."),
      ConfigurationSection(name: "limits", comment: "Players are steered away from an edge at 90% of either limit."),
      ConfigurationKey.loggingSection,
    ]
    return Self(keys: edgeKeys + edgeListenKeys + ConfigurationKey.logging, sections: sections, printer: "edge config")
  }

  private static var edgeKeys: [ConfigurationKey] {
    [
      ConfigurationKey(
        name: "name", kind: .text(\.edge.settings.name), isRequired: true,
        comment: "The name under which marquee edge add registered this edge."),
      ConfigurationKey(
        name: "key_file", kind: .text(\.edge.keyFile),
        comment: "The file that marquee edge add wrote. Relative paths start at this file's directory."),
      ConfigurationKey(
        name: "cache_directory", kind: .text(\.edge.cacheDirectory), isRequired: true,
        comment: "Where the edge keeps its cache and its last instructions. No other program may use it."),
      ConfigurationKey(
        name: "nodes", kind: .names(\.edge.settings.nodes), isRequired: true, example: "http://10.0.0.1:8080",
        comment: "The URLs of some nodes' public listeners. The edge checks in with any that answers."),
      ConfigurationKey(
        name: "ca_file", kind: .text(\.edge.authorityFile),
        comment: "The CAs (PEM) of the nodes' and the other edges' HTTPS certificates. Empty: the system's."),
      ConfigurationKey(
        name: "outage_grace_s", kind: .integer(\.edge.settings.outageGraceSeconds, 0...86_400),
        comment: "For how many seconds an expired media pass is honoured while no node can be reached."),
      ConfigurationKey(
        name: "loops", kind: .integer(\.edge.settings.loops, 0...256),
        comment: "How many event loops serve connections, each on a thread. 0: one for each core, up to 32."),
      ConfigurationKey(
        section: "limits", name: "connections", kind: .integer(\.edge.settings.maxConnections, 16...1_000_000),
        comment: "The most open connections."),
      ConfigurationKey(
        section: "limits", name: "egress_mbit_s", kind: .integer(\.edge.settings.egressMegabits, 1...1_000_000),
        comment: "What this edge can send, in Mbit/s. It is not throttled to that."),
    ]
  }

  private static var edgeListenKeys: [ConfigurationKey] {
    func key(_ name: String, _ kind: ConfigurationKey.Kind, _ comment: String) -> ConfigurationKey {
      ConfigurationKey(section: "listen", name: name, kind: kind, comment: comment)
    }
    return [
      key("address", .address(\.edge.address), "The IP address for players and other edges."),
      key("http_port", .integer(\.edge.httpPort, 0...65_535), "The port without TLS; 0 for none."),
      key("https_port", .integer(\.edge.httpsPort, 0...65_535), "The port with TLS; 0 for none."),
      key("certificate_file", .text(\.edge.certificateFile), "The certificate chain (PEM). SIGHUP reloads it."),
      key("private_key_file", .text(\.edge.privateKeyFile), "The certificate's private key (PEM)."),
      key("admin_address", .address(\.edge.adminAddress), "The IP address of /metrics, which needs no token."),
      key("admin_port", .integer(\.edge.adminPort, 1...65_535), "The port of /metrics."),
    ]
  }
}

extension ConfigurationFile {
  /// With examples for the required keys.
  public static var edgeDefaults: ConfigurationFile {
    var file = ConfigurationFile()
    file.edge.settings.name = "edge-1"
    file.edge.settings.nodes = ["http://127.0.0.1:8080"]
    file.edge.cacheDirectory = "/var/cache/marquee-edge"
    return file
  }
}

public struct EdgeConfiguration {
  /// Each loop gets an equal share of the connection limit, and small shares would fill unevenly.
  private static let minConnectionsPerLoop = 128
  /// The first loop fetches and checks chunks for all of them.
  private static let maxDefaultLoops = 32

  public let settings: EdgeSettings
  public let key: EdgeKey
  public let cacheDirectory: String
  public let upstreamTLS: TLSSettings?
  public let listeners: [(endpoint: Endpoint, security: WireSecurity)]
  public let admin: Endpoint
  public let logging: Configuration.Logging

  public init(path: String) throws {
    let whole = try ConfigurationReader.read(file: path, as: .edge)
    let file = whole.edge
    func absolute(_ name: String) -> String { whole.absolute(name, in: Files.folder(of: path)) }
    if let problem = Self.problem(with: file) { throw CommandFailure("\(path): \(problem)") }
    var settings = file.settings
    settings.nodes = settings.nodes.compactMap(EdgeRecord.origin)
    if settings.loops == 0 {
      let useful = settings.maxConnections / Self.minConnectionsPerLoop
      settings.loops = max(1, min(MachineResources.current.cores, useful, Self.maxDefaultLoops))
    }
    self.settings = settings
    let keyPath = absolute(file.keyFile)
    guard Files.exists(keyPath), !Files.isFolder(keyPath) else {
      throw CommandFailure("key_file: there is no file \(keyPath); copy the file that marquee edge add wrote")
    }
    guard let key = EdgeKey(try SecretFile.line(at: keyPath).filter { !$0.isWhitespace }) else {
      throw CommandFailure("key_file: \(keyPath) has no key; copy the file that marquee edge add wrote")
    }
    self.key = key
    cacheDirectory = absolute(file.cacheDirectory)
    upstreamTLS =
      file.authorityFile.isEmpty ? nil : TLSSettings(authorityFile: absolute(file.authorityFile), checksHost: true)
    if let upstreamTLS { _ = try Files.size(upstreamTLS.authorityFile) }
    let tls = TLSSettings(
      certificateFile: absolute(file.certificateFile), privateKeyFile: absolute(file.privateKeyFile))
    if file.httpsPort != 0 { try Files.checkSecret(tls.privateKeyFile) }
    listeners = [(file.httpPort, WireSecurity.plain), (file.httpsPort, .tls(tls))].filter { $0.0 != 0 }.map {
      (Endpoint(file.address, UInt16($0)), $1)
    }
    admin = Endpoint(file.adminAddress, UInt16(file.adminPort))
    logging = whole.values.logging
  }

  private static func problem(with file: EdgeFile) -> String? {
    guard EdgeRecord.isName(file.settings.name) else { return "name may have only letters, digits and . _ -" }
    guard !file.settings.nodes.isEmpty else { return "nodes is empty; list at least one, as [http://10.0.0.1:8080]" }
    if let wrong = file.settings.nodes.first(where: { EdgeRecord.origin(of: $0) == nil }) {
      return "nodes must list URLs without a path, such as http://10.0.0.1:8080, not \(wrong)"
    }
    guard file.httpPort != 0 || file.httpsPort != 0 else { return "set listen.http_port or listen.https_port" }
    guard !file.address.isEmpty, !file.adminAddress.isEmpty else { return "an address under listen is empty" }
    guard file.httpsPort != 0, file.certificateFile.isEmpty || file.privateKeyFile.isEmpty else { return nil }
    return "listen.https_port needs listen.certificate_file and listen.private_key_file"
  }
}
