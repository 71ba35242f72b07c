// Matches BCP 47 tags. Translators name Chinese by its script and browsers by its region, so a tag without a script
// gets its usual one.

public struct LanguageTag {
  /// For languages that are written in several scripts.
  private static let usualScripts = [
    "az": "latn", "bs": "latn", "pa": "guru", "pa-pk": "arab", "sr": "cyrl", "sr-me": "latn", "uz": "latn",
    "zh": "hans", "zh-hk": "hant", "zh-mo": "hant", "zh-tw": "hant",
  ]

  /// In lower case.
  private let script: String?
  private let parts: [String]
  /// The region and the variants.
  private let details: Set<String>

  public init(_ text: String) {
    parts = text.lowercased().split { $0 == "-" || $0 == "_" }.map(String.init)
    let hasScript = parts.count > 1 && parts[1].count == 4 && parts[1].allSatisfy(\.isLetter)
    let usual = Self.usualScripts[parts.prefix(2).joined(separator: "-")] ?? Self.usualScripts[parts.first ?? ""]
    script = hasScript ? parts[1] : usual
    details = Set(parts.dropFirst(hasScript ? 2 : 1))
  }

  /// The nearest tag of the same language: by script, then by region and variant, then the most general.
  public func closest(among tags: some Sequence<String>) -> String? {
    let candidates = tags.sorted().map { (text: $0, tag: LanguageTag($0)) }.filter { $0.tag.parts.first == parts.first }
    return candidates.min { distance(to: $0.tag).lexicographicallyPrecedes(distance(to: $1.tag)) }?.text
  }

  /// Whether it is the other tag or a more general one in the same script, as `zh-Hant` is for `zh-TW`.
  public func covers(_ other: LanguageTag) -> Bool {
    parts.first == other.parts.first && (script == nil || script == other.script) && details.isSubset(of: other.details)
  }

  private func distance(to other: LanguageTag) -> [Int] {
    [
      other.parts == parts ? 0 : 1, other.script == script ? 0 : 1, details.subtracting(other.details).count,
      other.details.count,
    ]
  }
}
