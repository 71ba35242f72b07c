// Who may see what, as data: each service that shows titles looks here.

import Web

/// Whom a title is for. Ratings come from many boards, so they are free text. A title is for adults if its rating
/// is missing or not understood.
public enum Maturity: Int, Comparable, Sendable {
  case kids, teen, adult

  public static func < (a: Maturity, b: Maturity) -> Bool { a.rawValue < b.rawValue }

  /// A profile's level; one that is not set is an adult's.
  public init(level: String?) {
    switch level?.lowercased() {
    case "kids": self = .kids
    case "teen": self = .teen
    default: self = .adult
    }
  }

  /// The lowest level that a rating allows: by its name, or by the age in it (FSK 12, PG-13, 16+).
  public init(rating: String?) { self.init(rating: rating, country: nil) }

  /// - Parameter country: the code of the country whose board gave the rating, unless the rating names one itself.
  public init(rating: String?, country: String?) {
    self = rating.flatMap { Maturity(understanding: $0, country: country) } ?? .adult
  }

  /// Nil for a rating that is not understood.
  public init?(understanding rating: String, country: String?) {
    let text = rating.uppercased().drop(while: \.isWhitespace)
    let prefixed = Self.country(of: text).flatMap { Self.understood(text.dropFirst(3), country: $0) }
    guard let level = prefixed ?? Self.understood(text, country: country) else { return nil }
    self = level
  }

  /// The code that a rating starts with, as in US-PG and DE:FSK 6. NO-KIDS has none.
  private static func country(of text: Substring) -> String? {
    let code = text.prefix(2)
    guard let separator = text.dropFirst(2).first, separator == ":" || separator == "-", !ratingCodes.contains(code),
      text.dropFirst(3) != "KIDS"
    else { return nil }
    let country = code == "UK" ? "GB" : String(code)
    return Countries.codes.contains(country) ? country : nil
  }

  /// Ratings that look like a country's code.
  private static let ratingCodes: Set<Substring> = ["AO", "MA", "NC", "NR", "PG", "RP", "TV", "UR", "XX"]

  /// Words that come with an age and leave its meaning as it is: TV-Y7-FV, FSK ab 12, VM14, 12A, M/6, Från 11 år.
  private static let ageWords = Set(
    """
    A AB AGE AGES AND ANNI ANOS ANS AÑOS AP AUX ÅR B D DE E FIG FREIGEGEBEN FRÅN FSK FV I IM INTERDIT JAAR JAHRE \
    JAHREN K LAT M MG MOINS N OD OVER P PG SAM TE TV U UA UP USK VM Y YEARS Б 세 이상 관람가 세이상관람가
    """.split(separator: " "))

  /// Words that mean adults unless a teenager's age follows: R-13, MA15+.
  private static let restrictedWords: Set<Substring> = ["R", "RP", "MA"]
  /// Words that mean adults whatever age follows.
  private static let adultWords: Set<Substring> = ["NC", "X"]

  /// The content descriptors of American television, as in TV-14-DLV.
  private static func isDescriptor(_ word: Substring) -> Bool { word.count <= 4 && word.allSatisfy("DLSV".contains) }

  private static func understood(_ text: Substring, country: String?) -> Maturity? {
    var parts = text.split { $0.isWhitespace || "-–+/_.".contains($0) }.filter { $0 != "RATED" }
    while parts.count > 2, parts[0] == "TV", parts.last.map(isDescriptor) == true { parts.removeLast() }
    if let level = RatingBoards.level(of: parts.joined(separator: " "), country: country) { return level }
    guard parts.allSatisfy({ $0.allSatisfy { $0.isLetter || $0.isNumber } }) else { return nil }
    let words = text.split { !$0.isLetter }.filter { $0 != "RATED" }
    let numbers = text.split { !$0.isNumber }
    let isTelevision = words.contains("TV")
    let isKnown = { (word: Substring) in
      [ageWords, restrictedWords, adultWords].contains { $0.contains(word) } || (isTelevision && isDescriptor(word))
    }
    // No board has an age of one, so A1 and -1 are codes of some other kind.
    guard numbers.count == 1, let age = Int(numbers[0]), age <= 21, age != 1, words.allSatisfy(isKnown)
    else { return nil }
    // Two ratings, as in PG-13/R and TV-MA-14.
    let isMixed = words.contains {
      restrictedWords.contains($0) && (isTelevision || $0.startIndex > numbers[0].startIndex)
    }
    if age >= 16 || isMixed || words.contains(where: adultWords.contains) { return .adult }
    if age >= 10 { return .teen }
    let isRestricted = words.contains {
      restrictedWords.contains($0) || (country != nil && RatingBoards.level(of: String($0), country: country) == .adult)
    }
    return isRestricted ? .adult : .kids
  }
}
