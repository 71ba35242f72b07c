// Publishes the legal pages. No version is ever changed or deleted, because accounts name the ones they accepted.

import Branding
import HTTP
import Web
import World

struct LegalRoutes {
  private static let maxVersions = 1000

  let brand: Brand
  let reader: UploadReader
  let world: World

  var routes: [Route] {
    [
      Route(
        .get, "/branding/legal/{page}", access: .operations, listener: .admin, operation: "legalText",
        summary: "Returns a version of the terms, privacy or contact page.",
        query: [RouteField("version", .integer, isRequired: false, "The default is the newest.")],
        answers: [(200, "The page."), LaunchService.malformed, (404, "No such version."), LaunchService.noQuorum],
        result: .response(LegalText.self), handler: show),
      upload(
        .put, "/branding/legal/{page}", operation: "publishLegalText",
        summary: "Publishes a Markdown file as a page's next version, if it has changed.", then: publish),
      upload(
        .post, "/branding/legal/{page}/previews", operation: "previewLegalText",
        summary: "Renders a Markdown file without publishing it."
      ) { _, _ in nil },
    ]
  }

  /// - Parameter store: returns the version.
  private func upload(
    _ method: HTTPMethod, _ path: String, operation: String, summary: String,
    then store: @escaping (Markdown, LegalPage) async throws -> Int?
  ) -> Route {
    Route(
      method, path, access: .operations, listener: .admin, maxBodyBytes: UInt64(Markdown.maxBytes),
      operation: operation, summary: summary, body: .binary,
      answers: [(200, "The page."), LaunchService.malformed, LaunchService.unusable, LaunchService.noQuorum],
      result: .response(LegalText.self)
    ) { request in
      let page = try LegalPage(request: request.parameter("page"))
      let text = try await reader.read(request, maxBytes: Markdown.maxBytes) {
        try Markdown($0, keepsLineBreaks: page == .contact)
      }
      let version = try await store(text, page)
      return WebResponse(LegalText(version: version, markdown: text.source, html: text.html, warnings: text.warnings))
    }
  }

  private func show(_ request: WebRequest) async throws -> WebResponse {
    let page = try LegalPage(request: request.parameter("page"))
    try await brand.read()
    let versions = brand.record.versions(of: page)
    guard !versions.isEmpty else { throw Problem.notFound("The \(page.rawValue) page has not been published.") }
    let number = try request.query.optional("version")?.int(in: 1...Self.maxVersions) ?? versions.count
    guard number <= versions.count else { throw Problem.notFound("The newest version is \(versions.count).") }
    let markdown = try await brand.text(ofFile: versions[number - 1].markdownFile)
    let html = try await brand.text(ofFile: versions[number - 1].htmlFile)
    return WebResponse(LegalText(version: number, markdown: markdown, html: html))
  }

  private func publish(_ text: Markdown, as page: LegalPage) async throws -> Int? {
    try await brand.read()
    let before = brand.record.versions(of: page)
    if let last = before.last, try await brand.text(ofFile: last.htmlFile) == text.html { return before.count }
    let next = LegalVersion(id: "\(world.entropy.uuid())", publishedMilliseconds: world.clock.wallMilliseconds)
    let files = [next.markdownFile: Array(text.source.utf8), next.htmlFile: Array(text.html.utf8)]
    try await brand.update(adding: files) { record in
      let versions = record.versions(of: page)
      if versions.contains(where: { $0.id == next.id }) { return }
      guard versions.count < Self.maxVersions else {
        throw Problem.unusableFile("The page has reached the limit of \(Self.maxVersions) versions.")
      }
      record.legal[page.rawValue] = versions + [next]
    }
    return brand.record.versions(of: page).firstIndex { $0.id == next.id }.map { $0 + 1 }
  }
}
