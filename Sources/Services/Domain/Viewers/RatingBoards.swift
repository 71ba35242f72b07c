// The maturity ratings that have no age in their names, by the country of the board that awards them.

enum RatingBoards {
  /// The names for kids, for teenagers and for adults, separated by commas.
  private typealias Names = (kids: String, teen: String, adult: String)

  private static let boards: [String: Names] = [
    "AR": ("ATP", "", "C"),
    "AT": ("UNEINGESCHRÄNKT, JUGENDFREI", "", ""),
    "AU": ("P, C, E, EXEMPT", "PG, M, MA", "RC"),
    "BE": ("AL, KT, EA, TOUS", "KNT, ENA", ""),
    "BG": ("A, B", "C", "D"),
    "BR": ("L, AL, LIVRE", "ER", ""),
    "CA": ("C, C8, E", "AA", "A, PROHIBITED"),
    "CH": ("AL", "", ""),
    "CL": ("TE", "", ""),
    "CO": ("T", "", "PROHIBITED"),
    "DE": (
      "O A, O AL, FSK O A, FSK O AL, OHNE ALTERSBESCHRÄNKUNG, EDUCATIONAL, INFOPROGRAMM", "", "KEINE JUGENDFREIGABE"
    ),
    "DK": ("A, F", "", ""),
    "ES": ("A, AI, A I, A FIG, A I FIG, APTA, ERI, TP", "", "BANNED"),
    "FI": ("S, T", "", "KK"),
    "FR": ("TP, TOUS PUBLICS, TOUT PUBLIC", "PUBLIC AVERTI", ""),
    "GB": ("UC, E", "", "CAUTION"),
    "GR": ("K", "", ""),
    "HK": ("I", "IIA, IIB", "III"),
    "HU": ("KN", "", ""),
    "ID": ("SU", "", ""),
    "IN": ("", "UA, U A", "A, S"),
    "IS": ("L", "", ""),
    "IT": ("T", "", ""),
    "JP": ("A", "B, C", "D, Z"),
    "KR": ("전체관람가, 전체 관람가", "", "청소년관람불가, 청소년 관람불가, RESTRICTED SCREENING"),
    "KZ": ("K", "БА", "HA"),
    "LT": ("V", "", "S"),
    "MX": ("A, AA", "B", "C, D"),
    "NL": ("AL", "", ""),
    "NO": ("A", "", "NOT APPROVED"),
    "NZ": ("EXEMPT", "GY", "M, MA, GA, OBJECTIONABLE"),
    "PH": ("", "PG, SPG", ""),
    "PL": ("B O, AL", "", ""),
    "PT": ("T, PÚBLICOS", "", "P"),
    "RO": ("AG, AP", "", "IC, IM 18 XXX"),
    "RU": ("", "", "REFUSED CLASSIFICATION"),
    "SE": ("BTL, BARNTILLÅTEN, ALLA", "", "BARNFÖRBJUDEN, BFJ"),
    "TH": ("P", "", "BANNED"),
    "TR": ("GENEL İZLEYICI, GENEL İZLEYICI KITLESI", "", ""),
    // The Production Code approved films of every kind, so its seal counts like a missing rating.
    "US": ("", "APPROVED, PASSED, GP", ""),
    "ZA": ("A, 7 9PG, 7 9 PG", "10 12PG, 10 12 PG", "XX"),
  ]

  /// The names that mean the same in most countries.
  private static let common = levels(
    (
      "G, PG, U, ALL, KIDS, TV Y, TV G, TV PG", "TEEN",
      "R, X, XX, XXX, AO, ADULT, ADULTS, MATURE, TV MA, TV X, TV AO"
    ))

  private static let byCountry = boards.mapValues(levels)

  /// Without a country, a name has its strictest meaning. A single letter has none: A is for everyone in Spain, and
  /// for adults in India.
  private static let anywhere = Dictionary(
    byCountry.values.flatMap { $0.filter { $0.key.count > 1 }.map { ($0.key, $0.value) } }, uniquingKeysWith: max)

  private static func levels(_ names: Names) -> [String: Maturity] {
    var levels: [String: Maturity] = [:]
    for (list, level) in [(names.kids, Maturity.kids), (names.teen, .teen), (names.adult, .adult)] {
      for name in list.split(separator: ", ") { levels[String(name)] = level }
    }
    return levels
  }

  /// - Parameter name: in capitals, with single spaces in place of punctuation.
  static func level(of name: String, country: String?) -> Maturity? {
    country.flatMap { byCountry[$0]?[name] } ?? common[name] ?? anywhere[name]
  }
}
