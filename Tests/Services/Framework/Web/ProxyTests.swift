import TestWeb
import Testing
import Web

@Suite struct ProxyTests {
  private func seen(_ fields: String, proxies: [String] = ["10.0.0.0/24", "fd00::/8"], publicURL: String = "") throws
    -> [String]
  {
    let route = Route(.get, "/", access: .open, operation: "who", summary: "", answers: []) { request in
      WebResponse(200, contentType: "text/plain", bytes: Array("\(request.host) \(request.arrival.origin)".utf8))
    }
    var settings = ProxySettings()
    settings.publicURL = publicURL
    var options = DispatcherOptions(proxies: proxies)
    options.publicOrigins = PublicOrigins(settings)
    return try Site(RouteTable([route]), options: options).get("/", fields).text.split(separator: " ").map(String.init)
  }

  @Test func theClientIsTheRightmostUntrustedAddress() throws {
    let lists = [
      "192.0.2.1": ["192.0.2.1:80", "junk,192.0.2.1,10.0.0.7, [fd00::1]:9", "::ffff:192.0.2.1", "8.8.8.8,\t192.0.2.1"],
      "2001:db8:0:0:0:0:0:1": ["2001:DB8::1", "[2001:db8::1]", "[2001:db8::1]:80", "2001:db8::1:51234"],
      "unknown": ["", "192.0.2.1,", "192.0.2.1, unknown, 10.0.0.7", "192.0.2.1 5", "192.0.2.1:x"],
      "10.0.0.5": ["10.0.0.5, 10.0.0.7"],
    ]
    for (client, spellings) in lists {
      for list in spellings { #expect(try seen("X-Forwarded-For: \(list)")[0] == client, "\(list)") }
    }
  }

  @Test func onlyTrustedProxiesAreBelieved() throws {
    let fields = "X-Forwarded-For: 192.0.2.1\r\nX-Forwarded-Proto: https"
    #expect(try seen(fields) == ["192.0.2.1", "https://a:1"])
    #expect(try seen(fields, proxies: ["10.0.1.0/24"]) == ["10.0.0.9", "http://a:1"])
  }

  @Test func thePublicURLOverridesTheRequest() throws {
    #expect(
      try seen("X-Forwarded-Proto: http", publicURL: "HTTPS://TV.example.org:443/")[1] == "https://tv.example.org")
    for url in [
      "tv.example.org", "https://", "https://a/b", "https://u@a", "https://a?b", "https://a:0", "https://a b",
    ] {
      #expect(ProxySettings.origin(url) == nil, "\(url)")
    }
  }
}
