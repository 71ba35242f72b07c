// Translation files: the template, an upload and its removal.

import Base
import Branding
import Web
import World

struct LanguageRoutes {
  private static let maxLanguages = 50

  let brand: Brand
  let reader: UploadReader
  let world: World
  let own: OwnTexts

  var routes: [Route] {
    [
      LaunchService.languageTemplate.route { request, _ in try await template(request) },
      LaunchService.addLanguage.route { request, _ in try await add(request) },
      LaunchService.removeLanguage.perform { request, _ in try await remove(request) },
    ]
  }

  private func template(_ request: WebRequest) async throws -> LanguageFile {
    let tag = try LanguageTag.canonical(request.parameter("language").text())
    try await brand.read()
    let texts = brand.texts(of: tag)
    let units = try await (BuiltInTexts.english + own.sources()).map { XLIFF.Unit(source: $0, target: texts[$0] ?? "") }
    return LanguageFile(language: tag, xliff: XLIFF.text(of: units, language: tag))
  }

  private func add(_ request: WebRequest) async throws -> LanguageReport {
    let tag = try request.query.optional("language")?.text()
    let encoding = try request.query.optional("encoding")?.text(maxBytes: 40)
    try await brand.read()
    let sources = try await own.sources()
    let file = try await reader.read(request, maxBytes: Translation.maxFileBytes) {
      try Translation($0, language: tag, encoding: encoding, own: sources)
    }
    // Editors may have translated genres since the file was made.
    let kept = brand.uploadedTexts(of: file.language).filter {
      !BuiltInTexts.has($0.key) || $0.key.hasSuffix(" (genre)")
    }
    let texts = file.texts.merging(kept) { new, _ in new }
    let name = "\(world.entropy.uuid()).json"
    try await brand.update(adding: [name: texts.apiJSON.utf8]) { record in
      record.languages[file.language] = name
      guard record.languages.count <= Self.maxLanguages else {
        throw Problem.unusableFile("The limit is \(Self.maxLanguages) languages. Remove one first.")
      }
    }
    var report = LanguageReport(file.language, of: brand)
    report.warnings = file.warnings
    return report
  }

  private func remove(_ request: WebRequest) async throws {
    let tag = try LanguageTag.canonical(request.parameter("language").text())
    try await brand.read()
    guard brand.record.languages[tag] != nil else { throw Problem.notFound("No file was uploaded for \(tag).") }
    try await brand.update { $0.languages[tag] = nil }
  }
}

extension LaunchService {
  public static let languageTemplate = Operation<NoContent, LanguageFile>(
    .get, "/branding/languages/{language}", access: .operations, listener: .admin, name: "languageTemplate",
    summary: "Returns every text as XLIFF, with the translations that the language already has.",
    command: ["language", "template"], answers: [(200, "The template."), (400, "It is no language tag.")])
  public static let addLanguage = Operation<NoContent, LanguageReport>(
    .post, "/branding/languages", access: .operations, listener: .admin, name: "addLanguage",
    summary: "Adds or replaces a language from an XLIFF 1.2 or 2.0 file.", command: ["language", "add"],
    query: [
      RouteField(
        "language", .string, isRequired: false, "The default is the file's target language.",
        option: .named("--language", value: "TAG")),
      UploadedText.encodingField,
    ], answers: [(200, "It is offered."), unusable], maxBodyBytes: UInt64(Translation.maxFileBytes), body: .binary)
  public static let removeLanguage = Operation<NoContent, NoContent>(
    .delete, "/branding/languages/{language}", access: .operations, listener: .admin, name: "removeLanguage",
    summary: "Removes an uploaded language. English and German return to their built-in texts.",
    command: ["language", "remove"],
    answers: [(204, "It is removed."), (400, "It is no language tag."), (404, "It was not uploaded.")])
}
