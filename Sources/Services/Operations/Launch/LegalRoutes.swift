// Publishes the legal pages. No version is ever changed or deleted, because accounts name the ones they accepted.

import Branding
import Web
import World

struct LegalRoutes {
  private static let maxVersions = 1000

  let brand: Brand
  let reader: UploadReader
  let world: World

  var routes: [Route] {
    [
      LaunchService.legalText.route { request, _ in try await show(request) },
      LaunchService.publishLegalText.route { request, _ in try await upload(request, publishes: true) },
      LaunchService.previewLegalText.route { request, _ in try await upload(request, publishes: false) },
    ]
  }

  private func upload(_ request: WebRequest, publishes: Bool) async throws -> LegalText {
    let page = try LegalPage(request: request.parameter("page"))
    let encoding = try request.query.optional("encoding")?.text(maxBytes: 40)
    let text = try await reader.read(request, maxBytes: Markdown.maxBytes) {
      try Markdown($0, encoding: encoding, keepsLineBreaks: page == .contact)
    }
    let version = publishes ? try await publish(text, as: page) : nil
    return LegalText(version: version, markdown: text.source, html: text.html, warnings: text.warnings)
  }

  private func show(_ request: WebRequest) async throws -> LegalText {
    let page = try LegalPage(request: request.parameter("page"))
    try await brand.read()
    let versions = brand.record.versions(of: page)
    guard !versions.isEmpty else { throw Problem.notFound("The \(page.rawValue) page has not been published.") }
    let number = try request.query.optional("version")?.int(in: 1...Self.maxVersions) ?? versions.count
    guard number <= versions.count else { throw Problem.notFound("The newest version is \(versions.count).") }
    let markdown = try await brand.text(ofFile: versions[number - 1].markdownFile)
    let html = try await brand.text(ofFile: versions[number - 1].htmlFile)
    return LegalText(version: number, markdown: markdown, html: html)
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

extension LaunchService {
  public static let legalText = Operation<NoContent, LegalText>(
    .get, "/branding/legal/{page}", access: .operations, listener: .admin, name: "legalText",
    summary: "Returns a version of the terms, privacy or contact page.", command: ["legal", "show"],
    query: [
      RouteField("version", .integer, isRequired: false, "The default is the newest.", option: .position("VERSION"))
    ], answers: [(200, "The page."), (404, "No such version.")])
  public static let publishLegalText = Operation<NoContent, LegalText>(
    .put, "/branding/legal/{page}", access: .operations, listener: .admin, name: "publishLegalText",
    summary: "Publishes a Markdown file as a page's next version, if it has changed.", command: ["legal", "publish"],
    query: [UploadedText.encodingField], answers: [(200, "The page."), (400, "No such page."), unusable],
    maxBodyBytes: UInt64(Markdown.maxBytes),
    body: .binary)
  public static let previewLegalText = Operation<NoContent, LegalText>(
    .post, "/branding/legal/{page}/previews", access: .operations, listener: .admin, name: "previewLegalText",
    summary: "Renders a Markdown file without publishing it.",
    query: [UploadedText.encodingField], answers: [(200, "The page."), (400, "No such page."), unusable],
    maxBodyBytes: UInt64(Markdown.maxBytes), body: .binary)
}
