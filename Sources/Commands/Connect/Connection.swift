// One listener of one node, with or without TLS: where a command's requests go, and what to say when they fail.

import Base
import CLI
import LocalSystem
import Loop
import World

public struct Connection {
  /// Where the settings came from and which flags change them, for messages.
  public struct Origins {
    public var node: String?
    public var authority: String?
    var nodeFlag = ConnectionSetting.node.flag
    var authorityFlag = ConnectionSetting.caFile.flag
    var certificateFlags = "--cert-file and --key-file"
  }

  /// Its host may be a name.
  public var endpoint: Endpoint
  var listener: NodeListener
  public var tls: TLSSettings?
  public var origins = Origins()

  public init(endpoint: Endpoint, listener: NodeListener, tls: TLSSettings? = nil) {
    self.endpoint = endpoint
    self.listener = listener
    self.tls = tls
  }

  public func url(_ path: String) -> String { "\(tls == nil ? "http" : "https")://\(endpoint)\(path)" }

  public func fetch(_ world: World) -> any Fetch { tls.map { world.fetch(tls: $0) } ?? world.fetch }

  /// - Throws: where there is no response, with the cause and the remedy.
  public func send(
    _ request: FetchRequest, world: World, progress: ((FetchProgress) -> Void)? = nil
  ) async throws(CommandFailure) -> FetchResponse {
    let failure: FetchFailure
    do throws(FetchFailure) { return try await fetch(world).send(request, progress: progress) } catch {
      failure = error
    }
    switch failure {
    case .broken:
      try await TLSDiagnosis(self, world).explainFailure()
    case .unreachable, .timedOut: break
    case .badURL, .tooLarge, .file, .cancelled, .busy: throw CommandFailure("\(endpoint): \(failure)")
    }
    throw CommandFailure("no response from the \(listener.name) at \(endpoint) (\(failure)); \(advice)")
  }

  private var advice: String {
    if let portAdvice { return portAdvice }
    let port = tls != nil && listener == .api ? " with \(listener.tlsKey) set to \(endpoint.port)" : ""
    guard let origin = origins.node else {
      return "check that the node is running\(port), or choose another with \(origins.nodeFlag)"
    }
    return
      "check that the node is running\(port), and its address in \(origin), or ask another with \(origins.nodeFlag)"
  }

  /// Nil unless the port is the default of another listener.
  public var portAdvice: String? {
    guard let other = NodeListener(defaultPort: endpoint.port), other != listener else { return nil }
    return
      "\(endpoint.port) is the default port of the \(other.name), but this command needs the \(listener.name): omit"
      + " the port"
  }

  /// Runs CQL clients of these connections on a loop. A failure that TLS explains is reported as such.
  public static func runCQL<Value>(
    _ connections: [Connection], _ body: @escaping (World) async throws -> Value
  ) throws -> Value {
    try RealLoop.run { world in
      for connection in connections {
        guard !HostNames.addresses(of: connection.endpoint.host).isEmpty else {
          let origin = connection.origins.node ?? connection.origins.nodeFlag
          throw CommandFailure("cannot resolve the host name \(connection.endpoint.host); check \(origin)")
        }
        try await TLSDiagnosis(connection, world).checkHandshake()
      }
      do { return try await body(world.connecting(connections)) } catch {
        for connection in connections where "\(error)".contains("\(connection.endpoint) ") {
          try await TLSDiagnosis(connection, world).explainFailure()
          if let advice = connection.portAdvice { throw CommandFailure("\(error); \(advice)") }
        }
        throw error
      }
    }
  }
}

extension World {
  /// This world with a wire that uses each connection's TLS settings.
  public func connecting(_ connections: [Connection]) -> World {
    var tls: [Endpoint: TLSSettings] = [:]
    for connection in connections { tls[connection.endpoint] = connection.tls }
    return connecting(tls: tls)
  }
}
