// The built-in and the uploaded languages, and the choice among them.

import Web

struct Languages {
  let tags: [String]
  let uploaded: [String: [String: String]]
  private var tables: [String: [String: String]] = ["en": [:], "de": BuiltInTexts.german]

  /// An uploaded text replaces a built-in one. `pt-BR` takes what it lacks from `pt`, but `zh-Hant` nothing from `zh`.
  init(uploaded: [String: [String: String]]) {
    self.uploaded = uploaded
    for (name, texts) in uploaded.sorted(by: { $0.key < $1.key }) {
      let tag = LanguageTag(name)
      let general = tag.closest(among: tables.keys.filter { LanguageTag($0).covers(tag) })
      tables[name] = texts.merging(tables[general ?? name] ?? [:]) { own, _ in own }
    }
    tags = ["en"] + tables.keys.filter { $0 != "en" }.sorted()
  }

  func texts(of tag: String) -> [String: String] { tables[tag] ?? [:] }

  /// The first wish that can be met, exactly or in the language's nearest form. Otherwise English.
  func best(of wishes: [String]) -> String {
    wishes.lazy.compactMap { LanguageTag($0).closest(among: tags) }.first ?? "en"
  }
}
