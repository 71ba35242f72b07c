// A node's listeners, as commands on its machine reach them.

import Connect
import Node
import World

extension Configuration {
  /// For tools that run beside the node and have read its configuration.
  public var adminConnection: Connection { localConnection(listen.admin, .admin, adminSecurity) }
  public var apiConnection: Connection {
    guard listen.http.port == 0, let https = listen.https else { return localConnection(listen.http, .api, .plain) }
    return localConnection(https, .api, webSecurity)
  }
  public var cqlConnection: Connection { localConnection(listen.cql, .cql, clientSecurity) }

  /// The configured certificate itself is trusted, so it need not name a loopback or wildcard address. It also serves
  /// as the client certificate where the listener requires one.
  private func localConnection(_ endpoint: Endpoint, _ listener: NodeListener, _ security: WireSecurity) -> Connection {
    var connection = Connection(endpoint: endpoint, listener: listener)
    connection.origins.node = "its configuration"
    guard case .tls(let own) = security else { return connection }
    var tls = own.authorityFile.isEmpty ? TLSSettings() : own
    tls.authorityFile = own.certificateFile
    connection.tls = tls
    connection.origins.authority = "its configuration"
    return connection
  }
}
