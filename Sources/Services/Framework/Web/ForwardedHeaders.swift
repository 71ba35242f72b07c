// What trusted proxies say about the client. Each appends its peer to X-Forwarded-For, so the client is the rightmost
// entry that is not a trusted proxy. Anything further left may be the client's invention.

import Base
import HTTP
import World

extension RequestHead {
  /// Whether a load balancer would try another node after a 421.
  public var canRetryElsewhere: Bool { value(of: "marquee-can-retry") != nil }

  private static let maxHops = 16

  /// Nil without the header, when the request is the proxy's own.
  func forwardedClient(behind proxies: [IPPrefix]) -> String? {
    let entries = values(of: "x-forwarded-for").flatMap { $0.split(separator: ",", omittingEmptySubsequences: false) }
    var client: [UInt8]?
    for (hop, entry) in entries.reversed().enumerated() {
      guard hop < Self.maxHops, let address = Self.address(in: entry) else { return InternetAddress.unknown }
      client = address
      if !proxies.contains(where: { $0.contains(address) }) { break }
    }
    return client.map(InternetAddress.text)
  }

  /// Whether the client used TLS; nil if the proxy does not say.
  var isForwardedSecurely: Bool? {
    value(of: "x-forwarded-proto").flatMap {
      ["https": true, "http": false][$0.prefix(while: \.isLetter).lowercased()]
    }
  }

  /// With or without brackets and a port.
  private static func address(in entry: Substring) -> [UInt8]? {
    let words = entry.split(whereSeparator: \.isWhitespace)
    guard words.count == 1 else { return nil }
    let text = String(words[0])
    if let address = InternetAddress.bytes((Endpoint(text) ?? Endpoint(text + ":0"))?.host ?? text) { return address }
    guard let colon = text.lastIndex(of: ":"), UInt16(text[colon...].dropFirst()) != nil else { return nil }
    return InternetAddress.bytes(String(text[..<colon]))
  }
}
