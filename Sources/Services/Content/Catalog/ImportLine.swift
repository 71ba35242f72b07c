// The parts of an import's line whose meaning depends on the stored title.

import Base
import Titles
import Viewers
import Web

public enum ImportLine {
  /// The name that the line's `title` and `release_year` were both taken from.
  public static let datedTitle = "dated_title"
  private static let adult = "adult"
  private static let adultRating = "18+"
  static let fieldNames = Title.fieldNames + [ListedTexts.field, datedTitle, adult]

  /// The line with the title's own fields as they are to be applied.
  /// - Parameter old: nil if nothing of a stored title is kept.
  static func patch(_ line: JSON, for old: Title?, isEpisode: Bool) throws(Problem) -> JSON {
    var patch = line
    if let name = try RequestValue(line).optional(datedTitle)?.text(maxBytes: 1024) {
      if isEpisode { patch = patch.setting([JSON.Member("title", .string(name))]) }
      if isEpisode || old?.year != nil { patch = .object((patch.members ?? []).filter { $0.key != "release_year" }) }
    }
    guard let languages = line["translations"]?.members else { return patch }
    return patch.setting([JSON.Member("translations", respelled(languages, stored: old?.translations ?? [:]))])
  }

  /// With `adult`, it raises every milder rating, also those by country.
  static func raisingRatings(of title: Title, by line: JSON) throws(Problem) -> Title {
    guard try RequestValue(line).optional(adult)?.boolean() == true else { return title }
    var raised = title
    // An episode without a rating would take its series'.
    let isUnrated = title.rating?.allSatisfy(\.isWhitespace) ?? true
    if isUnrated || Maturity(rating: title.rating) < .adult { raised.rating = adultRating }
    for (country, rating) in title.ratings where Maturity(rating: rating, country: country) < .adult {
      raised.ratings[country] = adultRating
    }
    return raised
  }

  /// Case does not matter in a language tag, so each gets the stored spelling, or else the usual one.
  private static func respelled(_ languages: [JSON.Member], stored: [String: Title.Translation]) -> JSON {
    let known = Dictionary(stored.keys.sorted().map { ($0.lowercased(), $0) }) { $1 }
    var merged: [String: JSON] = [:]
    for language in languages {
      let spelling = known[language.key.lowercased()] ?? usualSpelling(language.key)
      let tag = stored[language.key] == nil ? spelling : language.key
      merged[tag] = language.value.members.flatMap { merged[tag]?.setting($0) } ?? language.value
    }
    return .object(merged.sorted { $0.key < $1.key }.map { JSON.Member($0.key, $0.value) })
  }

  /// As in `de`, `pt-BR` and `zh-Hant`.
  private static func usualSpelling(_ tag: String) -> String {
    var parts = tag.lowercased().split(separator: "-", omittingEmptySubsequences: false).map(String.init)
    for (index, part) in parts.enumerated().dropFirst() {
      if part.count == 2 { parts[index] = part.uppercased() }
      if part.count == 4 { parts[index] = part.prefix(1).uppercased() + part.dropFirst() }
    }
    return parts.joined(separator: "-")
  }
}
