// The title and year in the name of a film or a series (https://jellyfin.org/docs/general/server/media/movies).

import Base
import Crypto

/// `Metropolis (1927) [imdbid-tt0017136]`, `Metropolis.1927.1080p`, `Metropolis 1927`.
struct TitleName {
  /// A later number without brackets is part of the title: Blade Runner 2049.
  static let bareYears = 1900...2039

  /// The name as it was given.
  let source: String
  let title: String
  let year: Int?
  /// False for a year that merely ends the name, as in `Films 2019`.
  let isYearCertain: Bool
  /// The words of the title in lower case, for comparison.
  let words: [String]

  /// - Parameter isSeries: keeps an uncertain year in the title, as in Space 1999.
  init(_ name: String, isSeries: Bool = false) {
    source = name
    let line = name.singleLine
    let tokens = NameTokens(line)
    if let at = tokens.bracketedYear {
      title = Self.title(in: String(tokens.prefix(before: at).dropLast()))
      year = tokens.number(at)
      isYearCertain = true
    } else {
      let plain = NameTokens(Self.withoutLabels(line))
      let bare = plain.bareYear
      isYearCertain = bare.map { $0 < plain.count - 1 || !plain.gap($0).contains(" ") } ?? false
      let at = isSeries && !isYearCertain ? nil : bare
      title = Self.title(in: plain.prefix(before: at ?? plain.count))
      year = at.flatMap(plain.number)
    }
    words = Self.words(of: title)
  }

  static func words(of title: String) -> [String] {
    title.lowercased().split { !$0.isLetter && !$0.isNumber }.map(String.init)
  }

  private static func title(in text: String) -> String { withoutTags(withoutLabels(text), from: 1) }

  /// Drops `[labels]` and `{labels}`, unless they are the title itself: `[REC]`, `[REC] 2`.
  private static func withoutLabels(_ text: String) -> String {
    let rest = withoutBrackets(text)
    guard !rest.contains(where: \.isLetter), text.hasPrefix("["), let end = text.firstIndex(of: "]") else {
      return rest
    }
    return text[...end] + withoutBrackets(String(text[end...].dropFirst()))
  }

  static func withoutBrackets(_ text: String) -> String {
    var result = ""
    var rest = text[...]
    while let open = rest.firstIndex(where: { $0 == "[" || $0 == "{" }) {
      result += rest[..<open]
      let close = rest[open...].firstIndex(of: rest[open] == "[" ? "]" : "}")
      rest = rest[(close ?? open)...].dropFirst()
    }
    return result + rest
  }

  /// The text before the release tags, with spaces between its words.
  static func withoutTags(_ text: String, from first: Int) -> String {
    let tokens = NameTokens(text)
    let start = tokens.tagsStart(from: first)
    var title = tokens.prefix(before: start)[...]
    if start < tokens.count, let open = title.lastIndex(of: "("), !title[open...].contains(")") {
      title = title[..<open]
    }
    // Right-to-left systems put directional marks around the separator.
    title = title.drop { " -–_\u{200E}\u{200F}".contains($0) }
    while let last = title.last, " -–_(".contains(last) || (start < tokens.count && last == ".") { title.removeLast() }
    return title.contains(" ") ? title.singleLine : spaced(title)
  }

  /// Dots and underscores separate words, except for the dots of `S.W.A.T` and `2.0`.
  private static func spaced(_ text: Substring) -> String {
    let words = text.split { $0 == "." || $0 == "_" }
    var result = ""
    for (at, word) in words.enumerated() {
      if at > 0 { result += word.count == 1 && words[at - 1].count == 1 ? "." : " " }
      result += word
    }
    return result
  }

  /// The same wherever the library is stored, and whatever its NFO files say. The digest tells titles in other scripts
  /// apart, and keeps all of them from the ids that editors choose.
  func id(type: String) -> String { Self.id(type: type, words: words, year: year) }

  /// The id under which the first releases imported this name. They kept release tags in the title.
  static func formerID(of name: String, type: String) -> String? {
    let plain = name.replacing(/\[[^\]]*\]|\{[^}]*\}/, with: "")
    let dated =
      plain.firstMatch(of: /^(.+)\(((?:18|19|20)[0-9]{2})\)/)
      ?? plain.firstMatch(of: /^(.+)[._]((?:19|20)[0-9]{2})(?:[._]|$)/)
    let words = words(of: dated.map { String($0.1) } ?? plain)
    return words.isEmpty ? nil : id(type: type, words: words, year: dated.flatMap { Int($0.2) })
  }

  private static func id(type: String, words: [String], year: Int?) -> String {
    let all = words + (year.map { ["\($0)"] } ?? [])
    let digest = Hex.encode(SHA256.digest(Array("\(type) \(all.joined(separator: " "))".utf8)).prefix(4))
    let slug = all.map { $0.filter(\.isASCII) }.filter { !$0.isEmpty }.joined(separator: "-").prefix(64)
    return slug.isEmpty ? digest : "\(slug)-\(digest)"
  }
}

extension NameTokens {
  /// The index of the year of release, in any form.
  var year: Int? { bracketedYear ?? bareYear }

  /// The index of the last `(1927)`, `[1927]` or `(1996-2007)` that follows a title.
  var bracketedYear: Int? {
    let years = indices.dropFirst().filter { at in
      guard digits(at) == 4, let year = wholeNumber(at), (1800...2099).contains(year) else { return false }
      let isRange = ["-", "–"].contains(gap(at + 1)) && digits(at + 1) == 4
      return gap(isRange ? at + 2 : at + 1).drop { "-– ".contains($0) }.first.map(")]".contains) ?? false
    }
    return years.last { gap($0).last == "(" } ?? years.last { gap($0).last == "[" }
  }

  /// The index of a year without brackets. Between spaces, it must end the name or be followed by release tags.
  fileprivate var bareYear: Int? {
    let tags = tagsStart(from: 1)
    let years = indices.dropFirst().filter { at in
      guard digits(at) == 4, let year = wholeNumber(at), TitleName.bareYears.contains(year) else { return false }
      let isDate = [at + 1, at - 2].contains { digits($0) == 2 && digits($0 + 1) == 2 && !isAttached($0 + 2) }
      let endsDate = digits(at - 3) == 4
      guard !isDate || endsDate, !["of", "the", "and"].contains(text(at - 1)) else { return false }
      return at == count - 1 || (at < tags && (tags < count || [".", "_"].contains(gap(at))))
    }
    return years.last { $0 < tags } ?? years.last
  }
}
