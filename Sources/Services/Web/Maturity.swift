// Who may see what, as data: each service that shows titles looks here.

/// Whom a title is for. Ratings come from many boards, so they are free text. A title without a rating is kept from
/// children only; a title whose rating is not understood is for adults.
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
  public init(rating: String?) {
    guard let rating, !rating.allSatisfy(\.isWhitespace) else {
      self = .teen
      return
    }
    let text = rating.uppercased().drop(while: \.isWhitespace)
    self = Self.understood(text) ?? Self.withoutCountry(text).flatMap(Self.understood) ?? .adult
  }

  /// What follows a country's code, as in US-PG and DE:FSK 6.
  private static func withoutCountry(_ text: Substring) -> Substring? {
    let code = text.prefix(2)
    guard code.allSatisfy({ $0.isASCII && $0.isLetter }), !adultCodes.contains(code),
      let separator = text.dropFirst(2).first, separator == ":" || separator == "-"
    else { return nil }
    return text.dropFirst(3)
  }

  /// Ratings that look like a country's code.
  private static let adultCodes: Set<Substring> = ["AO", "MA", "NC", "NR", "UR", "XX"]

  /// Ratings without an age, by their words.
  private static let names: [String: Maturity] = [
    "G": .kids, "PG": .kids, "U": .kids, "ALL": .kids, "KIDS": .kids, "TV Y": .kids, "TV G": .kids, "TV PG": .kids,
    "TEEN": .teen,
  ]

  /// Words that come with an age and leave its meaning as it is: TV-Y7-FV, FSK ab 12, VM14, 12A, M/6.
  private static let ageWords: Set<Substring> = [
    "A", "AB", "AGE", "AGES", "ANS", "ÅR", "B", "FREIGEGEBEN", "FSK", "FV", "JAHREN", "K", "M", "PG", "TV", "U", "UA",
    "USK", "VM", "Y", "YEARS", "D", "DL", "DLS", "DLSV", "DLV", "L", "LS", "LSV", "LV", "S", "SV", "V",
  ]

  /// Words that mean adults unless a teenager's age follows: R-13, MA15+.
  private static let restrictedWords: Set<Substring> = ["R", "MA", "NC"]

  private static func understood(_ text: Substring) -> Maturity? {
    guard text.allSatisfy({ $0.isLetter || $0.isNumber || $0.isWhitespace || "-+/_".contains($0) }) else { return nil }
    let words = text.split { !$0.isLetter }.filter { $0 != "RATED" }
    let numbers = text.split { !$0.isNumber }
    guard let number = numbers.first else { return names[words.joined(separator: " ")] }
    guard numbers.count == 1, let age = Int(number),
      words.allSatisfy({ ageWords.contains($0) || restrictedWords.contains($0) })
    else { return nil }
    if age >= 16 { return .adult }
    if age >= 10 { return .teen }
    return words.contains(where: restrictedWords.contains) ? .adult : .kids
  }
}
