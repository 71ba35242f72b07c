// What editors translate without a file: the home page's row names, the catalogue's genres and the tagline. They are
// stored in the language's table, with its uploaded texts.

import Base
import Branding
import Web
import World

struct OwnTexts {
  private static let path = "/api/v1/translations/{language}"
  private static let maxGenres = 1000
  private static let rowNames = [
    "Continue Watching", "Top Picks for You", "Because You Watched: {0}", "More Like Your List", "My List",
    "Top 10 in Your Country", "Top 10 Worldwide", "Trending Now", "New Releases", "Popular on {service}",
    "Leaving Soon", "Coming Soon",
  ]

  static let list = Operation<NoContent, OwnTextList>(
    .get, path, access: .content, name: "translations",
    summary: "Lists the home page's row names, the genres and the tagline, with their translations into one language.",
    answers: [(200, "The texts."), (404, "The service does not offer this language.")])
  static let change = Operation<OwnTextChange, NoContent>(
    .patch, path, access: .content, name: "changeTranslations",
    summary: "Changes the translations of row names, genres and the tagline. A text without one loses it.",
    answers: [
      (204, "They are saved."), (404, "The service does not offer this language."),
      (409, "The language was changed at the same moment. Send the request again."),
    ])

  let brand: Brand
  let world: World
  let genres: () async throws -> [String]

  var routes: [Route] {
    [
      Self.list.route { request, _ in
        let tag = try await language(of: request)
        return OwnTextList(languages: brand.languages, texts: try await texts(in: tag))
      },
      Self.change.perform(apply),
    ]
  }

  /// For a translation file, which has the built-in texts already.
  func sources() async throws -> [String] { try await texts(in: "en").map(\.source).filter { !BuiltInTexts.has($0) } }

  private func language(of request: WebRequest) async throws -> String {
    let tag = try LanguageTag.canonical(request.parameter("language").text())
    try await brand.read()
    guard brand.languages.contains(tag) else {
      throw Problem.notFound("The service does not offer \(tag). An operator adds it with marquee language add.")
    }
    return tag
  }

  private func texts(in tag: String) async throws -> [OwnText] {
    let names = try await genres().prefix(Self.maxGenres)
    let t = brand.translator(for: tag)
    func text(_ kind: String, _ source: String, _ translation: String) -> OwnText {
      OwnText(kind: kind, source: source, translation: translation == source ? nil : translation)
    }
    return Self.rowNames.map { text("row", $0, t.own($0)) } + names.map { text("genre", $0, t.genre($0)) }
      + (brand.identity.tagline.map { [text("tagline", $0, t.own($0))] } ?? [])
  }

  private func apply(_ request: WebRequest, _ change: OwnTextChange) async throws {
    let tag = try await language(of: request)
    let known = try await texts(in: tag)
    let base = brand.record.languages[tag]
    var table = brand.uploadedTexts(of: tag)
    for (index, text) in change.texts.enumerated() {
      let item = try request.json["texts"].items(max: OwnTextChange.maxTexts)[index]
      guard known.contains(where: { $0.kind == text.kind && $0.source == text.source }) else {
        throw item["source"].refused("No \(text.kind) has this name. Use one of those that GET lists.")
      }
      if let fault = text.translation.flatMap({ Translation.fault(of: $0, for: text.source) }) {
        throw item["translation"].refused("It \(fault).")
      }
      table[text.kind == "genre" ? Translator.key(ofGenre: text.source) : text.source] = text.translation
    }
    let bytes = table.apiJSON.utf8
    guard bytes.count <= Translation.maxTableBytes else {
      throw Problem.badRequest(
        "A language's texts are limited to \(Translation.maxTableBytes >> 10) KiB. Shorten them.")
    }
    let name = "\(world.entropy.uuid()).json"
    try await brand.update(adding: [name: bytes]) { record in
      guard [base, name].contains(record.languages[tag]) else {
        throw Problem(409, "precondition", "The language was changed at the same moment", "Save again.")
      }
      record.languages[tag] = name
    }
  }
}

struct OwnText: APIObject {
  private static let kinds = ["row", "genre", "tagline"]

  static var blank: Self { Self() }
  var kind = ""
  var source = ""
  var translation: String?

  mutating func list(_ field: inout APIFields) {
    field("kind", &kind, kind: .oneOf(Self.kinds)) { try $0.oneOf(Self.kinds) }
    field("source", &source)
    field("translation", &translation, "Absent if viewers see the source.")
  }
}

struct OwnTextList: APIObject {
  static var blank: Self { Self() }
  var languages: [String] = []
  var texts: [OwnText] = []

  mutating func list(_ field: inout APIFields) {
    field("languages", &languages, "All that the service offers.")
    field("texts", &texts)
  }
}

struct OwnTextChange: APIObject {
  static let maxTexts = 500

  static var blank: Self { Self() }
  var texts: [OwnText] = []

  mutating func list(_ field: inout APIFields) {
    field("texts", &texts, "Up to \(Self.maxTexts).") { try $0.items(max: Self.maxTexts).map(OwnText.init(request:)) }
  }
}
