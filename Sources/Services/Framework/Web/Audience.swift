// Whom a listener is for, besides what each of its routes asks. Browsers come with any page's scripts: those of players
// are meant to, and may read what they are answered (CORS). What operators ask is nothing to them.
//
// A page can also have its own name lead to this machine (DNS rebinding): then the browser takes the node for the
// page's server, and nothing is asked of CORS. Such a request is known by its Host field, which names that server.

import Base

/// Who may ask at a listener, and read the answer.
public enum Audience {
  /// Everybody, scripts of any web page too.
  case everybody
  /// Who calls the node by an address, by `localhost` or by one of these names; no script of a web page.
  case operators(names: [String])

  /// - Parameter host: the request's, with or without a port; empty where it names none, as no browser does.
  /// - Returns: why the request is not for this listener; nil where it is.
  func problem(withHost host: String) -> Problem? {
    guard case .operators(let names) = self, !host.isEmpty else { return nil }
    let name = host.hasPrefix("[") ? host.dropFirst().prefix { $0 != "]" } : host.prefix { $0 != ":" }
    let known = ["localhost"] + names
    guard InternetAddress.bytes(String(name)) == nil, !known.contains(where: { $0.lowercased() == name.lowercased() })
    else { return nil }
    return Problem(
      421, "host", "Unknown host name",
      "Connect by IP address or as localhost, or add \(name) to listen.admin_names in the node's configuration.")
  }
}
