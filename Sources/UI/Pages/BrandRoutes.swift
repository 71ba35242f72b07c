// The operator's images, colours, translations and legal pages, as viewers fetch them.

import Base
import Branding
import HTTP
import Web

struct BrandRoutes {
  let brand: Brand
  let documents: ViewerDocuments

  var routes: [Route] {
    [
      asset(on: .api, operation: "brandAsset"), asset(on: .admin, operation: "deskBrandAsset"),
      Route(
        .get, "/legal/{page}", access: .open, operation: "legalPage",
        summary: "Returns the terms, privacy or contact page. ?version=N selects an earlier version.",
        answers: [(200, "The page."), (404, "It is not published.")], result: .html,
        handler: legalPage),
    ]
  }

  private func asset(on listener: RouteListener, operation: String) -> Route {
    Route(
      .get, "/brand/{digest}/{file}", access: .open, listener: listener, priority: .streaming, operation: operation,
      summary: "Returns the service's current logo, icon, colours or translation.",
      answers: [(200, "The file."), (404, "The service has no such file.")],
      result: .file(["image/png", "image/svg+xml", "text/css", "application/json"])
    ) { request in
      try? await brand.load()
      guard let file = brand.assets[request.parameters["file"] ?? ""] else {
        throw Problem.notFound("Reload the page.")
      }
      var response = WebResponse(200, contentType: file.contentType, bytes: file.bytes)
      // An old email names an earlier logo, and gets today's.
      let isCurrent = request.head.target.path == file.path
      response.head.add("Cache-Control", isCurrent ? "public, max-age=31536000, immutable" : "no-store")
      response.head.add("Content-Security-Policy", "default-src 'none'")
      return response
    }
  }

  private func legalPage(_ request: WebRequest) async throws -> WebResponse {
    try await brand.load()
    let t = brand.translator(for: request.head)
    let document = documents.document(in: t.language)
    let page = LegalPage(rawValue: request.parameters["page"] ?? "")
    let versions = page.map(brand.record.versions) ?? []
    let number = Int(request.head.target.parameter("version") ?? "\(versions.count)") ?? 0
    guard let page, number > 0, number <= versions.count else {
      guard request.head.asksForPage else { throw Problem.notFound("This page is not published.") }
      return WebResponse(404, app: document.text(nodes: "", edges: ""), policy: .viewer(origins: ""))
    }
    let version = versions[number - 1]
    let html = try await brand.text(ofFile: version.htmlFile)
    let day = CivilTime.dateText(days: version.publishedMilliseconds / CivilTime.millisecondsPerDay)
    var article = ""
    if number < versions.count {
      let words = t("This is an earlier version. Read the current one.").escapedForMarkup
      article += #"<p class="banner"><a href="\#(page.path)">\#(words)</a></p>"#
    }
    if !html.hasPrefix("<h1>") { article += "<h1>\(page.title(t).escapedForMarkup)</h1>" }
    article += #"<div dir="auto">\#(html)</div>"#
    article += #"<p class="hint">\#(t("Version {0}, published {1}", "\(number)", day).escapedForMarkup)</p>"#
    return WebResponse(200, app: document.text(title: page.title(t), article: article), policy: .viewer(origins: ""))
  }
}

extension RequestHead {
  var asksForPage: Bool { method == .get && value(of: "accept")?.hasPrefix("text/html") == true }
}
