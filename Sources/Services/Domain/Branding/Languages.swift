// The built-in and the uploaded languages, and the choice among them.

import HTTP
import Web

struct Languages {
  private static let maxWishes = 16

  let tags: [String]
  private var tables: [String: [String: String]] = ["en": [:], "de": BuiltInTexts.german]

  /// An uploaded text replaces a built-in one. `pt-BR` takes what it lacks from `pt`, but `zh-Hant` nothing from `zh`.
  init(uploaded: [String: [String: String]]) {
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
    for wish in wishes {
      if tables[wish] != nil { return wish }
      let primary = wish.prefix(2).lowercased()
      if let tag = LanguageTag(wish).closest(among: tags.filter { $0.hasPrefix(primary) }) { return tag }
    }
    return "en"
  }

  /// The choice made in the web app, then Accept-Language by weight.
  static func wishes(of head: RequestHead) -> [String] {
    func items(_ header: String, _ separator: Character) -> [Substring] {
      (head.value(of: header) ?? "").filter { $0 != " " }.split(separator: separator)
    }
    let chosen = items("cookie", ";").filter { $0.hasPrefix("language=") }.prefix(1)
    let accepted = items("accept-language", ",").prefix(maxWishes).map { item -> (tag: String, weight: Double) in
      let tag = item.prefix { $0 != ";" }
      return (String(tag), Double(item[tag.endIndex...].dropFirst(";q=".count)) ?? 1)
    }
    let ranked: [String] = accepted.filter { $0.weight > 0 }.sorted { $0.weight > $1.weight }.map(\.tag)
    return chosen.map { String($0.dropFirst("language=".count)) } + ranked
  }
}
