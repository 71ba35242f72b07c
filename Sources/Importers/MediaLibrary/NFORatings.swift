// The maturity ratings of an NFO file: `Rated R for violence`, `GB-U`, `US:PG-13 / DE:FSK 12 / Sweden:11`.

import Base
import Viewers

struct NFORatings: Equatable {
  /// The catalogue's limit.
  private static let maxBytes = 32

  /// The rating that applies wherever `byCountry` has none.
  private(set) var main: String?
  /// The ratings that admit other profiles than `main` does.
  private(set) var byCountry: [String: String] = [:]
  /// Those that are not understood, as the file has them.
  private(set) var unknown: [String] = []
  private var isCustom = false
  /// Also those whose ratings are left out of `byCountry`.
  private var namedCountries: Set<String> = []

  init() {}

  static func == (left: Self, right: Self) -> Bool {
    left.main == right.main && left.byCountry == right.byCountry && left.unknown == right.unknown
      && left.isCustom == right.isCustom
  }

  /// - Parameter custom: `<customrating>`, which replaces all others, as in Jellyfin's parental control.
  init(custom: [String], official: [String]) {
    let own = custom.flatMap(Rating.list)
    isCustom = !own.isEmpty
    let ratings = isCustom ? own : official.flatMap(Rating.list)
    for (_, spellings) in orderedGroups(ratings, by: { $0.country ?? "" }) {
      let country = spellings[0].country
      // One country's ratings are spellings of the same: `SE:11 / SE:Från 11 år`.
      let isUnderstood = country != nil && spellings.contains { $0.level != nil }
      let counted = spellings.filter { !isUnderstood || $0.level != nil }
      unknown += counted.filter { $0.level == nil }.map(\.source)
      let strictest = counted.max { ($0.level ?? .adult) < ($1.level ?? .adult) }?.stored
      // A rating without a country applies everywhere.
      let isMain = country == nil || country == ratings.first?.country
      if isMain, main == nil || Maturity(rating: strictest) > Maturity(rating: main) { main = strictest }
      if let country { byCountry[country] = strictest }
    }
    unknown = Set(unknown).sorted()
    namedCountries = Set(byCountry.keys)
    dropRedundant()
  }

  /// Takes other ratings where they are stricter: for a video of several episodes, or a series in several folders.
  mutating func raise(to others: NFORatings) {
    guard let rating = others.main else { return }
    // An episode without a rating would take its series', which may be milder.
    guard main != nil else {
      main = rating
      byCountry = others.byCountry
      return
    }
    for country in Set(byCountry.keys).union(others.byCountry.keys) {
      let other = others.byCountry[country] ?? rating
      let current = byCountry[country] ?? main
      let isStricter = Maturity(rating: other, country: country) > Maturity(rating: current, country: country)
      byCountry[country] = isStricter ? other : current
    }
    if Maturity(rating: rating) > Maturity(rating: main) { main = rating }
    dropRedundant()
  }

  private mutating func dropRedundant() {
    byCountry = byCountry.filter { Maturity(rating: $0.value, country: $0.key) != Maturity(rating: main) }
  }

  var members: [JSON.Member] { members(keeping: []) }

  /// - Parameter known: the catalogue's ratings by country. They stay where the file has none, unless it is custom.
  func members(keeping known: [JSON.Member]) -> [JSON.Member] {
    let own = byCountry.map { JSON.Member($0.key, .string($0.value)) }
    let kept = isCustom ? [] : known.filter { !namedCountries.contains($0.key) }
    let countries = own.filled(from: kept).sorted { $0.key < $1.key }
    // An empty object lets a custom rating replace the ratings that the catalogue has by country.
    let ratings = countries.isEmpty && known.isEmpty && !isCustom ? nil : JSON.object(countries)
    return JSON.present(["maturity_rating": main.map(JSON.string), "ratings": ratings]).members ?? []
  }

  private struct Rating {
    let source: String
    let country: String?
    /// Without the country and the reasons.
    let name: String
    let level: Maturity?

    /// A slash separates ratings if a space or a country's code follows it; `M/12` and `U/A 13+` are single ratings.
    static func list(_ text: String) -> [Rating] {
      var items: [String] = []
      for piece in text.split(separator: "/") {
        if items.isEmpty || piece.hasPrefix(" ") || piece.contains(":") {
          items.append(String(piece))
        } else {
          items[items.count - 1] += "/" + piece
        }
      }
      return items.compactMap { Rating($0.singleLine) }
    }

    private init?(_ text: String) {
      source = text
      var rest = text[..<(text.firstRange(of: " for ")?.lowerBound ?? text.endIndex)]
      if rest.lowercased().hasPrefix("rated ") { rest = rest.dropFirst(6) }
      let isPrefixed =
        rest.dropFirst(2).first == "-" && !["TV", "PG", "NC", "MA", "NR", "AO"].contains(rest.prefix(2).uppercased())
      let end = rest.firstIndex(of: ":") ?? (isPrefixed ? rest.firstIndex(of: "-") : nil)
      country = end.flatMap { ISOCodes.countries[rest[..<$0].singleLine.lowercased()] }
      if let end, country == nil, rest[end...] == ":" {
        rest = rest[..<end]
      } else if let end, country != nil || rest[end] == ":" {
        rest = rest[end...].dropFirst()
      }
      name = rest.split(separator: " ").drop { $0.lowercased() == "rated" }.joined(separator: " ")
      // Kodi's scrapers write only the prefix when they find no rating.
      guard !name.isEmpty else { return nil }
      level = Maturity(understanding: name, country: country)
    }

    /// What viewers see. It keeps the country only if its meaning depends on it.
    var stored: String {
      let isPlain = level != nil && Maturity(understanding: name, country: nil) == level
      let text = country.map { isPlain ? name : "\($0):\(name)" } ?? name
      if text.utf8.count <= NFORatings.maxBytes, Maturity(rating: text) == (level ?? .adult) { return text }
      switch level {
      case .kids: return "Kids"
      case .teen: return "Teen"
      case .adult, nil: return "Adult"
      }
    }
  }
}
