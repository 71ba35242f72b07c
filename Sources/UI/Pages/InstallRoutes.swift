// The two files that make the viewer's app installable. Browsers remember their URLs, so these name no version.

import HTTP
import Web

enum InstallRoutes {
  static var routes: [Route] {
    [
      route("/app.webmanifest", "pageWebManifest", "manifest", type: "application/manifest+json") { $0.webManifest },
      route("/service-worker.js", "pageServiceWorker", "service worker", type: "text/javascript") { $0.serviceWorker },
    ]
  }

  private static func route(
    _ path: String, _ operation: String, _ name: String, type: String, text: @escaping (SiteFiles) -> String
  ) -> Route {
    Route(
      .get, path, access: .open, operation: operation, summary: "Returns the web app's \(name).",
      answers: [(200, "The file.")], result: .binary
    ) { _ in
      var response = WebResponse(200, contentType: type + "; charset=utf-8", bytes: Array(text(.embedded).utf8))
      response.head.add("Cache-Control", "no-cache")
      response.head.add("Content-Security-Policy", "default-src 'none'; connect-src 'self'")
      return response
    }
  }
}
