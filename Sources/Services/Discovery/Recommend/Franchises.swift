// Which film comes before which. The catalogue has no field for it, so it follows from names, years and people.
//
// Films are of one franchise if their names have the same stem and the later one has a higher number ("Rocky II"), or
// if they also share people ("The Matrix Reloaded", "The Lord of the Rings: The Two Towers").

import Search

enum Franchises {
  /// Without a number in the name.
  private static let minSharedPeople = 2
  /// So many of a stem's latest earlier films are looked at.
  private static let maxCompared = 16
  private static let articles: Set<String> = ["the", "a", "an"]
  private static let partWords: Set<String> = ["part", "chapter", "vol", "volume", "episode"]
  private static let numerals = [
    ["i", "ii", "iii", "iv", "v", "vi", "vii", "viii", "ix"],
    ["one", "two", "three", "four", "five", "six", "seven", "eight", "nine"],
  ]

  private struct Film {
    let place: Int
    let year: Int64
    /// The words before a number or a subtitle.
    let stem: [String]
    let part: Int?

    /// A stem of one word, and the first two words of a longer one.
    var keys: [String] { stem.count > 1 ? [stem[0], stem[0] + " " + stem[1]] : stem }
  }

  /// For each title the place of the film before it, or -1.
  static func predecessors(of titles: [TitleMetadata?]) -> [Int32] {
    var films: [Film] = []
    for case (let place, let title?) in titles.enumerated() where title.isFilm {
      if let film = film(title, at: place) { films.append(film) }
    }
    films.sort { ($0.year, $0.part ?? 1, $0.place) < ($1.year, $1.part ?? 1, $1.place) }
    var previous = [Int32](repeating: -1, count: titles.count)
    var earlier: [String: [Int]] = [:]
    for (index, film) in films.enumerated() {
      let keys = film.keys
      let candidates = keys.flatMap { earlier[$0]?.suffix(maxCompared) ?? [] }.sorted(by: >)
      if let found = candidates.first(where: { follows(film, films[$0], titles) }) {
        previous[film.place] = Int32(films[found].place)
      }
      earlier[keys[keys.count - 1], default: []].append(index)
    }
    return previous
  }

  private static func follows(_ film: Film, _ earlier: Film, _ titles: [TitleMetadata?]) -> Bool {
    if film.stem == earlier.stem, let part = film.part { return part > (earlier.part ?? 1) }
    guard film.year > earlier.year, film.part != 1, let people = titles[earlier.place]?.people else { return false }
    return titles[film.place]?.people.count(where: people.contains) ?? 0 >= minSharedPeople
  }

  private static func film(_ title: TitleMetadata, at place: Int) -> Film? {
    let head = title.name.prefix { $0 != ":" && $0 != "(" }
    var stem = Keywords.words(of: head)
    if stem.count > 1, articles.contains(stem[0]) { stem.removeFirst() }
    var part: Int?
    if stem.count > 1, let number = number(stem[stem.count - 1]) {
      let isNamed = stem.count > 2 && partWords.contains(stem[stem.count - 2])
      if isNamed || !numerals[1].contains(stem[stem.count - 1]) {
        part = number
        stem.removeLast(isNamed ? 2 : 1)
      }
    } else if head.endIndex < title.name.endIndex {
      // As in "The Godfather: Part II".
      let subtitle = Keywords.words(of: title.name[head.endIndex...])
      if subtitle.count > 1, partWords.contains(subtitle[0]) { part = number(subtitle[1]) }
    }
    return stem.isEmpty ? nil : Film(place: place, year: title.year ?? 0, stem: stem, part: part)
  }

  /// Higher numbers are rarely parts: "Apollo 13".
  private static func number(_ word: String) -> Int? {
    if let number = Int(word) { return (1...9).contains(number) ? number : nil }
    return numerals.lazy.compactMap { $0.firstIndex(of: word) }.first.map { $0 + 1 }
  }
}
