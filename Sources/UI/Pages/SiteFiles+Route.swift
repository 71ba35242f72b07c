// Serves the web apps' scripts, styles and icon.

import HTTP
import Web

extension SiteFiles {
  /// They cost next to nothing, and a page that lacks one is no page: so they are refused last.
  static func route(listener: RouteListener, operation: String) -> Route {
    Route(
      .get, "/assets/{version}/{path...}", access: .open, listener: listener, priority: .streaming,
      operation: operation, summary: "Returns a static asset of the web app.",
      answers: [(200, "The file."), (404, "No such asset in this release.")],
      result: .file(mediaTypes)
    ) { request in
      let site = SiteFiles.embedded
      guard request.parameters["version"] == site.version, let file = site.files[request.parameters["path"] ?? ""]
      else {
        throw Problem.notFound("Reload the page.")
      }
      let isPacked = request.head.acceptsGzip
      var response = WebResponse(200, contentType: file.contentType, bytes: isPacked ? file.gzipped : file.bytes)
      if isPacked { response.head.add("Content-Encoding", "gzip") }
      response.head.add("Vary", "Accept-Encoding")
      response.head.add("Cache-Control", "public, max-age=31536000, immutable")
      return response
    }
  }
}
