// Matches BCP 47 tags with ICU: `no` finds `nb`, and `zh-TW` finds `zh-Hant`. ICU would also offer a language that its
// speakers usually know, such as English for Icelandic. That is left out, since a title's own text may be Icelandic.

import Base
import HTTP
import ICU
import Synchronization

public struct LanguageTag: Sendable {
  public static let maxBytes = 35

  private struct Pair: Hashable {
    let wish: String
    let offered: String
  }

  /// ICU takes tens of microseconds for a choice, and a page makes hundreds.
  private static let sameLanguages = Mutex<[Pair: Bool]>([:])
  private static let choices = Mutex<[Pair: String]>([:])
  private static let maxRemembered = 8192

  private let text: String

  public init(_ text: String) { self.text = String(text.unicodeScalars.prefix(Self.maxBytes)) }

  /// A language with an optional script, region, variants and private-use part: `pt_br` becomes `pt-BR`.
  public static func canonical(_ tag: String) throws(Problem) -> String {
    let form =
      #/
      ([a-z]{2,3}) (?:-([a-z])([a-z]{3}))? (?:-([a-z]{2}|[0-9]{3}))?
      ((?:-[a-z0-9]{5,8}|-[0-9][a-z0-9]{3})*) (-x(?:-[a-z0-9]{1,8})+)?
      /#
    let refusal = Problem.badRequest(
      "\(JSON.string(String(tag.prefix(80))).text) is not a language tag. Use one such as fr, pt-BR or zh-Hant.")
    guard tag.utf8.count <= maxBytes, tag.allSatisfy(\.isASCII),
      let match = tag.lowercased().replacing("_", with: "-").wholeMatch(of: form)
    else { throw refusal }
    // Browsers throw at a repeated variant.
    let variants = match.5.split(separator: "-")
    guard Set(variants).count == variants.count else { throw refusal }
    let script: String? = match.2.map { $0.uppercased() + String(match.3 ?? "") }
    let start = [String(match.1), script, match.4?.uppercased()].compactMap(\.self).joined(separator: "-")
    return "\(start)\(match.5)\(match.6 ?? "")"
  }

  /// The nearest tag of the same language.
  public func closest(among tags: some Collection<String>) -> String? {
    if tags.contains(text) { return text }
    let same = tags.filter(sharesLanguage)
    guard same.count > 1 else { return same.first }
    let pair = Pair(wish: text, offered: same.sorted().joined(separator: " "))
    return Self.choices.withLock { $0.remembering(pair, limit: Self.maxRemembered) { best(among: same) } }
  }

  /// Whatever their scripts and regions are.
  public func sharesLanguage(with other: String) -> Bool {
    Self.sameLanguages.withLock { known in
      known.remembering(Pair(wish: text, offered: other), limit: Self.maxRemembered) {
        guard let own = id(), let theirs = LanguageTag(other).id() else { return false }
        let languages = [own, theirs].map { String($0.prefix { $0 != "_" }) }
        // Two codes are one language if they are nearer than two of its regions are.
        return languages[0] == languages[1]
          || LocaleID.best(for: languages[0], among: [languages[0] + "_AQ", languages[1]]) == languages[1]
      }
    }
  }

  /// Whether it is the other tag or a more general one in the same script, as `zh-Hant` is for `zh-TW`.
  public func covers(_ other: LanguageTag) -> Bool {
    guard let own = id(), let maximal = id(isMaximal: true), let theirs = other.id(isMaximal: true) else {
      return false
    }
    let named = Set(other.id()?.split(separator: "_") ?? []).union(theirs.split(separator: "_").prefix(2))
    return maximal.split(separator: "_").prefix(2) == theirs.split(separator: "_").prefix(2)
      && named.isSuperset(of: own.split(separator: "_"))
  }

  private func id(isMaximal: Bool = false) -> String? {
    LocaleID.of(tag: text.replacing("_", with: "-"), isMaximal: isMaximal)
  }

  /// ICU ignores variants, and of equal tags takes the first: that with this one's variant, or else the most general.
  private func best(among offered: [String]) -> String {
    let variants = text.lowercased().split(separator: "-").filter { $0.count > 4 }.map { String($0) }
    func rank(_ tag: String) -> (Int, Int, String) { (variants.contains { tag.hasSuffix($0) } ? 0 : 1, tag.count, tag) }
    let tags = offered.sorted { rank($0) < rank($1) }
    let ids = tags.map { LanguageTag($0).id() ?? $0 }
    return tags[id().flatMap { LocaleID.best(for: $0, among: ids) }.flatMap(ids.firstIndex) ?? 0]
  }
}

extension Dictionary {
  fileprivate mutating func remembering(_ key: Key, limit: Int, _ make: () -> Value) -> Value {
    if let known = self[key] { return known }
    if count >= limit { removeAll() }
    let made = make()
    self[key] = made
    return made
  }
}

extension Dictionary where Key == String {
  /// The value under the nearest tag.
  public subscript(language language: String?) -> Value? {
    guard !isEmpty, let language else { return nil }
    return self[language] ?? LanguageTag(language).closest(among: keys).flatMap { self[$0] }
  }
}

extension RequestHead {
  private static let maxWishes = 16

  /// The choice made in the web app, then Accept-Language by weight.
  public var languageWishes: [String] {
    func items(_ header: String, _ separator: Character) -> [Substring] {
      value(of: header)?.filter { $0 != " " }.split(separator: separator) ?? []
    }
    let chosen = items("cookie", ";").filter { $0.hasPrefix("language=") }.prefix(1)
    let accepted = items("accept-language", ",").prefix(Self.maxWishes).map { item -> (tag: String, weight: Double) in
      let tag = item.prefix { $0 != ";" }
      return (String(tag), Double(item[tag.endIndex...].dropFirst(";q=".count)) ?? 1)
    }
    let ranked: [String] = accepted.filter { $0.weight > 0 }.sorted { $0.weight > $1.weight }.map(\.tag)
    return (chosen.map { String($0.dropFirst("language=".count)) } + ranked).filter {
      $0 != "*" && $0.utf8.count <= LanguageTag.maxBytes
    }
  }
}
