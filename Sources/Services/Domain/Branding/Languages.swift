// The built-in and the uploaded languages, and the choice among them.

import HTTP

struct Languages {
  private static let maxWishes = 16

  let tags: [String]
  private var tables: [String: [String: String]] = ["en": [:], "de": BuiltInTexts.german]

  /// An uploaded text replaces a built-in one. `pt-BR` takes what it lacks from `pt`.
  init(uploaded: [String: [String: String]]) {
    for (tag, texts) in uploaded.sorted(by: { $0.key < $1.key }) {
      tables[tag] = texts.merging(tables[Self.primary(tag)] ?? [:]) { own, _ in own }
    }
    tags = ["en"] + tables.keys.filter { $0 != "en" }.sorted()
  }

  func texts(of tag: String) -> [String: String] { tables[tag] ?? [:] }

  /// The first wish that can be met, exactly or in another region's form. Otherwise English.
  func best(of wishes: [String]) -> String {
    for wish in wishes.lazy.map({ $0.lowercased() }) {
      let exact = tags.first { $0.lowercased() == wish }
      if let tag = exact ?? tags.first(where: { Self.primary($0) == Self.primary(wish) }) { return tag }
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

  private static func primary(_ tag: String) -> String { String(tag.prefix { $0 != "-" && $0 != "_" }) }
}
