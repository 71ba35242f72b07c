// The viewer's pages. Each URL is answered with the same document, which knows nobody; its scripts ask the API as any
// application does. Without a load balancer it names the other nodes, for when this one dies.

import Base
import Branding
import HTTP
import Web

/// Loop-bound.
public final class PageService: Service {
  /// So many stand in a header twice.
  private static let maxNodes = 32
  private static let maxEdges = 64
  private static let publicPaths = ["/", "/title/{video_id}"]

  private let brand: Brand
  private let documents: ViewerDocuments
  private let nodes: () -> [String]
  private let edges: (_ client: String) -> [String]
  private let publicPage: (WebRequest) async -> PublicPage?

  /// - Parameters:
  ///   - nodes: `host:port` of each member.
  ///   - edges: the origins of the edges that a client may be given, the nearest first.
  ///   - publicPage: what a visitor sees of the home page or of a title; nil for the sign-in form.
  public init(
    brand: Brand, nodes: @escaping () -> [String], edges: @escaping (_ client: String) -> [String],
    publicPage: @escaping (WebRequest) async -> PublicPage?, offers: SiteOffers
  ) {
    self.brand = brand
    documents = ViewerDocuments(brand, offers: offers)
    self.nodes = nodes
    self.edges = edges
    self.publicPage = publicPage
  }

  public var routes: [Route] {
    let pages = SiteFiles.embedded.pagePaths.map { path in
      let isPublic = Self.publicPaths.contains(path)
      return Route(
        .get, path, access: .open, operation: Self.operation(ofPage: path),
        summary: "Returns a page of the web app.", answers: [(200, "The page.")], result: .html
      ) { request in
        // Without the store, the app still has to load and explain that.
        try? await self.brand.load()
        return self.response(to: request, showing: isPublic ? await self.publicPage(request) : nil)
      }
    }
    let files = [SiteFiles.route(listener: .api, operation: "pageAsset")] + InstallRoutes(brand: brand).routes
    return pages + files + BrandRoutes(brand: brand, documents: documents).routes + StaffPages.routes
  }

  public func configure(_ options: inout DispatcherOptions, for listener: RouteListener) {
    if listener == .api { options.missing = missing }
    options.compressedOperations.formUnion(SiteFiles.embedded.pagePaths.map(Self.operation(ofPage:)))
  }

  private static func operation(ofPage path: String) -> String {
    "page_" + (path.split(separator: "/").first ?? "home").replacing("-", with: "_")
  }

  /// For a browser at a URL that has no route.
  private func missing(_ head: RequestHead) -> WebResponse? {
    guard head.asksForPage else { return nil }
    let document = documents.document(in: brand.translator(for: head).language)
    return WebResponse(404, app: document.text(nodes: "", edges: ""), policy: .viewer(origins: ""))
  }

  private func response(to request: WebRequest, showing page: PublicPage?) -> WebResponse {
    let arrival = request.arrival
    let cdn = arrival.mediaOrigin == arrival.origin ? [] : [arrival.mediaOrigin]
    let nodes = Self.list(arrival.isBalanced ? [] : self.nodes().prefix(Self.maxNodes).map(arrival.origin(ofNode:)))
    let edges = Self.list(cdn + self.edges(request.host).prefix(Self.maxEdges))
    let policy = ContentSecurityPolicy.viewer(origins: [nodes, edges].filter { !$0.isEmpty }.joined(separator: " "))
    let document = documents.document(in: page?.language ?? brand.translator(for: request.head).language)
    guard let page else { return WebResponse(200, app: document.text(nodes: nodes, edges: edges), policy: policy) }
    let path = "/" + request.head.target.segments.map(\.percentEncoded).joined(separator: "/")
    let text = document.text(nodes: nodes, edges: edges, showing: page, at: path)
    // It depends on the visitor's country, which no header names.
    return WebResponse(page.status, app: text, policy: policy, caching: "private, no-cache")
  }

  /// An origin comes from a peer.
  private static func list(_ origins: [String]) -> String {
    origins.filter { $0.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || ".-:/".contains($0)) } }
      .joined(separator: " ")
  }
}
