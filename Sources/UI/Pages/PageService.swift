// The viewer's pages. Each address is answered with the same document, which knows nobody; its scripts ask the API as
// any application does. It names the other nodes, so that they have somebody to ask when this one dies.

import Base
import HTTP
import Web

/// Loop-bound.
public final class PageService: Service {
  /// So many stand in a header twice.
  private static let maxNodes = 32
  private static let maxEdges = 64

  private let nodes: () -> [String]
  private let edges: (_ client: String) -> [String]

  /// - Parameters:
  ///   - nodes: `host:port` of each member.
  ///   - edges: the origins of the edges that a client may be given, the nearest first.
  public init(nodes: @escaping () -> [String], edges: @escaping (_ client: String) -> [String]) {
    self.nodes = nodes
    self.edges = edges
  }

  public var routes: [Route] {
    SiteFiles.embedded.pagePaths.map { path in
      Route(
        .get, path, access: .open,
        operation: "page_" + (path.split(separator: "/").first ?? "home").replacing("-", with: "_"),
        summary: "Returns a page of the web app.", answers: [(200, "The page.")], result: .binary
      ) { request in
        Self.shell(
          200, nodes: self.nodes().prefix(Self.maxNodes).map(request.arrival.origin),
          edges: Array(self.edges(request.host).prefix(Self.maxEdges)))
      }
    } + [assetRoute]
  }

  public func configure(_ options: inout DispatcherOptions, for listener: RouteListener) {
    if listener == .api { options.missing = Self.missing }
  }

  /// For a person who has come to an address that is nobody's.
  static func missing(_ head: RequestHead) -> WebResponse? {
    guard head.method == .get, head.value(of: "accept")?.hasPrefix("text/html") == true else { return nil }
    return shell(404, nodes: [], edges: [])
  }

  private static func shell(_ status: Int, nodes: [String], edges: [String]) -> WebResponse {
    // An address comes from a peer.
    func list(_ origins: [String]) -> String {
      origins.filter { $0.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || ".-:/".contains($0)) } }
        .joined(separator: " ")
    }
    let text = SiteFiles.embedded.shell.replacing("{nodes}", with: list(nodes)).replacing("{edges}", with: list(edges))
    let hosts = list(nodes + edges)
    var response = WebResponse(status, contentType: "text/html; charset=utf-8", bytes: Array(text.utf8))
    let policy = [
      "default-src 'none'", "script-src 'self'", "style-src 'self'", "img-src 'self' \(hosts)", "media-src blob:",
      "connect-src 'self' \(hosts)", "base-uri 'none'", "form-action 'none'", "frame-ancestors 'none'",
      "require-trusted-types-for 'script'", "trusted-types manifest",
    ]
    response.head.add("Content-Security-Policy", policy.joined(separator: "; "))
    response.head.add("X-Frame-Options", "DENY")
    response.head.add("Cross-Origin-Opener-Policy", "same-origin")
    response.head.add("Referrer-Policy", "same-origin")
    response.head.add("Cache-Control", "no-cache")
    return response
  }

  /// They cost next to nothing, and a page that lacks one is no page: so they are refused last.
  private var assetRoute: Route {
    Route(
      .get, "/assets/{version}/{path...}", access: .open, importance: .playback, operation: "pageAsset",
      summary: "Returns a static asset of the web app.",
      answers: [(200, "The file."), (404, "No such asset in this release.")],
      result: .binary
    ) { request in
      let site = SiteFiles.embedded
      guard request.parameters["version"] == site.version, let file = site.files[request.parameters["path"] ?? ""]
      else {
        throw Problem.notFound("Reload the page.")
      }
      let codings = request.head.value(of: "accept-encoding")?.filter { $0 != " " }.split(separator: ",") ?? []
      let isPacked = codings.contains("gzip")
      var response = WebResponse(200, contentType: file.contentType, bytes: isPacked ? file.gzipped : file.bytes)
      if isPacked { response.head.add("Content-Encoding", "gzip") }
      response.head.add("Vary", "Accept-Encoding")
      response.head.add("Cache-Control", "public, max-age=31536000, immutable")
      return response
    }
  }
}
