// The viewer's pages. Each address is answered with the same document, which knows nobody; its scripts ask the API as
// any application does. Without a load balancer it names the other nodes, for when this one dies.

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
        let arrival = request.arrival
        let cdn = arrival.mediaOrigin == arrival.origin ? [] : [arrival.mediaOrigin]
        return Self.shell(
          200, nodes: arrival.isBalanced ? [] : self.nodes().prefix(Self.maxNodes).map(arrival.origin(ofNode:)),
          edges: cdn + self.edges(request.host).prefix(Self.maxEdges))
      }
    } + [SiteFiles.route(listener: .api, operation: "pageAsset")] + InstallRoutes.routes + StaffPages.routes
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
    return WebResponse(status, app: text, policy: .viewer(origins: list(nodes + edges)))
  }
}
