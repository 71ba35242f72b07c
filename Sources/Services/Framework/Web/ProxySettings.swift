// How viewers reach the nodes: through a load balancer, and a CDN for media.

import Base
import World

public struct ProxySettings: SettingsGroup {
  public var publicURL = ""
  public var mediaURL = ""
  public var usesProxyProtocol = false
  public var idleSeconds = 60
  public var drainSeconds = 0

  public init() {}

  /// Nil if clients reach each node at its own address.
  public var publicOrigin: String? { Self.origin(publicURL) }
  public var mediaOrigin: String? { Self.origin(mediaURL) }

  public static var keys: [SettingKey<Self>] {
    [
      SettingKey(
        section: "listen", name: "public_url", kind: .text(\.publicURL),
        comment:
          "The load balancer's URL, such as https://tv.example.org. Responses and emails then name no node, and any"
          + " node answers any request. Must be the same on every node. If empty, clients reach each node directly."),
      SettingKey(
        section: "listen", name: "media_url", kind: .text(\.mediaURL),
        comment: "The URL of a CDN or cache that viewers fetch media from. Needs public_url, which is the default."),
      SettingKey(
        section: "listen", name: "proxy_protocol", kind: .flag(\.usesProxyProtocol),
        comment:
          "If true, connections from http_proxies to http_port and https_port must start with a PROXY protocol"
          + " header, of version 1 or 2."),
      SettingKey(
        section: "listen", name: "http_idle_timeout_s", kind: .integer(\.idleSeconds, 1...86_400),
        comment: "Seconds until an idle HTTP connection is closed. Must exceed the load balancer's idle timeout."),
      SettingKey(
        section: "listen", name: "drain_s", kind: .integer(\.drainSeconds, 0...60),
        comment: "Seconds for which a stopping node fails /ready but still serves, so that a load balancer notices."),
    ]
  }

  public func check(on machine: Machine) throws {
    for (key, url) in [("public_url", publicURL), ("media_url", mediaURL)] where !url.isEmpty && Self.origin(url) == nil
    {
      throw SettingFailure("listen.\(key) \(Self.originRule)")
    }
    if publicOrigin?.hasPrefix("https:") == true, mediaOrigin?.hasPrefix("http:") == true {
      throw SettingFailure("listen.media_url must use https, as public_url does; browsers refuse mixed content")
    }
    if publicURL.isEmpty, !mediaURL.isEmpty { throw SettingFailure("listen.media_url needs listen.public_url") }
  }

  public static let originRule = "must be a scheme and a host without a path, such as https://tv.example.org"

  /// A URL's origin as browsers spell it; nil if the URL has more than that.
  public static func origin(_ url: String) -> String? {
    let url = url.lowercased()
    guard let scheme = ["https://", "http://"].first(where: url.hasPrefix) else { return nil }
    let authority = String(url.dropFirst(scheme.count).dropLast(url.hasSuffix("/") ? 1 : 0))
    let usualPort = scheme == "https://" ? ":443" : ":80"
    guard let endpoint = Endpoint(authority) ?? Endpoint(authority + usualPort), endpoint.port != 0,
      InternetAddress.isHost(endpoint.host)
    else { return nil }
    let origin = "\(scheme)\(endpoint)"
    return origin.hasSuffix(usualPort) ? String(origin.dropLast(usualPort.count)) : origin
  }
}
