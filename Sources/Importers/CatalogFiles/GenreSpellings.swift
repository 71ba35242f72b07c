// A node compares genres exactly, so "Comedy" and "COMEDY" would get a row each. In a file, the first spelling counts.

import Base
import Records
import Text

struct GenreSpellings {
  private static let maxCount = 10_000
  private static let maxBytes = 200

  let warnings: Findings
  /// By lower-case text. Swift's strings are already equal across Unicode's normal forms.
  private var first: [String: String] = [:]

  init(warnings: Findings) { self.warnings = warnings }

  mutating func unify(_ title: JSON, line: Int) -> JSON {
    guard var members = title.members, let index = members.firstIndex(where: { $0.key == Field.genres.member }),
      let genres = members[index].value.array
    else { return title }
    let unified = genres.map { genre in genre.string.map { JSON.string(spelling($0, line: line)) } ?? genre }
    members[index].value = .array(unified)
    return .object(members)
  }

  private mutating func spelling(_ genre: String, line: Int) -> String {
    guard genre.utf8.count <= Self.maxBytes else { return genre }
    let key = (genre.utf8.allSatisfy { $0 < 0x80 } ? genre : genre.withoutFullWidthForms).lowercased()
    guard let known = first[key] else {
      if first.count < Self.maxCount { first[key] = genre }
      return genre
    }
    if known != genre {
      warnings.add("The genre is read as \"\(known.shortened)\", as above.", line: line, example: genre)
    }
    return known
  }
}
