// The two files that make the viewer's app installable. Browsers remember their URLs, so these name no version.

import Base
import Branding
import HTTP
import Web

struct InstallRoutes {
  let brand: Brand

  var routes: [Route] {
    [
      route("/app.webmanifest", "pageWebManifest", "manifest", type: "application/manifest+json") {
        try? await brand.load()
        return try branded(JSON(parsing: $0.webManifest)).text
      },
      route("/service-worker.js", "pageServiceWorker", "service worker", type: "text/javascript") { $0.serviceWorker },
    ]
  }

  private func branded(_ manifest: JSON) -> JSON {
    func icon(_ file: BrandAssets.File, _ sizes: String) -> JSON {
      .object(["src": .string(file.path), "sizes": .string(sizes), "type": .string(file.contentType)])
    }
    let color = brand.identity.palette.background.apiJSON
    var own = ["name": JSON.string(brand.identity.name), "background_color": color, "theme_color": color]
    if let small = brand.assets[.smallIcon], let large = brand.assets[.largeIcon] {
      own["icons"] = .array([icon(small, "192x192"), icon(large, "512x512")])
    } else if let drawn = brand.assets.drawnIcon {
      own["icons"] = .array([icon(drawn, "any")])
    }
    return .object((manifest.members ?? []).map { JSON.Member($0.key, own[$0.key] ?? $0.value) })
  }

  private func route(
    _ path: String, _ operation: String, _ name: String, type: String,
    text: @escaping (SiteFiles) async throws -> String
  ) -> Route {
    Route(
      .get, path, access: .open, operation: operation, summary: "Returns the web app's \(name).",
      answers: [(200, "The file.")], result: .file([type])
    ) { _ in
      let bytes = Array(try await text(.embedded).utf8)
      var response = WebResponse(200, contentType: type + "; charset=utf-8", bytes: bytes)
      response.head.add("Cache-Control", "no-cache")
      response.head.add("Content-Security-Policy", "default-src 'none'; connect-src 'self'")
      return response
    }
  }
}
