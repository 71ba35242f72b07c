// The language and the flags in the name of a subtitle file
// (https://jellyfin.org/docs/general/server/media/movies#external-subtitles-and-audio-tracks).

import Media

/// `.en`, `.English`, `.pt-BR.sdh`, `.default.fre.forced`, `2_Spanish (Latin America)`.
struct SubtitleName {
  private static let forcedFlags = wordSet("forced foreign")
  private static let sdhFlags = wordSet("sdh cc hoh")
  private static let flags = forcedFlags.union(sdhFlags).union(["default", "full", "hi"])
  private static let variants = [
    "hans": "hans", "hant": "hant", "latn": "latn", "cyrl": "cyrl", "419": "419", "simplified": "hans",
    "traditional": "hant", "latin america": "419", "latin american": "419", "latino": "419",
  ]

  /// Nil if the name has none that is known.
  let language: String?
  /// Whether it has nothing but languages, flags and numbers.
  let isOnlyTags: Bool
  private let kind: SubtitleTrack.Kind

  var track: SubtitleTrack? {
    SubtitleTrack(language: language ?? "und", kind: kind)
  }

  /// - Parameter tags: what lies between the video's name and the file's extension.
  init(_ tags: some StringProtocol) {
    var fields = String(tags).split { $0 == "." }.map(String.init)
    // `pt.BR` is one tag, not Portuguese and Breton.
    if let at = fields.indices.dropFirst().first(where: { Self.isRegion(fields[$0], after: fields[$0 - 1]) }) {
      fields.replaceSubrange(at - 1...at, with: ["\(fields[at - 1])-\(fields[at])"])
    }
    let words = fields.map { $0.lowercased().split { !$0.isLetter && !$0.isNumber }.map(String.init) }
    let all = words.flatMap { $0 }
    let names = words.map { field in
      field.filter { !Self.flags.contains($0) && (Int($0) == nil || $0 == "419") }
    }.filter { !$0.isEmpty }
    let found = names.compactMap(Self.language)
    // Many three-letter codes are also words, so a common language wins. "English commentary" comes last.
    let common: String? = found.last { $0.prefix { $0 != "-" }.count == 2 }
    let described: String? = all.filter { $0.count > 3 }.compactMap { ISOCodes.languages[$0] }.first { $0.count == 2 }
    let named = common ?? found.last ?? described
    // Alone, hi is Hindi; beside a language it means "hearing impaired".
    let hasHI = all.contains("hi")
    language = named ?? (hasHI ? "hi" : nil)
    isOnlyTags = found.count == names.count
    let isSDH = all.contains(where: Self.sdhFlags.contains) || all.count { $0 == "hi" } > (named == nil ? 1 : 0)
    if all.contains(where: Self.forcedFlags.contains) {
      kind = .forced
    } else {
      kind = isSDH ? .sdh : .full
    }
  }

  private static func isRegion(_ field: String, after language: String) -> Bool {
    ISOCodes.countries[field.lowercased()] == field && !flags.contains(field.lowercased())
      && language.allSatisfy(\.isLowercase) && ISOCodes.languages[language] != nil
  }

  /// A language, with a script or a region before or after it.
  private static func language(_ words: [String]) -> String? {
    if let code = ISOCodes.languages[words.joined(separator: " ")] { return code }
    if words == ["brazilian", "portuguese"] || words == ["portuguese", "brazilian"] { return "pt-br" }
    if let code = ISOCodes.languages[words[0]], let variant = variant(words.dropFirst()) { return "\(code)-\(variant)" }
    guard let code = words.last.flatMap({ ISOCodes.languages[$0] }), let variant = variant(words.dropLast())
    else { return nil }
    return "\(code)-\(variant)"
  }

  private static func variant(_ words: ArraySlice<String>) -> String? {
    func subtag(_ name: String) -> String? { variants[name] ?? ISOCodes.countries[name]?.lowercased() }
    if let whole = subtag(words.joined(separator: " ")) { return whole }
    let subtags = words.compactMap(subtag)
    return words.count == 2 && subtags.count == 2 ? subtags.joined(separator: "-") : nil
  }
}
